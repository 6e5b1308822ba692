import type { Fleet } from '../api/index.ts';
import { asTime, field } from '../object/fields.ts';
import { isTerminating, readMetadata } from '../object/metadata.ts';
import { MINUTE } from '../object/time-units.ts';
import { millisecondsOf } from '../release/attempt/sync-timings.ts';
import { wholeSeconds } from '../release/health/observed-fields.ts';
import { type Generated, isWrittenBy } from './member.ts';
import type { MemberStatus } from './member-state.ts';
import type { FleetPlan, LiveReleases } from './plan.ts';

/** Decides what happens to the Releases that the Fleet no longer generates. */
export function planPrune(
  fleet: Fleet,
  generated: Generated & { readonly isRolledOut: boolean },
  live: LiveReleases,
  now: number,
): Omit<FleetPlan, 'writes'> {
  const { prune } = fleet.spec;
  const wanted = new Set(generated.members.map(({ metadata }) => metadata.name));
  const obsolete = [...live]
    .filter(([name, object]) => !wanted.has(name) && isWrittenBy(fleet.metadata.name, readMetadata(object)))
    .sort(([a], [b]) => (a < b ? -1 : 1));
  const problem = pruneProblem(fleet, generated, obsolete.length);
  const recorded = new Map(fleet.status.releases?.map(({ name, obsoleteSince }) => [name, obsoleteSince]));
  const deletions: string[] = [];
  let until = Number.POSITIVE_INFINITY;
  const rows = obsolete.map(([name, object]): MemberStatus => {
    const obsoleteSince = recorded.get(name) ?? wholeSeconds(now);
    const row = (message: string): MemberStatus => ({ name, state: 'Obsolete', message, obsoleteSince });
    if (isTerminating(object)) return row('is being deleted');
    if (prune === undefined) return row('kept; delete it, or set spec.prune');
    if (problem !== undefined) return row(`kept: ${problem.message}`);
    if (field(object['spec'], 'suspend') === true) return row('kept while it is suspended');
    if (!generated.isRolledOut) return row('will be deleted once the other Releases are ready');
    const due = (asTime(obsoleteSince) ?? now) + millisecondsOf(prune.delay, 5 * MINUTE);
    if (due > now) {
      until = Math.min(until, due);
      return row(`will be deleted at ${wholeSeconds(due)}`);
    }
    deletions.push(name);
    return row('is being deleted');
  });
  return { rows, deletions, problem, until };
}

function pruneProblem({ spec }: Fleet, { members, emptyGenerator }: Generated, obsolete: number): FleetPlan['problem'] {
  if (members.length === 0 || (emptyGenerator !== undefined && obsolete > 0)) {
    return {
      reason: 'GeneratorEmpty',
      message: `${emptyGenerator ?? 'spec.generators'} yields nothing, so no Release is deleted; fix or remove it`,
    };
  }
  if (spec.prune === undefined || obsolete <= spec.prune.limit) return undefined;
  return {
    reason: 'PruneLimitExceeded',
    message: `${obsolete} Releases are obsolete, but spec.prune.limit is ${spec.prune.limit}; delete them yourself, or raise the limit`,
  };
}
