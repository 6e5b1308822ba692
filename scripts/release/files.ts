import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

/** Returns the SHA-256 of the concatenated parts, in hexadecimal. */
export function sha256(...parts: readonly (Buffer | string)[]): string {
  return parts.reduce((hash, part) => hash.update(part), createHash('sha256')).digest('hex');
}

/** Writes a file and its folder. A concurrent build never reads a partial file. */
export function writeAtomically(path: string, content: Buffer | string): void {
  mkdirSync(dirname(path), { recursive: true });
  const part = `${path}.${crypto.randomUUID()}.part`;
  writeFileSync(part, content);
  renameSync(part, path);
}

/** Returns a file's content, creating the file first if it doesn't exist. */
export async function cached(path: string, create: () => Promise<Buffer> | Buffer): Promise<Buffer> {
  if (!existsSync(path)) writeAtomically(path, await create());
  return readFileSync(path);
}

/** Calls `work` with an empty folder, and removes the folder afterwards. */
export function inTemporaryFolder<T>(work: (folder: string) => T): T {
  const folder = mkdtempSync(join(tmpdir(), 'convoy-build-'));
  try {
    return work(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
