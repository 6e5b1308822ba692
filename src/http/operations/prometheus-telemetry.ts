import { Counter, collectDefaultMetrics, Gauge, Registry } from 'prom-client';
import type { Release, ReleaseInventory } from '../../core/api/index.ts';
import { type HealthState, STATES_WORST_FIRST } from '../../core/health/index.ts';
import { HOUR } from '../../core/object/time-units.ts';
import { failedRule } from '../../core/release/health/failed-rule.ts';
import { countsForHealth } from '../../core/release/inventory/index.ts';
import type { Counters, Histograms, QueueStats, ServiceInfo, Telemetry } from '../../ports/telemetry.ts';
import { type Definitions, PrometheusMetrics } from './prometheus-metrics.ts';

/** The caches that Release gauges are computed from on each scrape. */
export interface ReleaseSource {
  releases(): Iterable<Release>;
  inventories(): Iterable<ReleaseInventory>;
}

const COUNTERS: Definitions<Counters> = {
  convoy_attempts_total: { help: 'Finished attempts of Releases, by outcome.', labels: ['outcome'] },
  convoy_rule_errors_total: {
    help: 'Health rules that could not be evaluated.',
    labels: ['ruleset', 'rule', 'reason'],
  },
  convoy_api_requests_total: { help: 'Requests to API servers.', labels: ['verb', 'code'] },
  convoy_watch_restarts_total: { help: 'Watches that were restarted with a relist.', labels: [] },
};

const HISTOGRAMS: Definitions<Histograms> = {
  convoy_reconcile_seconds: { help: 'Duration of reconciles, by result.', labels: ['controller', 'result'] },
  convoy_assess_seconds: { help: 'Duration of the health assessment of one Release, excluding reads.', labels: [] },
  convoy_verdict_latency_seconds: {
    help: 'Time from a change of an object to the update of the Healthy condition.',
    labels: [],
  },
};

const QUEUE_GAUGES = {
  depth: 'are waiting for a worker',
  running: 'are being processed',
  delayed: 'are scheduled for later',
} as const;
const QUEUE_COUNTERS = { adds: 'were added to the queue', retries: 'were requeued with back-off' } as const;

/** Implements Telemetry with a Prometheus registry. */
export class PrometheusTelemetry extends PrometheusMetrics implements Telemetry {
  readonly #queues: Queues = new Map();

