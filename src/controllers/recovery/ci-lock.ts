import { randomUUID } from 'node:crypto';
import { parseRecord } from '../../core/object/parse-record.ts';
import { DAY, HOUR, SECOND } from '../../core/object/time-units.ts';
import type { Policy } from '../../core/recovery/policy.ts';
import type { RecoveryStore } from '../../ports/recovery-store.ts';
import { KEYS } from './keys.ts';

interface LockState {
  /** Undefined once released. */
  readonly holder?: string | undefined;
  /** When the lock can be taken next. */
  readonly until: number;
  readonly writtenAt?: number;
  /** The sender whose retry took it last, and another one whose turn is next. */
  readonly sender?: string;
  readonly next?: string;
  /** How often each sender has taken it in this hour. */
  readonly hour: number;
  readonly counts: readonly (readonly [string, number])[];
}

/** How long the lock is kept free for the sender whose turn is next. */
const RESERVATION = 3 * SECOND;
/** Bounds of the wait for a lock that is held. */
const MIN_WAIT = 50;
const MAX_WAIT = SECOND;

/**
 * Lets one retry of all replicas talk to the CI system at a time. GitHub asks for that, and it makes services of the same run share one
 * re-run: the second reads the run after the first has re-run it. Senders take turns.
 */
export class CiLock {
  readonly #store: RecoveryStore;
  readonly #policy: Policy;
  readonly #holder = randomUUID();

  constructor(store: RecoveryStore, policy: Policy) {
    this.#store = store;
    this.#policy = policy;
  }

  /** Takes the lock, or returns the ms after which to try again. */
  acquire(sender: string): Promise<'acquired' | 'overQuota' | number> {
    return this.#update<'acquired' | 'overQuota' | number>((state, now) => {
      const hour = Math.floor(now / HOUR);
      const counts = new Map(hour === state.hour ? state.counts : []);
      const count = counts.get(sender) ?? 0;
      if (count >= this.#policy.runChecksPerHour) return ['overQuota'];
      const isReserved = (state.next ?? sender) !== sender;
      const left = state.until + (isReserved ? RESERVATION : 0) - now;
      if (left <= 0) {
        const until = now + this.#policy.leaseDuration;
        return ['acquired', { holder: this.#holder, until, sender, hour, counts: [...counts.set(sender, count + 1)] }];
      }
      const poll = Math.min(Math.max(this.#policy.rerunSpacing, MIN_WAIT), MAX_WAIT);
      const wait = state.holder === undefined && state.until > now ? state.until - now : poll;
      return state.next === undefined && state.sender !== sender ? [wait, { ...state, next: sender }] : [wait];
    });
  }

  /** Returns false if the lock has expired and somebody else took it. */
  renew(): Promise<boolean> {
    return this.#update((state, now) =>
      state.holder === this.#holder ? [true, { ...state, until: now + this.#policy.leaseDuration }] : [false],
    );
  }

  /** Frees the lock after `pause` ms. */
  release(pause: number): Promise<void> {
    return this.#update((state, now) =>
      state.holder === this.#holder ? [undefined, { ...state, holder: undefined, until: now + pause }] : [undefined],
    );
  }

  async #update<Result>(change: (state: LockState, now: number) => readonly [Result, LockState?]): Promise<Result> {
    const key = KEYS.ciLock;
    for (;;) {
      const {
        now,
        values: [value],
      } = await this.#store.read([key]);
      const stored = parseRecord<LockState>(value) ?? { until: 0, hour: 0, counts: [] };
      // If the clock was set back, the lock keeps the time that it had left.
      const stepBack = (stored.writtenAt ?? now) - now;
      const shifted = stepBack > 0 ? { ...stored, until: stored.until - stepBack } : undefined;
      const [result, next = shifted] = change(shifted ?? stored, now);
      if (next === undefined) return result;
      const writes = [{ key, value: JSON.stringify({ ...next, writtenAt: now }), ttl: DAY }];
      if ((await this.#store.commit({ expect: [{ key, value }], writes })) === 'committed') return result;
    }
  }
}
