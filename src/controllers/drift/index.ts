import type { RuleSetCache } from '../../assessment/rule-set-cache.ts';
import type { ClusterCache } from '../../clusters/cluster-cache.ts';
import type { ObjectCache } from '../../clusters/object-cache.ts';
import { asList, field } from '../../core/object/fields.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { releaseOfPage } from '../../core/release/inventory/inventory-index.ts';
import { type ControllerContext, type Enqueue, newController } from '../../runtime/controller-builder.ts';
import type { Informer, InformerHandler } from '../../runtime/informer.ts';
import type { Runnable } from '../../runtime/manager.ts';
import { keyOf } from '../../runtime/object-key.ts';
import { sha256 } from '../../runtime/sha256.ts';
import { CachedContentDigests } from './content-digests.ts';
import { DriftReconciler, type DriftReconcilerOptions } from './drift-reconciler.ts';

export { type DiffInput, diffRelease } from './diff-release.ts';

export interface DriftControllerOptions
  extends Pick<
    DriftReconcilerOptions,
    'home' | 'operatorNamespace' | 'events' | 'baselines' | 'statusWrites' | 'installation' | 'requestSync'
  > {
  /** The caller runs them. The ReleaseInventory informer needs INVENTORY_INDEXES. */
  readonly informers: { readonly releases: Informer; readonly inventories: Informer };
  readonly rules: Pick<RuleSetCache, 'projectionOf'>;
  readonly clusters: ClusterCache;
  readonly objects: ObjectCache;
  /** Concurrent reconciles, at most a quarter per namespace. Default 8. */
  readonly workers?: number;
}

/** Delay (ms) that batches the events of a Release: an attempt writes its inventory many times. */
const BATCH_DELAY = 200;

/** Period (ms) over which comparisons are spread at start-up: each object takes two requests, and a fleet has many. */
const STARTUP_JITTER = { perRelease: 500, max: 300_000 } as const;

/** Returns the controller that maintains the Drifted condition of Releases and requests corrections. */
export function driftController(context: ControllerContext, options: DriftControllerOptions): Runnable {
  const { informers, objects, rules, workers = 8 } = options;
  const { clock } = context;
  const reconciler = new DriftReconciler({
    ...options,
    clock,
    releases: informers.releases.store,
    inventories: informers.inventories.store,
    contents: new CachedContentDigests(clock, objects, rules),
    wake: (release) => controller.enqueue(release, BATCH_DELAY),
    sha256,
  });
  const spread = (): number =>
    clock.random() * Math.min(informers.releases.store.size * STARTUP_JITTER.perRelease, STARTUP_JITTER.max);
  const controller = newController(context, 'drift')
    .forWith(informers.releases, (enqueue) => releaseHandler(enqueue, spread))
    .watchesWith(informers.inventories, inventoryHandler)
    .withOptions({ workers })
    .complete(reconciler);
  return controller;
}

/** @param spread returns the start-up delay (ms) for a Release that already has a Drifted condition */
function releaseHandler(enqueue: Enqueue, spread: () => number): InformerHandler {
  const changed = (release: KubernetesObject): void => void enqueue(keyOf(release), BATCH_DELAY);
  return {
    added: (release, initial) => {
      if (initial && isCompared(release)) enqueue(keyOf(release), spread());
      else changed(release);
    },
    updated: changed,
    deleted: changed,
  };
}

/** Ignores the initial list of pages, because their Releases are enqueued anyway. */
function inventoryHandler(enqueue: Enqueue): InformerHandler {
  const changed = (page: KubernetesObject): void => void enqueue(releaseOfPage(page), BATCH_DELAY);
  return {
    added: (page, initial) => {
      if (!initial) changed(page);
    },
    updated: changed,
  };
}

function isCompared({ status }: KubernetesObject): boolean {
  return asList(field(status, 'conditions')).some((condition) => field(condition, 'type') === 'Drifted');
}
