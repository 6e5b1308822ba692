import type { Release } from '../../api/index.ts';
import { truncateMessage } from '../../health/index.ts';
import { type HealthyCondition, NO_RULE_SET } from './healthy-condition.ts';
import { healthyOf } from './healthy-status.ts';

/** An Event about a change of health. */
export interface HealthEvent {
  readonly type: 'Normal' | 'Warning';
  readonly reason: string;
  readonly note: string;
}

/** Reasons that carry no health information and get no Event. */
const SILENT_REASONS: readonly string[] = ['NotConfigured', 'Pending'];
/** The limit of events.k8s.io, in bytes of UTF-8. */
const MAX_NOTE_BYTES = 1024;
const NORMAL_REASONS: readonly string[] = ['Healthy', 'Progressing'];
const ROLLOUT_REASONS: readonly string[] = ['Pending', ...NORMAL_REASONS];

/** Returns the Event for a new Healthy condition, or undefined if it reports nothing new. */
export function healthEvent(release: Release, condition: HealthyCondition): HealthEvent | undefined {
  const { reason, message } = condition;
  const before = healthyOf(release);
  if (message.endsWith(NO_RULE_SET) && before?.message.endsWith(NO_RULE_SET) !== true) {
    return { type: 'Warning', reason: 'NoRuleSet', note: NO_RULE_SET };
  }
  if (SILENT_REASONS.includes(reason) || before?.reason === reason) return undefined;
  // The attempt has an Event of its own when it ends.
  const isRollingOut = release.status.lastAttempted?.outcome === undefined;
  if (isRollingOut && [before?.reason ?? 'Pending', reason].every((one) => ROLLOUT_REASONS.includes(one)))
    return undefined;
  return {
    type: NORMAL_REASONS.includes(reason) ? 'Normal' : 'Warning',
    reason,
    note: truncateMessage(message, MAX_NOTE_BYTES),
  };
}
