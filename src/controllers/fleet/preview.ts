import { type Fleet, RELEASES } from '../../core/api/index.ts';
import { changedFields } from '../../core/fleet/changed-fields.ts';
import { FLEET_LABEL, type Member } from '../../core/fleet/member.ts';
import type { MemberStatus } from '../../core/fleet/member-state.ts';
import { byName } from '../../core/fleet/plan.ts';
import { field } from '../../core/object/fields.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { readMetadata } from '../../core/object/metadata.ts';
import { SECRETS } from '../../core/object/resource-types.ts';
import { USABLE_SECRETS } from '../../core/source/source-secrets.ts';
import type { CallOptions, Cluster, ListOptions, ResourcePath } from '../../ports/cluster.ts';
import { isConflict, isForbidden, isNotFound } from '../../ports/errors.ts';
import type { SourceFetcher } from '../../ports/renderer.ts';
import { generate, planFleet } from './generate.ts';
import { isRejection, writeRelease } from './write-release.ts';

export interface PreviewOptions {
  readonly cluster: Pick<Cluster, 'get' | 'create' | 'update'>;
  readonly listAll: (path: ResourcePath, options: ListOptions) => Promise<readonly KubernetesObject[]>;
  readonly call: CallOptions & { readonly signal: AbortSignal };
  readonly fetcher: SourceFetcher;
  readonly now: number;
}

/** What would happen to one Release by the end of the rollout. */
export interface PreviewRow extends Pick<MemberStatus, 'name' | 'wave'> {
  readonly action: 'create' | 'update' | 'unchanged' | 'delete' | 'keep' | 'blocked';
  readonly detail?: string | undefined;
  /** Undefined for an obsolete Release. */
  readonly member?: Member;
}

export interface Preview {
  readonly rows: readonly PreviewRow[];
  readonly problem: string | undefined;
}

/**
 * Returns what the controller would do with a Fleet. Its only writes are dry runs.
 * @throws FleetError, ApiError or TransportError
 */
export async function previewFleet(fleet: Fleet, options: PreviewOptions): Promise<Preview> {
  const { cluster, fetcher, listAll, call, now } = options;
  const { namespace } = fleet.metadata;
  const secrets = fleet.spec.generators.some(({ clusters }) => clusters !== undefined)
    ? await listAll({ type: SECRETS, namespace }, { ...call, as: 'metadata', fieldSelector: USABLE_SECRETS })
    : [];
  const { signal } = call;
  const generated = await generate(fleet.spec, secrets.map(readMetadata), { cluster, fetcher, namespace, signal });
  const live = byName(await listAll({ type: RELEASES, namespace }, call));
  const plan = await planFleet(fleet, generated, live, now);
  const rows: PreviewRow[] = [];
  for (const row of plan.rows) {
    const member = generated.members.find(({ metadata }) => metadata.name === row.name);
    const seen = live.get(row.name);
    if (member === undefined) {
      const isKept =
        fleet.spec.prune === undefined || plan.problem !== undefined || field(seen?.['spec'], 'suspend') === true;
      rows.push({ ...row, action: isKept ? 'keep' : 'delete', detail: 'no longer generated' });
    } else if (row.state === 'Waiting' || plan.writes.includes(member)) {
      const change =
        seen === undefined
          ? ({ action: 'create' } as const)
          : ({ action: 'update', detail: changedFields(member, seen) } as const);
      const rejection = await rejectionOf(writeRelease(cluster, { fleet, member, seen }, { ...call, dryRun: true }));
      rows.push({ ...row, member, ...(rejection === undefined ? change : { action: 'blocked', detail: rejection }) });
    } else {
      const isOurs = readMetadata(seen ?? {}).labels[FLEET_LABEL] === fleet.metadata.name;
      rows.push({ ...row, member, action: isOurs ? 'unchanged' : 'blocked', detail: row.message });
    }
  }
  return { rows, problem: plan.problem?.message };
}

/** Returns why a dry run is invalid. A preview also works without permission to write, and before the namespace exists. */
export async function rejectionOf(dryRun: Promise<unknown>): Promise<string | undefined> {
  try {
    await dryRun;
    return undefined;
  } catch (error) {
    if (isForbidden(error) || isNotFound(error) || isConflict(error)) return undefined;
    if (isRejection(error)) return error.message;
    throw error;
  }
}
