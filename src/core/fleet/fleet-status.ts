import { MAX_FLEET_RELEASES } from '../api/fleet.ts';
import type { Fleet, FleetStatus } from '../api/index.ts';
import { plural, truncate } from '../object/text.ts';
import { conditionsOf, failed, progressing, type Report } from '../release/attempt/conditions.ts';
import { wholeSeconds } from '../release/health/observed-fields.ts';
import type { MemberStatus } from './member-state.ts';
import type { FleetPlan } from './plan.ts';

/** Keeps the status of the largest Fleet below the size limit of etcd. */
const MAX_MESSAGE_LENGTH = 300;

export const SUSPENDED: Report = {
  ready: { status: 'Unknown', reason: 'Suspended', message: 'suspended; no Release is created, updated or deleted' },
  reconciling: false,
  stalled: false,
};

/** Returns the status with new conditions, and the Releases as last seen. */
export function reportedStatus({ metadata, status }: Fleet, report: Report, now: number): FleetStatus {
  const conditions = conditionsOf(report, status.conditions ?? [], metadata.generation, wholeSeconds(now));
  return { ...status, observedGeneration: metadata.generation, conditions };
}

/** Returns the status after a plan's writes. `rejections` has the API server's message for each failed one, by name. */
export function plannedStatus(
  fleet: Fleet,
  plan: FleetPlan,
  rejections: ReadonlyMap<string, string>,
  now: number,
): FleetStatus {
  const rows = plan.rows.map((row): MemberStatus => {
    const message = rejections.get(row.name);
    return message === undefined ? row : { ...row, state: row.state === 'Obsolete' ? row.state : 'Failed', message };
  });
  const { problem } = plan;
  return {
    ...reportedStatus(fleet, problem === undefined ? reportOf(rows) : failed(problem.reason, problem.message), now),
    ...countsOf(rows),
    releases: rows
      .slice(0, 2 * MAX_FLEET_RELEASES)
      .map((row) => (row.message === undefined ? row : { ...row, message: truncate(row.message, MAX_MESSAGE_LENGTH) })),
  };
}

function countsOf(rows: readonly MemberStatus[]): { readonly total: number; readonly ready: number } {
  return {
    total: rows.filter(({ state }) => state !== 'Obsolete').length,
    ready: rows.filter(({ state }) => state === 'Ready').length,
  };
}

function reportOf(rows: readonly MemberStatus[]): Report {
  const { total, ready } = countsOf(rows);
  const obsolete = rows.length > total ? `, ${rows.length - total} obsolete` : '';
  const summary = `${ready} of ${plural(total, 'Release')} ready${obsolete}`;
  const first = (wanted: MemberStatus['state']) => rows.find(({ state }) => state === wanted);
  const row = first('Failed') ?? first('Progressing') ?? first('Suspended') ?? first('Waiting');
  if (row === undefined)
    return { ready: { status: 'True', reason: 'Succeeded', message: summary }, reconciling: false, stalled: false };
  const message = `${summary}; ${row.name}${row.wave === undefined ? '' : ` in wave ${row.wave}`}: ${row.message}`;
  return row.state === 'Failed' ? failed('ReleaseFailed', message) : progressing(message);
}
