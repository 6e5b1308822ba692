import { plainLine } from '../../../core/errors/index.ts';
import { RefNotFound, type RemoteSource } from '../../../ports/renderer.ts';
import type { PickVersion } from '../../../ports/source-tools.ts';
import { gitFailure } from './git-failure.ts';
import type { GitWorkspace } from './git-workspace.ts';

export type GitSource = Extract<RemoteSource, { kind: 'git' }>['git'];

export interface ResolvedRef {
  /** 40 or 64 hex digits. */
  readonly commit: string;
  /** `main@sha1:…` */
  readonly revision: string;
}

export function revisionOf(name: string | undefined, commit: string): string {
  const digest = `${commit.length === 64 ? 'sha256' : 'sha1'}:${commit}`;
  return name === undefined ? digest : `${name}@${digest}`;
}

interface Remote {
  /** Object ID by full ref name. The suffix `^{}` denotes the commit of an annotated tag. */
  readonly refs: ReadonlyMap<string, string>;
  /** The branch that HEAD points to. */
  readonly head: string | undefined;
}

async function listRemote(workspace: GitWorkspace, patterns: readonly string[]): Promise<Remote> {
  const { url, shown } = workspace.address;
  const { code, stdout, stderr } = await workspace.gitRemote(['ls-remote', '--symref', '--', url.href, ...patterns]);
  if (code !== 0) throw gitFailure(shown, stderr);
  const refs = new Map<string, string>();
  let head: string | undefined;
  for (const line of stdout.toString('utf8').split('\n')) {
    const [left = '', name = ''] = line.split('\t');
    if (left.startsWith('ref: ')) head = name === 'HEAD' ? left.slice('ref: refs/heads/'.length) : head;
    else if (/^[0-9a-f]{40,64}$/.test(left)) refs.set(name, left);
  }
  return { refs, head };
}

function refNotFound(shown: string, what: string, field: string): RefNotFound {
  return new RefNotFound(`${shown} has no ${what}; check ${field}`, 'terminal');
}

const TAGS = 'refs/tags/';

/**
 * Resolves a source's ref to a commit.
 *
 * @throws SourceError if the ref doesn't exist
 */
export async function resolveRef(
  workspace: GitWorkspace,
  ref: GitSource['ref'],
  pick: PickVersion,
): Promise<ResolvedRef> {
  const { shown } = workspace.address;
  const resolved = (name: string, commit: string): ResolvedRef => ({ commit, revision: revisionOf(name, commit) });
  if (ref?.commit !== undefined) return { commit: ref.commit, revision: revisionOf(undefined, ref.commit) };
  if (ref?.branch !== undefined) {
    const name = `refs/heads/${ref.branch}`;
    const commit = (await listRemote(workspace, [name])).refs.get(name);
    if (commit === undefined) throw refNotFound(shown, `branch ${plainLine(ref.branch)}`, 'ref.branch');
    return resolved(ref.branch, commit);
  }
  if (ref?.tag !== undefined) {
    const name = `${TAGS}${ref.tag}`;
    const { refs } = await listRemote(workspace, [name, `${name}^{}`]);
    const commit = refs.get(`${name}^{}`) ?? refs.get(name);
    if (commit === undefined) throw refNotFound(shown, `tag ${plainLine(ref.tag)}`, 'ref.tag');
    return resolved(ref.tag, commit);
  }
  if (ref?.semver !== undefined) {
    const { refs } = await listRemote(workspace, [`${TAGS}*`]);
    const tags = [...refs.keys()].filter((name) => name.startsWith(TAGS) && !name.endsWith('^{}'));
    const tag = pick(
      ref.semver,
      tags.map((name) => name.slice(TAGS.length)),
    );
    if (tag === undefined) throw refNotFound(shown, `tag in the range ${plainLine(ref.semver)}`, 'ref.semver');
    return resolved(tag, refs.get(`${TAGS}${tag}^{}`) ?? refs.get(`${TAGS}${tag}`) ?? '');
  }
  const { refs, head } = await listRemote(workspace, ['HEAD']);
  const commit = refs.get('HEAD');
  if (commit === undefined) throw refNotFound(shown, 'commit yet', 'url');
  return resolved(head ?? 'HEAD', commit);
}
