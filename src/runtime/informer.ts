import type { KubernetesObject } from '../core/object/kubernetes-object.ts';
import { isForbidden } from '../ports/errors.ts';
import { asError } from './as-error.ts';
import { Indexer, type IndexFunction, type ObjectReader } from './indexer.ts';
import { keyOf, sameVersion } from './object-key.ts';
import { pause } from './pause.ts';
import { type ReadOptions, Reflector } from './reflector.ts';
import { trimmed } from './trim.ts';

/** Number of listed objects to cache before yielding, so that a list of 50,000 doesn't block the event loop. */
const BATCH_SIZE = 500;

/**
 * Receives the events of each object in order: added, updated any number of times, deleted, added … Handlers run
 * synchronously after the cache is updated, so they should only enqueue a key. Errors they throw go to `onError`.
 */
export interface InformerHandler {
  /** `initial` is true if the object existed before the handler was added or the informer started. */
  added?(object: KubernetesObject, initial: boolean): void;
  /** Also called if the informer missed a deletion and recreation. Compare the uids to detect that. */
  updated?(object: KubernetesObject, before: KubernetesObject): void;
  /**
   * If `finalStateUnknown` is true, the informer missed the deletion and `object` is the last known state (client-go's
   * DeletedFinalStateUnknown). An object that no longer matches the selector is also reported as deleted, so confirm
   * with a GET before acting.
   */
  deleted?(object: KubernetesObject, finalStateUnknown: boolean): void;
}

export interface InformerOptions extends ReadOptions {
  /**
   * Watches each of these namespaces instead of `path.namespace`. One that is forbidden doesn't keep the cache from
   * syncing, so check `covers` before concluding that an object doesn't exist.
   */
  readonly namespaces?: readonly string[] | undefined;
  readonly indexes?: Readonly<Record<string, IndexFunction>>;
  /** Shrinks an object before it is cached. Must keep its identity and version. If it throws, it is skipped. */
  readonly transform?: (object: KubernetesObject) => KubernetesObject;
  /** Called with read errors, which are retried, and with errors thrown by a handler or by `transform`. */
  readonly onError?: (error: Error) => void;
}

/**
 * A cache of one resource, kept current by a watch. It strips managed fields and the last-applied annotation. There is
 * no resync, and a version that is already cached causes no event.
 */
export class Informer {
  readonly #options: InformerOptions;
  readonly #indexer: Indexer;
  readonly #handlers = new Set<InformerHandler>();
  readonly #waiting = new Set<() => void>();
  /** Namespaces ('' for all) whose initial list is outstanding. */
  readonly #pending: Set<string>;
  /** Namespaces ('' for all) that have been listed. */
  readonly #listed = new Set<string>();
  /** Current read errors, by namespace. */
  readonly #problems = new Map<string, Error | undefined>();
  #synced = false;
  #started = false;

  constructor(options: InformerOptions) {
    this.#options = options;
    this.#indexer = new Indexer(options.indexes);
    this.#pending = new Set(options.namespaces ?? [options.path.namespace]);
  }

  get store(): ObjectReader {
    return this.#indexer;
  }

  /** Whether the initial list has been cached and delivered to all handlers. Never reverts to false. */
  get hasSynced(): boolean {
    return this.#synced;
  }

  /** The current read error, if any. The cache keeps its contents meanwhile. */
  get problem(): Error | undefined {
    return [...this.#problems.values()].find((problem) => problem !== undefined);
  }

  /** Reports whether the objects of a namespace have been listed. */
  covers(namespace: string): boolean {
    return this.#listed.has('') || this.#listed.has(namespace);
  }

  /** Resolves to true once the cache has synced, or to false if the signal aborts first. */
  synced(signal: AbortSignal): Promise<boolean> {
    if (this.#synced || signal.aborted) return Promise.resolve(this.#synced);
    return new Promise((resolve) => {
      const settle = (): void => {
        this.#waiting.delete(settle);
        signal.removeEventListener('abort', settle);
        resolve(this.#synced);
      };
      this.#waiting.add(settle);
      signal.addEventListener('abort', settle, { once: true });
    });
  }

  /** Adds a handler and immediately calls it for all cached objects. Returns a function that removes it. */
  addHandler(handler: InformerHandler): () => void {
    this.#handlers.add(handler);
    for (const object of this.#indexer.list()) this.#notify(() => handler.added?.(object, true));
    return () => this.#handlers.delete(handler);
  }

  /** Lists and watches until the signal aborts. Can be called only once. */
  async run(signal: AbortSignal): Promise<void> {
    if (this.#started) throw new Error('the informer was already started');
    this.#started = true;
    await Promise.all([...this.#pending].map((namespace) => this.#reflector(namespace).run(signal)));
  }

  #reflector(namespace: string): Reflector {
    const { transform: _transform, indexes: _indexes, onError: _onError, namespaces: _, ...reading } = this.#options;
    return new Reflector({
      ...reading,
      path: { ...reading.path, namespace },
      sink: {
        replace: (objects, signal) => this.#replace(namespace, objects, signal),
        set: (object) => this.#set(object),
        remove: (object) => this.#remove(object),
      },
      prepare: (object) => this.#prepare(object),
      onProblem: (error) => this.#setProblem(namespace, error),
    });
  }

  async #replace(namespace: string, objects: readonly KubernetesObject[], signal: AbortSignal): Promise<void> {
    const isOneOfMany = this.#options.namespaces !== undefined;
    const gone = new Set(isOneOfMany ? this.#indexer.inNamespace(namespace).map(keyOf) : this.#indexer.keys());
    for (const object of objects) gone.delete(keyOf(object));
    for (const key of gone) this.#delete(key, undefined);
    for (const [index, object] of objects.entries()) {
      if (index > 0 && index % BATCH_SIZE === 0 && !(await pause(this.#options.clock, 0, signal))) return;
      this.#set(object);
    }
    this.#listed.add(namespace);
    this.#stopWaitingFor(namespace);
  }

  #stopWaitingFor(namespace: string): void {
    this.#pending.delete(namespace);
    if (this.#pending.size > 0) return;
    this.#synced = true;
    for (const settle of [...this.#waiting]) settle();
  }

  #set(object: KubernetesObject): void {
    const key = keyOf(object);
    const before = this.#indexer.byKey(key);
    if (before && sameVersion(before, object)) return;
    const initial = !this.#synced;
    this.#indexer.set(object, key);
    for (const handler of [...this.#handlers]) {
      this.#notify(() => (before ? handler.updated?.(object, before) : handler.added?.(object, initial)));
    }
  }

  #remove(object: KubernetesObject): void {
    this.#delete(keyOf(object), object);
  }

  #delete(key: string, final: KubernetesObject | undefined): void {
    const before = this.#indexer.delete(key);
    if (!before) return;
    for (const handler of [...this.#handlers]) {
      this.#notify(() => handler.deleted?.(final ?? before, final === undefined));
    }
  }

  #prepare(object: KubernetesObject): KubernetesObject {
    const small = trimmed(object);
    try {
      return this.#options.transform?.(small) ?? small;
    } catch (error) {
      this.#report(error);
      return small;
    }
  }

  #setProblem(namespace: string, error: Error | undefined): void {
    this.#problems.set(namespace, error);
    if (error) this.#report(error);
    if (this.#options.namespaces !== undefined && isForbidden(error)) this.#stopWaitingFor(namespace);
  }

  #notify(call: () => void): void {
    try {
      call();
    } catch (error) {
      this.#report(error);
    }
  }

  #report(error: unknown): void {
    this.#options.onError?.(asError(error));
  }
}
