import { parseEntry, type TreeEntry } from './git-tree.ts';
import type { GitWorkspace } from './git-workspace.ts';

/** Size limit (bytes) of a commit's listing: about 20,000 files, which take 30 ms to parse. */
const MAX_LISTING_BYTES = 2 << 20;
/** Size limit (bytes) of the files in a snapshot. */
const MAX_CONTENT_BYTES = 8 << 20;
const MAX_SNAPSHOTS = 4;

/** The listing and the smallest files of a commit, from which its directories are exported without running Git. */
export interface CommitSnapshot {
  /** Tree ID by path; '' is the root. */
  readonly trees: ReadonlyMap<string, string>;
  readonly entries: readonly TreeEntry[];
  /** Content by object ID. */
  readonly blobs: ReadonlyMap<string, Buffer>;
}

/**
 * Reads a snapshot with two processes. Returns undefined if the commit is missing or damaged.
 *
 * @throws SourceError if the commit has too many files
 */
export async function readSnapshot(
  workspace: GitWorkspace,
  repository: string,
  commit: string,
): Promise<CommitSnapshot | undefined> {
  const listing = await workspace.git(['-C', repository, 'ls-tree', '-r', '-t', '-l', '-z', `${commit}^{commit}`], {
    maxOutput: MAX_LISTING_BYTES,
  });
  if (listing.code !== 0) return undefined;
  const trees = new Map<string, string>();
  const entries: TreeEntry[] = [];
  for (const line of listing.stdout.toString('utf8').split('\0')) {
    const entry = parseEntry(line);
    if (entry === undefined) continue;
    if (line.startsWith('040000 ')) trees.set(entry.path, entry.oid);
    else entries.push(entry);
  }
  const input = `${[`${commit}^{tree}`, ...smallestBlobs(entries)].join('\n')}\n`;
  const { code, stdout } = await workspace.git(['-C', repository, 'cat-file', '--batch', '--buffer'], { input });
  if (code !== 0) return undefined;
  const blobs = new Map<string, Buffer>();
  for (let at = 0; at < stdout.length; ) {
    const start = stdout.indexOf('\n', at) + 1;
    const [, oid, type, size] = /^(\w+) (\w+) (\d+)\n$/.exec(stdout.toString('latin1', at, start)) ?? [];
    if (oid === undefined) return undefined;
    if (at === 0) trees.set('', oid);
    if (type === 'blob') blobs.set(oid, stdout.subarray(start, start + Number(size)));
    at = start + Number(size) + 1;
  }
  return { trees, entries, blobs };
}

function smallestBlobs(entries: readonly TreeEntry[]): Set<string> {
  const oids = new Set<string>();
  let bytes = 0;
  for (const { oid, size, kind } of entries.toSorted((a, b) => a.size - b.size)) {
    if (kind === 'submodule' || oids.has(oid)) continue;
    bytes += size;
    if (bytes > MAX_CONTENT_BYTES) break;
    oids.add(oid);
  }
  return oids;
}

/** LRU cache of snapshots. They only save processes: without one, the export runs Git and reports any error. */
export class CommitSnapshots {
  readonly #snapshots = new Map<string, Promise<CommitSnapshot | undefined>>();
  #reading = 0;

  /** Returns the snapshot of a cached repository, calling `read` on a miss. `signal` is the one that aborts `read`. */
  async of(
    repository: string,
    signal: AbortSignal,
    read: () => Promise<CommitSnapshot | undefined>,
  ): Promise<CommitSnapshot | undefined> {
    let snapshot = this.#snapshots.get(repository);
    if (snapshot === undefined) {
      if (this.#reading >= MAX_SNAPSHOTS) return undefined;
      this.#reading += 1;
      snapshot = read()
        .catch(() => undefined)
        .finally(() => {
          this.#reading -= 1;
          if (signal.aborted) this.#snapshots.delete(repository);
        });
    }
    this.#snapshots.delete(repository);
    this.#snapshots.set(repository, snapshot);
    const [oldest = ''] = this.#snapshots.keys();
    if (this.#snapshots.size > MAX_SNAPSHOTS) this.#snapshots.delete(oldest);
    return snapshot;
  }
}
