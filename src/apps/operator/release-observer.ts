import { Assessors } from '../../assessment/assessors.ts';
import { RuleSetCache } from '../../assessment/rule-set-cache.ts';
import type { Baselines } from '../../clusters/baselines.ts';
import type { ClusterCache } from '../../clusters/cluster-cache.ts';
import { contentDigest } from '../../clusters/content-digest.ts';
import { ObjectCache } from '../../clusters/object-cache.ts';
import type { WatchScope } from '../../clusters/watched-kind.ts';
import { driftController } from '../../controllers/drift/index.ts';
import { releaseHealthController } from '../../controllers/release-health/index.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { hasFinished } from '../../core/release/health/index.ts';
import { RELEASE_LABEL } from '../../core/release/names.ts';
import { releaseLabelOf } from '../../core/release/ownership.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { TransportError } from '../../ports/errors.ts';
import type { EventRecorder } from '../../ports/events.ts';
import type { RuleRunner } from '../../ports/rule-runner.ts';
import type { ControllerContext } from '../../runtime/controller-builder.ts';
import type { Informer } from '../../runtime/informer.ts';
import type { Runnable } from '../../runtime/manager.ts';
import type { WriteSerializer } from '../../runtime/write-serializer.ts';

export interface ReleaseObserverOptions {
  /** The cluster that stores the Releases. */
  readonly home: Cluster;
  /** Namespace of the stored renders. */
  readonly operatorNamespace: string;
  /** Started by the caller. `inventories` must have INVENTORY_INDEXES. */
  readonly informers: {
    readonly releases: Informer;
    readonly inventories: Informer;
    readonly globalRuleSets: Informer;
    readonly localRuleSets: Informer;
  };
  /** Started by the caller. */
  readonly clusters: ClusterCache;
  /** The shipped rule sets, if the operator creates them. */
  readonly shippedRuleSets?: readonly KubernetesObject[] | undefined;
  readonly ruleRunner: RuleRunner;
  readonly events: EventRecorder;
  /** Shared by the release, health and drift controllers of the process. */
  readonly baselines: Baselines;
  readonly statusWrites: WriteSerializer;
  /** Installation ID: distinguishes the objects of two home clusters that share a target cluster. */
  readonly installation: string;
  readonly requestSync: (release: string, reason: 'Observed' | 'Drift') => void;
  /** Whether to run the drift controller too. Default: true. */
  readonly drift?: boolean;
}

/** Objects that Releases applied. */
const APPLIED_OBJECTS: WatchScope = {
  labelSelector: RELEASE_LABEL,
  ownersOf: (object) => [releaseLabelOf(object)],
  keepsDeleted: hasFinished,
};

/** Returns the health and drift controllers, which share their caches. */
export function releaseObserver(context: ControllerContext, options: ReleaseObserverOptions): Runnable {
  const { informers, clusters, ruleRunner: runner, drift = true } = options;
  const { clock } = context;
  const objects = new ObjectCache({
    clock,
    scope: APPLIED_OBJECTS,
    digest: drift ? contentDigest : undefined,
    onError: ({ key }, { group, kind }, error) => {
      if (error instanceof TransportError) clusters.get(key)?.reachability.recheck();
      // Debug level: the affected Releases report the error in their status.
      context.log.debug({ group, kind, error: error.message }, 'watch failed; retrying');
    },
  });
  const rules = new RuleSetCache({
    informers: [informers.globalRuleSets, informers.localRuleSets],
    fallbacks: options.shippedRuleSets,
    runner,
    labels: [RELEASE_LABEL],
  });
  const shared = { ...options, objects, rules, assessors: new Assessors({ clock, rules, runner }) };
  const controllers = [releaseHealthController(context, shared), ...(drift ? [driftController(context, shared)] : [])];
  return {
    name: 'observer',
    run: async (signal) => {
      objects.start(signal);
      await Promise.all(controllers.map((controller) => controller.run(signal)));
    },
  };
}
