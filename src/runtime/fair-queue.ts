import { splitKey } from './object-key.ts';

export interface FairQueueOptions<Key> {
  /** Returns the group of a key. Default: all keys are in one group. */
  readonly groupOf?: (key: Key) => string;
  /** Maximum number of keys in flight per group, so that a stuck group can't occupy every worker. Default: no limit. */
  readonly perGroup?: number;
  /** Reports whether a key that is being pushed goes before the other keys of its group. Default: none does. */
  readonly hasPriority?: (key: Key) => boolean;
}

/** The queued keys of a group. */
interface Group<Key> {
  readonly keys: Set<Key>;
  /** Those of `keys` that have priority. */
  readonly first: Set<Key>;
}

/**
 * A queue that serves groups round-robin, and the keys of a group in FIFO order. A group that floods the queue delays
 * only itself.
 */
export class FairQueue<Key> {
  readonly #groupOf: (key: Key) => string;
  readonly #perGroup: number;
  readonly #hasPriority: (key: Key) => boolean;
  /** Non-empty groups, in serving order. */
  readonly #groups = new Map<string, Group<Key>>();
  /** Number of keys per group that were taken and aren't done. */
  readonly #inFlight = new Map<string, number>();
  #size = 0;

  constructor({
    groupOf = () => '',
    perGroup = Number.POSITIVE_INFINITY,
    hasPriority = () => false,
  }: FairQueueOptions<Key> = {}) {
    this.#groupOf = groupOf;
    this.#perGroup = perGroup;
    this.#hasPriority = hasPriority;
  }

  /** Number of queued keys, including those of groups at their limit. */
  get size(): number {
    return this.#size;
  }

  /** Adds a key. A key that is already queued keeps its position, unless it has gained priority. */
  push(key: Key): void {
    const name = this.#groupOf(key);
    const group = this.#groups.get(name) ?? { keys: new Set(), first: new Set() };
    this.#groups.set(name, group);
    if (!group.keys.has(key)) this.#size += 1;
    group.keys.add(key);
    if (this.#hasPriority(key)) group.first.add(key);
  }

  /** Returns the next key of a group below its limit. The caller must pass it to `done`. */
  take(): Key | undefined {
    for (const [name, group] of this.#groups) {
      const inFlight = this.#inFlight.get(name) ?? 0;
      const [key] = group.first.size > 0 ? group.first : group.keys;
      if (inFlight >= this.#perGroup || key === undefined) continue;
      this.#remove(name, group, key);
      // Move the group to the back.
      if (this.#groups.delete(name)) this.#groups.set(name, group);
      this.#inFlight.set(name, inFlight + 1);
      return key;
    }
    return undefined;
  }

  /** Releases the slot of a key that `take` returned. */
  done(key: Key): void {
    const name = this.#groupOf(key);
    const inFlight = (this.#inFlight.get(name) ?? 1) - 1;
    if (inFlight === 0) this.#inFlight.delete(name);
    else this.#inFlight.set(name, inFlight);
  }

  /** Removes a queued key. */
  delete(key: Key): void {
    const name = this.#groupOf(key);
    const group = this.#groups.get(name);
    if (group?.keys.has(key)) this.#remove(name, group, key);
  }

  #remove(name: string, group: Group<Key>, key: Key): void {
    group.keys.delete(key);
    group.first.delete(key);
    this.#size -= 1;
    if (group.keys.size === 0) this.#groups.delete(name);
  }
}

/** Fraction of the workers that one namespace may use. */
const NAMESPACE_SHARE = 1 / 4;

/**
 * Returns options that group `namespace/name` keys by namespace and limit each namespace to a quarter of the workers,
 * so that one tenant's slow reconciles can't block the others.
 */
export function sharedByNamespace(workers: number): Required<Omit<FairQueueOptions<string>, 'hasPriority'>> {
  return { groupOf: (key) => splitKey(key).namespace, perGroup: Math.ceil(workers * NAMESPACE_SHARE) };
}
