import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Entry } from './archive.ts';
import { writeAtomically } from './files.ts';

/** Writes the files in order, then removes all others. Two tests can build and read the same image at once. */
export function replaceFolder(folder: string, files: readonly Entry[]): void {
  for (const { path, content = '' } of files) writeAtomically(join(folder, path), content);
  const written = new Set(files.map(({ path }) => join(folder, path)));
  for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name);
    if (entry.isFile() && !written.has(path) && !path.endsWith('.part')) rmSync(path, { force: true });
  }
}
