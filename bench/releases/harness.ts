import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectCluster, loadClusterConfig, realSystem } from '../../src/adapters/kube/index.ts';
import { nodeClock } from '../../src/apps/node-clock.ts';
import { releaseObserver } from '../../src/apps/operator/release-observer.ts';
import { Baselines } from '../../src/clusters/baselines.ts';
import { GLOBAL_HEALTH_RULE_SETS, HEALTH_RULE_SETS, INVENTORIES, RELEASES } from '../../src/core/api/index.ts';
import { INVENTORY_INDEXES } from '../../src/core/release/inventory/inventory-index.ts';
import type { Cluster, ResourcePath } from '../../src/ports/cluster.ts';
import { type Logger, NO_LOG } from '../../src/ports/logger.ts';
import { Informer } from '../../src/runtime/informer.ts';
import { WriteSerializer } from '../../src/runtime/write-serializer.ts';
import { clientsOf, clustersOf } from '../../src/testing/cluster-clients.ts';
import { controllerContext } from '../../src/testing/controller-context.ts';
import { directRuleRunner } from '../../src/testing/direct-rule-runner.ts';
import { INSTALLATION } from './release-fixtures.ts';
import type { Command } from './sandbox-process.ts';

/** Client for the sandbox in the child process. */
export class BenchSandbox {
  readonly #child: ChildProcess;
  readonly cluster: Cluster;

  private constructor(child: ChildProcess, cluster: Cluster) {
    this.#child = child;
    this.cluster = cluster;
  }

  static async start(): Promise<BenchSandbox> {
    const child = fork(join(import.meta.dirname, 'sandbox-process.ts'));
    const [{ value }] = await once(child, 'message');
    const machine = realSystem({ environment: {}, home: '', clock: nodeClock, interactive: false });
    const environment = { ...machine, readFile: async () => String(value) };
    const config = await loadClusterConfig({ kubeconfig: '/sandbox' }, environment);
    return new BenchSandbox(child, connectCluster({ clock: nodeClock, config }));
  }

  async send<Result>(command: Command): Promise<Result> {
    this.#child.send(command);
    const [{ value, error }] = await once(this.#child, 'message');
    if (error !== undefined) throw new Error(error);
    // The result type depends on the command.
    return value as Result;
  }

  async close(): Promise<void> {
    await this.cluster.close();
    this.#child.disconnect();
    await once(this.#child, 'exit');
  }
}

export interface RunningObserver {
  /** Releases that have been assessed at least once. */
  readonly seen: ReadonlySet<string>;
  stop(): Promise<void>;
}

/** Returns a logger that records the Releases that the health controller has reconciled. */
function logInto(seen: Set<string>): Logger {
  return {
    ...NO_LOG,
    debug: ({ controller, namespace, name }) => {
      if (controller === 'observer') seen.add(`${namespace}/${name}`);
    },
    warn: (fields, message) => console.error(message, fields),
  };
}

export function startObserver(cluster: Cluster, drift: boolean): RunningObserver {
  const stop = new AbortController();
  const informer = (type: ResourcePath['type'], indexes = {}): Informer =>
    new Informer({ cluster, clock: nodeClock, path: { type, namespace: '' }, indexes });
  const informers = {
    releases: informer(RELEASES),
    inventories: informer(INVENTORIES, INVENTORY_INDEXES),
    globalRuleSets: informer(GLOBAL_HEALTH_RULE_SETS),
    localRuleSets: informer(HEALTH_RULE_SETS),
  };
  const seen = new Set<string>();
  const running = releaseObserver(controllerContext(nodeClock, { log: logInto(seen) }), {
    baselines: new Baselines(),
    statusWrites: new WriteSerializer(nodeClock),
    operatorNamespace: 'default',
    home: cluster,
    ruleRunner: directRuleRunner(),
    informers,
    clusters: clustersOf(nodeClock, clientsOf(cluster), stop.signal),
    events: { record: () => {}, flush: async () => {} },
    installation: INSTALLATION,
    requestSync: () => {},
    drift,
  });
  const ended = Promise.all([...Object.values(informers).map((one) => one.run(stop.signal)), running.run(stop.signal)]);
  return {
    seen,
    stop: async () => {
      stop.abort();
      await ended;
    },
  };
}

/** Polls until a condition holds, and returns the elapsed time (ms). */
export async function timeUntil(holds: () => boolean | Promise<boolean>, every = 20): Promise<number> {
  const start = performance.now();
  while (!(await holds())) await sleep(every);
  return performance.now() - start;
}
