import type { RuleSetCache } from '../../assessment/rule-set-cache.ts';
import type { ClusterAccess } from '../../clusters/cluster-access.ts';
import type { ObjectCache, ObjectSubscriber, WatchTarget } from '../../clusters/object-cache.ts';
import type { WatchedKind } from '../../clusters/watched-kind.ts';
import type { InventoryEntry } from '../../core/api/index.ts';
import { entryKey } from '../../core/release/inventory/index.ts';
import type { Clock } from '../../ports/clock.ts';
import { withTimeout } from '../../runtime/with-timeout.ts';

/** Detects changes to objects outside their status. */
export interface ContentDigests {
  /** Returns a digest per entry key ('' if the object isn't cached), and subscribes to content changes. */
  of(
    subscriber: ObjectSubscriber,
    access: ClusterAccess,
    entries: readonly InventoryEntry[],
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, string>>;
  /** Returns the digest that an entry of the subscriber has now, or '' if its watch isn't working. */
  current(name: string, key: string): string;
  /** Removes a subscriber whose Release is no longer compared. */
  unsubscribe(name: string): void;
}

/** Timeout (ms) of the initial list. After it, the comparison continues without the cache. */
const LIST_TIMEOUT = 10_000;
/** The digest of an object that is missing from a synced cache. */
const GONE = 'gone';

/** Reads digests from the ObjectCache, which is shared with health assessment. */
export class CachedContentDigests implements ContentDigests {
  readonly #clock: Clock;
  readonly #objects: ObjectCache;
  readonly #rules: Pick<RuleSetCache, 'projectionOf'>;
  /** The watched entries of each subscriber, by entry key. */
  readonly #watched = new Map<string, ReadonlyMap<string, WatchTarget & { readonly name: string }>>();

  constructor(clock: Clock, objects: ObjectCache, rules: Pick<RuleSetCache, 'projectionOf'>) {
    this.#clock = clock;
    this.#objects = objects;
    this.#rules = rules;
  }

  async of(
    subscriber: ObjectSubscriber,
    access: ClusterAccess,
    entries: readonly InventoryEntry[],
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, string>> {
    const targets = entries.map((entry) => ({
      entry,
      kind: this.#objects.watch(access, entry, this.#rules.projectionOf(entry)),
      namespace: entry.namespace,
    }));
    this.#objects.subscribe(subscriber, targets);
    this.#watched.set(
      subscriber.name,
      new Map(targets.map(({ entry, ...target }) => [entryKey(entry), { ...target, name: entry.name }])),
    );
    // One wait for each kind and namespace.
    const scopes = new Map(
      targets.map((target) => [`${target.entry.group}/${target.entry.resource}/${target.namespace}`, target]),
    );
    await withTimeout(this.#clock, LIST_TIMEOUT, signal, (limited) =>
      Promise.all(
        [...scopes.values()].map(({ kind, namespace }) => kind.synced(namespace, subscriber.owners[0] ?? '', limited)),
      ),
    ).catch(() => []);
    signal.throwIfAborted();
    return new Map(targets.map(({ entry, kind }) => [entryKey(entry), contentOf(kind, entry)]));
  }

  current(name: string, key: string): string {
    const target = this.#watched.get(name)?.get(key);
    return target === undefined || target.kind.problem(target.namespace) !== undefined
      ? ''
      : contentOf(target.kind, target);
  }

  unsubscribe(name: string): void {
    this.#watched.delete(name);
    this.#objects.unsubscribe(name);
  }
}

function contentOf(kind: WatchedKind, { namespace, name }: Pick<InventoryEntry, 'namespace' | 'name'>): string {
  const cached = kind.cached(namespace, name);
  if (cached === undefined) return '';
  return cached.object === undefined ? GONE : (kind.digestOf(cached.object) ?? '');
}
