import { RequestError } from '../../core/errors/request-errors.ts';
import { SECOND } from '../../core/object/time-units.ts';
import type { Clock } from '../../ports/clock.ts';
import type { HttpSettings } from './options.ts';

/** A token bucket for each key. Unlike a work queue's limiter it refuses instead of delaying, and a refusal costs no token. */
export class RateLimit {
  readonly #buckets = new Map<string, { readonly tokens: number; readonly at: number }>();
  readonly #clock: Clock;
  readonly #rate: HttpSettings['rateLimit'];

  constructor(clock: Clock, rate: HttpSettings['rateLimit']) {
    this.#clock = clock;
    this.#rate = rate;
  }

  /** Takes a token, or throws RequestError. */
  take(key: string): void {
    const { perSecond, burst } = this.#rate;
    const now = this.#clock.now();
    const { tokens, at } = this.#buckets.get(key) ?? { tokens: burst, at: now };
    const available = Math.min(burst, tokens + ((now - at) / SECOND) * perSecond);
    if (available < 1) throw new RequestError('rate_limited');
    this.#buckets.set(key, { tokens: available - 1, at: now });
  }
}

/** Limits the concurrent work of each key. */
export class InFlightLimit {
  readonly #running = new Map<string, { count: number }>();
  readonly #max: number;
  readonly #reason: RequestError['reason'];

  constructor(max: number, reason: RequestError['reason']) {
    this.#max = max;
    this.#reason = reason;
  }

  /** Runs the work now, or throws RequestError. */
  async run<Result>(key: string, work: () => Result): Promise<Awaited<Result>> {
    const running = this.#running.get(key) ?? { count: 0 };
    if (running.count >= this.#max) throw new RequestError(this.#reason);
    this.#running.set(key, running);
    running.count += 1;
    try {
      return await work();
    } finally {
      running.count -= 1;
    }
  }
}
