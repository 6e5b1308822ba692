import type { ReleaseStatus } from '../../../core/api/index.ts';
import { asTime } from '../../../core/object/fields.ts';
import {
  type AttemptStart,
  annotatedRequest,
  attemptBegun,
  attemptNumber,
  failed,
  hooksKeptForRetry,
  isUpgrade,
  type StateOf,
  skipsHooks,
  syncTimings,
} from '../../../core/release/attempt/index.ts';
import { SYNC_REQUESTED, shortRef } from '../../../core/release/index.ts';
import { entriesOf, entryKey } from '../../../core/release/inventory/index.ts';
import { attemptPlan, renderOfRef } from '../observe.ts';
import type { ReconcileContext } from '../reconcile-context.ts';
import { AGAIN, type StepResult } from '../step-result.ts';
import { checkTakeOver } from './check-take-over.ts';
import { logAttempt } from './log-attempt.ts';
import { recordRemediationEvent } from './remediate.ts';
import { stopHooks } from './stop-hooks.ts';

/** Starts an attempt by writing its render, number and object count in one status update. */
export async function beginAttempt(context: ReconcileContext, state: StateOf<'AttemptDue'>): Promise<StepResult> {
  const { renderRef, revision, cause, holdFrom } = state;
  const { release, cache } = context;
  const render = await renderOfRef(context, renderRef);
  if (render === undefined) {
    // A render that failed to load has been dropped from the cache, so the next step renders the source again.
    return cache.stored?.some((one) => one.renderRef === renderRef) ? unservedKinds(context, revision) : AGAIN;
  }
  const stopped = (await checkTakeOver(context, render)) ?? (await stopHooks(context));
  if (stopped.kind !== 'again') return stopped;
  await context.acquireSlot();
  const { status, metadata } = release;
  const attempt = attemptNumber(status, renderRef);
  const rows = cause === 'Retry' ? hooksKeptForRetry(status.hooks ?? [], entriesOf(context.pages)) : [];
  const upgrade = isUpgrade(release, entriesOf(context.pages));
  const plan = attemptPlan(render, {
    attempt,
    appliedBefore: upgrade,
    rollback: holdFrom !== undefined,
    skipHooks: skipsHooks(release, cause),
    rows,
  });
  const hasHooks = plan.plan.hooks.preSync.length > 0;
  const wave = hasHooks ? undefined : plan.plan.waves[0]?.wave;
  const start: AttemptStart = {
    renderRef,
    revision,
    cause,
    holdFrom,
    upgrade,
    secretValues: cache.hadSecretValues(renderRef) ?? false,
    total: plan.entries.filter(({ hook }) => hook === undefined).length,
    phase: hasHooks ? 'PreSync' : 'Waves',
    wave,
    hooks: rows,
    request: metadata.annotations[SYNC_REQUESTED] ?? '',
    now: startTime(context),
  };
  await context.writeStatus(attemptBegun(release, start));
  context.plan = plan;
  // A manual sync and a retry apply every object.
  const appliesAll = cause === 'Retry' || cache.requests.has('Manual') || annotatedRequest(release) === 'Manual';
  context.baselines.retain(new Set(appliesAll ? [] : plan.entries.map(entryKey)));
  cache.requests.clear();
  reportStart(context, state, status);
  return AGAIN;
}

/** Logs the start of an attempt. Only an unusual start gets an Event. `status` is the one from before the start. */
function reportStart(
  context: ReconcileContext,
  { renderRef, revision, cause }: StateOf<'AttemptDue'>,
  status: ReleaseStatus,
): void {
  logAttempt(context, 'attempt started', { trigger: cause });
  const before = status.lastAttempted;
  if (before !== undefined && before.outcome === undefined && before.renderRef !== renderRef) {
    context.services.telemetry.count('convoy_attempts_total', { outcome: 'Superseded' });
    context.recordEvent('Normal', 'AttemptSuperseded', 'Apply', `${before.revision} is superseded by ${revision}`);
  }
  const action = cause === 'Retry' ? status.remediation?.action : undefined;
  if (action === 'Retry' || action === 'Repeat') recordRemediationEvent(context, status.remediation);
  if (cause === 'NewRender') return;
  const attempt = attemptNumber(status, renderRef);
  const timeout = Math.round(syncTimings(context.release).timeout / 1000);
  const what = `${revision} (render ${shortRef(renderRef)}), attempt ${attempt}, for at most ${timeout}s`;
  context.recordEvent(
    'Normal',
    'AttemptStarted',
    'Apply',
    cause === 'Rollback' ? `rolling back to ${what}` : `applying ${what}`,
  );
}

/**
 * Returns the attempt's start time. It is later than every appliedAt, even if the clock was set back or hasn't moved,
 * because the attempt only applies entries with an older appliedAt.
 */
function startTime(context: ReconcileContext): string {
  const applied = entriesOf(context.pages).map(({ appliedAt }) => asTime(appliedAt) ?? 0);
  const before = asTime(context.release.status.lastAttempted?.time) ?? 0;
  return new Date(Math.max(context.services.clock.now(), before, Math.max(0, ...applied) + 1)).toISOString();
}

/** Reports a stored render with a kind that the cluster no longer serves. */
async function unservedKinds(context: ReconcileContext, revision: string): Promise<StepResult> {
  const message = `${revision} contains kinds that the cluster no longer serves`;
  await context.writeReport(failed('RenderFailed', message));
  context.cache.source = undefined;
  return { kind: 'wait', ms: syncTimings(context.release).retryInterval };
}
