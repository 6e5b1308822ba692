import type { Clock } from '../../ports/clock.ts';
import { splitKey } from '../../runtime/object-key.ts';
import { pause } from '../../runtime/pause.ts';

export interface ReleaseLimiterOptions {
  readonly clock: Clock;
  /** Total number of slots. */
  readonly count: number;
  /** Slots per namespace, since all its Releases may be slow or hang. */
  readonly perNamespace: number;
  /** Slots per namespace and server, so that a hanging server doesn't block the others. Default: no limit. */
  readonly perServer?: number;
  /** Enqueues a waiting Release (`namespace/name`) when a slot is free. */
  readonly wake: (release: string) => void;
}

/** Requeue delay (ms) of a Release that got no slot, in case it isn't woken earlier. */
export const SLOT_RETRY_DELAY = 30_000;
/** Time (ms) for which a slot is reserved for a woken Release, which may have been deleted. */
const RESERVATION_TTL = 5_000;
/** Time (ms) after a slot was acquired in which it is expected to be freed soon. */
const BRIEF_HOLD = 2_000;

/** The counters that a slot increments, with the limit of each. */
type Limits = ReadonlyMap<string, number>;

/**
 * Limits how many Releases do one kind of work concurrently. A waiting Release occupies a worker only
 * briefly. When a slot is freed, it wakes waiting Releases round-robin by namespace.
 */
export class ReleaseLimiter {
  readonly #options: ReleaseLimiterOptions;
  /** Slots in use: in total, per namespace, and per namespace and server. */
  readonly #taken = new Map<string, number>();
  /** Waiting Releases and their servers by namespace, in wake-up order. */
  readonly #waiting = new Map<string, Map<string, string>>();
  /** Slots reserved for woken Releases. */
  readonly #reserved = new Map<string, { readonly limits: Limits; readonly until: number }>();
  /** Slots taken by `acquire`, oldest first. `freed` aborts when the slot is freed. */
  readonly #held = new Set<{ readonly group: string; readonly since: number; readonly freed: AbortSignal }>();

  constructor(options: ReleaseLimiterOptions) {
    this.#options = options;
  }

  /**
   * Acquires a slot like `tryAcquire`, but first waits for one that the namespace has just taken for the same server.
   * Most fetches are cache hits, and a requeue costs API requests.
   */
  async acquire(release: string, server: string): Promise<(() => void) | undefined> {
    const { clock } = this.#options;
    const { namespace } = splitKey(release);
    const group = `${namespace} ${server}`;
    while (!this.#reserved.has(release) && !this.#hasSlot(this.#limits(namespace, server))) {
      const held = [...this.#held].filter((one) => one.group === group);
      const ms = (held[0]?.since ?? Number.NEGATIVE_INFINITY) + BRIEF_HOLD - clock.now();
      if (ms <= 0 || (await pause(clock, ms, AbortSignal.any(held.map(({ freed }) => freed))))) break;
    }
    const freeSlot = this.tryAcquire(release, server);
    if (freeSlot === undefined) return undefined;
    const freed = new AbortController();
    const slot = { group, since: clock.now(), freed: freed.signal };
    this.#held.add(slot);
    return () => {
      this.#held.delete(slot);
      freeSlot();
      freed.abort('freed');
    };
  }

  /** Returns a function that frees the acquired slot, or undefined if the Release must wait until it is woken. */
  tryAcquire(release: string, server = ''): (() => void) | undefined {
    this.#freeReservations(release);
    const { namespace } = splitKey(release);
    const limits = this.#limits(namespace, server);
    if (!this.#hasSlot(limits)) {
      const waiting = this.#waiting.get(namespace) ?? new Map<string, string>();
      this.#waiting.set(namespace, waiting.set(release, server));
      return undefined;
    }
    this.#forget(namespace, release);
    this.#count(limits, 1);
    return () => {
      this.#count(limits, -1);
      this.#wake();
    };
  }

  /**
   * Frees an unused reservation after a reconcile that started at `begun` (Unix ms). Keeps a reservation that was made
   * during that reconcile.
   */
  reconciled(release: string, begun: number): void {
    const reservation = this.#reserved.get(release);
    if (reservation === undefined || reservation.until - RESERVATION_TTL > begun) return;
    this.#reserved.delete(release);
    this.#count(reservation.limits, -1);
    this.#wake();
  }

  #limits(namespace: string, server: string): Limits {
    const { count, perNamespace, perServer = perNamespace } = this.#options;
    return new Map([
      ['all', count],
      [`in ${namespace}`, perNamespace],
      [`in ${namespace} from ${server}`, perServer],
    ]);
  }

  #hasSlot(limits: Limits): boolean {
    return [...limits].every(([name, limit]) => (this.#taken.get(name) ?? 0) < limit);
  }

  #count(limits: Limits, change: 1 | -1): void {
    for (const name of limits.keys()) {
      const count = (this.#taken.get(name) ?? 0) + change;
      if (count === 0) this.#taken.delete(name);
      else this.#taken.set(name, count);
    }
  }

  /** Frees this Release's reservation and all expired ones. */
  #freeReservations(release: string): void {
    const now = this.#options.clock.now();
    for (const [name, { limits, until }] of this.#reserved) {
      if (name !== release && until > now) continue;
      this.#reserved.delete(name);
      this.#count(limits, -1);
    }
  }

  /** Wakes one Release for each free slot. */
  #wake(): void {
    const until = this.#options.clock.now() + RESERVATION_TTL;
    for (let next = this.#next(); next !== undefined; next = this.#next()) {
      this.#count(next.limits, 1);
      this.#reserved.set(next.release, { limits: next.limits, until });
      this.#options.wake(next.release);
    }
  }

  /** Dequeues the next waiting Release for which a slot is free. */
  #next(): { readonly release: string; readonly limits: Limits } | undefined {
    for (const [namespace, waiting] of this.#waiting) {
      for (const [release, server] of waiting) {
        const limits = this.#limits(namespace, server);
        if (!this.#hasSlot(limits)) continue;
        this.#forget(namespace, release);
        // Move the namespace to the back of the queue.
        if (this.#waiting.delete(namespace)) this.#waiting.set(namespace, waiting);
        return { release, limits };
      }
    }
    return undefined;
  }

  #forget(namespace: string, release: string): void {
    const waiting = this.#waiting.get(namespace);
    if (waiting?.delete(release) && waiting.size === 0) this.#waiting.delete(namespace);
  }
}
