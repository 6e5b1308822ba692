import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { plainLine } from '../../../core/errors/index.ts';
import { canonicalJson } from '../../../core/object/canonical-json.ts';
import { asList, asMap, asString, isMap, type JsonMap } from '../../../core/object/fields.ts';
import { hasSopsMetadata } from '../../../core/source/encrypted.ts';
import { insidePathFrom } from '../../../core/source/index.ts';
import { terminalError } from '../../../ports/renderer.ts';
import type { ParseManifests, ParseYaml } from '../../../ports/source-tools.ts';

/** File names that Kustomize recognizes. */
export const KUSTOMIZATION_FILES = ['kustomization.yaml', 'kustomization.yml', 'Kustomization'];

/** Limit per build, far above any hand-maintained tree. */
const MAX_KUSTOMIZATIONS = 1000;
/** Size limit of one kustomization. */
const MAX_KUSTOMIZATION_BYTES = 1 << 20;

/**
 * The references that a kustomization field can contain. Fields not in `FIELDS`, including other spellings, are
 * rejected, because a future field might read outside the source.
 * - `plain`: none
 * - `folders`: files, or directories with a kustomization
 * - `files`: files
 * - `patches`: files or inline patches
 * - `plugins`: plugin configurations, as files or inline; only built-in plugins are allowed
 * - `entries`: maps that reference files in `PATH_FIELDS`
 */
type Kind = 'plain' | 'folders' | 'files' | 'patches' | 'plugins' | 'entries';

const FIELDS: Readonly<Record<string, Kind>> = {
  apiVersion: 'plain',
  kind: 'plain',
  metadata: 'plain',
  namespace: 'plain',
  namePrefix: 'plain',
  nameSuffix: 'plain',
  commonLabels: 'plain',
  commonAnnotations: 'plain',
  labels: 'plain',
  images: 'plain',
  imageTags: 'plain',
  replicas: 'plain',
  vars: 'plain',
  generatorOptions: 'plain',
  buildMetadata: 'plain',
  sortOptions: 'plain',
  inventory: 'plain',
  resources: 'folders',
  bases: 'folders',
  components: 'folders',
  crds: 'files',
  configurations: 'files',
  patchesStrategicMerge: 'patches',
  generators: 'plugins',
  transformers: 'plugins',
  validators: 'plugins',
  patches: 'entries',
  patchesJson6902: 'entries',
  replacements: 'entries',
  openapi: 'entries',
  configMapGenerator: 'entries',
  secretGenerator: 'entries',
};

/** Lower-cased fields of entries and plugins that reference files. */
const PATH_FIELDS = new Map<string, Kind>([
  ['path', 'files'],
  ['files', 'files'],
  ['envs', 'files'],
  ['env', 'files'],
  ['targetfilepath', 'files'],
  ['paths', 'patches'],
  ['replacements', 'entries'],
]);
/** Built-in Kustomize plugins that read files only through `PATH_FIELDS`. */
const PLUGINS = new Set([
  'AnnotationsTransformer',
  'ConfigMapGenerator',
  'HashTransformer',
  'IAMPolicyGenerator',
  'ImageTagTransformer',
  'LabelTransformer',
  'LegacyOrderTransformer',
  'NamespaceTransformer',
  'PatchJson6902Transformer',
  'PatchStrategicMergeTransformer',
  'PatchTransformer',
  'PrefixSuffixTransformer',
  'PrefixTransformer',
  'ReplacementTransformer',
  'ReplicaCountTransformer',
  'SecretGenerator',
  'SortOrderTransformer',
  'SuffixTransformer',
  'ValueAddTransformer',
]);
const ENCRYPTED = 'is encrypted with SOPS, which is not supported; encrypt only the files that it refers to';
const HELM = /^helm/i;
const FUNCTION = /^config\.(kubernetes|k8s)\.io\/function$/;
/** Matches references that Kustomize would fetch: URLs, Git addresses and `host/path`. */
const REMOTE =
  /^[a-z][\w+.-]*:|^[\w.-]+@|[?&](ref|version)=|^(www\.)?(github\.com|gitlab\.com|bitbucket\.org)\/|(\.|\/_)git(\/|$)/i;

