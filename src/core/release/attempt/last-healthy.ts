import { asTime } from '../../object/fields.ts';
import { countsForHealth } from '../inventory/index.ts';
import { isHealthy } from './health-gate.ts';
import type { Observed } from './observed.ts';
import { settleTime } from './sync-timings.ts';

/**
 * Returns the time (Unix ms) from which the current render counts as healthy. With `remediation`, objects must stay
 * healthy for `settle`. Returns undefined if an object isn't healthy, health assessment isn't configured, or
 * the status already records it.
 */
export function healthyFrom({
  release,
  entries,
  now,
}: Pick<Observed, 'release' | 'entries' | 'now'>): number | undefined {
  const { spec, status } = release;
  const attempt = status.lastAttempted;
  if (spec.healthAssessment === undefined || attempt === undefined) return undefined;
  const { renderRef, total } = attempt;
  // A rollback adds a second row for the last healthy render. A row without a generation is from an older operator,
  // and may have been healthy for long.
  const row = status.history?.[0];
  const isRowPending = row?.renderRef === renderRef && row.generation !== undefined && row.healthyAt === undefined;
  if (status.lastHealthy?.renderRef === renderRef && !isRowPending) return undefined;
  const counted = entries.filter(countsForHealth);
  if (counted.length < total) return undefined;
  const healthy = counted.every((entry) =>
    entry.ignoreHealth === true ? entry.renderRef === renderRef : isHealthy(entry, renderRef),
  );
  if (!healthy) return undefined;
  if (spec.remediation === undefined) return now;
  // A postSync hook can still fail, and the rollback then needs the previous render.
  if (attempt.outcome !== 'Succeeded') return undefined;
  const since = counted.map(({ stateSince, appliedAt }) => Math.max(asTime(stateSince) ?? 0, asTime(appliedAt) ?? 0));
  // A time in the future means that the clock was set back.
  return Math.min(Math.max(0, ...since), now) + settleTime(release);
}
