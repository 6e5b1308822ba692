import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { plainLine } from '../../../core/errors/index.ts';
import { asList, asString, field } from '../../../core/object/fields.ts';
import { terminalError } from '../../../ports/renderer.ts';
import type { PickVersion } from '../../../ports/source-tools.ts';

/** An entry of `dependencies` in Chart.yaml or Chart.lock. */
export interface Dependency {
  readonly name: string;
  /** A version or a range. */
  readonly version: string;
  /** Without trailing slashes. */
  readonly repository: string;
}

interface Tools {
  /** Throws an Error that describes the problem. */
  readonly parseYaml: (text: string) => Promise<unknown>;
  readonly pickVersion: PickVersion;
}

/** Maximum number of dependencies to fetch for a Release. */
export const MAX_DEPENDENCIES = 64;
export const TOO_MANY_DEPENDENCIES = `the chart needs more than ${MAX_DEPENDENCIES} dependencies; vendor them in charts/`;
/** Size limit of Chart.yaml and Chart.lock. */
const MAX_FILE_BYTES = 256 << 10;
/** Maximum length of a name, range or URL. Longer ones are cut, and then not found. */
const MAX_FIELD_LENGTH = 512;
/** A name from `helm repo add`. The lock file has its URL. */
const REPOSITORY_ALIAS = /^(@|alias:)/;

/** Returns a repository's URL in the form that is compared. */
export function repositoryKey(url: string): string {
  return url.replace(/(?<!\/)\/+$/, '');
}

/**
 * Returns the dependencies of a chart that aren't in its `charts` directory, at their locked versions if it has a lock.
 *
 * @throws SourceError if a file is invalid, or the lock is out of date
 */
export async function missingDependencies(chart: string, tools: Tools): Promise<readonly Dependency[]> {
  // Charts with `apiVersion: v1` have separate files.
  const legacy = await readDependencies(chart, 'requirements.yaml', tools);
  const declared = legacy ?? (await readDependencies(chart, 'Chart.yaml', tools)) ?? [];
  if (declared.length === 0) return [];
  const vendored = await vendoredNames(join(chart, 'charts'));
  const missing = declared.filter(({ name, repository }) => repository !== '' && !vendored.has(name));
  if (missing.length === 0) return [];
  if (missing.length > MAX_DEPENDENCIES) throw terminalError(TOO_MANY_DEPENDENCIES);
  const lockFile = legacy === undefined ? 'Chart.lock' : 'requirements.lock';
  const lock = await readDependencies(chart, lockFile, tools);
  const resolved = missing.map((wanted) => {
    // The commit already pins a dependency in the same repository.
    if (lock === undefined || wanted.repository.startsWith('file:')) return wanted;
    const locked = lockedEntry(wanted, lock, tools.pickVersion);
    if (locked !== undefined) return locked;
    const shown = plainLine(`${wanted.name} ${wanted.version}`);
    throw terminalError(`${lockFile} is out of date for ${shown}; run \`helm dependency update\` and commit the lock`);
  });
  // Aliases of one chart share a copy.
  return [...new Map(resolved.map((one) => [JSON.stringify(one), one])).values()];
}

function lockedEntry(wanted: Dependency, lock: readonly Dependency[], pick: PickVersion): Dependency | undefined {
  const isAlias = REPOSITORY_ALIAS.test(wanted.repository);
  const entries = lock
    .filter(({ name, repository }) => name === wanted.name && (isAlias || repository === wanted.repository))
    .slice(0, MAX_DEPENDENCIES);
  const versions = entries.map(({ version }) => version);
  const picked = versions.includes(wanted.version) ? wanted.version : pick(wanted.version, versions);
  return entries.find(({ version }) => version === picked);
}

/** Returns a file's text, or '' if it doesn't exist. */
async function readText(chart: string, file: string): Promise<string> {
  const stats = await stat(join(chart, file)).catch(() => undefined);
  if (!stats?.isFile()) return '';
  if (stats.size > MAX_FILE_BYTES) throw terminalError(`${file} exceeds ${MAX_FILE_BYTES} bytes; make it smaller`);
  return readFile(join(chart, file), 'utf8');
}

async function readDependencies(chart: string, file: string, tools: Tools): Promise<Dependency[] | undefined> {
  const text = await readText(chart, file);
  if (!text.includes('dependencies')) return undefined;
  const parsed = await tools.parseYaml(text).catch((error: unknown) => {
    throw terminalError(`${file}: ${plainLine(error instanceof Error ? error.message : 'is not valid YAML')}`);
  });
  return asList(field(parsed, 'dependencies')).map((entry) => ({
    name: textField(entry, 'name'),
    version: textField(entry, 'version') || '*',
    repository: repositoryKey(textField(entry, 'repository')),
  }));
}

function textField(entry: unknown, name: string): string {
  const value = field(entry, name);
  return typeof value === 'number' ? String(value) : asString(value).slice(0, MAX_FIELD_LENGTH);
}

/** Returns the names of the subcharts in a `charts` directory. */
async function vendoredNames(charts: string): Promise<ReadonlySet<string | undefined>> {
  const names = new Set<string | undefined>();
  for (const entry of await readdir(charts).catch(() => [])) {
    // Helm ignores these entries.
    if (/^[._]/.test(entry)) continue;
    const match =
      /^(.+?)(?:-v?\d+\.\d.*)?\.tgz$/.exec(entry) ??
      /^name:[ \t]+["']?([\w.-]+)/m.exec(await readText(join(charts, entry), 'Chart.yaml'));
    names.add(match?.[1] ?? entry);
  }
  return names;
}
