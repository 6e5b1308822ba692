import { homedir } from 'node:os';
import {
  clusterConfigOfSecret,
  connectCluster,
  loadClusterConfig,
  loadContextNames,
  realSystem,
  type System,
} from '../adapters/kube/index.ts';
import type { ClusterConnection, ConnectCluster, Query, QueryWatch } from '../cli/live/connection.ts';
import type { ConfigOverrides } from '../cli/options/cluster-flags.ts';
import type { Cluster } from '../ports/cluster.ts';
import { Informer } from '../runtime/informer.ts';
import { listAll } from '../runtime/list-all.ts';
import { trimmed } from '../runtime/trim.ts';
import { nodeClock } from './node-clock.ts';

function selectorsOf({ name, labelSelector, fieldSelector }: Query) {
  const byName = name === undefined ? fieldSelector : `metadata.name=${name}`;
  return {
    ...(labelSelector === undefined ? {} : { labelSelector }),
    ...(byName === undefined ? {} : { fieldSelector: byName }),
  };
}

interface WatchQueryOptions {
  readonly changed: () => void;
  readonly signal: AbortSignal;
  readonly timeout: number | undefined;
}

function watchQuery(cluster: Cluster, query: Query, { changed, signal, timeout }: WatchQueryOptions): QueryWatch {
  const { type, namespace } = query;
  const informer = new Informer({
    cluster,
    clock: nodeClock,
    path: { type, namespace },
    ...selectorsOf(query),
    ...(timeout === undefined ? {} : { requestTimeout: timeout }),
    onError: changed,
  });
  informer.addHandler({ added: changed, updated: changed, deleted: changed });
  // Neither rejects: the informer reports failures through `onError`, and an aborted wait resolves.
  void informer.run(signal);
  void informer.synced(signal).then(changed);
  return {
    objects: () => informer.store.list(),
    get synced() {
      return informer.hasSynced;
    },
    get problem() {
      return informer.problem;
    },
  };
}

function interrupted(): AbortSignal {
  const interrupt = new AbortController();
  const abort = (): void => interrupt.abort();
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, abort);
  // `convoy … --watch | head -1`
  process.stdout.once('error', abort);
  return interrupt.signal;
}

function localSystem(interactive: boolean): System {
  return realSystem({ environment: process.env, home: homedir(), clock: nodeClock, interactive });
}

/** Returns the names of the kubeconfig's contexts. */
export function kubeconfigContexts(choice: ConfigOverrides): Promise<readonly string[]> {
  return loadContextNames(choice, localSystem(false));
}

/** Connects to the cluster selected by the kubeconfig and kubectl's flags. */
export const connectByKubeconfig: ConnectCluster = async (
  choice,
  { timeout, quiet = false } = {},
): Promise<ClusterConnection> => {
  const system = localSystem(!quiet && process.stdin.isTTY === true);
  const closed = new AbortController();
  const machine: System = {
    ...system,
    // An exec plugin must not outlive the connection.
    runProgram: (call) => system.runProgram({ ...call, signal: AbortSignal.any([call.signal, closed.signal]) }),
  };
  const config = await loadClusterConfig(choice, machine);
  const onWarning = (text: string): void => {
    if (!quiet) process.stderr.write(`Warning: ${text}\n`);
  };
  let skew: number | undefined;
  const cluster = connectCluster({
    config,
    onServerTime: (time) => {
      skew = time - Date.now();
    },
    clock: nodeClock,
    onWarning,
    timeout,
  });
  return {
    cluster,
    namespace: config.namespace,
    clock: nodeClock,
    listAll: async (path, options) =>
      (await listAll(cluster, path, { ...options, withoutManagedFields: true }, { prepare: trimmed })).items,
    connectWithKubeconfig: async (kubeconfig, where) =>
      connectCluster({
        config: await clusterConfigOfSecret(kubeconfig, where, {}, machine),
        clock: nodeClock,
        onWarning,
        timeout,
      }),
    watch: (query, changed, signal, ms = timeout) => watchQuery(cluster, query, { changed, signal, timeout: ms }),
    clockSkew: () => skew,
    interrupted,
    close: () => {
      closed.abort();
      return cluster.close();
    },
  };
};
