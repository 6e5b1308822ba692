import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { KubeEventRecorder } from '../../src/adapters/kube/index.ts';
import { nodeClock } from '../../src/apps/node-clock.ts';
import type { KubernetesObject } from '../../src/core/object/kubernetes-object.ts';
import type { Cluster, ResourcePath } from '../../src/ports/cluster.ts';
import { Informer } from '../../src/runtime/informer.ts';
import { keyOf } from '../../src/runtime/object-key.ts';
import type { ControlPlane } from '../../src/sandbox/real/control-plane.ts';
import { simulateKubelets } from '../../src/sandbox/real/kubelet-simulator.ts';

export const NAMESPACE = 'apps';
export const KUBECTL = join(import.meta.dirname, '../../.cache/bin/kubectl');
const PHASE_TIMEOUT_MS = 600_000;

/** The cost of one phase. Times are in seconds. */
export interface Cost {
  readonly seconds: number;
  readonly ownCpu: number;
  readonly serverCpu: number;
  /** By verb and resource. Empty for kubectl, which sends one apply for each object. */
  readonly requests: Readonly<Record<string, number>>;
}

export type Testbed = ReturnType<typeof startTestbed>;

/** Simulates the kubelets of a control plane, and watches the resource that tells when a phase is over. */
export function startTestbed(plane: ControlPlane, cluster: Cluster, type: ResourcePath['type']) {
  const stop = new AbortController();
  const recorder = new KubeEventRecorder({ cluster, clock: nodeClock, controller: 'kubelet', instance: 'bench' });
  const informer = new Informer({ cluster, clock: nodeClock, path: { type, namespace: NAMESPACE } });
  const running = [
    simulateKubelets({ cluster, clock: nodeClock, recorder, nodes: 10 }, stop.signal),
    informer.run(stop.signal),
  ];
  return {
    /** Returns the CPU time (s) that kube-apiserver has used so far. */
    async serverCpu(): Promise<number> {
      const words = ['--kubeconfig', plane.kubeconfig, 'get', '--raw', '/metrics'];
      const { stdout } = await promisify(execFile)(KUBECTL, words, { maxBuffer: 64 << 20 });
      return Number(/^process_cpu_seconds_total (.+)$/m.exec(stdout)?.[1]);
    },
    /** Resolves to the time (ms) at which `count` objects match. */
    until(count: number, matches: (object: KubernetesObject) => boolean): Promise<number> {
      const { promise, resolve, reject } = Promise.withResolvers<number>();
      const matching = new Set<string>();
      const check = (object: KubernetesObject): void => {
        if (matches(object)) matching.add(keyOf(object));
        else matching.delete(keyOf(object));
        if (matching.size >= count) resolve(performance.now());
      };
      setTimeout(
        () => reject(new Error(`timed out with ${matching.size} of ${count} objects`)),
        PHASE_TIMEOUT_MS,
      ).unref();
      return promise.finally(informer.addHandler({ added: check, updated: check }));
    },
    async stop(): Promise<void> {
      stop.abort();
      await Promise.allSettled(running);
    },
  };
}
