import type { Release } from '../../api/index.ts';
import { parseDeadline } from '../../health/deadline.ts';
import { asTime } from '../../object/fields.ts';
import type { Attempt } from './state.ts';

/** Parses a duration to ms. The fallback covers invalid values that were stored before the CRD validated them. */
export function millisecondsOf(duration: string, fallback: number): number {
  const parsed = parseDeadline(duration);
  return typeof parsed === 'number' ? parsed : fallback;
}

/** Durations (ms) of a Release's syncPolicy. */
export interface SyncTimings {
  readonly interval: number;
  readonly retryInterval: number;
  readonly timeout: number;
}

export function syncTimings({ spec }: Pick<Release, 'spec'>): SyncTimings {
  const { interval, retryInterval, timeout } = spec.syncPolicy;
  return {
    interval: millisecondsOf(interval, 300_000),
    retryInterval: millisecondsOf(retryInterval, 30_000),
    timeout: millisecondsOf(timeout, 600_000),
  };
}

/** Returns the time (Unix ms) at which an attempt times out. A start time in the future counts as now. */
export function timeoutAt(attempt: Attempt, timings: SyncTimings, now: number): number {
  return Math.min(asTime(attempt.time) ?? now, now) + timings.timeout;
}

/** Returns `spec.remediation.settle` in ms. */
export function settleTime({ spec }: Pick<Release, 'spec'>): number {
  return millisecondsOf(spec.remediation?.settle ?? '', 30_000);
}
