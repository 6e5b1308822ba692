import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { asString, field } from '../../core/object/fields.ts';
import { readMetadata } from '../../core/object/metadata.ts';
import type { SyncReason } from '../../core/release/attempt/index.ts';
import { AdaptiveLimiter } from '../../runtime/adaptive-limiter.ts';
import type { Reconciler } from '../../runtime/controller.ts';
import { type ControllerContext, newController } from '../../runtime/controller-builder.ts';
import { sharedByNamespace } from '../../runtime/fair-queue.ts';
import type { ObjectReader } from '../../runtime/indexer.ts';
import type { Informer } from '../../runtime/informer.ts';
import type { Runnable } from '../../runtime/manager.ts';
import { splitKey } from '../../runtime/object-key.ts';
import {
  BucketRateLimiter,
  ExponentialRateLimiter,
  MaxOfRateLimiter,
  type RateLimiter,
} from '../../runtime/rate-limiter.ts';
import { sha256 } from '../../runtime/sha256.ts';
import { ReleaseCaches } from './release-cache.ts';
import { ReleaseLimiter, type ReleaseLimiterOptions, SLOT_RETRY_DELAY } from './release-limiter.ts';
import { ReleaseReconciler } from './release-reconciler.ts';
import type { Services } from './services.ts';
import { FETCHES, SourcePoller } from './source/source-poller.ts';
import {
  dependencyHandler,
  desiredStateChanged,
  inventoryHandler,
  kubeConfigHandler,
  pollHandler,
  sourceHandler,
} from './watches.ts';

export { type RenderCollectorOptions, renderCollector } from './render-collector.ts';
export type { Services } from './services.ts';
export { RELEASE_INDEXES } from './watches.ts';

export interface ReleaseControllerOptions
  extends Omit<
    Services,
    | 'clock'
    | 'telemetry'
    | 'sha256'
    | 'compress'
    | 'decompress'
    | 'releases'
    | 'inventories'
    | 'poller'
    | 'fetches'
    | 'renders'
    | 'attempts'
    | 'mayAct'
  > {
  /** Informers that the caller runs. The Release informer needs `RELEASE_INDEXES`. */
  readonly informers: {
    readonly releases: Informer;
    readonly inventories: Informer;
    /** Optional watches of source inputs. Without them, changes are only seen when the source is next read. */
    readonly configMaps?: Informer;
    readonly secrets?: Informer;
  };
  /** Concurrent reconciles, at most a quarter of them per namespace. Default 64: a reconcile mostly waits for I/O. */
  readonly workers?: number;
}

export interface ReleaseController extends Runnable {
  /** Enqueues a Release (`namespace/name`). Returns false if the controller is stopped or another replica owns it. */
  requestSync(key: string, reason: SyncReason): boolean;
}

/** Limits on concurrent renders, from the operator's memory budget in docs/spec/operator.md. */
const RENDERS = { count: 3, perNamespace: 2 } as const;
/** Limits on concurrent reconciles of large renders. Each may hold 60 MB of objects and block the event loop. */
const LARGE_RELEASES = { count: 4, perNamespace: 3 } as const;

/** Share of a namespace's workers for all remote clusters and for a single one, which may never respond. */
const REMOTE = { perNamespace: 3 / 4, perServer: 1 / 4 } as const;

const gzipBytes = promisify(gzip);
const gunzipBytes = promisify(gunzip);

/** Node.js implementations of hashing and compression. */
export const NODE_SERVICES: Pick<Services, 'sha256' | 'compress' | 'decompress'> = {
  sha256,
  compress: (text) => gzipBytes(Buffer.from(text, 'utf8')),
  decompress: async (bytes) => (await gunzipBytes(bytes)).toString('utf8'),
};

/** Returns a limiter that backs off to five minutes, with a burst large enough for a recovered cluster's Releases. */
function releaseRateLimiter(clock: Services['clock']): RateLimiter<string> {
  return new MaxOfRateLimiter(
    new ExponentialRateLimiter<string>(5, 300_000),
    new BucketRateLimiter<string>(clock, 50, 500),
  );
}

const NOOP = (): void => {};

/** Returns the name of a Release's kubeconfig Secret, or undefined if it targets the home cluster. */
function remoteClusterOf(releases: ObjectReader, key: string): string | undefined {
  const { namespace, name } = splitKey(key);
  const release = releases.get(namespace, name);
  const kubeConfig = field(field(release?.['spec'], 'target'), 'kubeConfig') ?? field(release?.['status'], 'target');
  return asString(field(field(kubeConfig, 'secretRef'), 'name')) || undefined;
}

