import { MINUTE } from '../../core/object/time-units.ts';
import type { Clock } from '../../ports/clock.ts';

/**
 * Time (ms) for which an outcome is reported. A failure outlasts the longest back-off of a controller, so it ends only
 * when no Release needs the cluster. A success outlasts the default interval.
 */
const LIFETIME = { failure: 6 * MINUTE, success: 15 * MINUTE };

/** Remembers whether the last request to each cluster got a response, whichever controller sent it. */
export class RequestOutcomes {
  readonly #clock: Clock;
  readonly #last = new Map<string, { readonly responded: boolean; readonly expiresAt: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  record(cluster: string, responded: boolean): void {
    if (!this.#last.has(cluster)) this.#expire();
    const expiresAt = this.#clock.now() + (responded ? LIFETIME.success : LIFETIME.failure);
    this.#last.set(cluster, { responded, expiresAt });
  }

  /** Returns whether each cluster in use is reachable. */
  reachability(): ReadonlyMap<string, boolean> {
    this.#expire();
    return new Map([...this.#last].map(([cluster, { responded }]) => [cluster, responded]));
  }

  #expire(): void {
    for (const [cluster, { expiresAt }] of this.#last) if (expiresAt <= this.#clock.now()) this.#last.delete(cluster);
  }
}
