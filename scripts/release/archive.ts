/** Reads and writes tar archives in memory, so that the file system's order, owners, times and umask have no effect. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix, relative } from 'node:path';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { Header, Parser } from 'tar';
import { cached, sha256 } from './files.ts';

export interface Entry {
  /** Relative, without a trailing slash. */
  readonly path: string;
  readonly type: 'File' | 'Directory' | 'SymbolicLink';
  readonly mode: number;
  /** The uid and gid. Defaults to root. */
  readonly owner?: number;
  readonly content?: Buffer;
  readonly target?: string;
}

export interface Archive {
  readonly gzip: Buffer;
  /** SHA-256 of the uncompressed archive. */
  readonly tarSha256: string;
}

const BLOCK = 512;
/** Size (bytes) from which a file's compressed form is cached. */
const MIN_CACHED_SIZE = 16 * 1024 * 1024;

export function file(path: string, content: Buffer | string, mode = 0o644): Entry {
  return { path, type: 'File', mode, content: typeof content === 'string' ? Buffer.from(content) : content };
}

export function directory(path: string, mode = 0o755): Entry {
  return { path, type: 'Directory', mode };
}

export function symlink(path: string, target: string): Entry {
  return { path, type: 'SymbolicLink', mode: 0o777, target };
}

/** Returns the files below a folder, with paths relative to it. */
export function filesIn(folder: string): readonly Entry[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .map((path) => file(relative(folder, path), readFileSync(path)));
}

/** Returns the entries, moved into a folder. */
export function below(folder: string, entries: readonly Entry[]): readonly Entry[] {
  return entries.map((entry) => ({ ...entry, path: posix.join(folder, entry.path) }));
}

/** Returns the entries and their missing parents, sorted by path. The last entry of a path wins. */
function sortedWithParents(entries: readonly Entry[]): readonly Entry[] {
  const byPath = new Map(entries.map((entry) => [entry.path, entry]));
  for (const { path } of byPath.values()) {
    const parent = posix.dirname(path);
    if (parent !== '.' && !byPath.has(parent)) byPath.set(parent, directory(parent));
  }
  return [...byPath.values()].sort((a, b) => (a.path < b.path ? -1 : 1));
}

function entryParts(
  { path, type, mode, owner = 0, content = Buffer.alloc(0), target = '' }: Entry,
  mtime: Date,
): Buffer[] {
  const block = Buffer.alloc(BLOCK);
  const name = type === 'Directory' ? `${path}/` : path;
  const size = content.length;
  const header = new Header({ path: name, type, mode, uid: owner, gid: owner, size, mtime, linkpath: target });
  const needsExtendedHeader = header.encode(block);
  if (needsExtendedHeader) throw new Error(`cannot archive ${path}: the name is too long or isn't ASCII`);
  return [block, content, Buffer.alloc((BLOCK - (size % BLOCK)) % BLOCK)];
}

function tarParts(entries: readonly Entry[], time: number): readonly Buffer[] {
  const mtime = new Date(time * 1000);
  return [...sortedWithParents(entries).flatMap((entry) => entryParts(entry, mtime)), Buffer.alloc(2 * BLOCK)];
}

/** Returns an uncompressed archive of the entries, all modified at `time` (seconds). */
export function writeTar(entries: readonly Entry[], time: number): Buffer {
  return Buffer.concat(tarParts(entries, time));
}

/**
 * Returns a .tar.gz of the entries, all modified at `time` (seconds).
 *
 * Each large file is a gzip member of its own (RFC 1952, section 2.2), so Node, helm and kubectl are compressed once and
 * in parallel. The cache doesn't affect the result.
 */
export async function writeArchive(
  entries: readonly Entry[],
  { time, cache }: { time: number; cache: string },
): Promise<Archive> {
  const parts = tarParts(entries, time);
  // Large output chunks let the thread pool finish a file without returning to the event loop.
  const compress = (data: Buffer): Promise<Buffer> => promisify(gzip)(data, { chunkSize: MIN_CACHED_SIZE });
  const members: Promise<Buffer>[] = [];
  const small: Buffer[] = [];
  for (const part of parts) {
    if (part.length < MIN_CACHED_SIZE) {
      small.push(part);
      continue;
    }
    const path = join(cache, `${sha256(part)}-zlib-${process.versions.zlib}.gz`);
    members.push(
      compress(Buffer.concat(small.splice(0))),
      cached(path, () => compress(part)),
    );
  }
  members.push(compress(Buffer.concat(small)));
  return { gzip: Buffer.concat(await Promise.all(members)), tarSha256: sha256(...parts) };
}

/** Returns the entries of an uncompressed archive. Hard links become copies, and setuid and setgid bits are dropped. */
export function readArchive(tar: Buffer): readonly Entry[] {
  const entries = new Map<string, Entry>();
  const normalize = (path: string): string => posix.normalize(path).replace(/\/$/, '');
  const parser = new Parser({ strict: true });
  parser.on('entry', (entry) => {
    const path = normalize(entry.path);
    const mode = entry.mode & 0o1777;
    const chunks: Buffer[] = [];
    entry.on('data', (chunk: Buffer) => chunks.push(chunk));
    entry.on('end', () => {
      if (entry.type === 'File') entries.set(path, file(path, Buffer.concat(chunks), mode));
      else if (entry.type === 'Directory') entries.set(path, directory(path, mode));
      else if (entry.type === 'SymbolicLink') entries.set(path, symlink(path, entry.linkpath));
      else if (entry.type === 'Link') entries.set(path, { ...entries.get(normalize(entry.linkpath))!, path });
    });
  });
  // The parser is synchronous if it isn't piped.
  parser.end(tar);
  entries.delete('.');
  return [...entries.values()];
}
