import type { RequestListener } from 'node:http';
import type { ControllerName, OperatorOptions } from '../../cli/operator.ts';
import type { ClusterClients } from '../../clusters/cluster-access.ts';
import type { ClusterCache } from '../../clusters/cluster-cache.ts';
import type { ParseYaml } from '../../core/health/read-k0rdent-rules.ts';
import type { JsonMap } from '../../core/object/fields.ts';
import type { PrometheusTelemetry } from '../../http/operations/prometheus-telemetry.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Cluster } from '../../ports/cluster.ts';
import type { EventRecorder } from '../../ports/events.ts';
import type { Logger } from '../../ports/logger.ts';
import type { Renderer, SourceFetcher } from '../../ports/renderer.ts';
import type { RuleRunner } from '../../ports/rule-runner.ts';
import type { Turn } from '../../ports/source-tools.ts';
import type { ControllerContext } from '../../runtime/controller-builder.ts';
import type { Informer } from '../../runtime/informer.ts';
import type { Runnable } from '../../runtime/manager.ts';
import type { RecoveryConfig } from '../recovery/recovery-config.ts';
import type { CachedKind } from './shared-informers.ts';
import type { SyncRequests } from './sync-requests.ts';

/** What the operator needs of the process it runs in. */
export interface OperatorWorld {
  readonly clock: Clock;
  readonly log: Logger;
  /** The cluster of the Releases; closed by whoever made it. */
  readonly cluster: Cluster;
  /** The same cluster by connections of its own, so that leases are renewed in time however many requests wait. Default: `cluster`. */
  readonly leases?: Cluster;
  /** Its own namespace. */
  readonly namespace: string;
  /** Tells replicas apart: the name of the pod. */
  readonly identity: string;
  /** Makes the clients of target clusters. `home`: as the operator uses it; `wrap` makes the same of others. */
  readonly clients: (home: Cluster, wrap: (cluster: Cluster) => Cluster) => ClusterClients & { close(): Promise<void> };
  readonly sources: { readonly fetcher: SourceFetcher; readonly renderer: Renderer };
  readonly parseYaml: ParseYaml;
  readonly readValues: (text: string, turn: Turn) => Promise<JsonMap>;
  readonly ruleRunner: RuleRunner & { close(): void };
  readonly events: (controller: string) => EventRecorder;
  /** Required by `--controllers recovery`. */
  readonly recovery?: RecoveryConfig | undefined;
  /** Called with the port as soon as a server listens. */
  readonly onListening?: (
    what: 'operations' | 'aggregated API' | 'recovery API' | 'recovery admin API',
    port: number,
  ) => void;
}

/** What the modules of an operator share. */
export interface OperatorContext
  extends ControllerContext,
    Pick<
      OperatorWorld,
      'namespace' | 'sources' | 'parseYaml' | 'readValues' | 'ruleRunner' | 'events' | 'recovery' | 'onListening'
    > {
  readonly options: OperatorOptions;
  /** The cluster of the Releases. Requests are counted; writes end before the right to write does. */
  readonly cluster: Cluster;
  /** Makes clients of target clusters. */
  readonly clients: ClusterClients;
  /** Connects to target clusters; tells whether they can be reached, and limits what is asked of them. */
  readonly clusters: ClusterCache;
  readonly telemetry: PrometheusTelemetry;
  /** Serves /metrics. */
  readonly metrics: RequestListener;
  /** `--installation-id`, or the uid of the namespace kube-system; '' if only recovery runs. */
  readonly installation: string;
  readonly syncs: SyncRequests;
}

/** What a module runs. */
export interface ModuleParts {
  /** Serve the module's HTTP routes. */
  readonly servers?: readonly Runnable[];
  readonly controllers?: readonly Runnable[];
}

/** One system of the operator. Add a new one to `MODULES` in `run-operator.ts`. */
export interface OperatorModule<Kind extends string = string> {
  /** Returns whether it runs with these `--controllers`. */
  isEnabled(controllers: ReadonlySet<ControllerName>): boolean;
  /** Kinds that it follows, by the names that `/readyz` has for them. */
  readonly informers: Readonly<Record<Kind, CachedKind>>;
  /** Called once, before anything runs. */
  setUp(operator: OperatorContext, informers: Readonly<Record<Kind, Informer>>): ModuleParts | Promise<ModuleParts>;
}
