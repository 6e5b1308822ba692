import type { Assessors } from '../../assessment/assessors.ts';
import type { RuleSetCache } from '../../assessment/rule-set-cache.ts';
import type { Baselines } from '../../clusters/baselines.ts';
import type { ClusterCache } from '../../clusters/cluster-cache.ts';
import type { ObjectCache } from '../../clusters/object-cache.ts';
import { asMap } from '../../core/object/fields.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { releaseOfPage } from '../../core/release/inventory/inventory-index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import type { EventRecorder } from '../../ports/events.ts';
import { type ControllerContext, newController } from '../../runtime/controller-builder.ts';
import type { Informer, InformerHandler } from '../../runtime/informer.ts';
import type { Runnable } from '../../runtime/manager.ts';
import { keyOf } from '../../runtime/object-key.ts';
import { OwnWrites } from '../../runtime/own-writes.ts';
import { sha256 } from '../../runtime/sha256.ts';
import type { WriteSerializer } from '../../runtime/write-serializer.ts';
import { EventThrottle } from './event-throttle.ts';
import { pageWrite, releaseWrite } from './observed-release.ts';
import { ReleaseHealthReconciler } from './release-health-reconciler.ts';
import { ResultWriter } from './write-results.ts';

export interface ReleaseHealthOptions {
  /** The cluster of the Releases. */
  readonly home: Cluster;
  /** The caller runs them. The ReleaseInventory informer needs INVENTORY_INDEXES. */
  readonly informers: Readonly<Record<'releases' | 'inventories' | 'globalRuleSets' | 'localRuleSets', Informer>>;
  readonly rules: RuleSetCache;
  readonly clusters: ClusterCache;
  readonly objects: ObjectCache;
  readonly assessors: Assessors;
  readonly events: EventRecorder;
  /** Shared by the release, health and drift controllers of the process. */
  readonly baselines: Baselines;
  readonly statusWrites: WriteSerializer;
  /** Distinguishes the objects of two home clusters that share a target cluster. */
  readonly installation: string;
  /** Called when a wave becomes healthy, a render is first assessed, or a hook finishes. */
  readonly requestSync: (release: string, reason: 'Observed') => void;
  /** Concurrent reconciles, at most a quarter per namespace. Default 64: they mostly wait for responses. */
  readonly workers?: number | undefined;
}

/** Returns the controller that maintains the Healthy condition of Releases and the health of inventory entries. */
export function releaseHealthController(context: ControllerContext, options: ReleaseHealthOptions): Runnable {
  const { home, informers, rules, workers = 64 } = options;
  const { clock, telemetry, ownership } = context;
  const own = new OwnWrites();
  const throttle = new EventThrottle(clock, (key, ms) => controller.enqueue(key, ms));
  const reconciler = new ReleaseHealthReconciler({
    ...options,
    clock,
    telemetry,
    stores: { releases: informers.releases.store, inventories: informers.inventories.store },
    own,
    throttle,
    writer: new ResultWriter(home, own, options.statusWrites, (release) => throttle.notify(release)),
    sha256,
    owns: (uid) => ownership.owns(uid),
  });
  const controller = newController(context, 'observer')
    .forWith(informers.releases, () => releaseHandler(own, throttle))
    .watchesWith(informers.inventories, () => inventoryHandler(own, throttle))
    // Without its rules, every object would be Healthy.
    .waitsFor(informers.globalRuleSets)
    .waitsFor(informers.localRuleSets)
    .source(() =>
      rules.onChange((namespace) => {
        for (const release of releasesWithRules(informers.releases, namespace)) throttle.notify(release);
      }),
    )
    .withOptions({ workers })
    .complete(reconciler);
  return controller;
}

/** Returns the Releases that may select rule sets of a namespace; '' for GlobalHealthRuleSets. */
function releasesWithRules({ store }: Informer, namespace: string): readonly string[] {
  const releases = namespace === '' ? store.list() : store.inNamespace(namespace);
  return releases.filter(({ spec }) => asMap(spec)['healthAssessment'] !== undefined).map(keyOf);
}

/** Returns a handler that enqueues a Release on every change except this controller's own writes. */
function releaseHandler(own: OwnWrites, throttle: EventThrottle): InformerHandler {
  const changed = (release: KubernetesObject): void => {
    const key = keyOf(release);
    if (!own.isOwn(releaseWrite(key), release)) throttle.notify(key);
  };
  return {
    // Always enqueue at start-up and after taking the Release over from another replica.
    added: (release, initial) => (initial ? throttle.notify(keyOf(release)) : changed(release)),
    updated: changed,
    deleted: (release) => throttle.notify(keyOf(release)),
  };
}

function inventoryHandler(own: OwnWrites, throttle: EventThrottle): InformerHandler {
  const changed = (page: KubernetesObject): void => {
    if (!own.isOwn(pageWrite(keyOf(page)), page)) throttle.notify(releaseOfPage(page));
  };
  return {
    added: changed,
    updated: changed,
    deleted: (page) => {
      own.forget(pageWrite(keyOf(page)));
      throttle.notify(releaseOfPage(page));
    },
  };
}
