import type { Release, ReleaseStatus } from '../../api/index.ts';
import { withAttempt, withResult } from '../history.ts';
import type { PlannedHook } from '../plan.ts';
import { type Condition, currentReport, failed, lastAttemptReport, progressing, type Report } from './conditions.ts';
import { type HookRow, hookTitle, rowOf } from './hook-progress.ts';
import { withoutAction } from './remediation-state.ts';
import type { AttemptCause, Failure, Phase, Remediation } from './state.ts';
import { takeOverMode } from './take-over.ts';

/** Status fields that the release controller owns, except for conditions. */
export type OwnStatus = Pick<
  ReleaseStatus,
  | 'observedGeneration'
  | 'target'
  | 'lastAttempted'
  | 'lastApplied'
  | 'lastHealthy'
  | 'held'
  | 'remediation'
  | 'history'
  | 'hooks'
  | 'lastSyncRequest'
  | 'blockedSyncRequest'
>;

/** Desired status after a step. */
export interface StatusChange {
  readonly status: OwnStatus;
  readonly report: Report;
}

export interface AttemptStart {
  readonly renderRef: string;
  readonly revision: string;
  readonly cause: AttemptCause;
  readonly holdFrom: string | undefined;
  /** Whether the Release is past its first install. */
  readonly upgrade?: boolean;
  /** Whether the render used values from Secrets. */
  readonly secretValues?: boolean;
  /** Number of rendered objects, excluding hooks. */
  readonly total: number;
  readonly phase: Phase;
  readonly wave: number | undefined;
  /** Rows of status.hooks that carry over from the previous attempt. */
  readonly hooks: readonly HookRow[];
  /** Value of the sync-requested annotation that this attempt handles; '' if there is none. */
  readonly request: string;
  /** RFC 3339. */
  readonly now: string;
}

/** Returns the status fields that the release controller owns. */
export function ownStatus(status: ReleaseStatus): OwnStatus {
  const { conditions: _, healthSummary: __, ...own } = status;
  return own;
}

/** Returns the conditions that the release controller owns. */
export function ownConditions({ conditions = [] }: ReleaseStatus): readonly Condition[] {
  return conditions.filter(({ type }) => type === 'Ready' || type === 'Reconciling' || type === 'Stalled');
}

/** Starts an attempt. One write sets both attempt and render, so readers can't attribute health to the wrong one. */
export function attemptBegun(release: Release, begin: AttemptStart): StatusChange {
  const { status, spec, metadata } = release;
  const { renderRef, revision, total, phase, wave, holdFrom, request, now } = begin;
  const before = status.lastAttempted;
  const sameRender = before?.renderRef === renderRef && begin.cause !== 'Rollback' && begin.cause !== 'RollbackEnded';
  const failures = sameRender && begin.cause === 'Retry' ? before.failures : undefined;
  const superseded =
    before !== undefined && before.outcome === undefined && !sameRender
      ? withResult(status.history ?? [], before.renderRef, { outcome: 'Superseded' })
      : (status.history ?? []);
  const { held: _, hooks: __, blockedSyncRequest: ___, remediation, ...kept } = ownStatus(status);
  const secret = begin.secretValues === true ? { secretValues: true } : {};
  const row = { renderRef, revision, generation: metadata.generation, ...secret, appliedAt: now };
  return {
    status: {
      ...kept,
      observedGeneration: metadata.generation,
      lastAttempted: {
        renderRef,
        revision,
        time: now,
        attempt: attemptNumber(status, renderRef),
        total,
        phase,
        ...(wave === undefined ? {} : { wave }),
        ...(begin.upgrade === true && status.lastApplied === undefined ? { upgrade: true } : {}),
        ...(failures === undefined ? {} : { failures }),
        ...(skipsHooks(release, begin.cause) ? { skipHooks: true } : {}),
      },
      ...(holdFrom === undefined ? {} : { held: { renderRef, from: holdFrom } }),
      ...remediationAtStart(remediation, begin),
      ...(begin.hooks.length === 0 ? {} : { hooks: begin.hooks }),
      ...(request === '' ? {} : { lastSyncRequest: request }),
      history: withAttempt(superseded, row, spec.historyLimit),
    },
    report: progressing(`applying ${revision}`),
  };
}

/** Reports whether the next attempt takes over unchanged objects, or automatically retries a successful attempt. */
export function skipsHooks(release: Release, cause: AttemptCause): boolean {
  const { lastAttempted } = release.status;
  if (takeOverMode(release) === 'Unchanged') return true;
  return cause === 'Retry' && (lastAttempted?.outcome === 'Succeeded' || lastAttempted?.skipHooks === true);
}

/** Reports whether the running attempt is an automatic retry or a take-over: no other starts with either field. */
export function isRetrying({ lastAttempted }: ReleaseStatus): boolean {
  return lastAttempted?.failures !== undefined || lastAttempted?.skipHooks === true;
}

/** Counts a retry against the budget of the desired render. Another render starts without status.remediation. */
function remediationAtStart(before: Remediation | undefined, { renderRef, holdFrom, cause }: AttemptStart): OwnStatus {
  if (before?.renderRef !== (holdFrom ?? renderRef)) return {};
  const retries = before.retries + (cause === 'Retry' && before.action === 'Retry' ? 1 : 0);
  return { remediation: { ...withoutAction(before, holdFrom !== undefined), retries } };
}

