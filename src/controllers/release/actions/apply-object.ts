import { asString, field, type JsonMap } from '../../../core/object/fields.ts';
import type { KubernetesObject } from '../../../core/object/kubernetes-object.ts';
import { isTerminating } from '../../../core/object/metadata.ts';
import {
  adoptionPatch,
  collidingPorts,
  REPLICAS,
  takeoverPatch,
  withLiveValues,
} from '../../../core/release/attempt/index.ts';
import { bindsUser } from '../../../core/release/binding-subjects.ts';
import { ignoredPaths } from '../../../core/release/ignored-paths.ts';
import {
  CONTROLLER_MANAGER,
  isNeverRecreated,
  objectName,
  ownershipOf,
  type RenderObject,
  releaseIdOf,
  withOwner,
} from '../../../core/release/index.ts';
import { entryKey } from '../../../core/release/inventory/index.ts';
import { ApiError, isNotFound } from '../../../ports/errors.ts';
import { failureAt, isContended, isStale, isTransient } from '../api-errors.ts';
import { pathOfRendered } from '../paths.ts';
import type { ReconcileContext } from '../reconcile-context.ts';
import { type StepResult, wait } from '../step-result.ts';
import { recordBaseline } from './baselines.ts';
import { onlyIfAbsent } from './create-object.ts';
import { isAutoscaled } from './is-autoscaled.ts';

/** Retry delay (ms) after a conflict with a concurrent writer. */
const CONFLICT_RETRY_DELAY = 500;

/** An object that is ready to apply, with its live state. `busy` means that the live object is terminating. */
export type Prepared =
  | {
      readonly kind: 'ready';
      readonly rendered: RenderObject;
      readonly object: KubernetesObject;
      readonly live: KubernetesObject | undefined;
      /** Whether `object` has the live replicas because an autoscaler targets it. */
      readonly autoscaled: boolean;
    }
  | { readonly kind: 'busy' }
  | Extract<StepResult, { readonly kind: 'failed' }>;

/** Reads the live object, checks its ownership, and copies the fields that other controllers set. */
export async function prepare(context: ReconcileContext, rendered: RenderObject): Promise<Prepared> {
  const { cluster } = await context.target();
  let live: KubernetesObject | undefined;
  try {
    live = await cluster.get(pathOfRendered(rendered), { signal: context.signal });
  } catch (error) {
    if (!isNotFound(error)) return failureAt(rendered.ref, error, context.secretValues);
  }
  if (live !== undefined && isTerminating(live)) return { kind: 'busy' };
  if (live !== undefined && ownershipOf(live, context.owner) === 'another' && !rendered.directives.adopt) {
    const hint = 'annotate it with convoy.kumodo.io/adopt: "true" to take it over';
    const message = `${objectName(rendered.ref)} belongs to the Release ${releaseIdOf(live)}; ${hint}`;
    return { kind: 'failed', outcome: 'Conflict', message };
  }
  const ignored = ignoredPaths(context.release.spec.syncPolicy.drift, rendered.ref);
  const autoscaled = live !== undefined && !ignored.includes(REPLICAS) && (await isAutoscaled(context, rendered, live));
  const paths = autoscaled ? [...ignored, REPLICAS] : ignored;
  const object = withOwner(withLiveValues(rendered.object, live, paths), context.owner);
  return { kind: 'ready', rendered, object, live, autoscaled };
}

type Ready = Extract<Prepared, { readonly kind: 'ready' }>;

/** Validates an object with a server-side dry run. A webhook that doesn't support dry runs isn't a failure. */
export async function dryRun(context: ReconcileContext, { rendered, object, live }: Ready): Promise<StepResult> {
  try {
    await apply(context, rendered, object, true);
  } catch (error) {
    if (error instanceof ApiError && error.code === 400 && /dry.?run/i.test(error.message)) return { kind: 'again' };
    if (live !== undefined && shouldRecreate(context, rendered, error))
      return (await ownBindingFailure(context, rendered, live)) ?? { kind: 'again' };
    if (live !== undefined && isAboutPorts(error) && portsPatch(context, live, object) !== undefined)
      return { kind: 'again' };
    if (isContended(error)) return { kind: 'again' };
    return failureAt(rendered.ref, error, context.secretValues);
  }
  return { kind: 'again' };
}

/** Applies one object, adopting it first if the Release doesn't own it yet. */
export async function applyObject(
  context: ReconcileContext,
  { rendered, object, live, autoscaled }: Ready,
): Promise<
  Exclude<StepResult, { readonly kind: 'again' }> | { readonly kind: 'applied'; readonly object: KubernetesObject }
