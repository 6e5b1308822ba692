import type { RequestListener } from 'node:http';
import type { ControllerName, OperatorOptions } from '../../cli/operator.ts';
import type { Baselines } from '../../clusters/baselines.ts';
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
import type { SlotOptions } from '../../ports/source-tools.ts';
import type { ControllerContext } from '../../runtime/controller-builder.ts';
import type { Informer } from '../../runtime/informer.ts';
import type { Runnable } from '../../runtime/manager.ts';
import type { WriteSerializer } from '../../runtime/write-serializer.ts';
import type { RecoveryConfig } from '../recovery/recovery-config.ts';
import type { CachedKind } from './shared-informers.ts';
import type { SyncRequests } from './sync-requests.ts';

/** Adds metrics to a client. `name` is `home`, or `namespace/name` of the Secret with the kubeconfig. */
export type Instrument = (cluster: Cluster, name: string) => Cluster;

/** The dependencies that the host process provides to the operator. */
export interface OperatorDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  /** The home cluster. The caller closes it. */
  readonly cluster: Cluster;
  /** A separate client of the home cluster, so that queued requests can't delay Lease renewals. Default: `cluster`. */
  readonly leases?: Cluster;
  /** The operator's namespace. */
  readonly namespace: string;
  /** Unique name of this replica, derived from the pod name. */
  readonly identity: string;
  /** Creates the target cluster clients. `home` is already instrumented; `wrap` instruments the others. */
  readonly clients: (home: Cluster, wrap: Instrument) => ClusterClients & { close(): Promise<void> };
  readonly sources: { readonly fetcher: SourceFetcher; readonly renderer: Renderer };
  readonly parseYaml: ParseYaml;
  readonly readValues: (text: string, turn: SlotOptions) => Promise<JsonMap>;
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

/** The context shared by the operator's modules. */
export interface OperatorContext
  extends ControllerContext,
    Pick<
      OperatorDependencies,
      'namespace' | 'sources' | 'parseYaml' | 'readValues' | 'ruleRunner' | 'events' | 'recovery' | 'onListening'
    > {
  readonly options: OperatorOptions;
  /** The home cluster. Requests are counted, and writes time out before the Lease expires. */
  readonly cluster: Cluster;
  /** Factory of target cluster clients. */
  readonly clients: ClusterClients;
  /** Connections to target clusters, with their reachability and request limits. */
  readonly clusters: ClusterCache;
  readonly telemetry: PrometheusTelemetry;
  /** Serves /metrics. */
  readonly metrics: RequestListener;
  /** `--installation-id`, or the uid of the namespace kube-system; '' if only recovery runs. */
  readonly installation: string;
  /** Owners of the objects that must not outlive the operator; undefined without `--owner-deployment`. */
  readonly ownerReferences: readonly JsonMap[] | undefined;
  readonly syncs: SyncRequests;
  /** Shared by the release, health and drift controllers of the process. */
  readonly baselines: Baselines;
  readonly statusWrites: WriteSerializer;
}

/** The runnables of a module. */
export interface ModuleRunnables {
  /** Servers of the module's HTTP routes. */
  readonly servers?: readonly Runnable[];
  readonly controllers?: readonly Runnable[];
}

/** A subsystem of the operator. Register a new one in `MODULES` in `run-operator.ts`. */
export interface OperatorModule<Kind extends string = string> {
  /** Returns whether it runs with these `--controllers`. */
  isEnabled(controllers: ReadonlySet<ControllerName>): boolean;
  /** The kinds that it watches, keyed by the name shown in `/readyz`. */
  readonly informers: Readonly<Record<Kind, CachedKind>>;
  /** Called once, before anything runs. */
  setUp(
    operator: OperatorContext,
    informers: Readonly<Record<Kind, Informer>>,
  ): ModuleRunnables | Promise<ModuleRunnables>;
}
