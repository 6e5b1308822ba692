import { isRecoveryOnly, type OperatorOptions } from '../../cli/operator.ts';
import { Baselines } from '../../clusters/baselines.ts';
import { ClusterCache } from '../../clusters/cluster-cache.ts';
import { MetricsAccess } from '../../http/operations/metrics-access.ts';
import { PrometheusTelemetry } from '../../http/operations/prometheus-telemetry.ts';
import { metricsHandler, serveOperations } from '../../http/operations/serve-operations.ts';
import type { Informer } from '../../runtime/informer.ts';
import { Manager, type Runnable } from '../../runtime/manager.ts';
import { OWNS_ALL, ShardOwnership } from '../../runtime/ownership.ts';
import { Shards } from '../../runtime/shards.ts';
import { WriteSerializer } from '../../runtime/write-serializer.ts';
import { version } from '../version.ts';
import { instrumentCluster } from './instrument-cluster.ts';
import { fleets } from './modules/fleets.ts';
import { recovery, recoveryWithReleases } from './modules/recovery.ts';
import { releaseApi } from './modules/release-api.ts';
import { releaseHealth } from './modules/release-health.ts';
import { releases } from './modules/releases.ts';
import { ruleSets } from './modules/rule-sets.ts';
import { services } from './modules/services.ts';
import type { Instrument, OperatorContext, OperatorDependencies, OperatorModule } from './operator-module.ts';
import { OutageMonitor } from './outage-monitor.ts';
import { RequestOutcomes } from './request-outcomes.ts';
import { SharedInformers } from './shared-informers.ts';
import { readInstallationId, readOwnerReferences } from './start-up-reads.ts';
import { SyncRequests } from './sync-requests.ts';

const MODULES: readonly OperatorModule[] = [
  releaseApi,
  releaseHealth,
  ruleSets,
  releases,
  fleets,
  services,
  recovery,
  recoveryWithReleases,
];

/**
 * Maximum timeout (ms) of a write under a Lease: less than the remaining time of a Lease that is renewed on schedule.
 */
const MAX_WRITE_TIMEOUT = 4_000;

/**
 * Runs the operator until the signal aborts and all runnables have stopped.
 * @throws an error with the code EADDRINUSE or EACCES if a port can't be bound, or the error of a failed runnable
 */
export async function operate(
  options: OperatorOptions,
  given: OperatorDependencies,
  signal: AbortSignal,
): Promise<void> {
  const outages = new OutageMonitor({ ...given, signal });
  const dependencies = { ...given, log: outages.log };
  const { clock, log } = dependencies;
  const telemetry = new PrometheusTelemetry(version());
  const measured = { telemetry, ...(options.shards === undefined ? {} : { maxWriteTimeout: MAX_WRITE_TIMEOUT }) };
  const outcomes = new RequestOutcomes(clock);
  telemetry.addClusters(() => outcomes.reachability());
  const wrap: Instrument = (one, name) =>
    instrumentCluster(one, { ...measured, onOutcome: (responded) => outcomes.record(name, responded) });
  const cluster = wrap(dependencies.cluster, 'home');
  const clients = dependencies.clients(cluster, wrap);
  const metrics = metricsHandler(telemetry, new MetricsAccess(cluster, clock));
  const informers = new SharedInformers({
    cluster,
    clock,
    log,
    releaseNamespaces: options.releaseNamespaces,
    onUnavailable: () => void outages.check(),
  });
  const modules = MODULES.filter((module) => module.isEnabled(options.controllers));
  // Create the informers before the first request, so that /readyz lists them.
  for (const module of modules) informersOf(module, informers);
  let isSetUp = false;
  const operations =
    options.operations &&
    (await serveOperations({
      ...options.operations,
      live: { process: () => undefined },
      ready: {
        caches: () => informers.problem ?? (isSetUp ? undefined : 'starting'),
        // Recovery accepts reports without the API server.
        ...(isRecoveryOnly(options) ? {} : { 'api-server': () => outages.problem }),
      },
      metrics,
    }));
  if (operations) dependencies.onListening?.('operations', operations.port);
  try {
    log.info({ version: version(), cluster: cluster.description, controllers: [...options.controllers] }, 'starting');
    const startUp = { ...dependencies, cluster, signal };
    const installation = options.installation ?? (isRecoveryOnly(options) ? '' : await readInstallationId(startUp));
    const ownerReferences = await readOwnerReferences(startUp, options.ownerDeployment);
    if (!signal.aborted) {
      const shards = shardOwnership(options, dependencies, ownerReferences);
      const clusters = new ClusterCache({ clock, clients });
      clusters.start(signal);
      const context: OperatorContext = {
        ...dependencies,
        options,
        cluster,
        clients,
        clusters,
        telemetry,
        metrics,
        ownership: shards ?? OWNS_ALL,
        installation,
        ownerReferences,
        baselines: new Baselines(),
        statusWrites: new WriteSerializer(clock),
        syncs: new SyncRequests(cluster, clock, log),
      };
      const parts = await Promise.all(modules.map((module) => module.setUp(context, informersOf(module, informers))));
      isSetUp = true;
      const manager = new Manager({
        clock,
        informers: informers.all,
        servers: [...parts.flatMap(({ servers = [] }) => servers), ...shardRunnables(shards, informers)],
        controllers: parts.flatMap(({ controllers = [] }) => controllers),
      });
      await manager.run(signal);
    }
    log.info({}, 'stopped');
  } finally {
    dependencies.ruleRunner.close();
    await Promise.all([operations?.close(), clients.close()]);
  }
}

/** Returns a module's informers, keyed as in `module.informers`. */
function informersOf(module: OperatorModule, shared: SharedInformers): Readonly<Record<string, Informer>> {
  return Object.fromEntries(Object.entries(module.informers).map(([name, kind]) => [name, shared.of(name, kind)]));
}

/** Returns undefined without sharding, when this process owns all objects. */
function shardOwnership(
  { shards: count }: OperatorOptions,
  dependencies: OperatorDependencies,
  ownerReferences: OperatorContext['ownerReferences'],
): ShardOwnership | undefined {
  if (count === undefined) return undefined;
  const { clock, namespace, identity, log, leases: cluster = dependencies.cluster } = dependencies;
  const onError = (error: Error): void => log.warn({ error: error.message }, 'failed to update a Lease');
  // Not the instrumented client: Lease requests have their own timeouts.
  const shards = new Shards({ cluster, clock, namespace, name: 'convoy', identity, count, ownerReferences, onError });
  return new ShardOwnership({ clock, shards, count, writeTimeout: MAX_WRITE_TIMEOUT });
}

/**
 * Acquires shards only after the caches have synced, so that other replicas don't hand them over too early. Releases
 * them as soon as all controllers have stopped.
 */
function shardRunnables(shards: ShardOwnership | undefined, informers: SharedInformers): readonly Runnable[] {
  if (shards === undefined) return [];
  const run = async (signal: AbortSignal): Promise<void> => {
    await informers.syncedOrFailed(signal);
    await shards.run(signal, signal);
  };
  return [{ name: 'shards', run }];
}
