import type { ReleaseStatus } from '../api/index.ts';

/** A row of `status.history`; the newest comes first. */
export type HistoryRow = NonNullable<ReleaseStatus['history']>[number];

/** Adds a new attempt to the history. Another attempt of the newest render reuses its row. */
export function withAttempt(
  history: readonly HistoryRow[],
  row: Omit<HistoryRow, 'outcome' | 'healthyAt'>,
  limit: number,
): readonly HistoryRow[] {
  const [newest, ...older] = history;
  if (newest?.renderRef !== row.renderRef) return [row, ...history].slice(0, limit);
  const { outcome: _, ...kept } = newest;
  return [{ ...kept, revision: row.revision }, ...older].slice(0, limit);
}

/** Records a result in the newest row of a render. Returns the same array if nothing changes. */
export function withResult(
  history: readonly HistoryRow[],
  renderRef: string,
  result: Pick<HistoryRow, 'outcome' | 'healthyAt'>,
): readonly HistoryRow[] {
  const index = history.findIndex((row) => row.renderRef === renderRef);
  const row = history[index];
  if (row === undefined) return history;
  // Keep the time at which the render first became healthy.
  const healthyAt = row.healthyAt ?? result.healthyAt;
  const outcome = result.outcome ?? row.outcome;
  if (healthyAt === row.healthyAt && outcome === row.outcome) return history;
  return history.with(index, {
    ...row,
    ...(outcome === undefined ? {} : { outcome }),
    ...(healthyAt === undefined ? {} : { healthyAt }),
  });
}

/**
 * Returns the renders that must stay stored: lastAttempted, lastApplied, lastHealthy, the previous healthy one, and
 * both sides of a rollback (a chart with random values must not be rendered again when the rollback ends). A history
 * row alone doesn't keep a render.
 */
export function rendersToKeep(
  status: Pick<ReleaseStatus, 'lastAttempted' | 'lastApplied' | 'lastHealthy' | 'held' | 'history'>,
): ReadonlySet<string> {
  const { lastAttempted, lastApplied, lastHealthy, held, history = [] } = status;
  const healthy = history.filter((row) => row.healthyAt !== undefined && row.renderRef !== lastHealthy?.renderRef);
  const kept = [lastAttempted?.renderRef, lastApplied?.renderRef, lastHealthy?.renderRef, held?.renderRef, held?.from];
  return new Set([...kept, healthy[0]?.renderRef].filter((renderRef) => renderRef !== undefined));
}

/** Returns every render that the status references, including unneeded ones that may still be stored. */
export function namedRenders(status: Parameters<typeof rendersToKeep>[0]): ReadonlySet<string> {
  return new Set([...rendersToKeep(status), ...(status.history ?? []).map(({ renderRef }) => renderRef)]);
}
