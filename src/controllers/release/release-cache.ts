import type { SourceStatus, SyncReason } from '../../core/release/attempt/index.ts';
import type { Render } from '../../core/release/index.ts';
import { hadSecretValues } from '../../core/release/secret-values.ts';
import type { Cluster } from '../../ports/cluster.ts';

/** Metadata of a stored render. */
export interface StoredRenderInfo {
  readonly renderRef: string;
  readonly revision: string;
  readonly inputs: string;
  /** Number of its Secrets. */
  readonly chunks: number;
  /** Size in characters; 0 if an earlier version of convoy stored the render. */
  readonly size: number;
}

/** Result of the last fetch. */
export interface CachedSource {
  readonly generation: number;
  readonly facts: Exclude<SourceStatus, { readonly kind: 'due' }>;
  /** Number of consecutive failures. */
  readonly failures: number;
}

/** Maximum size (characters) of a render cached between reconciles. Many Releases may be in progress. */
const MAX_CACHED_RENDER_SIZE = 65_536;
/** Size (characters) above which a render is large. It takes about four bytes of memory per character. */
const LARGE_RENDER = 256 << 10;

/** The render turned out to be large, so the Release must be requeued through the limiter for large Releases. */
export class LargeRenderError extends Error {
  override readonly name = 'LargeRenderError';
}

/** State of a Release cached between reconciles. Losing it only costs reading the source and the Secrets again. */
export class ReleaseCache {
  readonly uid: string;
  /** resourceVersions of the Release and its pages by uid, as the last reconcile left them; undefined after an error. */
  versions: ReadonlyMap<string, string> | undefined;
  source: CachedSource | undefined;
  /** Number of calls to `invalidateSource`, by which a read detects that its result is already stale. */
  invalidations = 0;
  /** Stored renders; undefined until they are read. */
  stored: readonly StoredRenderInfo[] | undefined;
  /** Names of the known inventory pages; undefined until they are read. */
  pages: Set<string> | undefined;
  /** The render that is being applied. */
  #render: Render | undefined;
  /** Value of the sync-requested annotation that last triggered a fetch. */
  syncRequest = '';
  /** The last seen value of the annotation fetch-requested. */
  fetchRequest: string | undefined;
  /** Whether the kubeconfig Secret has changed since its cluster was checked. */
  kubeConfigChanged = false;
  /** The last client that was found to lead to the recorded cluster. */
  verifiedClient: Cluster | undefined;
  /** Whether the last reconcile left an attempt running. */
  isAttemptRunning = false;
  readonly requests = new Set<SyncReason>();
  /** Whether reconciles go through the limiter for large Releases. */
  isLarge = false;
  /** Notifies the running reconcile of the Release's generation on each update. */
  onGeneration: ((generation: number) => void) | undefined;

  constructor(uid: string) {
    this.uid = uid;
  }

  /** Whether an attempt is running or a sync was requested. Such work goes before the start of other attempts. */
  get hasPriority(): boolean {
    return this.isAttemptRunning || this.requests.size > 0;
  }

  /** Reports whether a stored render used Secret values. Returns undefined if the render isn't known. */
  hadSecretValues(renderRef: string | undefined): boolean | undefined {
    const stored = this.stored?.find((one) => one.renderRef === renderRef);
    return stored && hadSecretValues(stored.inputs);
  }

  get render(): Render | undefined {
    return this.#render;
  }

  /** Caches or drops the render, and updates `isLarge` from its size. */
  setRender(render: Render | undefined): void {
    this.#render = render;
    this.isLarge = render !== undefined && render.size > LARGE_RENDER;
  }

  /**
   * Requeues the Release through the limiter for large Releases before a large stored render is loaded.
   *
   * @throws LargeRenderError if the render is large and the Release has no slot for it yet.
   */
  requeueIfLarge({ size }: StoredRenderInfo): void {
    if (this.isLarge || size <= LARGE_RENDER) return;
    this.isLarge = true;
    throw new LargeRenderError('the render is large; requeueing the Release to wait for a slot');
  }

  /** Drops the generation listener, and the render unless it is small. */
  endReconcile(): void {
    this.onGeneration = undefined;
    if (this.#render !== undefined && this.#render.size > MAX_CACHED_RENDER_SIZE) this.#render = undefined;
  }

  /** Forces the next step to read the source again. */
  invalidateSource(): void {
    this.source = undefined;
    this.invalidations += 1;
  }
}

/** The caches of all Releases that this process reconciles. */
export class ReleaseCaches {
  readonly #all = new Map<string, ReleaseCache>();

  /** Returns the cache of the Release with this uid. A recreated Release gets a new one. */
  of(key: string, uid: string): ReleaseCache {
    const known = this.#all.get(key);
    if (known?.uid === uid) return known;
    const cache = new ReleaseCache(uid);
    this.#all.set(key, cache);
    return cache;
  }

  /** Returns the cache of a Release without creating it. */
  peek(key: string): ReleaseCache | undefined {
    return this.#all.get(key);
  }

  forget(key: string): void {
    this.#all.delete(key);
  }

  /** Drops the caches of Releases whose uid matches. */
  forgetAll(condition: (uid: string) => boolean): void {
    for (const [key, { uid }] of this.#all) if (condition(uid)) this.#all.delete(key);
  }
}
