import { type FleetStatus, type Release, readRelease } from '../api/index.ts';
import { asTime } from '../object/fields.ts';
import type { KubernetesObject } from '../object/kubernetes-object.ts';
import { readMetadata } from '../object/metadata.ts';
import { whyNotReady } from '../release/attempt/dependencies.ts';
import { wholeSeconds } from '../release/health/observed-fields.ts';
import { FLEET_LABEL, isUpToDate, type Member } from './member.ts';

/** An entry of `status.releases`. */
export type MemberStatus = NonNullable<FleetStatus['releases']>[number];

export interface MemberState extends Pick<MemberStatus, 'state' | 'message'> {
  /** Time (Unix ms) at which the state changes without an event. */
  readonly until?: number;
}

interface MemberOptions {
  /** Name of the Fleet. */
  readonly fleet: string;
  /** Time (ms) that the Release must have been healthy. */
  readonly soak: number;
  readonly now: number;
}

/** Returns the state of a member's Release. Waiting means that it has to be created or updated. */
export function memberState(member: Member, live: KubernetesObject | undefined, options: MemberOptions): MemberState {
  if (live === undefined) return { state: 'Waiting' };
  const { labels, deletionTimestamp } = readMetadata(live);
  const owner = labels[FLEET_LABEL];
  if (owner !== options.fleet) {
    const whose = owner ? `belongs to Fleet ${owner}` : 'already exists';
    return { state: 'Failed', message: `${whose}; to take it over, label it ${FLEET_LABEL}=${options.fleet}` };
  }
  if (deletionTimestamp !== '') return { state: 'Progressing', message: 'is being deleted' };
  const read = readRelease(live);
  if ('problem' in read) return { state: 'Failed', message: read.problem };
  if (read.value.spec.suspend) return { state: 'Suspended', message: 'is suspended' };
  return isUpToDate(member, read.value) ? healthState(read.value, options) : { state: 'Waiting' };
}

/** Returns the state of an up-to-date Release. Conditions that describe an earlier spec don't count. */
function healthState(release: Release, { soak, now }: MemberOptions): MemberState {
  const condition = (name: string) => release.status.conditions?.find(({ type }) => type === name);
  const ready = condition('Ready');
  if (ready?.observedGeneration !== release.metadata.generation)
    return { state: 'Progressing', message: NOT_RECONCILED };
  if (ready.status === 'Unknown' || ready.reason === 'DependencyNotReady')
    return { state: 'Progressing', message: ready.message };
  if (ready.status === 'False') return { state: 'Failed', message: `${ready.reason}: ${ready.message}` };
  // Ready stays True if health is lost after the attempt.
  const healthy = release.spec.healthAssessment === undefined ? ready : condition('Healthy');
  if (healthy?.status !== 'True') {
    return {
      state: healthy?.reason === 'Degraded' ? 'Failed' : 'Progressing',
      message: healthy?.message ?? 'is not assessed yet',
    };
  }
  const message = whyNotReady(release);
  if (message !== undefined) return { state: 'Progressing', message };
  const until = Math.max(...[ready, healthy].map(({ lastTransitionTime }) => asTime(lastTransitionTime) ?? 0)) + soak;
  if (soak === 0 || until <= now) return { state: 'Ready' };
  return { state: 'Progressing', message: `must stay healthy until ${wholeSeconds(until)}`, until };
}

/** Message of a Release whose latest spec hasn't been reconciled. */
export const NOT_RECONCILED = 'waiting for the release controller';
