import { asString } from '../core/object/fields.ts';
import type { KubernetesObject, ResourceKind } from '../core/object/kubernetes-object.ts';
import { differs, type Projection } from '../core/object/projection.ts';
import type { Clock } from '../ports/clock.ts';
import type { Cluster } from '../ports/cluster.ts';
import { isAccessDenied } from '../ports/errors.ts';
import { metadataOf } from '../runtime/object-key.ts';
import { PermittedReader } from '../runtime/permitted-reader.ts';

/** Selects the watched objects and maps them to their owners. */
export interface WatchScope {
  /** Filters on the server. Default: all objects. */
  readonly labelSelector?: string;
  /** Identifies the owners of an object. */
  readonly ownersOf: (object: KubernetesObject) => readonly string[];
  /** Reports whether to keep the last state of a deleted object, such as a finished Job. */
  readonly keepsDeleted: (object: KubernetesObject) => boolean;
}

/** An object changed, was created or deleted. */
export interface ObjectChange {
  /** One of the values that `WatchScope.ownersOf` returns. */
  readonly owner: string;
  /** Whether fields that the projection keeps have changed. */
  readonly projected: boolean;
  /** Whether anything but the status has changed. Only known with a digest. */
  readonly content: boolean;
}

/** The client and projection of a watch. */
export interface WatchAccess {
  readonly cluster: Cluster;
  /** Whether to list all namespaces; false: only those in use. */
  readonly clusterWide: boolean;
  readonly projection: Projection;
  /** Time (ms) without subscribers after which the watch stops. */
  readonly maxIdle: number;
}

export interface WatchedKindOptions {
  readonly clock: Clock;
  readonly scope: WatchScope;
  readonly kind: ResourceKind;
  readonly access: WatchAccess;
  readonly onChange: (change: ObjectChange) => void;
  /** Called when a list or watch fails, before the retry. */
  readonly onError: (error: Error) => void;
  /** Called when `isAccessDenied` becomes true. */
  readonly onForbidden: () => void;
  /** Returns the digest of an object's content; without it `ObjectChange.content` stays unknown. */
  readonly digest: ((object: KubernetesObject) => string) | undefined;
}

const NONE: ReadonlySet<string> = new Set();
/** Maximum number of deleted objects kept per kind. */
const MAX_DELETED = 1_000;

/** The objects of one kind on one cluster, filtered by the server and kept up to date by a watch. */
export class WatchedKind {
  /** Namespaces in use, by the name of the subscriber. */
  readonly #namespacesOf = new Map<string, ReadonlySet<string>>();
  /** Number of subscribers by namespace. */
  readonly #subscribersOf = new Map<string, number>();
  #lastUsed: number;
  #wasForbidden = false;
  readonly #options: WatchedKindOptions;
  readonly #stop = new AbortController();
  readonly #reader: PermittedReader;
  readonly #digests = new WeakMap<KubernetesObject, string>();
  /** By uid. */
  readonly #deleted = new Map<string, KubernetesObject>();
  /** Owners that stopped waiting for the initial list. They are notified of its objects when it arrives. */
  readonly #unsyncedOwners = new Set<string>();
  /** Callbacks that cancel the waits for the initial list when it fails. */
  readonly #waiting = new Set<() => void>();

  constructor(options: WatchedKindOptions) {
    this.#options = options;
    const { clock, scope, kind, access, digest, onError, onForbidden } = options;
    this.#lastUsed = clock.now();
    this.#reader = new PermittedReader({
      cluster: access.cluster,
      clock,
      type: kind,
      clusterWide: access.clusterWide,
      ...(scope.labelSelector !== undefined && { labelSelector: scope.labelSelector }),
      transform: (object) => {
        const projected = this.project(object);
        if (digest !== undefined) this.#digests.set(projected, digest(object));
        return projected;
      },
      onError: (error) => {
        for (const end of this.#waiting) end();
        onError(error);
        if (this.isAccessDenied && !this.#wasForbidden) onForbidden();
        this.#wasForbidden = this.isAccessDenied;
      },
    });
    this.#reader.addHandler({
      added: (object, initial) => {
        if (!initial || scope.ownersOf(object).some((owner) => this.#unsyncedOwners.has(owner)))
          this.#report(object, true, true);
      },
      updated: (object, before) => {
        this.#report(object, differs(before, object), this.digestOf(before) !== this.digestOf(object));
      },
      deleted: (object) => {
        this.#keepDeleted(object);
        this.#report(object, true, true);
      },
    });
  }

  /** Watches until `stop`. */
  run(): Promise<void> {
    return this.#reader.run(this.#stop.signal);
  }

  stop(): void {
    this.#stop.abort();
  }