/** Folds a field name's case as Kustomize does, by Unicode rules (`ſ` is an `s`). */
function folded(name: string): string {
  return name.normalize('NFKC').toLowerCase();
}

export interface CheckOptions {
  readonly parseYaml: ParseYaml;
  readonly parseManifests: ParseManifests;
}

/** Returns the name of a directory's kustomization file, or undefined if it has none. */
export async function findKustomization(folder: string): Promise<string | undefined> {
  for (const name of KUSTOMIZATION_FILES) {
    const isFile = await stat(join(folder, name)).then(
      (stats) => stats.isFile(),
      () => false,
    );
    if (isFile) return name;
  }
  return undefined;
}

/**
 * Validates a kustomization and everything it references before Kustomize runs. Rejects anything that reads outside the
 * source or runs code: remote bases and files, escaping paths, Helm charts, external plugins and functions.
 */
export class KustomizationCheck {
  /**
   * The files that Kustomize needs, by relative path: the content to write, or undefined to copy the file.
   * Kustomizations and plugins are rewritten as JSON, because YAML parsers can disagree and Kustomize must see exactly
   * what was validated.
   */
  readonly files = new Map<string, string | undefined>();
  readonly #root: string;
  readonly #options: CheckOptions;
  readonly #seen = new Set<string>();

  constructor(root: string, options: CheckOptions) {
    this.#root = root;
    this.#options = options;
  }

