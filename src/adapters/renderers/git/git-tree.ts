import { PassThrough } from 'node:stream';
import { SourceError } from '../../../ports/renderer.ts';
import type { SourceLimits } from '../../../ports/source-tools.ts';
import { ChunkReader } from './chunk-reader.ts';
import { gitFailure } from './git-failure.ts';
import type { GitWorkspace } from './git-workspace.ts';

export interface TreeEntry {
  /** Path relative to the tree. */
  readonly path: string;
  readonly kind: 'file' | 'link' | 'submodule';
  readonly oid: string;
  readonly size: number;
}

/** Allowance (bytes) for one line of `ls-tree`, including a long path. */
const BYTES_PER_ENTRY = 300;

function kindOf(mode: string): TreeEntry['kind'] {
  if (mode === '160000') return 'submodule';
  return mode === '120000' ? 'link' : 'file';
}

/** Parses one line of `ls-tree -l`. */
export function parseEntry(line: string): TreeEntry | undefined {
  const [, mode, oid, size, path] = /^(\d+) \w+ ([0-9a-f]+) +(\d+|-)\t(.*)$/s.exec(line) ?? [];
  if (mode === undefined || oid === undefined || path === undefined) return undefined;
  return { path, kind: kindOf(mode), oid, size: Number(size) || 0 };
}

/**
 * Lists a tree recursively without reading its files.
 *
 * @throws SourceError if the tree exceeds the limits
 */
export async function listTree(
  workspace: GitWorkspace,
  repository: string,
  tree: string,
  limits: SourceLimits,
): Promise<TreeEntry[]> {
  const { shown } = workspace.address;
  const { code, stdout, stderr } = await workspace.git(['-C', repository, 'ls-tree', '-r', '-l', '-z', tree], {
    maxOutput: limits.files * BYTES_PER_ENTRY,
  });
  if (code !== 0) throw gitFailure(shown, stderr);
  const entries = stdout
    .toString('utf8')
    .split('\0')
    .map(parseEntry)
    .filter((entry) => entry !== undefined);
  checkSize(shown, entries, limits);
  return entries;
}

/** Throws a SourceError if the files exceed the limits. */
export function checkSize(shown: string, entries: readonly TreeEntry[], limits: SourceLimits): void {
  const bytes = entries.reduce((sum, { size }) => sum + size, 0);
  if (entries.length > limits.files || bytes > limits.bytes) {
    throw new SourceError(
      `${shown} holds ${entries.length} files of ${bytes} bytes, more than the ${limits.files} files and ${limits.bytes} bytes that are allowed; use a smaller path`,
      'terminal',
    );
  }
}

interface BlobSelection {
  readonly repository: string;
  readonly entries: readonly TreeEntry[];
  readonly limits: SourceLimits;
}

/**
 * Reads files exactly as committed, without filters, line-ending conversion or attributes. Calls `take` for each file
 * in order; it must consume the content.
 */
export async function readBlobs(
  workspace: GitWorkspace,
  { repository, entries, limits }: BlobSelection,
  take: (entry: TreeEntry, content: AsyncIterable<Uint8Array>) => Promise<void>,
): Promise<void> {
  const pipe = new PassThrough();
  const reading = (async () => {
    const reader = new ChunkReader(pipe);
    try {
      for (const entry of entries) {
        const head = await reader.line();
        const size = /^[0-9a-f]+ blob (\d+)$/.exec(head ?? '')?.[1];
        if (size === undefined) throw new SourceError(`${workspace.address.shown}: ${entry.path} is missing`, 'retry');
        await take(entry, reader.take(Number(size)));
        await reader.line();
      }
    } catch (error) {
      pipe.destroy();
      throw error;
    }
  })();
  const running = workspace.git(['-C', repository, 'cat-file', '--batch'], {
    input: `${entries.map(({ oid }) => oid).join('\n')}\n`,
    maxOutput: limits.bytes + limits.files * BYTES_PER_ENTRY,
    onOutput: (chunk) => writeChunk(pipe, chunk),
  });
  const ended = running.finally(() => pipe.end());
  // Prefer the reader's error to the broken pipe that it causes.
  const [read, ran] = await Promise.allSettled([reading, ended]);
  if (read.status === 'rejected' && !(ran.status === 'rejected' && workspace.aborted)) throw read.reason;
  if (ran.status === 'rejected') throw ran.reason;
}

/**
 * Writes to the pipe with backpressure. Listens for `close`, because a pending write never completes once the reader
 * has stopped.
 */
function writeChunk(pipe: PassThrough, chunk: Buffer): Promise<void> {
  return new Promise((resolve, reject) => {
    const closed = (): void => reject(new Error('the reader has stopped'));
    if (pipe.destroyed) return closed();
    pipe.once('close', closed);
    pipe.write(chunk, (error) => {
      pipe.off('close', closed);
      if (error) reject(error);
      else resolve();
    });
  });
}
