import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { plainLine } from '../../../core/errors/index.ts';
import { insidePath } from '../../../core/source/index.ts';
import { type RenderedObject, SourceError } from '../../../ports/renderer.ts';
import type { ParseManifests } from '../../../ports/source-tools.ts';
import { type NamedText, renderTexts } from './render-texts.ts';

export const MANIFEST = /\.(ya?ml|json)$/;
const NESTED_KUSTOMIZATION = /\/kustomization\.ya?ml$/;
/** Matches an API object, such as Flux's Kustomization, as opposed to a file for Kustomize. */
const API_OBJECT = /^apiVersion:(?!.*kustomize\.config)/m;

async function isFile(path: string): Promise<boolean> {
  return stat(path).then(
    (stats) => stats.isFile(),
    () => false,
  );
}

/**
 * Returns the sorted relative paths of the manifests under a directory. Skips hidden entries and directory symlinks.
 *
 * @throws SourceError if a subdirectory has a kustomization
 */
export async function manifestsBelow(root: string, below = ''): Promise<string[]> {
  const found: string[] = [];
  for (const entry of await readdir(join(root, below), { withFileTypes: true })) {
    const path = below === '' ? entry.name : `${below}/${entry.name}`;
    if (entry.name.startsWith('.')) continue;
    if (entry.isDirectory()) found.push(...(await manifestsBelow(root, path)));
    else if (MANIFEST.test(entry.name) && (await isFile(join(root, path)))) found.push(path);
  }
  if (below !== '') return found;
  for (const path of found.sort()) {
    if (NESTED_KUSTOMIZATION.test(path) && !API_OBJECT.test(await readFile(join(root, path), 'utf8'))) {
      const hint = 'correct path, or add a kustomization.yaml there that lists the files and directories to apply';
      throw new SourceError(`${plainLine(path)} is in a subdirectory of path, so it is not built; ${hint}`, 'terminal');
    }
  }
  return found;
}

export interface FolderRequest {
  /** The folder on disk. */
  readonly folder: string;
  /** Normalized path of a subdirectory. */
  readonly path: string;
  readonly parse: ParseManifests;
  /** Combined size limit of the manifests. */
  readonly maxBytes: number;
  readonly signal: AbortSignal;
}

/**
 * Normalizes a path within an artifact.
 *
 * @throws SourceError if the path escapes the artifact or is not a directory
 */
export async function checkedPath(folder: string, path: string): Promise<string> {
  const inside = insidePath(path);
  const isFolder =
    inside !== undefined &&
    (await stat(join(folder, inside)).then(
      (stats) => stats.isDirectory(),
      () => false,
    ));
  if (!isFolder) throw new SourceError(`there is no folder ${plainLine(path)} in the source; check path`, 'terminal');
  return inside;
}

/**
 * Returns the objects in all *.yaml, *.yml and *.json files under a directory.
 *
 * @throws SourceError
 */
export async function renderFolder({
  folder,
  path,
  parse,
  maxBytes,
  signal,
}: FolderRequest): Promise<RenderedObject[]> {
  const root = join(folder, path);
  if (await isFile(join(root, 'Chart.yaml'))) {
    throw new SourceError(
      `the source is a Helm chart (${join(path, 'Chart.yaml')}); use source.helm instead`,
      'terminal',
    );
  }
  const files = await manifestsBelow(root);
  let bytes = 0;
  async function* texts(): AsyncGenerator<NamedText> {
    for (const file of files) {
      const text = await readFile(join(root, file));
      bytes += text.length;
      if (bytes > maxBytes) {
        throw new SourceError(`the manifests are more than the ${maxBytes} bytes that are allowed`, 'terminal');
      }
      yield { name: path === '' ? file : `${path}/${file}`, text };
    }
  }
  return renderTexts(texts(), parse, signal);
}