> {
  // The response may be lost although the object changes.
  context.baselines.forget(entryKey(rendered.ref));
  try {
    if (live !== undefined && !(await transferFields(context, rendered, object, live))) {
      return wait(CONFLICT_RETRY_DELAY);
    }
    // Another Release may have created the object since it was read.
    const response = await apply(
      context,
      rendered,
      live === undefined ? onlyIfAbsent(rendered, object) : object,
      false,
    );
    // The desired replicas change when the autoscaler is deleted, which no baseline would show.
    if (!autoscaled) recordBaseline(context, rendered, response);
    return { kind: 'applied', object: response };
  } catch (error) {
    if (live !== undefined && shouldRecreate(context, rendered, error))
      return (await ownBindingFailure(context, rendered, live)) ?? recreate(context, rendered, object, live);
    if (isContended(error)) return wait(CONFLICT_RETRY_DELAY);
    return failureAt(rendered.ref, error, context.secretValues);
  }
}

function apply(
  context: ReconcileContext,
  rendered: RenderObject,
  object: KubernetesObject,
  dry: boolean,
): Promise<KubernetesObject> {
  const force = context.release.spec.syncPolicy.conflicts === 'Force';
  return context.apply(pathOfRendered(rendered), object, { force, ...(dry ? { dryRun: true } : {}) });
}

/**
 * Transfers to convoy the fields that the apply must be able to remove: those of former managers, and colliding ports.
 * Returns false if the object has changed since it was read.
 */
async function transferFields(
  context: ReconcileContext,
  rendered: RenderObject,
  object: KubernetesObject,
  live: KubernetesObject,
): Promise<boolean> {
  const { cluster } = await context.target();
  const send = (patch: readonly JsonMap[] | undefined) =>
    patch && cluster.patch(pathOfRendered(rendered), 'json', patch, { fieldManager: CONTROLLER_MANAGER });
  const adopts = ownershipOf(live, context.owner) !== 'ours';
  try {
    const adopted = adopts ? await send(adoptionPatch(live)) : undefined;
    await send(portsPatch(context, adopted ?? live, object));
  } catch (error) {
    if (isStale(error)) return false;
    throw error;
  }
  if (adopts) context.recordEvent('Normal', 'Adopted', 'Apply', `took over ${objectName(rendered.ref)}`);
  return true;
}

/** Returns the patch that takes over colliding ports, if there are any and the Release forces conflicts. */
function portsPatch(
  { release }: ReconcileContext,
  live: KubernetesObject,
  object: KubernetesObject,
): readonly JsonMap[] | undefined {
  return release.spec.syncPolicy.conflicts === 'Force' ? takeoverPatch(live, collidingPorts(live, object)) : undefined;
}

function isAboutPorts(error: unknown): boolean {
  return (
    error instanceof ApiError && error.code === 422 && error.causes.every((cause) => cause.field.includes('.ports['))
  );
}

/** API server messages for immutable fields of Jobs, Services, selectors, StatefulSets, Secrets and role bindings. */
const IMMUTABLE =
  /immutable|updates to \w+ spec for fields other than|may not change once set|cannot be changed|cannot change roleRef/i;

/** Reports whether to recreate an object: requires `force`, an immutable field, and a kind that is safe to delete. */
export function shouldRecreate(
  context: Pick<ReconcileContext, 'release'>,
  { ref }: RenderObject,
  error: unknown,
): boolean {
  if (!context.release.spec.syncPolicy.force || isNeverRecreated(ref)) return false;
  return error instanceof ApiError && error.code === 422 && IMMUTABLE.test(error.message);
}

/** Returns a failure for a binding of the Release's ServiceAccount, which may be unable to create it again. */
async function ownBindingFailure(
  context: ReconcileContext,
  { ref }: RenderObject,
  live: KubernetesObject,
): Promise<Extract<StepResult, { readonly kind: 'failed' }> | undefined> {
  const { actsAs } = await context.target();
  if (!bindsUser(live, actsAs)) return undefined;
  const problem = "recreating it to change roleRef would remove the Release's own permissions";
  const message = `${objectName(ref)}: ${problem}; give the binding a new name`;
  return { kind: 'failed', outcome: 'ApplyFailed', message, rejected: true };
}

async function recreate(
  context: ReconcileContext,
  rendered: RenderObject,
  object: KubernetesObject,
  live: KubernetesObject,
): Promise<
  Exclude<StepResult, { readonly kind: 'again' }> | { readonly kind: 'applied'; readonly object: KubernetesObject }
> {
  const { cluster } = await context.target();
  const path = pathOfRendered(rendered);
  const uid = asString(field(live['metadata'], 'uid'));
  try {
    await cluster.delete(path, { uid, propagation: 'Background' });
    context.recordEvent(
      'Normal',
      'Recreated',
      'Apply',
      `${objectName(rendered.ref)}: recreated to change an immutable field`,
    );
    return { kind: 'applied', object: await apply(context, rendered, object, false) };
  } catch (error) {
    // The old object is still terminating. Retry the wave.
    if (error instanceof ApiError && !isTransient(error) && (error.code === 409 || error.code === 422))
      return wait(CONFLICT_RETRY_DELAY);
    return failureAt(rendered.ref, error, context.secretValues);
  }
}
