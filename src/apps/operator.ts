import { readFileSync } from 'node:fs';
import { type BlockList, isIP, isIPv6 } from 'node:net';
import { homedir, hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import pino from 'pino';
import {
  type ClusterConfig,
  clusterConfigOfSecret,
  connectCluster,
  KubeEventRecorder,
  loadClusterConfig,
  realSystem,
  type System,
  Transport,
} from '../adapters/kube/index.ts';
import { localAddresses } from '../adapters/network/local-addresses.ts';
import { RuleWorker } from '../adapters/rule-worker/index.ts';
import { asConvoyError } from '../cli/live/cluster-errors.ts';
import type { OperatorOptions, RunOperator } from '../cli/operator.ts';
import { KubeConfigClients } from '../clusters/kubeconfig-clients.ts';
import { ConvoyError } from '../core/errors/index.ts';
import { asMap } from '../core/object/fields.ts';
import { loadYamlParser } from '../manifests/index.ts';
import type { Cluster } from '../ports/cluster.ts';
import type { Logger } from '../ports/logger.ts';
import { Semaphore } from '../runtime/semaphore.ts';
import { childProcessCommand, RULE_PROCESS } from './child-process-command.ts';
import { logDestination } from './log-destination.ts';
import { nodeClock } from './node-clock.ts';
import { httpProxy, openProcessSources } from './open-sources.ts';
import type { Instrument, OperatorDependencies } from './operator/operator-module.ts';
import { operate } from './operator/run-operator.ts';
import type { RecoveryConfig } from './recovery/recovery-config.ts';
import { type RecoverySettings, readRecoverySettings } from './recovery/settings.ts';
import { shutdownSignal } from './shutdown-signal.ts';

/**
 * Concurrent processes that parse Helm values and indexes, shared fairly among namespaces. See the memory budget in
 * docs/spec/operator.md.
 */
const YAML_PARSER_LIMIT = { count: 1 } as const;

function processEnvironment(): System {
  return realSystem({ environment: process.env, home: homedir(), clock: nodeClock, interactive: false });
}

/** Returns a factory of target cluster clients that reads kubeconfigs from Secrets. */
export function clusterClients(
  home: Cluster,
  wrap: Instrument,
  options: TargetClusterOptions,
  log: Logger,
): KubeConfigClients {
  const { defaultServiceAccount, insecureKubeconfigExec } = options;
  const blockList = blockListOf(options);
  return new KubeConfigClients({
    clock: nodeClock,
    home,
    defaultServiceAccount,
    connect: async (kubeconfig, where) => {
      const choice = { insecureExec: insecureKubeconfigExec, blockList };
      const config = await clusterConfigOfSecret(kubeconfig, where, choice, processEnvironment());
      return wrap(connect(config, log), where.replace(/^Secret /, ''));
    },
  });
}

type TargetClusterOptions = Pick<
  OperatorOptions,
  'defaultServiceAccount' | 'insecureKubeconfigExec' | 'allowLocalAddresses'
>;

/** Returns the addresses that are blocked for tenants' sources and clusters, or undefined if none are. */
function blockListOf({ allowLocalAddresses }: TargetClusterOptions): BlockList | undefined {
  return isInPod() && !allowLocalAddresses ? localAddresses() : undefined;
}

function isInPod(): boolean {
  return process.env['KUBERNETES_SERVICE_HOST'] !== undefined;
}

function recoveryConfig(settings: RecoverySettings, options: OperatorOptions, apiServer: Transport): RecoveryConfig {
  const denied = blockListOf(options) ?? localAddresses({ exceptLoopback: true });
  const apiServerAddress = process.env['KUBERNETES_SERVICE_HOST'] ?? '';
  if (isIP(apiServerAddress)) denied.addAddress(apiServerAddress, isIPv6(apiServerAddress) ? 'ipv6' : 'ipv4');
  return {
    settings,
    denied,
    ownNamespace: isInPod() ? apiServer.config.namespace : undefined,
    apiServerProxy: (path, signal) => apiServer.forward(path, signal),
    httpProxy: httpProxy(),
  };
}

function connect(config: ClusterConfig, log: Logger): Cluster {
  return connectCluster({
    config,
    clock: nodeClock,
    userAgent: 'convoy-operator',
    onWarning: (warning) => log.warn({ warning }, 'warning from the API server'),
  });
}

/** Builds the operator's real dependencies for the given cluster. */
export async function operatorDependencies(
  cluster: Cluster,
  namespace: string,
  options: TargetClusterOptions & Pick<OperatorOptions, 'cacheFolder'>,
  log: Logger,
): Promise<OperatorDependencies> {
  const parseYaml = await loadYamlParser();
  const identity = `${hostname()}-${process.pid}`.toLowerCase().replace(/[^a-z0-9-]/g, '-');
  const yamlParsers = new Semaphore(YAML_PARSER_LIMIT);
  const sources = await openProcessSources({
    folder: options.cacheFolder ?? join(tmpdir(), 'convoy-cache'),
    withSlot: (work, turn) => yamlParsers.run(work, turn),
    blockList: blockListOf(options),
  });
  return {
    clock: nodeClock,
    log,
    cluster,
    namespace,
    identity,
    clients: (home, wrap) => clusterClients(home, wrap, options, log),
    sources,
    parseYaml,
    readValues: async (text, turn) => asMap(await sources.parseYaml(text, turn)),
    ruleRunner: new RuleWorker(childProcessCommand(RULE_PROCESS)),
    events: (controller) => new KubeEventRecorder({ cluster, clock: nodeClock, controller, instance: identity }),
  };
}

/** Converts an error that stopped the operator to a ConvoyError, if it is a known one. */
function toUserError(error: unknown, { operations, aggregatedApi }: OperatorOptions): unknown {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  if (code !== 'EADDRINUSE' && code !== 'EACCES') return asConvoyError(error);
  const port = error instanceof Error && 'port' in error ? Number(error.port) : (operations?.port ?? 0);
  const flag = port === aggregatedApi?.port ? '--aggregated-api-bind-address' : '--health-bind-address';
  return new ConvoyError('AddressTaken', { port, reason: code, flag });
}

/** Runs `convoy operator` until SIGINT or SIGTERM. */
export const runOperator: RunOperator = async (options) => {
  const signal = shutdownSignal();
  const settings = options.controllers.has('recovery')
    ? readRecoverySettings(process.env, (path) => readFileSync(path, 'utf8'))
    : undefined;
  const log = pino({ level: settings?.logging.level ?? options.logLevel, base: null }, logDestination(2));
  try {
    const config = await loadClusterConfig(options.cluster, processEnvironment());
    const [cluster, leases] = [connect(config, log), connect(config, log)];
    const probes = new Transport({ config, clock: nodeClock });
    try {
      const recovery = settings && recoveryConfig(settings, options, probes);
      const dependencies = await operatorDependencies(cluster, config.namespace, options, log);
      await operate(options, { ...dependencies, leases, recovery }, signal);
    } finally {
      await Promise.all([cluster.close(), leases.close(), probes.close()]);
    }
  } catch (error) {
    throw toUserError(error, options);
  }
};
