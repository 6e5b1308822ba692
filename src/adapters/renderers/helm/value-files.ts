import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { plainLine } from '../../../core/errors/index.ts';
import { insidePath, insidePathFrom } from '../../../core/source/index.ts';
import { type Artifact, type ChartInputs, terminalError } from '../../../ports/renderer.ts';
import { chartPathOf, type HelmSource } from './fetch-chart.ts';

/** The places that value files are read from. */
export interface ValueFileRoots {
  readonly chart: Artifact;
  /** `valuesRepo`, if set. */
  readonly values: Artifact | undefined;
  /** Fetches the whole Git repository of the chart, at the chart's commit. Undefined for a packaged chart. */
  readonly repository: (() => Promise<Artifact>) | undefined;
}

const VALUES_PREFIX = '$values/';
/** Combined size limit. The values of the largest public charts take 0.2 MiB with their comments. */
const MAX_MIB = 2;

/**
 * Reads `valueFiles` in order, without parsing them.
 *
 * @throws SourceError
 */
export async function readValueFiles(helm: HelmSource, roots: ValueFileRoots): Promise<ChartInputs['valueFiles']> {
  const files: { name: string; text: string }[] = [];
  let bytes = 0;
  for (const [index, name] of (helm.valueFiles ?? []).entries()) {
    const where = `spec.source.helm.valueFiles[${index}]`;
    const [artifact, path] = await locate(name, where, helm, roots);
    if (path === undefined) throw terminalError(`${where}: ${plainLine(name)} points outside the source; fix the path`);
    // Links in an artifact never leave it.
    const file = join(artifact.path, path);
    const stats = await stat(file).catch(() => undefined);
    if (stats === undefined && helm.ignoreMissingValueFiles) continue;
    if (!stats?.isFile()) {
      const hint = 'fix the path, or set ignoreMissingValueFiles';
      throw terminalError(`${where}: there is no file ${plainLine(name)} at ${artifact.revision}; ${hint}`);
    }
    bytes += stats.size;
    if (bytes > MAX_MIB << 20) throw terminalError(`${where}: the files exceed ${MAX_MIB} MiB; make them smaller`);
    files.push({ name, text: await readFile(file, 'utf8') });
  }
  return files;
}

/** Returns the artifact that holds a file and the path within it, which is undefined if it escapes. */
async function locate(
  name: string,
  where: string,
  helm: HelmSource,
  { chart, values, repository }: ValueFileRoots,
): Promise<[Artifact, string | undefined]> {
  if (name.includes('://')) throw terminalError(`${where} is a URL, which is not fetched; use a path, or valuesRepo`);
  if (name.startsWith(VALUES_PREFIX)) {
    if (values === undefined) throw terminalError(`${where} starts with $values/; set spec.source.helm.valuesRepo`);
    return [values, insidePath(name.slice(VALUES_PREFIX.length))];
  }
  const inChart = insidePath(name);
  if (inChart !== undefined || repository === undefined) return [chart, inChart];
  const path = name.startsWith('/') ? insidePath(name.slice(1)) : insidePathFrom(chartPathOf(helm), name);
  return [await repository(), path];
}
