import { insidePath, readSourceAddress, type SourceAddress } from '../../../core/source/index.ts';
import { type Artifact, type SourceCredentials, SourceError } from '../../../ports/renderer.ts';
import type { ArtifactCache, ArtifactWriter, Filled, PickVersion, Scratch } from '../../../ports/source-tools.ts';
import { CommitReader, type InWorkspace } from './commit-reader.ts';
import { CommitSnapshots, readSnapshot } from './commit-snapshot.ts';
import { type GitSource, type ResolvedRef, resolveRef } from './git-refs.ts';
import { fetchCommit } from './git-repository.ts';
import type { TreeEntry } from './git-tree.ts';
import { type GitProgram, GitWorkspace } from './git-workspace.ts';

export interface GitFetcherOptions extends GitProgram {
  readonly cache: ArtifactCache;
  readonly scratch: Scratch;
  readonly pickVersion: PickVersion;
  /** Whether to allow `file://` URLs, which can read any repository that convoy's user can; or one such URL. */
  readonly allowFiles: boolean | string;
}

/** Fetches directories from Git repositories using the git binary. */
export class GitFetcher {
  readonly #options: GitFetcherOptions;
  readonly #snapshots = new CommitSnapshots();

  constructor(options: GitFetcherOptions) {
    this.#options = options;
  }

  /** Resolves the ref to a commit. `field` identifies the source in messages. */
  async resolve(
    source: GitSource,
    field: string,
    credentials: SourceCredentials,
    signal: AbortSignal,
  ): Promise<ResolvedRef> {
    return this.#inWorkspace(this.#address(source, field), credentials, signal, (workspace) =>
      resolveRef(workspace, source.ref, this.#options.pickVersion),
    );
  }

  /**
   * Resolves the ref and fetches the directory `path` at that commit. Exports the whole repository only if a
   * kustomization refers to a parent directory. `field` identifies the source in messages.
   */
  async fetch(
    source: GitSource & { readonly resolved?: ResolvedRef | undefined },
    field: string,
    credentials: SourceCredentials,
    signal: AbortSignal,
  ): Promise<Artifact> {
    const address = this.#address(source, field);
    const path = insidePath(source.path ?? '');
    if (path === undefined || path.includes('\n')) {
      throw new SourceError(`${field}.path points outside the repository; use a path relative to its root`, 'terminal');
    }
    const { cache } = this.#options;
    const resolved = source.resolved ?? (await this.resolve(source, field, credentials, signal));
    const { commit, revision } = resolved;
    // The key includes the credentials, so that a tenant without access can't read the repository from the cache.
    const scope = [address.url.href, JSON.stringify(Object.entries(credentials).sort()), commit];
    return cache.use({ scope: ['git', ...scope, path], revision }, signal, async (writer, stop) => {
      const repository = await cache.use({ scope: ['git-commit', ...scope], revision }, stop, (whole, end) =>
        this.#inWorkspace(address, credentials, end, (workspace) => fetchCommit(workspace, commit, whole)),
      );
      try {
        const inWorkspace: InWorkspace = (work) => this.#inWorkspace(address, credentials, stop, work);
        const snapshot = await this.#snapshots.of(repository.path, stop, () =>
          inWorkspace((workspace) => readSnapshot(workspace, repository.path, commit)),
        );
        const origin = { ...resolved, shown: address.shown, repository: repository.path };
        const reader = new CommitReader({ ...origin, snapshot, limits: writer.limits, inWorkspace });
        return await new CommitExporter(reader, writer).run(path);
      } finally {
        repository.release();
      }
    });
  }

  #address({ url }: GitSource, field: string): SourceAddress {
    const { allowFiles } = this.#options;
    const read = readSourceAddress(url, `${field}.url`, [
      'https',
      'http',
      'ssh',
      ...(allowFiles === true || allowFiles === url ? (['file'] as const) : []),
    ]);
    if ('problem' in read) throw new SourceError(read.problem, 'terminal');
    return read;
  }

  #inWorkspace<Result>(
    address: SourceAddress,
    credentials: SourceCredentials,
    signal: AbortSignal,
    work: (workspace: GitWorkspace) => Promise<Result>,
  ): Promise<Result> {
    return this.#options.scratch(async (folder) =>
      work(await GitWorkspace.open(folder, { address, credentials, git: this.#options, signal })),
    );
  }
}

const KUSTOMIZATION = /(^|\/)(kustomization\.ya?ml|Kustomization)$/;
/** Matches `..` in a kustomization. */
const PARENT_REFERENCE = /(^|[^\w.-])\.\.([^\w.-]|$)/m;
/** Maximum bytes read from a symlink target (Linux's PATH_MAX) and from a kustomization. */
const MAX_LINK_BYTES = 4096;
const MAX_KUSTOMIZATION_BYTES = 1 << 20;

async function textOf(content: AsyncIterable<Uint8Array>, maxLength: number): Promise<string> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of content) {
    if (length < maxLength) chunks.push(chunk);
    length += chunk.length;
  }
  return Buffer.concat(chunks).toString('utf8').slice(0, maxLength);
}

/** Exports one commit from a repository into an artifact. */
class CommitExporter {
  readonly #reader: CommitReader;
  readonly #writer: ArtifactWriter;

  constructor(reader: CommitReader, writer: ArtifactWriter) {
    this.#reader = reader;
    this.#writer = writer;
  }

  async run(path: string): Promise<Filled> {
    const { tree, entries } = await this.#reader.list(path);
    if (path !== '' && (await this.#refersToParent(entries))) {
      const root = await this.#reader.list('');
      await this.#write(root.entries);
      return { digest: `${root.tree}/${path}`, path };
    }
    await this.#write(entries);
    return { digest: tree };
  }

  async #refersToParent(entries: readonly TreeEntry[]): Promise<boolean> {
    let above = false;
    const kustomizations = entries.filter(({ path, kind }) => kind === 'file' && KUSTOMIZATION.test(path));
    await this.#reader.read(kustomizations, async (_entry, content) => {
      const text = await textOf(content, MAX_KUSTOMIZATION_BYTES);
      above ||= PARENT_REFERENCE.test(text);
    });
    return above;
  }

  async #write(entries: readonly TreeEntry[]): Promise<void> {
    const writer = this.#writer;
    // Submodules become empty directories, as in a plain clone.
    for (const { path, kind } of entries) if (kind === 'submodule') await writer.folder(path);
    const blobs = entries.filter(({ kind }) => kind !== 'submodule');
    await this.#reader.read(blobs, async ({ path, kind }, content) => {
      if (kind === 'link') writer.link(path, await textOf(content, MAX_LINK_BYTES));
      else await writer.file(path, content);
    });
  }
}