export function remediationChanged({ status }: Release, remediation: Remediation): StatusChange {
  return {
    status: { ...ownStatus(status), remediation },
    report: lastAttemptReport({ status: { ...status, remediation } }),
  };
}

/** Returns the number of the next attempt, starting at 1 for each render. */
export function attemptNumber({ lastAttempted }: ReleaseStatus, renderRef: string): number {
  return lastAttempted?.renderRef === renderRef ? lastAttempted.attempt + 1 : 1;
}

export function phaseEntered(release: Release, phase: Phase, wave: number | undefined): StatusChange {
  const { lastAttempted, ...rest } = ownStatus(release.status);
  if (lastAttempted === undefined) throw new Error('cannot enter a phase without an attempt');
  const { wave: _, ...attempt } = lastAttempted;
  const status = { ...rest, lastAttempted: { ...attempt, phase, ...(wave === undefined ? {} : { wave }) } };
  return { status, report: lastAttemptReport({ status: { ...release.status, ...status } }) };
}

/** Adds a Running row for the hook to status.hooks. */
export function hookStarted(release: Release, hook: PlannedHook, renderRef: string, startedAt: string): StatusChange {
  const row: HookRow = { name: hookTitle(hook), phase: hook.phase, renderRef, state: 'Running', startedAt };
  return withHooks(
    release,
    [...(release.status.hooks ?? []), row],
    `waiting for the ${hook.phase} hook ${hookTitle(hook)}`,
  );
}

export function hookEnded(
  release: Release,
  hook: PlannedHook,
  result: { readonly succeeded: boolean; readonly message: string; readonly now: string },
): StatusChange {
  const { succeeded, message, now } = result;
  const rows = (release.status.hooks ?? []).map((row): HookRow => {
    if (row !== rowOf(release.status.hooks ?? [], hook)) return row;
    const state = succeeded ? 'Succeeded' : 'Failed';
    return { ...row, state, completedAt: now, ...(message === '' ? {} : { message: message.slice(0, 1024) }) };
  });
  return withHooks(release, rows, `the ${hook.phase} hook ${hookTitle(hook)} ${succeeded ? 'succeeded' : 'failed'}`);
}

/** Removes the hook's row, so that it runs again, and counts the failure. */
export function deletionHookRetried(release: Release, hook: PlannedHook): StatusChange {
  const { lastAttempted } = release.status;
  const rows = (release.status.hooks ?? []).filter((row) => row !== rowOf(release.status.hooks ?? [], hook));
  const { status, report } = withHooks(release, rows, `running the ${hook.phase} hook ${hookTitle(hook)} again`);
  if (lastAttempted === undefined) return { status, report };
  return {
    status: { ...status, lastAttempted: { ...lastAttempted, failures: (lastAttempted.failures ?? 0) + 1 } },
    report,
  };
}

function withHooks(release: Release, hooks: readonly HookRow[], message: string): StatusChange {
  const status = { ...ownStatus(release.status), hooks };
  const running = release.status.lastAttempted?.outcome === undefined || release.metadata.deletionTimestamp !== '';
  return { status, report: running ? progressing(message) : lastAttemptReport(release) };
}

export interface AttemptFailure {
  readonly outcome: Failure;
  readonly message: string;
  /** Whether the server rejected an object, and would reject it again. */
  readonly rejected?: boolean;
}

export function attemptFailed(release: Release, failure: AttemptFailure, now: string): StatusChange {
  const { outcome, message } = failure;
  const rejected = failure.rejected === true && release.spec.remediation !== undefined ? { rejected: true } : {};
  const own = ownStatus(release.status);
  const attempt = own.lastAttempted;
  if (attempt === undefined) throw new Error('cannot record a failure without an attempt');
  return {
    status: {
      ...own,
      lastAttempted: { ...attempt, ...rejected, outcome, endedAt: now, failures: (attempt.failures ?? 0) + 1 },
      history: withResult(own.history ?? [], attempt.renderRef, { outcome }),
    },
    report: failed(outcome, message),
  };
}

export function attemptSucceeded(release: Release, now: string): StatusChange {
  const own = ownStatus(release.status);
  if (own.lastAttempted === undefined) throw new Error('cannot record a success without an attempt');
  const { failures: _, ...attempt } = own.lastAttempted;
  const { renderRef, revision } = attempt;
  const status: OwnStatus = {
    ...own,
    lastAttempted: { ...attempt, phase: 'Done', outcome: 'Succeeded', endedAt: now },
    lastApplied: { renderRef, revision, time: now },
    history: withResult(own.history ?? [], renderRef, { outcome: 'Succeeded' }),
  };
  return { status, report: lastAttemptReport({ status: { ...release.status, ...status } }) };
}

export function healthRecorded(release: Release, now: string): StatusChange {
  const own = ownStatus(release.status);
  if (own.lastAttempted === undefined) throw new Error('cannot record health without an attempt');
  const { renderRef, revision } = own.lastAttempted;
  return {
    status: {
      ...own,
      lastHealthy: own.lastHealthy?.renderRef === renderRef ? own.lastHealthy : { renderRef, revision, time: now },
      history: withResult(own.history ?? [], renderRef, { healthyAt: now }),
    },
    report: currentReport(release),
  };
}
