import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { MAX_IN_PROCESS_CHARS } from '../../../ports/renderer.ts';
import { MANIFEST } from './render-folder.ts';

/** Maximum number of files and directories to inspect. */
const MAX_ENTRIES = 100;

/** Reports whether a directory has no kustomization, and so few manifests that they can be parsed in-process. */
export async function isSmallFolder(root: string): Promise<boolean> {
  const folders = [root];
  let [count, bytes] = [0, 0];
  for (const folder of folders) {
    const entries = await readdir(folder, { withFileTypes: true });
    count += entries.length;
    if (count > MAX_ENTRIES || entries.some(({ name }) => /^kustomization(\.ya?ml)?$/i.test(name))) return false;
    for (const entry of entries) {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) folders.push(path);
      else if (MANIFEST.test(entry.name)) bytes += (await stat(path)).size;
    }
  }
  return bytes <= MAX_IN_PROCESS_CHARS;
}
