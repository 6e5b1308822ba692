import { asTime } from '../../../core/object/fields.ts';
import { mapInBatches } from '../../../core/object/map-in-batches.ts';
import { readMetadata } from '../../../core/object/metadata.ts';
import { isRetrying } from '../../../core/release/attempt/index.ts';
import { isPrerequisite, type RenderObject } from '../../../core/release/index.ts';
import { countsForHealth, entriesByKey, entriesOf, entryKey } from '../../../core/release/inventory/index.ts';
import { isCompletionRecorded } from '../../../core/release/jobs.ts';
import { mapInSlices } from '../../../runtime/in-slices.ts';
import type { ReconcileContext } from '../reconcile-context.ts';
import { AGAIN, type StepResult, wait } from '../step-result.ts';
import { changeEntries } from '../write-inventory.ts';
import { AppliedBatch } from './applied-batch.ts';
import { applyObject, dryRun, prepare } from './apply-object.ts';
import { carryOverBaseline } from './baselines.ts';
import { tryCreate } from './create-object.ts';
import { prerequisitesReady } from './prerequisites-ready.ts';

/** Poll interval (ms) while waiting for a terminating object, a Namespace or a CRD. */
const POLL_INTERVAL = 500;
/** Maximum number of concurrent reads or dry runs in a stage. */
const MAX_CONCURRENCY = 8;

/** Applies the objects of a wave that were not applied in this attempt, stage by stage. */
export async function applyWave(context: ReconcileContext, wave: number): Promise<StepResult> {
  const stages = context.plan?.plan.waves.find((one) => one.wave === wave)?.stages ?? [];
  if (isRetrying(context.release.status)) await skipCompletedJobs(context, wave);
  for (const stage of stages) {
    const step = await applyStage(context, stage);
    if (step.kind !== 'again') return step;
  }
  return AGAIN;
}

/** Marks the Jobs that have completed for this render as applied. An apply would recreate those that have expired. */
async function skipCompletedJobs(context: ReconcileContext, wave: number): Promise<void> {
  const { renderRef, time = '' } = context.release.status.lastAttempted ?? {};
  const changes = entriesOf(context.pages)
    .filter((entry) => countsForHealth(entry) && entry.wave === wave && entry.renderRef === renderRef)
    .filter((entry) => isCompletionRecorded(entry) && entry.appliedAt !== time)
    .map((entry) => ({ entry, set: { appliedAt: time } }));
  await changeEntries(context, changes);
}

async function applyStage(context: ReconcileContext, stage: readonly RenderObject[]): Promise<StepResult> {
  const batch = new AppliedBatch(context);
  try {
    const step = await applyDue(context, unapplied(context, stage), batch);
    if (step.kind !== 'again') return step;
  } finally {
    // Record the applied objects even after an error.
    await batch.flush();
  }
  const hasPrerequisites = stage.some(({ ref }) => isPrerequisite(ref));
  return hasPrerequisites && !(await prerequisitesReady(context, stage)) ? wait(POLL_INTERVAL) : AGAIN;
}

/** Applies those of the objects that would change. */
async function applyDue(
  context: ReconcileContext,
  due: readonly RenderObject[],
  batch: AppliedBatch,
): Promise<StepResult> {
  if (isFirstInstall(context)) return install(context, due, batch);
  const entries = entriesByKey(context.pages);
  const isUnchanged = await mapInSlices(due, (one) => carryOverBaseline(context, one, entries.get(entryKey(one.ref))));
  const step = await validateAndApply(
    context,
    due.filter((_, index) => !isUnchanged[index]),
    batch,
  );
  // Only now: a stage that fails its validation leaves all its entries at the previous render.
  if (step.kind === 'again') batch.addUnchanged(due.filter((_, index) => isUnchanged[index]));
  return step;
}

function isFirstInstall({ release: { status } }: ReconcileContext): boolean {
  const { lastAttempted, lastApplied, history = [] } = status;
  return (
    lastAttempted?.attempt === 1 && lastAttempted.upgrade !== true && lastApplied === undefined && history.length <= 1
  );
}

/** Creates objects with one request each. From the first one that can't be created so, the rest are read first. */
async function install(
  context: ReconcileContext,
  objects: readonly RenderObject[],
  batch: AppliedBatch,
): Promise<StepResult> {
  for (const [index, rendered] of objects.entries()) {
    const created = await tryCreate(context, rendered);
    if (created === undefined) return validateAndApply(context, objects.slice(index), batch);
    await batch.add(rendered, undefined, created);
    if (isOutdated(context)) return wait(0);
  }
  return AGAIN;
}

/** Applies all objects or, if one belongs to another Release or fails its dry run, none. */
async function validateAndApply(
  context: ReconcileContext,
  objects: readonly RenderObject[],
  batch: AppliedBatch,
): Promise<StepResult> {
  const prepared = await mapInBatches(objects, MAX_CONCURRENCY, (object) => prepare(context, object));
  const blocked = prepared.find((one) => one.kind !== 'ready');
  if (blocked !== undefined) return blocked.kind === 'failed' ? blocked : wait(POLL_INTERVAL);
  const ready = prepared.filter((one) => one.kind === 'ready');
  const affectsRunning = !isFirstInstall(context) || ready.some(({ live }) => live !== undefined);
  if (ready.length > 1 && affectsRunning) {
    const dryRuns = await mapInBatches(ready, MAX_CONCURRENCY, (one) => dryRun(context, one));
    const refused = dryRuns.find((step) => step.kind === 'failed');
    if (refused !== undefined) return refused;
  }
  for (const one of ready) {
    const applied = await applyObject(context, one);
    if (applied.kind !== 'applied') return applied;
    await batch.add(one.rendered, one.live, applied.object);
    // Interrupt a long wave when the spec changes. The next reconcile resumes it if the render is still desired.
    if (isOutdated(context)) return wait(0);
  }
  return AGAIN;
}

/** Reports whether the informer cache shows that the Release was changed, deleted or recreated in this reconcile. */
function isOutdated({ release, services }: ReconcileContext): boolean {
  const { namespace, name, uid, generation } = release.metadata;
  const cached = services.releases.get(namespace, name);
  if (cached === undefined) return false;
  const now = readMetadata(cached);
  return now.uid !== uid || now.generation > generation;
}

/** Returns the objects that this attempt hasn't applied. Uses the inventory, so it works across restarts. */
function unapplied(context: ReconcileContext, stage: readonly RenderObject[]): readonly RenderObject[] {
  const { lastAttempted } = context.release.status;
  const begun = asTime(lastAttempted?.time) ?? 0;
  const entries = entriesByKey(context.pages);
  return stage.filter(({ ref }) => {
    const entry = entries.get(entryKey(ref));
    return entry?.renderRef !== lastAttempted?.renderRef || (asTime(entry?.appliedAt) ?? 0) < begun;
  });
}
