import { displayName } from '../../../core/object/display-name.ts';
import { mergePatchBetween } from '../../../core/object/merge-patch.ts';
import { withoutFormerFields } from '../../../core/release/attempt/adoption.ts';
import { failed, syncTimings } from '../../../core/release/attempt/index.ts';
import {
  changedFields,
  fluxExemption,
  TAKE_OVER_BLOCKED,
  TAKE_OVER_MODES,
  takeOverContent,
  takeOverMode,
  takeOverReport,
} from '../../../core/release/attempt/take-over.ts';
import { ignoredPaths } from '../../../core/release/ignored-paths.ts';
import { CONTROLLER_MANAGER, type Render, type RenderObject } from '../../../core/release/index.ts';
import { TAKE_OVER } from '../../../core/release/names.ts';
import { failureAt } from '../api-errors.ts';
import { pathOfRendered } from '../paths.ts';
import type { ReconcileContext } from '../reconcile-context.ts';
import { type StepResult, wait } from '../step-result.ts';
import { prepare } from './apply-object.ts';

/** Holds back the first attempt as the take-over annotation requests. Returns undefined if it may start. */
export async function checkTakeOver(context: ReconcileContext, render: Render): Promise<StepResult | undefined> {
  const mode = takeOverMode(context.release);
  if (mode === undefined || mode === 'Upgrade') return undefined;
  const { interval, retryInterval } = syncTimings(context.release);
  if (!TAKE_OVER_MODES.includes(mode)) {
    const message = `annotation ${TAKE_OVER} is invalid: use one of ${TAKE_OVER_MODES.join(', ')}`;
    await context.writeReport(failed(TAKE_OVER_BLOCKED, message, true));
    return wait(interval);
  }
  const secretValues = context.cache.hadSecretValues(render.renderRef) ?? true;
  const objects = render.objects.filter(({ directives }) => directives.hooks.length === 0);
  const obstacles: string[] = [];
  for (const rendered of objects) {
    const obstacle = await obstacleAt(context, rendered, secretValues);
    if (obstacle !== undefined) obstacles.push(obstacle);
  }
  if (obstacles.length === 0 && mode === 'Unchanged') return undefined;
  await context.writeReport(takeOverReport(obstacles, objects.length));
  return wait(obstacles.length === 0 ? interval : retryInterval);
}

/** Returns why an object can't be taken over unchanged, if there is a reason. Sends only reads and dry runs. */
async function obstacleAt(
  context: ReconcileContext,
  rendered: RenderObject,
  secretValues: boolean,
): Promise<string | undefined> {
  const name = displayName(rendered.ref);
  const prepared = await prepare(context, rendered);
  if (prepared.kind === 'failed') return prepared.message;
  if (prepared.kind === 'busy') return `${name} is being deleted`;
  const { live, object } = prepared;
  if (live === undefined) return `${name} would be created`;
  const exemption = fluxExemption(live) ?? fluxExemption(object);
  if (exemption !== undefined && ignoredPaths(context.release.spec.syncPolicy.drift, rendered.ref).length === 0) {
    return `${name} would be overwritten despite ${exemption}: list its fields in syncPolicy.drift.ignore`;
  }
  const { cluster } = await context.target();
  const path = pathOfRendered(rendered);
  const options = { fieldManager: CONTROLLER_MANAGER, dryRun: true, signal: context.signal };
  try {
    const applied = await cluster.apply(path, object, { ...options, force: true });
    // A client-side apply also owns the server's defaults. The second dry run restores those.
    const patch = mergePatchBetween(takeOverContent(live), takeOverContent(withoutFormerFields(applied)));
    if (Object.keys(patch).length === 0) return undefined;
    const fields = changedFields(live, await cluster.patch(path, 'merge', patch, options), secretValues);
    return fields === '' ? undefined : `${name} would change in ${fields}`;
  } catch (error) {
    return failureAt(rendered.ref, error, secretValues).message;
  }
}