  /**
   * Validates the kustomization in a directory, given relative to the root.
   *
   * @throws SourceError
   */
  async folder(path: string): Promise<void> {
    if (this.#seen.has(path)) return;
    this.#seen.add(path);
    if (this.#seen.size > MAX_KUSTOMIZATIONS)
      throw terminalError(`more than ${MAX_KUSTOMIZATIONS} kustomizations are referenced`);
    const name = await findKustomization(join(this.#root, path));
    if (name === undefined)
      throw terminalError(`${path || 'the source'} has no kustomization.yaml; add one, or list its files`);
    const file = path === '' ? name : `${path}/${name}`;
    const checked: Record<string, unknown> = {};
    for (const [field, value] of Object.entries(await this.#read(file))) {
      checked[field] = await this.#field(path, file, field, value);
    }
    this.files.set(file, canonicalJson(checked));
  }

  async #read(file: string): Promise<JsonMap> {
    const text = await readFile(join(this.#root, file));
    if (text.length > MAX_KUSTOMIZATION_BYTES)
      throw terminalError(`${file} is larger than ${MAX_KUSTOMIZATION_BYTES} bytes`);
    let value: unknown;
    try {
      value = this.#options.parseYaml(text.toString('utf8'));
    } catch (error) {
      throw terminalError(`${file}: ${plainLine(error instanceof Error ? error.message : 'is not valid YAML')}`);
    }
    if (!isMap(value)) throw terminalError(`${file} is not a map; a kustomization has fields like resources:`);
    if (hasSopsMetadata(value)) throw terminalError(`${file} ${ENCRYPTED}`);
    return value;
  }

  /** Validates a field and returns the value to pass to Kustomize. */
  async #field(folder: string, file: string, field: string, value: unknown): Promise<unknown> {
    if (HELM.test(field)) throw terminalError(`${file}: ${plainLine(field)} is not allowed; use source.helm instead`);
    const kind = Object.hasOwn(FIELDS, field) ? FIELDS[field] : undefined;
    if (kind === undefined) throw terminalError(`${file}: ${plainLine(field)} is not an allowed kustomization field`);
    const location = `${file}: ${plainLine(field)}`;
    if (kind !== 'plugins') {
      await this.#references(folder, value, location, kind);
      return value;
    }
    const plugins: string[] = [];
    for (const one of asList(value)) plugins.push(await this.#plugin(folder, one, location));
    return plugins;
  }

  /** Validates the references in a list or a single value. */
  async #references(folder: string, value: unknown, location: string, kind: Exclude<Kind, 'plugins'>): Promise<void> {
    if (kind === 'plain' || value === null) return;
    for (const one of Array.isArray(value) ? value : [value]) {
      if (kind === 'entries') await this.#entry(folder, one, location);
      else if (kind === 'folders') await this.#reference(folder, one, location, kind);
      else if (kind === 'files' || !isInline(one)) await this.#reference(folder, one, location, 'files');
    }
  }

  async #entry(folder: string, entry: unknown, location: string): Promise<void> {
    for (const [key, value] of Object.entries(asMap(entry))) {
      const name = folded(key);
      const kind = PATH_FIELDS.get(name);
      if (kind === undefined || kind === 'plugins' || value === '') continue;
      // `name=path` gives the file another name.
      const path = (one: unknown): unknown => (typeof one === 'string' ? one.slice(one.indexOf('=') + 1) : one);
      const named = name === 'files' ? asList(value).map(path) : value;
      await this.#references(folder, named, location, kind);
    }
  }

  /** Validates a plugin configuration and returns it in inline form. */
  async #plugin(folder: string, value: unknown, location: string): Promise<string> {
    let text: string | Uint8Array;
    if (isInline(value)) {
      text = value;
    } else {
      const path = await this.#reference(folder, value, location, 'files');
      text = await readFile(join(this.#root, path));
    }
    const { objects, problems } = await this.#options.parseManifests(location, text);
    if (problems[0] !== undefined) throw terminalError(problems[0]);
    for (const { object } of objects) {
      if (hasSopsMetadata(object)) throw terminalError(`${location}: a plugin ${ENCRYPTED}`);
      const { apiVersion, kind, metadata } = object;
      const annotations = Object.keys(asMap(asMap(metadata)['annotations']));
      const isBuiltin = apiVersion === 'builtin' && !annotations.some((name) => FUNCTION.test(name));
      if (!isBuiltin || !PLUGINS.has(asString(kind))) {
        throw terminalError(
          `${location}: the plugin ${plainLine(asString(kind))} is not built in; use only built-in plugins`,
        );
      }
      await this.#entry(folder, object, location);
    }
    return objects.map(({ object }) => canonicalJson(object)).join('\n---\n');
  }

  /** Validates a path as Kustomize would resolve it, and returns it relative to the root. */
  async #reference(folder: string, value: unknown, location: string, kind: 'folders' | 'files'): Promise<string> {
    if (typeof value !== 'string') throw terminalError(`${location} has an entry that is not a path`);
    const shown = plainLine(value.replace(/\/\/[^/@]*@/, '//')).slice(0, 200);
    if (REMOTE.test(value))
      throw terminalError(`${location}: ${shown} is remote, which is not fetched; copy it into the source`);
    const path = insidePathFrom(folder, value);
    if (path === undefined) throw terminalError(`${location}: ${shown} points outside the source`);
    const stats = await stat(join(this.#root, path)).catch(() => undefined);
    if (stats?.isDirectory() && kind === 'folders') await this.folder(path);
    else if (!stats?.isFile())
      throw terminalError(`${location}: there is no ${kind === 'files' ? 'file' : 'file or folder'} ${shown}`);
    else if (!this.files.has(path)) this.files.set(path, undefined);
    return path;
  }
}

/** Reports whether a value is inline content (multi-line or flow-style YAML) rather than a path. */
function isInline(value: unknown): value is string {
  return (
    typeof value === 'string' && !/^\s*[\w+.-]*:\/\//.test(value) && (value.includes('\n') || /^\s*[[{]/.test(value))
  );
}
