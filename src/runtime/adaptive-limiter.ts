import type { Clock } from '../ports/clock.ts';
import { pause } from './pause.ts';

/** Tasks allowed beyond those that the server handles without queueing. Also the minimum limit. */
const HEADROOM = 2;
/** Factor by which a latency may exceed the lowest one before it indicates queueing. */
const TOLERANCE = 1.5;
/** Number of latencies from which one new limit is computed. */
const WINDOW = 10;
/** Time (ms) after which a task no longer counts, so that a long or hanging one doesn't block the others. */
const MAX_HOLD = 2_000;

/** The permission to run one task. */
export interface AdaptiveSlot {
  /** Sends a request and records its latency. Only requests of the same `kind` are compared. */
  measure<Response>(kind: string, request: () => Promise<Response>): Promise<Response>;
  free(): void;
}

/**
 * Limits the concurrent tasks of each group to what their server can handle, in the manner of TCP Vegas. The limit
 * grows while latencies stay near the lowest seen, as with a distant server, and shrinks when they rise with the load.
 */
export class AdaptiveLimiter {
  readonly #clock: Clock;
  readonly #groups = new Map<string, Group>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Waits for a slot, in FIFO order. */
  async acquire(name: string): Promise<AdaptiveSlot> {
    const group = this.#groups.get(name) ?? new Group();
    this.#groups.set(name, group);
    await group.enter();
    const freed = new AbortController();
    void pause(this.#clock, MAX_HOLD, freed.signal).then(() => {
      group.leave();
      if (group.isIdle) this.#groups.delete(name);
    });
    return {
      free: () => freed.abort('freed'),
      measure: async (kind, request) => {
        const start = this.#clock.now();
        const response = await request();
        group.record(kind, Math.max(1, this.#clock.now() - start));
        return response;
      },
    };
  }
}

class Group {
  readonly #waiting: (() => void)[] = [];
  /** Lowest latency (ms) by kind of request. */
  readonly #lowest = new Map<string, number>();
  #window = { count: 0, actual: 0, lowest: 0 };
  #limit = HEADROOM;
  #running = 0;

  get isIdle(): boolean {
    return this.#running === 0;
  }

  enter(): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#waiting.push(resolve);
    this.#admit();
    return promise;
  }

  leave(): void {
    this.#running -= 1;
    this.#admit();
  }

  record(kind: string, ms: number): void {
    const lowest = Math.min(ms, this.#lowest.get(kind) ?? ms);
    this.#lowest.set(kind, lowest);
    const window = this.#window;
    window.count += 1;
    window.actual += ms;
    window.lowest += lowest;
    if (window.count < WINDOW) return;
    this.#window = { count: 0, actual: 0, lowest: 0 };
    this.#limit = Math.round(this.#running * Math.min(1, (TOLERANCE * window.lowest) / window.actual)) + HEADROOM;
    this.#admit();
  }

  #admit(): void {
    for (const start of this.#waiting.splice(0, this.#limit - this.#running)) {
      this.#running += 1;
      start();
    }
  }
}
