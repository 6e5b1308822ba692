import { type Fleet, RELEASES } from '../../core/api/index.ts';
import { FLEET_LABEL, type Member, releaseObject } from '../../core/fleet/member.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { readMetadata } from '../../core/object/metadata.ts';
import type { Cluster, WriteOptions } from '../../ports/cluster.ts';
import { ApiError } from '../../ports/errors.ts';

export const FIELD_MANAGER = 'convoy-fleet';

interface ReleaseWrite {
  readonly fleet: Fleet;
  readonly member: Member;
  /** The Release that the decision is based on. */
  readonly seen: KubernetesObject | undefined;
}

/**
 * Creates a member's Release or replaces its spec. Returns false if the spec or the owner has changed since `seen`. An
 * apply would keep the fields of other managers, such as a branch next to the pinned commit.
 */
export async function writeRelease(
  cluster: Pick<Cluster, 'get' | 'create' | 'update'>,
  { fleet, member, seen }: ReleaseWrite,
  call: WriteOptions,
): Promise<boolean> {
  const path = { type: RELEASES, namespace: fleet.metadata.namespace };
  const options = { ...call, fieldManager: FIELD_MANAGER };
  if (seen === undefined) {
    await cluster.create(path, releaseObject(fleet.metadata, member), options);
    return true;
  }
  // A cached object lacks some metadata, which an update would erase.
  const named = { ...path, name: member.metadata.name };
  const live = await cluster.get(named, call);
  const [before, now] = [readMetadata(seen), readMetadata(live)];
  if (now.uid !== before.uid || now.generation !== before.generation || now.labels[FLEET_LABEL] !== fleet.metadata.name)
    return false;
  await cluster.update(named, releaseObject(fleet.metadata, member, live), options);
  return true;
}

/** Reports whether validation, admission or a quota refused a write. */
export function isRejection(error: unknown): error is ApiError {
  return error instanceof ApiError && [400, 403, 413, 422].includes(error.code);
}
