import { asString } from '../core/object/fields.ts';
import type { KubernetesObject } from '../core/object/kubernetes-object.ts';
import type { Clock } from '../ports/clock.ts';
import type { Logger } from '../ports/logger.ts';
import type { Telemetry } from '../ports/telemetry.ts';
import { Controller, DONE, type Reconciler, type Result } from './controller.ts';
import { sharedByNamespace } from './fair-queue.ts';
import type { Informer, InformerHandler } from './informer.ts';
import type { Runnable } from './manager.ts';
import { keyOf, metadataOf, splitKey } from './object-key.ts';
import { type GainListener, type LossListener, type Ownership, RENEWAL_DELAY } from './ownership.ts';
import type { RateLimiter } from './rate-limiter.ts';
import { logOutcome, reconcileLogger } from './reconcile-log.ts';
import { WorkQueue } from './work-queue.ts';

/** Dependencies shared by all controllers of a process. */
export interface ControllerContext {
  readonly clock: Clock;
  readonly log: Logger;
  readonly telemetry: Telemetry;
  /** The objects that this replica is responsible for. */
  readonly ownership: Ownership;
}

/**
 * Enqueues a key (`namespace/name`), optionally after `ms`. Returns false if the controller isn't running or another
 * replica owns the object.
 */
export type Enqueue = (key: string, ms?: number) => boolean;

/** An informer, and the handler that enqueues keys for its events. */
export interface Watch {
  readonly informer: Informer;
  readonly handlerFor: (enqueue: Enqueue) => InformerHandler;
}

/** Subscribes to an event source. Returns a function that unsubscribes. */
export type Subscribe = (enqueue: Enqueue) => () => void;

export interface WorkerOptions {
  /** Maximum number of concurrent reconciles. One namespace gets at most a quarter. Default 1. */
  readonly workers?: number;
  /** Default: `controllerRateLimiter`. */
  readonly rateLimiter?: RateLimiter<string>;
  /** Reports whether a key goes before the other queued keys of its namespace. */
  readonly hasPriority?: (key: string) => boolean;
}

export interface ManagedControllerOptions extends WorkerOptions {
  readonly name: string;
  readonly context: ControllerContext;
  /** Informer of the reconciled objects; undefined if keys don't refer to objects. */
  readonly objects: Informer | undefined;
  readonly watches: readonly Watch[];
  readonly sources: readonly Subscribe[];
  /** Keys that are enqueued at startup. */
  readonly singletons: readonly string[];
  readonly reconciler: Reconciler<string>;
}

/**
 * A controller with its queue, watches, logs and metrics. It reconciles only objects that this replica owns, and
 * enqueues those that the replica gains. It can be restarted.
 */
export class ManagedController implements Runnable {
  readonly name: string;
  readonly #options: ManagedControllerOptions;
  #queue: WorkQueue<string> | undefined;
  #handlers: readonly { readonly informer: Informer; readonly handler: InformerHandler }[] = [];
  #removeHandlers: readonly (() => void)[] = [];
  /** Abort controllers of running reconciles, by object uid. */
  readonly #running = new Map<string, AbortController>();

  constructor(options: ManagedControllerOptions) {
    this.name = options.name;
    this.#options = options;
  }

