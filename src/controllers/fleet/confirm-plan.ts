import { FLEETS, type Fleet, RELEASES } from '../../core/api/index.ts';
import { FLEET_LABEL } from '../../core/fleet/member.ts';
import { byName, type FleetPlan, type LiveReleases } from '../../core/fleet/plan.ts';
import { readMetadata } from '../../core/object/metadata.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { listAll } from '../../runtime/list-all.ts';
import { metadataOf } from '../../runtime/object-key.ts';

interface Decision {
  readonly fleet: Fleet;
  readonly plan: FleetPlan;
  /** The cached Releases that the plan is based on. */
  readonly live: LiveReleases;
}

/** Returns the names of the Releases whose health may have allowed the plan's changes. */
export function readyReleasesOf({ spec }: Fleet, plan: FleetPlan): readonly string[] {
  if (!spec.waves?.length && plan.deletions.length === 0) return [];
  return plan.rows.filter(({ state }) => state === 'Ready').map(({ name }) => name);
}

/**
 * Reports whether the API server has the Fleet and the ready Releases as the plan saw them. A soak or a prune delay
 * ends by the clock, also while a watch lags, and a write's precondition covers only the Release that it changes.
 */
export async function confirmPlan(
  cluster: Pick<Cluster, 'get' | 'list'>,
  { fleet, plan, live }: Decision,
  signal: AbortSignal,
): Promise<boolean> {
  const { namespace, name, uid, generation } = fleet.metadata;
  const latest = readMetadata(await cluster.get({ type: FLEETS, namespace, name }, { signal }));
  if (latest.uid !== uid || latest.generation !== generation) return false;
  const ready = readyReleasesOf(fleet, plan);
  if (ready.length === 0) return true;
  const options = {
    labelSelector: `${FLEET_LABEL}=${name}`,
    as: 'metadata',
    withoutManagedFields: true,
    signal,
  } as const;
  const listed = byName((await listAll(cluster, { type: RELEASES, namespace }, options)).items);
  return ready.every((one) => resourceVersionOf(listed, one) === resourceVersionOf(live, one));
}

function resourceVersionOf(releases: LiveReleases, name: string): unknown {
  return metadataOf(releases.get(name) ?? {})['resourceVersion'];
}
