import type { InventoryEntry } from '../../api/index.ts';
import { asTime } from '../../object/fields.ts';
import type { ObserverChange } from '../inventory/index.ts';
import type { HealthDecision, HealthInput } from './decide-health.ts';
import { healthyOf } from './healthy-status.ts';

/** Time (ms) for which a phase of a rollout isn't written to the status: many end sooner, and each write is costly. */
export const BRIEF_PHASE = 2_000;
/** Time (ms) for which a Release that is still queued in the release controller needs no condition. */
const QUEUED_GRACE_PERIOD = 60_000;

/** The writes of a decision that are delayed, because the next decision may replace them. */
export interface Deferral {
  /** Remaining delay (ms) of the condition; 0 to write it now. */
  readonly ms: number;
  /** Whether the changes to the entries wait too. */
  readonly entries: boolean;
}

const NO_DEFERRAL: Deferral = { ms: 0, entries: false };

/**
 * Defers a decision that only reports the progress of a rollout, for the first BRIEF_PHASE ms of a phase. A change
 * to or from a failure or a success is never deferred, nor is the withdrawal of the previous render's health.
 */
export function deferralOf(
  { release, entries }: Pick<HealthInput, 'release' | 'entries'>,
  { condition, changes, triggers }: HealthDecision,
  now: number,
): Deferral {
  const { lastAttempted, conditions = [] } = release.status;
  const [from, to] = [healthyOf(release)?.reason ?? 'Pending', condition.reason];
  const isProgress = (to === 'Pending' || to === 'Progressing') && (from === 'Pending' || from === to);
  if (lastAttempted?.outcome !== undefined || !isProgress) return NO_DEFERRAL;
  const applies =
    condition.reason === 'Progressing' ? entries.map(({ appliedAt }) => appliedAt) : [lastAttempted?.time];
  const isQueued = lastAttempted === undefined && conditions.length === 0;
  const [starts, length] = isQueued
    ? [[release.metadata.creationTimestamp], QUEUED_GRACE_PERIOD]
    : [applies, BRIEF_PHASE];
  const age = now - Math.max(...starts.map((time) => asTime(time) ?? Number.NEGATIVE_INFINITY));
  if (Math.abs(age) >= length) return NO_DEFERRAL;
  return { ms: length - age, entries: triggers.length === 0 && changes.every(isDeferrable) };
}

/** Reports whether a change neither starts a deadline nor is awaited by the release controller. */
function isDeferrable({ entry, set }: ObserverChange): boolean {
  const { state, reason, hook } = { ...(entry as InventoryEntry), ...set };
  const isFirst = set.firstUnhealthy !== undefined || set.assessedRenderRef !== undefined;
  return !isFirst && hook === undefined && reason !== 'Failed' && (state === 'Healthy' || state === 'Progressing');
}