  readonly enqueue: Enqueue = (key, ms = 0) => {
    if (this.#queue === undefined || !this.#owns(key)) return false;
    this.#queue.addAfter(key, ms);
    return true;
  };

  async run(signal: AbortSignal): Promise<void> {
    const { context, workers = 1, rateLimiter, hasPriority = () => false } = this.#options;
    const { clock, log, telemetry, ownership } = context;
    const { name } = this;
    const queue = new WorkQueue<string>({
      clock,
      ...sharedByNamespace(workers),
      hasPriority,
      ...(rateLimiter && { rateLimiter }),
    });
    const controller = new Controller<string>({
      name,
      clock,
      queue,
      workers,
      reconciler: { reconcile: (key, ending, keyLog) => this.#reconcile(key, ending, keyLog) },
      ready: (ending) => this.#synced(ending),
      logFor: (key) => reconcileLogger(log, name, key),
      onOutcome: (_, outcome, duration, keyLog) => {
        telemetry.observe('convoy_reconcile_seconds', { controller: name, result: outcome.kind }, duration / 1000);
        logOutcome(keyLog, outcome, duration);
      },
    });
    this.#queue = queue;
    const removeQueue = telemetry.addQueue(name, () => queue.stats);
    const removeListeners = [ownership.onGain(this.#gain), ownership.onLoss(this.#lose)];
    this.#watch();
    try {
      await controller.run(signal);
    } finally {
      this.#unwatch();
      for (const remove of removeListeners) remove();
      removeQueue();
      this.#queue = undefined;
    }
  }

  /** Registers the handlers, which immediately receive all cached objects. */
  #watch(): void {
    const { watches, sources, singletons } = this.#options;
    this.#handlers = watches.map(({ informer, handlerFor }) => ({ informer, handler: handlerFor(this.enqueue) }));
    this.#removeHandlers = [
      ...this.#handlers.map(({ informer, handler }) => informer.addHandler(handler)),
      ...sources.map((subscribe) => subscribe(this.enqueue)),
    ];
    for (const key of singletons) this.enqueue(key);
  }

  #unwatch(): void {
    for (const remove of this.#removeHandlers) remove();
  }

  /** Treats gained objects like those of the initial list. The first gain also enqueues keys without an object. */
  readonly #gain: GainListener = (isGained, isFirst) => {
    if (isFirst) {
      this.#unwatch();
      this.#watch();
      return;
    }
    const { objects } = this.#options;
    const handlers = this.#handlers.filter(({ informer }) => informer === objects);
    for (const object of objects?.store.list() ?? []) {
      if (isGained(uidOf(object))) for (const { handler } of handlers) handler.added?.(object, true);
    }
  };

  /** Cancels the reconciles of lost objects, and enqueues them so that their cached state is dropped. */
  readonly #lose: LossListener = (isLost) => {
    for (const [uid, ending] of this.#running) if (isLost(uid)) ending.abort();
    if (this.#options.reconciler.drop === undefined) return;
    for (const object of this.#options.objects?.store.list() ?? []) {
      if (isLost(uidOf(object))) this.#queue?.add(keyOf(object));
    }
  };

  async #synced(signal: AbortSignal): Promise<boolean> {
    const synced = await Promise.all(this.#options.watches.map(({ informer }) => informer.synced(signal)));
    return synced.every(Boolean);
  }

  async #reconcile(key: string, signal: AbortSignal, log: Logger): Promise<Result> {
    const { context, reconciler } = this.#options;
    if (!this.#owns(key)) {
      reconciler.drop?.(key);
      return DONE;
    }
    const uid = this.#uidOf(key);
    if (uid === undefined) return reconciler.reconcile(key, signal, log);
    if (!context.ownership.mayWrite(uid)) return { kind: 'after', ms: RENEWAL_DELAY };
    const ending = new AbortController();
    const abort = (): void => ending.abort(signal.reason);
    signal.addEventListener('abort', abort, { once: true });
    if (signal.aborted) abort();
    this.#running.set(uid, ending);
    try {
      return await reconciler.reconcile(key, ending.signal, log);
    } catch (error) {
      // The object's new owner resumes the work.
      if (ending.signal.aborted) return DONE;
      throw error;
    } finally {
      this.#running.delete(uid);
      signal.removeEventListener('abort', abort);
    }
  }

  /** A key without an object, such as that of a deleted object, belongs to every replica that owns a shard. */
  #owns(key: string): boolean {
    const { ownership } = this.#options.context;
    const uid = this.#uidOf(key);
    return uid === undefined ? ownership.ownsAny : ownership.owns(uid);
  }

  #uidOf(key: string): string | undefined {
    const { namespace, name } = splitKey(key);
    const object = this.#options.objects?.store.get(namespace, name);
    return object === undefined ? undefined : uidOf(object);
  }
}

function uidOf(object: KubernetesObject): string {
  return asString(metadataOf(object)['uid']);
}
