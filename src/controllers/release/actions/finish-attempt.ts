import type { InventoryEntry } from '../../../core/api/index.ts';
import {
  type AttemptFailure,
  attemptFailed,
  attemptSucceeded,
  healthRecorded,
  healthyFrom,
  type StatusChange,
} from '../../../core/release/attempt/index.ts';
import { shortRef } from '../../../core/release/index.ts';
import { clearRebuiltPatch, entriesOf, isRebuilt } from '../../../core/release/inventory/index.ts';
import type { ReconcileContext } from '../reconcile-context.ts';
import { AGAIN, type StepResult } from '../step-result.ts';
import { patchPage } from '../write-inventory.ts';
import { logAttempt } from './log-attempt.ts';
import { prune } from './prune.ts';

/** Prunes removed objects and marks the attempt as succeeded. Doesn't wait for the objects to disappear. */
export async function finishAttempt(
  context: ReconcileContext,
  leftovers: readonly InventoryEntry[],
): Promise<StepResult> {
  // A rebuilt inventory may list objects that were never part of a render.
  if (leftovers.length > 0 && !isRebuilt(context.pages)) {
    const pruned = await prune(context, leftovers, context.release.spec.syncPolicy.prune, 'PruneFailed');
    if (pruned.kind === 'failed') return pruned;
  }
  // Clear `rebuilt` first: once the outcome is written, this step doesn't run again.
  for (const page of context.pages) {
    const patch = clearRebuiltPatch(page);
    if (patch !== undefined) await patchPage(context, page.metadata.name, patch);
  }
  await context.writeStatus(succeeded(context));
  context.services.telemetry.count('convoy_attempts_total', { outcome: 'Succeeded' });
  const count = entriesOf(context.pages).filter(({ hook, prune: gone }) => hook === undefined && gone !== true).length;
  const { held } = context.release.status;
  if (held === undefined) logAttempt(context, 'attempt succeeded', { objects: count });
  else logAttempt(context, 'rolled back', { objects: count, from: shortRef(held.from) });
  const revision = context.release.status.lastApplied?.revision ?? '';
  context.recordEvent('Normal', 'AttemptSucceeded', 'Apply', `applied ${revision}: ${count} objects`);
  return AGAIN;
}

/** Returns the status of a successful attempt. Also sets lastHealthy if possible, which usually saves a write. */
function succeeded({ release, pages, now, services }: ReconcileContext): StatusChange {
  const change = attemptSucceeded(release, now);
  const after = { ...release, status: { ...release.status, ...change.status } };
  const from = healthyFrom({ release: after, entries: entriesOf(pages), now: services.clock.now() });
  if (from === undefined || from > services.clock.now()) return change;
  return { status: healthRecorded(after, now).status, report: change.report };
}

export async function failAttempt(context: ReconcileContext, failure: AttemptFailure): Promise<StepResult> {
  await context.writeStatus(attemptFailed(context.release, failure, context.now));
  context.services.telemetry.count('convoy_attempts_total', { outcome: failure.outcome });
  // Health messages and hook causes can quote a value, and the log has readers outside the namespace.
  const cause = context.secretValues ? 'hidden because it may contain Secret values; see the status' : failure.message;
  logAttempt(context, 'attempt failed', { reason: failure.outcome, cause });
  context.recordEvent('Warning', failure.outcome, 'Apply', failure.message);
  return AGAIN;
}
