import type { KubernetesObject, ResourceKind } from '../core/object/kubernetes-object.ts';
import type { Projection } from '../core/object/projection.ts';
import type { Clock } from '../ports/clock.ts';
import { pause } from '../runtime/pause.ts';
import type { ClusterAccess } from './cluster-access.ts';
import { type ObjectChange, type WatchAccess, WatchedKind, type WatchScope } from './watched-kind.ts';

export interface ObjectCacheOptions {
  readonly clock: Clock;
  readonly scope: WatchScope;
  /** Called when a list or watch fails, before the retry. */
  readonly onError: (access: ClusterAccess, kind: ResourceKind, error: Error) => void;
  /** Returns the digest of an object's content. Required for `ObjectChange.content`. */
  readonly digest?: ((object: KubernetesObject) => string) | undefined;
}

/** A user of cached objects, for example the health reconciler of one Release. */
export interface ObjectSubscriber {
  /** Unique among all subscribers. */
  readonly name: string;
  /** Selects the objects for which `WatchScope.ownersOf` returns one of these values. */
  readonly owners: readonly string[];
  /** Called for each change of these objects, in the kinds that it uses. */
  onChange(change: ObjectChange): void;
}

/** A kind and namespace that a subscriber needs watched. */
export interface WatchTarget {
  readonly kind: WatchedKind;
  /** '' for a cluster-scoped object. */
  readonly namespace: string;
}

type UsedKinds = ReadonlyMap<WatchedKind, ReadonlySet<string>>;

/** Time (ms) for which an unused watch stays open: the owner's next attempt needs it again. */
const MAX_IDLE = 300_000;
/** Interval (ms) between checks for unused watches. */
const SWEEP_INTERVAL = 10_000;

/**
 * Watches the objects of many owners on many clusters. All owners share one watch per cluster, kind and projection,
 * which uses the operator's permissions. Kinds that the operator is forbidden to list are watched per ServiceAccount.
 */
export class ObjectCache {
  readonly #options: ObjectCacheOptions;
  readonly #kinds = new Map<string, WatchedKind>();
  readonly #subscribers = new Map<string, { readonly subscriber: ObjectSubscriber; readonly kinds: UsedKinds }>();
  /** Names of the subscribers of each owner. */
  readonly #ofOwner = new Map<string, Set<string>>();
  #signal = AbortSignal.abort();

  constructor(options: ObjectCacheOptions) {
    this.#options = options;
  }

  /** Watches the kinds in use until the signal aborts. */
  start(signal: AbortSignal): void {
    this.#signal = signal;
    signal.addEventListener('abort', () => this.#stopAll(), { once: true });
    void this.#stopIdleKinds(signal);
  }

  /**
   * Returns the shared watch of a kind, or the ServiceAccount's own if the operator is forbidden to list the kind. If
   * the shared watch is denied later, its subscribers are notified so that they can switch.
   */
  watch(access: ClusterAccess, kind: ResourceKind, projection: Projection): WatchedKind {
    const shared = { cluster: access.reader, clusterWide: true, projection, maxIdle: MAX_IDLE };
    const watched = this.#watch(access, '', kind, shared);
    return watched.isAccessDenied ? this.watchAs(access, kind, projection) : watched;
  }

  /** Returns a watch with the ServiceAccount's permissions. It stops after `maxIdle` ms without subscribers. */
  watchAs(access: ClusterAccess, kind: ResourceKind, projection: Projection, maxIdle = MAX_IDLE): WatchedKind {
    const own = { cluster: access.cluster, clusterWide: false, projection, maxIdle };
    return this.#watch(access, `as ${access.actsAs}`, kind, own);
  }

  /** Replaces the targets of a subscriber. Watches left without subscribers stop after their `maxIdle`. */
  subscribe(subscriber: ObjectSubscriber, targets: readonly WatchTarget[]): void {
    const { name, owners } = subscriber;
    const kinds = new Map<WatchedKind, Set<string>>();
    for (const { kind, namespace } of targets) kinds.set(kind, (kinds.get(kind) ?? new Set()).add(namespace));
    const before = this.#subscribers.get(name);
    this.#subscribers.set(name, { subscriber, kinds });
    for (const owner of owners) this.#ofOwner.set(owner, (this.#ofOwner.get(owner) ?? new Set()).add(name));
    for (const owner of before?.subscriber.owners ?? []) if (!owners.includes(owner)) this.#leaveOwner(name, owner);
    for (const [kind, namespaces] of kinds) {
      kind.subscribe(name, namespaces);
      if (kind.isAccessDenied) this.#reportForbidden(kind);
    }
    for (const kind of before?.kinds.keys() ?? []) if (!kinds.has(kind)) kind.unsubscribe(name);
  }

  /** Removes a subscriber. */
  unsubscribe(name: string): void {
    const known = this.#subscribers.get(name);
    if (known === undefined) return;
    this.#subscribers.delete(name);
    for (const owner of known.subscriber.owners) this.#leaveOwner(name, owner);
    for (const kind of known.kinds.keys()) kind.unsubscribe(name);
  }

  /** Number of watched kinds. */
  get size(): number {
    return this.#kinds.size;
  }

  #watch(access: ClusterAccess, account: string, kind: ResourceKind, watchAccess: WatchAccess): WatchedKind {
    const { group, version, resource } = kind;
    const key = [group, version, resource, access.key, account, watchAccess.projection.key].join('\n');
    const known = this.#kinds.get(key);
    if (known !== undefined) {
      known.touch();
      return known;
    }
    const { clock, scope, digest, onError } = this.#options;
    const watched = new WatchedKind({
      clock,
      scope,
      kind,
      access: watchAccess,
      digest,
      onChange: (change) => this.#report(watched, change),
      onError: (error) => onError(access, kind, error),
      onForbidden: () => this.#reportForbidden(watched),
    });
    this.#kinds.set(key, watched);
    if (!this.#signal.aborted) void watched.run();
    return watched;
  }

  #leaveOwner(name: string, owner: string): void {
    const names = this.#ofOwner.get(owner);
    if (names?.delete(name) && names.size === 0) this.#ofOwner.delete(owner);
  }

  #report(kind: WatchedKind, change: ObjectChange): void {
    for (const name of this.#ofOwner.get(change.owner) ?? []) {
      const known = this.#subscribers.get(name);
      if (known?.kinds.has(kind)) known.subscriber.onChange(change);
    }
  }

  #reportForbidden(kind: WatchedKind): void {
    for (const name of kind.subscribers) {
      const subscriber = this.#subscribers.get(name)?.subscriber;
      subscriber?.onChange({ owner: subscriber.owners[0] ?? '', projected: true, content: true });
    }
  }

  async #stopIdleKinds(signal: AbortSignal): Promise<void> {
    while (await pause(this.#options.clock, SWEEP_INTERVAL, signal)) {
      for (const [key, kind] of this.#kinds) {
        if (!kind.isIdle) continue;
        this.#kinds.delete(key);
        kind.stop();
      }
    }
  }

  #stopAll(): void {
    for (const kind of this.#kinds.values()) kind.stop();
    this.#kinds.clear();
    this.#subscribers.clear();
    this.#ofOwner.clear();
  }
}
