import { asMap } from '../../../core/object/fields.ts';
import { lastAttemptReport } from '../../../core/release/attempt/index.ts';
import { objectName, SYNC_REQUESTED } from '../../../core/release/index.ts';
import { type ControllerChange, entriesByKey, entryKey } from '../../../core/release/inventory/index.ts';
import { mayHaveExpired } from '../../../core/release/jobs.ts';
import { renderOfRef } from '../observe.ts';
import type { ReconcileContext } from '../reconcile-context.ts';
import { AGAIN, type StepResult } from '../step-result.ts';
import { changeEntries } from '../write-inventory.ts';
import { applyObject, prepare } from './apply-object.ts';
import { carryOverBaseline } from './baselines.ts';

/**
 * Applies the objects of the current render that have left their baseline, without hooks or health gates. A failed
 * apply is recorded as an Event and doesn't block the other objects.
 */
export async function correctDrift(context: ReconcileContext): Promise<StepResult> {
  const { cache, release } = context;
  const render = await renderOfRef(context, release.status.lastAttempted?.renderRef ?? '');
  const changes: ControllerChange[] = [];
  const objects = render?.objects.filter(({ directives }) => directives.hooks.length === 0) ?? [];
  const entries = entriesByKey(context.pages);
  for (const rendered of objects) {
    const entry = entries.get(entryKey(rendered.ref));
    if (carryOverBaseline(context, rendered, entry)) continue;
    const prepared = await prepare(context, rendered);
    if (prepared.kind !== 'ready') continue;
    if (prepared.live === undefined && entry !== undefined && mayHaveExpired(entry, rendered.object)) continue;
    const applied = await applyObject(context, prepared);
    if (applied.kind === 'failed') context.recordEvent('Warning', 'DriftNotCorrected', 'CorrectDrift', applied.message);
    if (applied.kind !== 'applied') continue;
    const [before, after] = [asMap(prepared.live?.['metadata']), asMap(applied.object['metadata'])];
    if (before['resourceVersion'] === after['resourceVersion']) continue;
    const { uid, generation } = after;
    changes.push({ entry: rendered.ref, set: { uid: String(uid ?? ''), generation: Number(generation ?? 0) } });
    context.log.info({ object: objectName(rendered.ref) }, 'drift corrected');
    context.recordEvent('Normal', 'DriftCorrected', 'CorrectDrift', objectName(rendered.ref));
  }
  await changeEntries(context, changes);
  cache.requests.delete('Drift');
  const request = release.metadata.annotations[SYNC_REQUESTED] ?? '';
  if (request !== '') await context.writeReport(lastAttemptReport(release), { lastSyncRequest: request });
  return AGAIN;
}
