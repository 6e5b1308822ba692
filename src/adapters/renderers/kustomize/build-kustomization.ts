import { mkdir, readFile, realpath, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { type RenderedObject, type RenderRequest, SourceError } from '../../../ports/renderer.ts';
import {
  type Decrypt,
  type ParseManifests,
  type ParseYaml,
  ProgramError,
  type RunProgram,
  type Scratch,
} from '../../../ports/source-tools.ts';
import { buildFailure } from './build-failure.ts';
import { findKustomization, KustomizationCheck } from './kustomization-check.ts';
import { resourcesOf, withoutPlaceholder } from './rendered-resources.ts';

type FolderRequest = Extract<RenderRequest, { kind: 'folder' }>;

export interface KustomizationBuilderOptions {
  readonly run: RunProgram;
  /** Path of kubectl, or a name to look up in `searchPath`. */
  readonly program: string;
  readonly searchPath: string;
  readonly scratch: Scratch;
  readonly parseManifests: ParseManifests;
  readonly decrypt: Decrypt;
  /** Whether the objects may contain Secret values, which errors then must not quote. */
  readonly secretValues: boolean;
  readonly parseYaml: ParseYaml;
  /** Lists the manifests under a directory as relative paths. */
  readonly manifestsBelow: (folder: string) => Promise<readonly string[]>;
  /** Size limit of the build output. */
  readonly maxBytes: number;
}

/** An unreachable proxy, in case a remote reference gets past validation. */
const NO_NETWORK = 'http://127.0.0.1:9';

/** Runs `kubectl kustomize` on a copy that contains only validated files. */
export class KustomizationBuilder {
  readonly #options: KustomizationBuilderOptions;

  constructor(options: KustomizationBuilderOptions) {
    this.#options = options;
  }

  /** Reports whether the request needs Kustomize. */
  async handles({ artifact, kustomize }: FolderRequest, path: string): Promise<boolean> {
    return kustomize !== undefined || (await findKustomization(join(artifact.path, path))) !== undefined;
  }

  /**
   * Builds the kustomization.
   *
   * @param path the request's path, normalized
   * @throws SourceError
   */
  async build({ artifact, kustomize }: FolderRequest, path: string, signal: AbortSignal): Promise<RenderedObject[]> {
    const folder = join(artifact.path, path);
    const name = await findKustomization(folder);
    const root = name === undefined ? folder : artifact.root;
    const files = name === undefined ? await this.#plainFiles(folder) : await this.#checkedFiles(root, folder);
    const output = await this.#options.scratch(async (scratch) => {
      const copy = join(scratch, 'base');
      await writeFiles(files, root, copy, this.#options.decrypt);
      const base = join(copy, relative(root, folder));
      const top = kustomize === undefined ? base : await writeOverlay(kustomize, base, scratch);
      return this.#run(top, scratch, [...files.keys()], signal);
    });
    return this.#parse(`${path === '' ? '' : `${path}/`}${name ?? 'kustomize'} as built`, output);
  }

  /** Applies `spec.kustomize` to the objects of a chart, including its hooks. Throws a SourceError. */
  async postRender(
    objects: readonly RenderedObject[],
    kustomize: NonNullable<FolderRequest['kustomize']>,
    signal: AbortSignal,
  ): Promise<RenderedObject[]> {
    if (objects.length === 0) return [];
    const output = await this.#options.scratch(async (scratch) => {
      const base = join(scratch, 'base');
      await mkdir(base);
      await writeFile(join(base, 'chart.yaml'), resourcesOf(objects), { mode: 0o600 });
      await writeFile(join(base, 'kustomization.yaml'), 'resources: [chart.yaml]');
      return this.#run(await writeOverlay(kustomize, base, scratch), scratch, [], signal);
    });
    return (await this.#parse('the chart after spec.kustomize', output)).map(withoutPlaceholder);
  }

  async #parse(source: string, output: Buffer): Promise<RenderedObject[]> {
    const { objects, problems } = await this.#options.parseManifests(source, output);
    if (problems[0] !== undefined) {
      const hidden = `${source} has an invalid object; details are hidden because they may contain Secret values`;
      throw new SourceError(this.#options.secretValues ? hidden : problems[0], 'terminal');
    }
    return objects.map(({ object, document }) => ({ object, source, document, line: 0 }));
  }

  async #checkedFiles(root: string, folder: string): Promise<KustomizationCheck['files']> {
    const check = new KustomizationCheck(root, this.#options);
    await check.folder(relative(root, folder));
    return check.files;
  }

  /** Returns the manifests of a plain directory, plus a generated kustomization. */
  async #plainFiles(folder: string): Promise<KustomizationCheck['files']> {
    const resources = await this.#options.manifestsBelow(folder);
    return new Map([
      ...resources.map((path): [string, undefined] => [path, undefined]),
      ['kustomization.yaml', JSON.stringify({ resources })],
    ]);
  }

  async #run(top: string, scratch: string, files: readonly string[], signal: AbortSignal): Promise<Buffer> {
    const { program, run, searchPath, maxBytes } = this.#options;
    // Kustomize gets no access to a cluster, the network or the operator's home directory.
    const env = {
      PATH: searchPath,
      HOME: scratch,
      TMPDIR: scratch,
      KUBECONFIG: '/dev/null',
      HTTP_PROXY: NO_NETWORK,
      HTTPS_PROXY: NO_NETWORK,
    };
    try {
      const { code, stdout, stderr } = await run(program, ['kustomize', '--', top], {
        cwd: scratch,
        env,
        signal,
        maxOutput: maxBytes,
      });
      if (code !== 0) throw buildFailure(stderr, files);
      return stdout;
    } catch (error) {
      if (!(error instanceof ProgramError)) throw error;
      const message =
        error.fault === 'missing'
          ? `kubectl was not found (${program}); put kubectl 1.27 or newer on the PATH of convoy (https://kubernetes.io/docs/tasks/tools)`
          : error.fault === 'output'
            ? `the kustomization builds more than the ${maxBytes} bytes that are allowed`
            : `the kustomization cannot be built: ${error.message}`;
      throw new SourceError(message, error.fault === 'missing' ? 'retry' : 'terminal', { cause: error });
    }
  }
}

/** Copies the validated files, decrypted, to a separate directory, so that Kustomize sees nothing else. */
async function writeFiles(
  files: KustomizationCheck['files'],
  root: string,
  copy: string,
  decrypt: Decrypt,
): Promise<void> {
  for (const [path, text] of files) {
    const file = join(copy, path);
    await mkdir(dirname(file), { recursive: true });
    if (text !== undefined) {
      await writeFile(file, text);
      continue;
    }
    const content = await readFile(join(root, path));
    await writeFile(file, (await decrypt(path, content)) ?? content, { mode: 0o600 });
  }
}

/** Writes `spec.kustomize` as an overlay. Uses JSON, so that a string can't inject fields. */
async function writeOverlay(
  kustomize: NonNullable<FolderRequest['kustomize']>,
  base: string,
  scratch: string,
): Promise<string> {
  const overlay = join(scratch, 'overlay');
  await mkdir(overlay);
  const { path: _path, ...fields } = kustomize;
  // Kustomize accepts only relative paths, and resolves symlinks first.
  const resources = [relative(await realpath(overlay), await realpath(base))];
  await writeFile(join(overlay, 'kustomization.yaml'), JSON.stringify({ ...fields, resources }));
  return overlay;
}
