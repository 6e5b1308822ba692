import type { Clock } from '../ports/clock.ts';
import type { QueueStats } from '../ports/telemetry.ts';
import { FairQueue, type FairQueueOptions } from './fair-queue.ts';
import { controllerRateLimiter, type RateLimiter } from './rate-limiter.ts';

export interface WorkQueueOptions<Key> extends FairQueueOptions<Key> {
  readonly clock: Clock;
  /** Default: `controllerRateLimiter`. */
  readonly rateLimiter?: RateLimiter<Key>;
}

/** Shared abort reason for cancelled delays, to avoid capturing a stack trace each time. */
const CANCELLED = new Error('the key is due at another time');

interface Delayed {
  readonly due: number;
  readonly timer: AbortController;
}

/**
 * A rate-limiting work queue like client-go's. Invariants:
 * - a key is queued at most once;
 * - a key is never processed concurrently: if it is added while being processed, it is requeued on `done`;
 * - after every `add`, a `get` returns the key, unless the queue is shut down first;
 * - a group has at most `perGroup` keys in flight, and its queued keys don't block other groups;
 * - if a key is delayed several times, the earliest time wins.
 *
 * It is bounded by the number of different keys. Keys are compared as in a Map.
 */
export class WorkQueue<Key> {
  readonly #clock: Clock;
  readonly #limiter: RateLimiter<Key>;
  readonly #queue: FairQueue<Key>;
  /** Keys that need processing: those queued, and those added while being processed. */
  readonly #dirty = new Set<Key>();
  readonly #processing = new Set<Key>();
  readonly #delayed = new Map<Key, Delayed>();
  /** Pending `get` calls and their abort signals. */
  readonly #waiters = new Map<(key: Key | undefined) => void, AbortSignal | undefined>();
  /** Signals that already have an abort listener. One listener per `get` would slow down the shared signal. */
  readonly #knownSignals = new WeakSet<AbortSignal>();
  #shuttingDown = false;
  #adds = 0;
  #retries = 0;

  constructor({ clock, rateLimiter, ...order }: WorkQueueOptions<Key>) {
    this.#clock = clock;
    this.#limiter = rateLimiter ?? controllerRateLimiter(clock);
    this.#queue = new FairQueue(order);
  }

  get stats(): QueueStats {
    return {
      depth: this.#queue.size,
      running: this.#processing.size,
      delayed: this.#delayed.size,
      adds: this.#adds,
      retries: this.#retries,
    };
  }

  add(key: Key): void {
    if (this.#shuttingDown) return;
    if (!this.#dirty.has(key)) this.#adds += 1;
    this.#dirty.add(key);
    if (this.#processing.has(key)) return;
    this.#queue.push(key);
    this.#dispatch();
  }

  /** Adds the key after `ms`, or immediately if `ms` isn't positive. */
  addAfter(key: Key, ms: number): void {
    if (this.#shuttingDown) return;
    if (!(ms > 0)) {
      this.add(key);
      return;
    }
    const due = this.#clock.now() + ms;
    const earlier = this.#delayed.get(key);
    if (earlier && earlier.due <= due) return;
    earlier?.timer.abort(CANCELLED);
    const delayed = { due, timer: new AbortController() };
    this.#delayed.set(key, delayed);
    void this.#addWhenDue(key, ms, delayed);
  }

  /** Adds the key after the rate limiter's delay. */
  addRateLimited(key: Key): void {
    if (this.#shuttingDown) return;
    this.#retries += 1;
    this.addAfter(key, this.#limiter.when(key));
  }

  /** Resets the back-off of a key without removing it from the queue. */
  forget(key: Key): void {
    this.#limiter.forget(key);
  }

  /** Returns the number of `addRateLimited` calls for the key since the last `forget`. */
  retries(key: Key): number {
    return this.#limiter.retries(key);
  }

  /**
   * Waits for the next key, which the caller must pass to `done`. Returns undefined if the signal aborts, or if the
   * queue is shut down and empty.
   */
  get(signal?: AbortSignal): Promise<Key | undefined> {
    if (signal?.aborted) return Promise.resolve(undefined);
    const next = this.#take();
    if (next !== undefined || this.#isFinished) return Promise.resolve(next);
    if (signal !== undefined) this.#listenForAbort(signal);
    return new Promise((resolve) => {
      const waiter = (key: Key | undefined): void => {
        this.#waiters.delete(waiter);
        resolve(key);
      };
      this.#waiters.set(waiter, signal);
    });
  }

  /** Marks a key as processed. */
  done(key: Key): void {
    this.#processing.delete(key);
    this.#queue.done(key);
    if (this.#dirty.has(key)) this.#queue.push(key);
    this.#dispatch();
  }

  /** Stops accepting keys and drops delayed keys. `get` still returns the queued keys. */
  shutDown(): void {
    this.#shuttingDown = true;
    for (const { timer } of this.#delayed.values()) timer.abort(CANCELLED);
    this.#delayed.clear();
    this.#dispatch();
  }

  async #addWhenDue(key: Key, ms: number, delayed: Delayed): Promise<void> {
    try {
      await this.#clock.sleep(ms, delayed.timer.signal);
    } catch {
      return;
    }
    if (this.#delayed.get(key) !== delayed) return;
    this.#delayed.delete(key);
    this.add(key);
  }

  #listenForAbort(signal: AbortSignal): void {
    if (this.#knownSignals.has(signal)) return;
    this.#knownSignals.add(signal);
    const abort = (): void => {
      for (const [waiter, its] of [...this.#waiters]) if (its === signal) waiter(undefined);
    };
    signal.addEventListener('abort', abort, { once: true });
  }

  /** Whether the queue is shut down and empty. */
  get #isFinished(): boolean {
    return this.#shuttingDown && this.#queue.size === 0;
  }

  /** Passes available keys to pending `get` calls. */
  #dispatch(): void {
    for (const waiter of this.#waiters.keys()) {
      const key = this.#take();
      if (key === undefined && !this.#isFinished) return;
      waiter(key);
    }
  }

  #take(): Key | undefined {
    const key = this.#queue.take();
    if (key === undefined) return undefined;
    this.#processing.add(key);
    this.#dirty.delete(key);
    return key;
  }
}
