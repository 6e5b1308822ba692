import type { FleetSpec } from '../api/index.ts';
import { isAffectedBy, type Push } from '../release/git-source.ts';
import { sourceInfo } from '../source/source-kinds.ts';

/** Reports whether a push may have changed the folders of a Fleet, or a commit that it pins. */
export function isFleetAffectedBy({ generators, template, waves, suspend }: FleetSpec, push: Push): boolean {
  if (suspend) return false;
  const { source } = template.spec;
  const pinned = waves?.length ? [sourceInfo(source)?.git, source.helm?.valuesRepo] : [];
  return [...generators.map(({ folders }) => folders), ...pinned].some((git) => {
    if (git === undefined) return false;
    // A variable can stand for any repository or ref.
    if (git.url.includes('${{')) return true;
    return isAffectedBy(git, JSON.stringify(git.ref ?? {}).includes('${{') ? { ...push, ref: undefined } : push);
  });
}