/** Wraps a reconciler to requeue Releases for which no limiter slot is free. */
function limited(
  reconciler: Reconciler<string>,
  clock: Services['clock'],
  acquireSlots: (key: string) => (() => void) | undefined,
  limiters: readonly ReleaseLimiter[],
): Reconciler<string> {
  return {
    reconcile: async (key, signal, log) => {
      const begun = clock.now();
      try {
        const freeSlot = acquireSlots(key);
        if (freeSlot === undefined) return { kind: 'after', ms: SLOT_RETRY_DELAY };
        try {
          return await reconciler.reconcile(key, signal, log);
        } finally {
          freeSlot();
        }
      } finally {
        for (const limiter of limiters) limiter.reconciled(key, begun);
      }
    },
    drop: (key) => reconciler.drop?.(key),
  };
}

export function releaseController(context: ControllerContext, options: ReleaseControllerOptions): ReleaseController {
  const { informers, workers = 64 } = options;
  const { clock, telemetry, ownership } = context;
  const releases = informers.releases.store;
  const caches = new ReleaseCaches();
  const limiter = (limits: Omit<ReleaseLimiterOptions, 'clock' | 'wake'>): ReleaseLimiter =>
    new ReleaseLimiter({ ...limits, clock, wake: (key) => controller.enqueue(key) });
  const [fetches, renders, large] = [limiter(FETCHES), limiter(RENDERS), limiter(LARGE_RELEASES)];
  const wake = (key: string): void => {
    const cache = caches.peek(key);
    cache?.invalidateSource();
    if (cache !== undefined) controller.enqueue(key);
  };
  const poller = new SourcePoller({ clock, fetcher: options.fetcher, wake });
  const services: Services = {
    ...options,
    ...NODE_SERVICES,
    clock,
    telemetry,
    releases,
    inventories: informers.inventories.store,
    poller,
    fetches,
    renders,
    attempts: new AdaptiveLimiter(clock),
    mayAct: (uid) => ownership.mayWrite(uid),
  };
  const reconciler = new ReleaseReconciler({ services, caches });
  const { perGroup } = sharedByNamespace(workers);
  const remote = limiter({
    count: workers,
    perNamespace: Math.ceil(perGroup * REMOTE.perNamespace),
    perServer: Math.ceil(perGroup * REMOTE.perServer),
  });
  /** Acquires a Release's slots and returns a function that frees them, or undefined if one is unavailable. */
  const acquireSlots = (key: string): (() => void) | undefined => {
    const cluster = remoteClusterOf(releases, key);
    const freeClusterSlot = cluster === undefined ? NOOP : remote.tryAcquire(key, cluster);
    const freeLargeSlot = caches.peek(key)?.isLarge ? large.tryAcquire(key) : NOOP;
    if (freeClusterSlot !== undefined && freeLargeSlot !== undefined) {
      return () => {
        freeClusterSlot();
        freeLargeSlot();
      };
    }
    freeClusterSlot?.();
    freeLargeSlot?.();
    return undefined;
  };
  const builder = newController(context, 'release')
    .for(informers.releases, desiredStateChanged)
    .watchesWith(informers.releases, () => pollHandler(poller))
    .watchesWith(informers.releases, (enqueue) => dependencyHandler(releases, caches, enqueue))
    .watchesWith(informers.inventories, inventoryHandler);
  for (const [kind, informer] of [
    ['ConfigMap', informers.configMaps],
    ['Secret', informers.secrets],
  ] as const) {
    if (informer) builder.watchesWith(informer, (enqueue) => sourceHandler(kind, releases, caches, enqueue));
  }
  if (informers.secrets)
    builder.watchesWith(informers.secrets, (enqueue) => kubeConfigHandler(releases, caches, enqueue));
  const controller = builder
    // Another replica may have reconciled the newly owned Releases, so their cached state is stale.
    .source(() => ownership.onGain((isGained) => caches.forgetAll(isGained)))
    .withOptions({
      workers,
      rateLimiter: releaseRateLimiter(clock),
      hasPriority: (key) => caches.peek(key)?.hasPriority === true,
    })
    .complete(limited(reconciler, clock, acquireSlots, [fetches, renders, large, remote]));
  return {
    name: controller.name,
    run: (signal) => controller.run(signal).finally(() => poller.clear()),
    requestSync: (key, reason) => {
      const { namespace, name } = splitKey(key);
      const release = releases.get(namespace, name);
      const uid = release === undefined ? undefined : readMetadata(release).uid;
      // An overdue lease may be lost, and the request with it.
      if (uid !== undefined && !ownership.mayWrite(uid)) return false;
      if (!controller.enqueue(key)) return false;
      const cache = uid === undefined ? undefined : caches.of(key, uid);
      cache?.requests.add(reason);
      // Enqueue again, because the request gives the key priority.
      controller.enqueue(key);
      // A manual sync must use the latest source.
      if (reason === 'Manual') {
        poller.requestNewest(key);
        cache?.invalidateSource();
      }
      return true;
    },
  };
}
