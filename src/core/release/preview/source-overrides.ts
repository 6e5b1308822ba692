import type { Release, ReleaseSpec } from '../../api/index.ts';
import type { SourceSpecs } from '../../source/source-kinds.ts';
import { repositoryId } from '../git-source.ts';
import { commitOf } from '../view/history.ts';

type Source = ReleaseSpec['source'];
type Git = SourceSpecs['git'];

/** Returns the sources that a revision may mean, most likely first; none if the source has no revisions. */
export function sourcesAt({ spec: { source }, status }: Release, revision: string): readonly Source[] {
  const { oci, helm } = source;
  if (oci !== undefined) {
    const { tag: _, semver: __, digest: ___, ...rest } = oci;
    const digest = commitOf(revision);
    return [{ oci: { ...rest, ...(digest === '' ? { tag: revision } : { digest: `sha256:${digest}` }) } }];
  }
  const known = (status.history ?? []).map((row) => commitOf(row.revision));
  const fromGit = gitRefs(revision, known).flatMap((ref) => mapRepository(source, (git) => ({ ...git, ref })) ?? []);
  if (helm === undefined || fromGit.length > 0) return fromGit;
  return [{ helm: { ...helm, version: revision.replace(/@.*/, '') } }];
}

/** Returns the refs that a revision may mean. A server can't resolve a short commit, so it must be in `known`. */
function gitRefs(revision: string, known: readonly string[]): readonly NonNullable<Git['ref']>[] {
  const digits = commitOf(revision) || revision;
  if (/^[0-9a-f]{40}([0-9a-f]{24})?$/.test(digits)) return [{ commit: digits }];
  const [, type, name = revision] = /^refs\/(heads|tags)\/(.+)/.exec(revision) ?? [];
  if (type !== undefined) return [type === 'heads' ? { branch: name } : { tag: name }];
  const commits = [...new Set(known)].filter((commit) => digits.length >= 4 && commit.startsWith(digits));
  return [{ branch: name }, { tag: name }, ...(commits.length === 1 ? commits.map((commit) => ({ commit })) : [])];
}

/** Changes each use of a source's Git repository: that of the manifests or chart, or else that of the values. */
function mapRepository({ git, helm }: Source, change: (git: Git) => Git): Source | undefined {
  if (helm === undefined) return git && { git: change(git) };
  const { repo, valuesRepo } = helm;
  if (repo.git === undefined) return valuesRepo && { helm: { ...helm, valuesRepo: change(valuesRepo) } };
  const isShared = valuesRepo !== undefined && repositoryId(valuesRepo.url) === repositoryId(repo.git.url);
  const credentials = repo.secretRef === undefined ? {} : { secretRef: repo.secretRef };
  const values = isShared ? { valuesRepo: change(valuesRepo) } : {};
  return { helm: { ...helm, ...values, repo: { git: change({ ...repo.git, ...credentials }) } } };
}

/** A local directory, copied to a Git repository. */
export interface LocalSnapshot {
  readonly url: string;
  /** Whether it has a Chart.yaml. */
  readonly isChart: boolean;
}

/** Replaces the chart, repository or artifact with a directory. Returns undefined if a required Chart.yaml is missing. */
export function localSource(source: Source, { url, isChart }: LocalSnapshot): Source | undefined {
  const local = ({ path = '' }: { readonly path?: string }): Git => ({ url, path });
  const inRepository = mapRepository(source, local);
  if (source.helm === undefined) return inRepository ?? { git: local(source.oci ?? {}) };
  if (!isChart) return inRepository;
  const { version: _, ...helm } = source.helm;
  return { helm: { ...helm, chart: '.', repo: { git: { url } } } };
}
