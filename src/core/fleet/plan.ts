import { asString, field } from '../object/fields.ts';
import type { KubernetesObject } from '../object/kubernetes-object.ts';
import type { Member } from './member.ts';
import type { MemberStatus } from './member-state.ts';

/** What a reconcile of a Fleet does. */
export interface FleetPlan {
  /** The state of each Release after the writes. */
  readonly rows: readonly MemberStatus[];
  /** Releases to create or update now. */
  readonly writes: readonly Member[];
  /** Names of the Releases to delete now. */
  readonly deletions: readonly string[];
  /** A problem of the whole Fleet that needs a person. */
  readonly problem: { readonly reason: string; readonly message: string } | undefined;
  /** Time (Unix ms) at which the plan changes without an event; may be infinite. */
  readonly until: number;
}

/** Releases of the Fleet's namespace by name. */
export type LiveReleases = ReadonlyMap<string, KubernetesObject>;

export function byName(releases: readonly KubernetesObject[]): LiveReleases {
  return new Map(releases.map((release) => [asString(field(release['metadata'], 'name')), release]));
}
