import type { Clock } from '../../../ports/clock.ts';
import type { SourceVersion } from '../../../ports/renderer.ts';
import { pause } from '../../../runtime/pause.ts';

export interface PollResult {
  /** Orders the starts of all polls of the process. */
  readonly sequence: number;
  /** Unix ms. */
  readonly endedAt: number;
  readonly outcome: { readonly version: SourceVersion } | { readonly error: unknown };
}

/** A Release that follows a poll. */
export interface Subscriber {
  readonly namespace: string;
  /** Maximum age (ms) of a result. */
  readonly interval: number;
  readonly onResult: (result: PollResult) => void;
}

interface SourcePollOptions {
  readonly clock: Clock;
  readonly nextSequence: () => number;
  readonly resolve: (signal: AbortSignal) => Promise<SourceVersion>;
  /** Limits timed polls. A reconcile that asks for a result holds a slot of its own. */
  readonly withSlot: (work: () => Promise<unknown>, namespace: string, signal: AbortSignal) => Promise<unknown>;
}

/** Maximum delay (ms) of a timer. */
const MAX_DELAY = 2 ** 31 - 1;

/** Polls one source at the shortest interval of its subscribers. Requests never overlap, so results are in order. */
export class SourcePoll {
  readonly #options: SourcePollOptions;
  readonly #subscribers = new Map<string, Subscriber>();
  readonly #stop = new AbortController();
  readonly #waiting = new Set<() => void>();
  #timer: { readonly at: number; readonly stop: AbortController } | undefined;
  #isRunning = false;
  #last: PollResult | undefined;

  constructor(options: SourcePollOptions) {
    this.#options = options;
  }

  get isStopped(): boolean {
    return this.#stop.signal.aborted;
  }

  subscribe(key: string, subscriber: Subscriber): void {
    this.#subscribers.set(key, subscriber);
    this.#schedule(subscriber.interval);
  }

  /** Removes a subscriber, and stops for good if it was the last. */
  unsubscribe(key: string): void {
    this.#subscribers.delete(key);
    if (this.#subscribers.size > 0) return;
    this.#stop.abort();
    this.#timer?.stop.abort();
  }

  /** Returns the last result if it is acceptable, otherwise polls until one is. Throws the signal's reason. */
  async result(accepts: (result: PollResult) => boolean, signal: AbortSignal): Promise<PollResult> {
    for (;;) {
      signal.throwIfAborted();
      if (this.#last !== undefined && accepts(this.#last)) return this.#last;
      const { promise, resolve } = Promise.withResolvers<void>();
      const resume = (): void => resolve();
      this.#waiting.add(resume);
      signal.addEventListener('abort', resume);
      if (!this.#isRunning) void this.#poll();
      await promise;
      signal.removeEventListener('abort', resume);
      this.#waiting.delete(resume);
    }
  }

  async #poll(): Promise<void> {
    const { clock, nextSequence, resolve } = this.#options;
    this.#isRunning = true;
    const sequence = nextSequence();
    const outcome = await resolve(this.#stop.signal).then(
      (version) => ({ version }),
      (error: unknown) => ({ error }),
    );
    this.#isRunning = false;
    this.#last = { sequence, endedAt: clock.now(), outcome };
    this.#timer?.stop.abort();
    this.#timer = undefined;
    for (const { interval, onResult } of this.#subscribers.values()) {
      this.#schedule(interval);
      onResult(this.#last);
    }
    for (const resume of this.#waiting) resume();
  }

  /** Schedules a poll for `interval` ms after the last one, unless an earlier one is scheduled. */
  #schedule(interval: number): void {
    if (this.#last === undefined) return;
    const at = this.#last.endedAt + Math.min(interval, MAX_DELAY);
    if (this.#timer !== undefined && this.#timer.at <= at) return;
    this.#timer?.stop.abort();
    this.#timer = { at, stop: new AbortController() };
    void this.#pollAt(at, this.#timer.stop.signal);
  }

  async #pollAt(at: number, signal: AbortSignal): Promise<void> {
    const { clock, withSlot } = this.#options;
    const last = this.#last;
    if (!(await pause(clock, Math.max(0, at - clock.now()), signal))) return;
    // The first namespace with a free slot polls, so that a tenant whose servers hang can't delay the others.
    const namespaces = new Set([...this.#subscribers.values()].map(({ namespace }) => namespace));
    const poll = async () => this.#isRunning || this.result((result) => result !== last, this.#stop.signal);
    await Promise.allSettled([...namespaces].map((namespace) => withSlot(poll, namespace, AbortSignal.any([signal]))));
  }
}
