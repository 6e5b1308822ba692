import { KubeConfigError } from '../../clusters/cluster-access.ts';
import { asTime } from '../../core/object/fields.ts';
import {
  determineState,
  failed,
  progressing,
  syncTimings,
  targetRefused,
  toleratesStaleView,
  withOrphanHint,
} from '../../core/release/attempt/index.ts';
import { ApiError } from '../../ports/errors.ts';
import type { Logger } from '../../ports/logger.ts';
import { DONE, type Reconciler, type Result } from '../../runtime/controller.ts';
import { RENEWAL_DELAY } from '../../runtime/ownership.ts';
import { failAttempt } from './actions/finish-attempt.ts';
import { isRejection, isStale, isTransient, isUnexpected } from './api-errors.ts';
import { checkTarget } from './check-target.ts';
import { handleDeletionError } from './deletion-errors.ts';
import { explainForbidden } from './explain-forbidden.ts';
import { loadFromInformers, loadFromServer } from './load-release.ts';
import type { LoadedRelease } from './loaded-release.ts';
import { observe } from './observe.ts';
import { perform } from './perform.ts';
import { ReconcileContext } from './reconcile-context.ts';
import { LargeRenderError, type ReleaseCaches } from './release-cache.ts';
import { NotOwnerError, type Services, SupersededError, TargetChangedError, UnconfirmedViewError } from './services.ts';
import { AGAIN, type StepResult, wait } from './step-result.ts';

/** Requeue delay (ms) after a conflict. */
const CONFLICT_RETRY_DELAY = 50;
/** Guard against an endless loop in one reconcile. Each wave or hook takes only a few steps. */
const MAX_STEPS = 2000;

export interface ReleaseReconcilerOptions {
  readonly services: Services;
  readonly caches: ReleaseCaches;
}

/** Reconciles a Release in a loop: observe it, determine its state and run that state's action, until it must wait. */
export class ReleaseReconciler implements Reconciler<string> {
  readonly #options: ReleaseReconcilerOptions;

  constructor(options: ReleaseReconcilerOptions) {
    this.#options = options;
  }

  drop(key: string): void {
    this.#options.services.baselines.forget(key);
    this.#options.caches.forget(key);
    this.#options.services.poller.forget(key);
  }

  async reconcile(key: string, signal: AbortSignal, log: Logger): Promise<Result> {
    const { services, caches } = this.#options;
    try {
      const cached = loadFromInformers(services, caches, key);
      if (cached !== undefined) return await this.#run(cached, signal, log);
    } catch (error) {
      if (!(error instanceof UnconfirmedViewError)) return resultOf(error);
    }
    try {
      const loaded = await loadFromServer(services, caches, key, signal);
      if (loaded !== undefined) return await this.#run(loaded, signal, log);
      this.drop(key);
      return DONE;
    } catch (error) {
      return resultOf(error);
    }
  }

  async #run(loaded: LoadedRelease, signal: AbortSignal, log: Logger): Promise<Result> {
    const context = new ReconcileContext(this.#options.services, loaded, signal, log);
    try {
      return await this.#runSteps(context);
    } finally {
      context.end();
    }
  }

  async #runSteps(context: ReconcileContext): Promise<Result> {
    const { isLarge } = context.cache;
    for (let steps = 0; steps < MAX_STEPS; steps += 1) {
      const step = await this.#step(context);
      // The render turned out to be large: requeue through the limiter for large Releases.
      if (context.cache.isLarge && !isLarge) return { kind: 'after', ms: 0 };
      if (step.kind === 'wait') return step.ms === Number.POSITIVE_INFINITY ? DONE : { kind: 'after', ms: step.ms };
    }
    throw new Error(`${context.key}: reconcile did not finish within ${MAX_STEPS} steps`);
  }

  async #step(context: ReconcileContext): Promise<StepResult> {
    try {
      if (!context.targetChecked) await checkTarget(context);
      const observed = await observe(context);
      const state = determineState(observed);
      if (!context.isConfirmed && !toleratesStaleView(state, observed)) throw new UnconfirmedViewError(state.kind);
      context.log.debug({ state: state.kind }, 'step');
      const step = await perform(context, state);
      return step.kind === 'failed' ? await fail(context, step) : step;
    } catch (error) {
      context.hadError = true;
      return (await handleDeletionError(context, error)) ?? handleError(context, error);
    }
  }
}

/** Period (ms) at the start of an attempt in which a 403 is retried: a new RoleBinding takes time to propagate. */
const RBAC_GRACE_PERIOD = 5_000;
const RBAC_RETRY_DELAY = 500;

/** Fails the attempt or, during a deletion, reports the failure and schedules a retry. */
async function fail(context: ReconcileContext, failure: Extract<StepResult, { kind: 'failed' }>): Promise<StepResult> {
  const { release, services } = context;
  const { outcome, message, forbidden } = failure;
  const begun = asTime(release.status.lastAttempted?.time) ?? 0;
  if (forbidden === true && services.clock.now() - begun < RBAC_GRACE_PERIOD) {
    await context.writeReport(progressing(message));
    return wait(RBAC_RETRY_DELAY);
  }
  if (!context.isDeletion) return failAttempt(context, failure);
  await context.writeReport(failed(outcome, withOrphanHint(release, message)));
  return wait(syncTimings(release).retryInterval);
}

/** Reports a kubeconfig or API error in the Ready condition before the retry. */
async function handleError(context: ReconcileContext, error: unknown): Promise<StepResult> {
  if (error instanceof TargetChangedError) {
    await context.writeReport(targetRefused(error.message));
    return wait(syncTimings(context.release).retryInterval);
  }
  if (error instanceof KubeConfigError) {
    const message = withOrphanHint(context.release, error.message);
    await context.writeReport(failed('ApplyFailed', message, error.fault === 'KubeConfigInvalid'));
    return wait(syncTimings(context.release).retryInterval);
  }
  if (context.isFirstForbidden(error)) {
    context.forbidden = true;
    return AGAIN;
  }
  const { status, metadata } = context.release;
  const isChanged = status.observedGeneration !== metadata.generation;
  const inProgress = status.lastAttempted?.outcome === undefined || isChanged || context.isDeletion;
  if (error instanceof Error && (isTransient(error) || isUnexpected(error)) && inProgress) {
    // If the home cluster is the one failing, this write fails too. Keep the original error.
    await context.writeReport(progressing(error.message)).catch(() => {});
  }
  if (!isRejection(error)) throw error;
  await context.writeReport(failed('ApplyFailed', withOrphanHint(context.release, explainForbidden(error.message))));
  return wait(syncTimings(context.release).retryInterval);
}

function resultOf(error: unknown): Result {
  // Conflict: another client updated the object. Requeue without back-off.
  if (isStale(error)) return { kind: 'after', ms: CONFLICT_RETRY_DELAY };
  if (error instanceof LargeRenderError) return { kind: 'after', ms: 0 };
  if (error instanceof ApiError && error.retryAfter !== undefined)
    return { kind: 'after', ms: error.retryAfter * 1000 };
  // A page of a deleted Release still has the name. It is deleted once the informer cache shows it.
  if (error instanceof ApiError && error.reason === 'AlreadyExists') return { kind: 'again' };
  // By then the lease is renewed, or the key is dropped because another replica owns the Release.
  if (error instanceof NotOwnerError) return { kind: 'after', ms: RENEWAL_DELAY };
  if (error instanceof SupersededError) return DONE;
  throw error;
}
