import type { DesiredObject } from '../../../clusters/baselines.ts';
import type { InventoryEntry } from '../../../core/api/index.ts';
import type { KubernetesObject } from '../../../core/object/kubernetes-object.ts';
import { wasEditedByHand } from '../../../core/release/drift/added-fields.ts';
import { ignoredPaths } from '../../../core/release/ignored-paths.ts';
import type { RenderObject } from '../../../core/release/index.ts';
import { entryKey } from '../../../core/release/inventory/index.ts';
import type { ReconcileContext } from '../reconcile-context.ts';

/** Records an apply's response as the object's baseline, unless it may have fields that count as drift. */
export function recordBaseline(context: ReconcileContext, rendered: RenderObject, response: KubernetesObject): void {
  if (wasEditedByHand(response)) return;
  context.baselines.record(
    entryKey(rendered.ref),
    desiredOf(context, rendered),
    response,
    context.services.clock.now(),
  );
}

/** Carries an object's baseline over to the current render. Returns false if the object needs an apply. */
export function carryOverBaseline(
  context: ReconcileContext,
  rendered: RenderObject,
  entry: InventoryEntry | undefined,
): boolean {
  return context.baselines.carryOver(entryKey(rendered.ref), entry ?? {}, desiredOf(context, rendered));
}

function desiredOf({ release }: ReconcileContext, { ref, object }: RenderObject): DesiredObject {
  const renderRef = release.status.lastAttempted?.renderRef ?? '';
  return { renderRef, object, ignored: ignoredPaths(release.spec.syncPolicy.drift, ref) };
}