  /** @param version the version of convoy */
  constructor(version: string) {
    super(new Registry(), COUNTERS, HISTOGRAMS);
    new Gauge({
      name: 'convoy_build_info',
      help: 'Version of convoy. Always 1.',
      labelNames: ['version'],
      registers: [this.registry],
    }).set({ version }, 1);
    addQueues([this.registry], this.#queues);
    // The event loop's percentiles need a timer that wakes an idle process 100 times a second, and it can't be disabled.
    collectDefaultMetrics({ register: this.registry, eventLoopMonitoringPrecision: HOUR });
    for (const statistic of ['min', 'max', 'mean', 'stddev', 'p50', 'p90', 'p99']) {
      this.registry.removeSingleMetric(`nodejs_eventloop_lag_${statistic}_seconds`);
    }
  }

  addQueue(controller: string, stats: () => QueueStats): () => void {
    this.#queues.set(controller, stats);
    return () => {
      if (this.#queues.get(controller) === stats) this.#queues.delete(controller);
    };
  }

  /** Registers gauges for Release conditions and object states. */
  addReleases(source: ReleaseSource): void {
    addReleaseGauges([this.registry], source);
  }

  /** Registers a gauge for the services of ServiceSets. */
  addServices(services: () => Iterable<ServiceInfo>): void {
    addServiceGauge([this.registry], services);
  }

  /** Registers a gauge for the reachability of clusters, by name. */
  addClusters(reachability: () => ReadonlyMap<string, boolean>): void {
    new Gauge({
      name: 'convoy_cluster_reachable',
      help: 'Whether the last request of this replica to a cluster got a response.',
      labelNames: ['cluster'],
      registers: [this.registry],
      collect() {
        this.reset();
        for (const [cluster, isReachable] of reachability()) this.set({ cluster }, Number(isReachable));
      },
    });
  }

  get contentType(): string {
    return this.registry.contentType;
  }

  /** Returns all metrics in the Prometheus text format. */
  text(): Promise<string> {
    return this.registry.metrics();
  }
}

function releaseLabels({ metadata: { namespace, name }, spec, status }: Release): Record<string, string> {
  const [healthy, ready] = ['Healthy', 'Ready'].map((type) => status.conditions?.find((one) => one.type === type));
  return {
    namespace,
    name,
    healthy: healthy?.status ?? 'Unknown',
    ready: ready?.status ?? 'Unknown',
    reason: (healthy?.status === 'False' ? healthy : ready)?.reason ?? '',
    suspended: String(spec.suspend),
  };
}

function addReleaseGauges(registers: Registry[], source: ReleaseSource): void {
  new Gauge({
    name: 'convoy_release_info',
    help: 'Status of the Healthy and Ready conditions of a Release. Always 1.',
    labelNames: ['namespace', 'name', 'healthy', 'ready', 'reason', 'suspended'],
    registers,
    collect() {
      this.reset();
      for (const release of source.releases()) this.set(releaseLabels(release), 1);
    },
  });
  new Gauge({
    name: 'convoy_release_resources',
    help: 'Objects of Releases, by their state.',
    labelNames: ['state'],
    registers,
    collect() {
      const counts = new Map<HealthState, number>(STATES_WORST_FIRST.map((state) => [state, 0]));
      for (const { spec } of source.inventories()) {
        for (const entry of spec.entries.filter(countsForHealth)) {
          const state = entry.state ?? 'Unknown';
          counts.set(state, (counts.get(state) ?? 0) + 1);
        }
      }
      for (const [state, count] of counts) this.set({ state }, count);
    },
  });
  new Gauge({
    name: 'convoy_rule_error_objects',
    help: 'Objects of Releases whose health is unknown because a rule cannot be evaluated.',
    labelNames: ['ruleset', 'rule', 'reason'],
    registers,
    collect() {
      this.reset();
      for (const { spec } of source.inventories()) {
        for (const labels of spec.entries.map(failedRule)) if (labels !== undefined) this.inc(labels);
      }
    },
  });
}

function addServiceGauge(registers: Registry[], services: () => Iterable<ServiceInfo>): void {
  new Gauge({
    name: 'convoy_service_info',
    help: 'State and health of a service of a ServiceSet. Always 1.',
    labelNames: ['namespace', 'serviceset', 'service', 'state', 'healthy'],
    registers,
    collect() {
      this.reset();
      for (const { namespace, serviceSet, service, state, healthy } of services()) {
        this.set({ namespace, serviceset: serviceSet, service, state, healthy }, 1);
      }
    },
  });
}

/** Work queues by the name of their controller. */
type Queues = Map<string, () => QueueStats>;

function addQueues(registers: Registry[], queues: Queues): void {
  for (const [part, what] of Object.entries(QUEUE_GAUGES)) {
    new Gauge({
      name: `convoy_workqueue_${part}`,
      help: `Keys that ${what}.`,
      labelNames: ['name'],
      registers,
      collect() {
        this.reset();
        for (const [name, stats] of queues) this.set({ name }, stats()[part as keyof QueueStats]);
      },
    });
  }
  for (const [part, what] of Object.entries(QUEUE_COUNTERS)) {
    new Counter({
      name: `convoy_workqueue_${part}_total`,
      help: `Keys that ${what}.`,
      labelNames: ['name'],
      registers,
      collect() {
        // The queue keeps the count, and prom-client counters have no `set`.
        this.reset();
        for (const [name, stats] of queues) this.inc({ name }, stats()[part as keyof QueueStats]);
      },
    });
  }
}
