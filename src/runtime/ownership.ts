import { createHash } from 'node:crypto';
import type { Clock } from '../ports/clock.ts';
import { aborted, pause } from './pause.ts';
import type { Shards } from './shards.ts';

/** `isGained` reports whether a uid was just gained. `isFirst` is true if this replica owned nothing before. */
export type GainListener = (isGained: (uid: string) => boolean, isFirst: boolean) => void;

/** `isLost` reports whether a uid was just lost. */
export type LossListener = (isLost: (uid: string) => boolean) => void;

/** The set of objects that this replica is responsible for. */
export interface Ownership {
  /** Reports whether this replica owns the object. */
  owns(uid: string): boolean;
  /** Reports whether ownership will outlast a write that starts now. False while a lease renewal is overdue. */
  mayWrite(uid: string): boolean;
  /** Whether this replica owns at least one shard. */
  readonly ownsAny: boolean;
  /** Calls the listener when this replica gains a shard. Returns a function that removes the listener. */
  onGain(listener: GainListener): () => void;
  /** Calls the listener when this replica loses a shard. Returns a function that removes the listener. */
  onLoss(listener: LossListener): () => void;
}

/** Requeue delay (ms) of an object whose lease renewal is overdue. */
export const RENEWAL_DELAY = 500;

/** Ownership for a single replica. */
export const OWNS_ALL: Ownership = {
  owns: () => true,
  mayWrite: () => true,
  ownsAny: true,
  onGain: () => () => {},
  onLoss: () => () => {},
};

/** Returns the shard of an object: the first 48 bits of a hash of its uid, modulo the number of shards. */
export function shardOf(uid: string, count: number): number {
  return count === 1 ? 0 : createHash('sha256').update(uid).digest().readUIntBE(0, 6) % count;
}

export interface ShardOwnershipOptions {
  readonly clock: Clock;
  readonly shards: Pick<Shards, 'run' | 'heldFor'>;
  readonly count: number;
  /** Maximum duration (ms) of a write. A shard is released no sooner than this after its last write could start. */
  readonly writeTimeout: number;
}

/** Owns the objects of the shards whose leases this replica holds. */
export class ShardOwnership implements Ownership {
  readonly #options: ShardOwnershipOptions;
  /** Shards that accept new work. */
  readonly #owned = new Set<number>();
  readonly #gainListeners = new Set<GainListener>();
  readonly #lossListeners = new Set<LossListener>();

  constructor(options: ShardOwnershipOptions) {
    this.#options = options;
  }

  owns(uid: string): boolean {
    return this.#ownsFor(uid, 0);
  }

  mayWrite(uid: string): boolean {
    return this.#ownsFor(uid, this.#options.writeTimeout);
  }

  #ownsFor(uid: string, ms: number): boolean {
    const shard = shardOf(uid, this.#options.count);
    return this.#owned.has(shard) && this.#options.shards.heldFor(shard) > ms;
  }

  get ownsAny(): boolean {
    return this.#owned.size > 0;
  }

  onGain(listener: GainListener): () => void {
    this.#gainListeners.add(listener);
    return () => this.#gainListeners.delete(listener);
  }

  onLoss(listener: LossListener): () => void {
    this.#lossListeners.add(listener);
    return () => this.#lossListeners.delete(listener);
  }

  /**
   * Acquires and releases shards until the signal aborts. Abort `idle` once all controllers have stopped; shards are
   * then released immediately instead of after the write timeout.
   */
  async run(signal: AbortSignal, idle: AbortSignal): Promise<void> {
    const { clock, shards, writeTimeout } = this.#options;
    await shards.run(signal, async (shard, term) => {
      this.#owned.add(shard);
      const isInShard = (uid: string): boolean => shardOf(uid, this.#options.count) === shard;
      const isFirst = this.#owned.size === 1;
      for (const listener of [...this.#gainListeners]) listener(isInShard, isFirst);
      try {
        await aborted(term);
      } finally {
        this.#owned.delete(shard);
        for (const listener of [...this.#lossListeners]) listener(isInShard);
      }
      if (!idle.aborted) await pause(clock, writeTimeout, idle);
    });
  }
}
