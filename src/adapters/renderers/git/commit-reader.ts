import { plainLine } from '../../../core/errors/index.ts';
import { SourceError } from '../../../ports/renderer.ts';
import type { SourceLimits } from '../../../ports/source-tools.ts';
import type { CommitSnapshot } from './commit-snapshot.ts';
import type { ResolvedRef } from './git-refs.ts';
import { checkSize, listTree, readBlobs, type TreeEntry } from './git-tree.ts';
import type { GitWorkspace } from './git-workspace.ts';

export type InWorkspace = <Result>(work: (workspace: GitWorkspace) => Promise<Result>) => Promise<Result>;

interface CommitReaderOptions extends ResolvedRef {
  /** The repository's URL, for messages. */
  readonly shown: string;
  /** The fetched repository on disk. */
  readonly repository: string;
  readonly snapshot: CommitSnapshot | undefined;
  readonly limits: SourceLimits;
  readonly inWorkspace: InWorkspace;
}

/** Reads a commit from its snapshot, and runs Git only for what that lacks. */
export class CommitReader {
  readonly #options: CommitReaderOptions;

  constructor(options: CommitReaderOptions) {
    this.#options = options;
  }

  /**
   * Returns the tree ID and the files of a directory.
   *
   * @throws SourceError if the commit or the directory doesn't exist, or exceeds the limits
   */
  async list(path: string): Promise<{ readonly tree: string; readonly entries: readonly TreeEntry[] }> {
    const { snapshot, shown, repository, limits, inWorkspace } = this.#options;
    const known = snapshot?.trees.get(path);
    if (snapshot === undefined || known === undefined) {
      return inWorkspace(async (workspace) => {
        const tree = await this.#treeAt(workspace, path);
        return { tree, entries: await listTree(workspace, repository, tree, limits) };
      });
    }
    const prefix = path === '' ? '' : `${path}/`;
    const entries = snapshot.entries
      .filter((entry) => entry.path.startsWith(prefix))
      .map((entry) => ({ ...entry, path: entry.path.slice(prefix.length) }));
    checkSize(shown, entries, limits);
    return { tree: known, entries };
  }

  /** Calls `take` for each file, in any order. It must consume the content. */
  async read(files: readonly TreeEntry[], take: Parameters<typeof readBlobs>[2]): Promise<void> {
    const { snapshot, repository, limits, inWorkspace } = this.#options;
    const entries: TreeEntry[] = [];
    for (const file of files) {
      const content = snapshot?.blobs.get(file.oid);
      if (content === undefined) entries.push(file);
      else await take(file, streamOf(content));
    }
    if (entries.length > 0)
      await inWorkspace((workspace) => readBlobs(workspace, { repository, entries, limits }, take));
  }

  async #treeAt(workspace: GitWorkspace, path: string): Promise<string> {
    const { commit, revision, shown, repository } = this.#options;
    const names = [`${commit}^{commit}`, path === '' ? `${commit}^{tree}` : `${commit}:${path}`];
    const { stdout } = await workspace.git(['-C', repository, 'cat-file', '--batch-check'], {
      input: `${names.join('\n')}\n`,
    });
    // Each line is `OID TYPE SIZE`, or the name followed by an error.
    const [isCommit, found = ''] = stdout.toString('utf8').split('\n');
    if (!/^[0-9a-f]{40,64} commit /.test(isCommit ?? '')) {
      throw new SourceError(`${shown} has no commit ${commit}; check ref`, 'terminal');
    }
    const [, oid, type] = /^([0-9a-f]{40,64}) (tree|blob|commit) \d+$/.exec(found) ?? [];
    if (oid === undefined || type !== 'tree') {
      const what = oid === undefined ? `there is no folder ${plainLine(path)}` : `${plainLine(path)} is not a folder`;
      throw new SourceError(`${shown}: ${what} at ${revision}; check path`, 'terminal');
    }
    return oid;
  }
}

async function* streamOf(content: Uint8Array): AsyncGenerator<Uint8Array> {
  yield content;
}