  /** Whether the cluster-wide list was denied. */
  get isAccessDenied(): boolean {
    if (!this.#options.access.clusterWide) return false;
    return this.#reader.mode === 'namespaces' || isAccessDenied(this.#reader.problem(''));
  }

  /** Names of the subscribers. */
  get subscribers(): Iterable<string> {
    return this.#namespacesOf.keys();
  }

  /** Whether the kind has had no subscriber for `maxIdle`. */
  get isIdle(): boolean {
    const { clock, access } = this.#options;
    return this.#namespacesOf.size === 0 && clock.now() - this.#lastUsed >= access.maxIdle;
  }

  /** Resets the idle timer because a subscriber is about to use the watch. */
  touch(): void {
    this.#lastUsed = this.#options.clock.now();
  }

  /** Replaces the namespaces watched for a subscriber. */
  subscribe(subscriber: string, namespaces: ReadonlySet<string>): void {
    const before = this.#namespacesOf.get(subscriber) ?? NONE;
    this.#namespacesOf.set(subscriber, namespaces);
    for (const namespace of namespaces) if (!before.has(namespace)) this.#enter(namespace);
    for (const namespace of before) if (!namespaces.has(namespace)) this.#leave(namespace);
  }

  unsubscribe(subscriber: string): void {
    const before = this.#namespacesOf.get(subscriber) ?? NONE;
    this.#namespacesOf.delete(subscriber);
    this.touch();
    for (const namespace of before) this.#leave(namespace);
  }

  /** Applies the cache's projection to an object. */
  project(object: KubernetesObject): KubernetesObject {
    return this.#options.access.projection.project(object);
  }

  /**
   * Waits until the cache has synced the namespace. Returns false if the list fails or the signal aborts; the owner is
   * then notified when the initial list arrives.
   */
  async synced(namespace: string, owner: string, signal: AbortSignal): Promise<boolean> {
    const isCached = (): boolean => this.#reader.cached(namespace, '') !== undefined;
    if (isCached()) return true;
    const synced = this.#reader.problem(namespace) === undefined && (await this.#firstList(namespace, signal));
    if (synced || isCached()) return true;
    this.#unsyncedOwners.add(owner);
    return false;
  }

  /** Looks up an object. Returns undefined if the namespace isn't synced or access to it was revoked. */
  cached(namespace: string, name: string): { readonly object: KubernetesObject | undefined } | undefined {
    if (isAccessDenied(this.#reader.problem(namespace))) return undefined;
    return this.#reader.cached(namespace, name);
  }

  /** Returns the objects of a namespace ('' for all), or undefined if it isn't synced or access was revoked. */
  list(namespace: string): readonly KubernetesObject[] | undefined {
    return isAccessDenied(this.#reader.problem(namespace)) ? undefined : this.#reader.list(namespace);
  }

  /** Returns the current list or watch error of a namespace. */
  problem(namespace: string): Error | undefined {
    return this.#reader.problem(namespace);
  }

  /** Returns the last state of a deleted object, if the scope keeps it. */
  deleted(uid: string): KubernetesObject | undefined {
    return this.#deleted.get(uid);
  }

  /** Returns a digest of a cached object without its status. */
  digestOf(object: KubernetesObject): string | undefined {
    return this.#digests.get(object);
  }

  #enter(namespace: string): void {
    this.#subscribersOf.set(namespace, (this.#subscribersOf.get(namespace) ?? 0) + 1);
    this.#reader.use(namespace);
  }

  #leave(namespace: string): void {
    const left = (this.#subscribersOf.get(namespace) ?? 1) - 1;
    this.#subscribersOf.set(namespace, left);
    if (left > 0) return;
    this.#subscribersOf.delete(namespace);
    this.#reader.leave(namespace);
  }

  #report(object: KubernetesObject, projected: boolean, content: boolean): void {
    if (!projected && !content) return;
    const { scope, onChange } = this.#options;
    for (const owner of scope.ownersOf(object)) onChange({ owner, projected, content });
  }

  /** Returns false if a read fails or the signal aborts first. */
  async #firstList(namespace: string, signal: AbortSignal): Promise<boolean> {
    const ended = new AbortController();
    const end = (): void => ended.abort();
    this.#waiting.add(end);
    signal.addEventListener('abort', end, { once: true });
    if (signal.aborted) end();
    const synced = await this.#reader.settled(namespace, ended.signal);
    this.#waiting.delete(end);
    signal.removeEventListener('abort', end);
    ended.abort();
    return synced;
  }

  #keepDeleted(object: KubernetesObject): void {
    if (!this.#options.scope.keepsDeleted(object)) return;
    const [oldest] = this.#deleted.keys();
    if (this.#deleted.size >= MAX_DELETED && oldest !== undefined) this.#deleted.delete(oldest);
    this.#deleted.set(asString(metadataOf(object)['uid']), object);
  }
}
