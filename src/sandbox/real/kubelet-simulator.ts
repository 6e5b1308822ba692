import { asMap } from '../../core/object/fields.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { NODES, PODS } from '../../core/object/resource-types.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Cluster, ObjectPath } from '../../ports/cluster.ts';
import { ignoreStale } from '../../ports/errors.ts';
import type { EventRecorder } from '../../ports/events.ts';
import { Controller, DONE, type Result } from '../../runtime/controller.ts';
import { Informer, type InformerOptions } from '../../runtime/informer.ts';
import { keyOf, splitKey } from '../../runtime/object-key.ts';
import { WorkQueue } from '../../runtime/work-queue.ts';
import { SCENARIO_ANNOTATION, type Scenario, scenarioOf, stageAt } from '../controllers/pod-lifecycle.ts';
import { podStatus, stageEvents } from '../controllers/pod-status.ts';
import { type Pod, withCondition } from '../controllers/workload-types.ts';
import { timestamp } from '../objects/api-object.ts';

/** Resources of the pod owners whose scenario annotation is read, by kind. */
const OWNERS: Readonly<Record<string, string>> = {
  ReplicaSet: 'replicasets',
  StatefulSet: 'statefulsets',
  DaemonSet: 'daemonsets',
  Job: 'jobs',
};
/** Start-up time of a pod, run time of a Job's pod, and termination time. */
const [START_MS, WORK_MS, STOP_MS] = [300, 2_000, 500];
/** Number of pods reconciled concurrently. */
const WORKERS = 8;

export interface KubeletSimulatorOptions extends Pick<InformerOptions, 'fieldSelector'> {
  readonly cluster: Cluster;
  readonly clock: Clock;
  /** Recorder for the kubelet's Events. */
  readonly recorder?: EventRecorder;
  /** Number of nodes. */
  readonly nodes: number;
}

interface PodState {
  readonly scheduledAt: number;
  readonly podIP: string;
  readonly scenario: Scenario;
  /** Start time of the last reported stage. */
  reportedStage: number;
}

function pathOf({ metadata }: Pod): ObjectPath {
  return { type: PODS, namespace: metadata.namespace ?? '', name: metadata.name };
}

/** Casts an object from the Pod informer. */
function asPod(object: KubernetesObject): Pod {
  return object as unknown as Pod;
}

/** Simulates the scheduler and kubelets of a real control plane. Pods follow their scenario and run no containers. */
class KubeletSimulator {
  readonly #options: KubeletSimulatorOptions;
  readonly #pods: Informer;
  readonly #states = new Map<string, PodState>();
  readonly #terminating = new Map<string, number>();
  #scheduledCount = 0;
  #addresses = 0;

  constructor(options: KubeletSimulatorOptions, pods: Informer) {
    this.#options = options;
    this.#pods = pods;
  }

  async reconcile(key: string): Promise<Result> {
    const { namespace, name } = splitKey(key);
    const object = this.#pods.store.get(namespace, name);
    if (object === undefined) return DONE;
    const pod = asPod(object);
    if (pod.metadata.deletionTimestamp !== undefined) return this.#terminate(pod);
    return pod.spec.nodeName === undefined ? this.#schedule(pod) : this.#syncPod(pod);
  }

  forget(pod: Pod): void {
    this.#states.delete(pod.metadata.uid);
    this.#terminating.delete(pod.metadata.uid);
  }

  async #schedule(pod: Pod): Promise<Result> {
    const { cluster, nodes } = this.#options;
    const { kind } = await this.#scenario(pod);
    if (kind === 'unschedulable' || nodes === 0) {
      if (pod.status?.conditions !== undefined) return DONE;
      const message = `0/${nodes} nodes are available: ${nodes} Insufficient cpu.`;
      const condition = { type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message } as const;
      this.#recordEvent(pod, 'Warning', 'FailedScheduling', message);
      await this.#write(pod, { conditions: withCondition([], condition, timestamp(this.#options.clock.now())) });
      return DONE;
    }
    const target = { apiVersion: 'v1', kind: 'Node', name: nodeName(this.#scheduledCount++ % nodes) };
    const binding = { apiVersion: 'v1', kind: 'Binding', metadata: { name: pod.metadata.name }, target };
    await ignoreStale(cluster.create(pathOf(pod), binding, { subresource: 'binding' }));
    return DONE;
  }

  async #syncPod(pod: Pod): Promise<Result> {
    const state = await this.#stateOf(pod);
    const restarts = pod.spec.restartPolicy !== 'Never' && pod.spec.restartPolicy !== 'OnFailure';
    const elapsed = this.#options.clock.now() - state.scheduledAt;
    const stage = stageAt(state.scenario, elapsed, { start: START_MS, work: restarts ? undefined : WORK_MS, restarts });
    if (stage.since !== state.reportedStage) {
      const placement = { scheduledAt: state.scheduledAt, podIP: state.podIP, hostIP: '192.0.2.1' };
      // The API server computes qosClass and rejects changes to it.
      const { qosClass: _computed, ...status } = podStatus(pod, stage, placement);
      await this.#write(pod, status);
      state.reportedStage = stage.since;
      for (const { type, reason, message } of stageEvents(pod, stage, state.scenario)) {
        this.#recordEvent(pod, type, reason, message);
      }
    }
    return stage.until === undefined ? DONE : { kind: 'after', ms: Math.max(1, stage.until - elapsed) };
  }

  async #stateOf(pod: Pod): Promise<PodState> {
    const { uid } = pod.metadata;
    const known = this.#states.get(uid);
    if (known !== undefined) return known;
    const number = ++this.#addresses;
    const podIP = `10.244.${(number >> 8) & 255}.${number & 255}`;
    const state = {
      scheduledAt: this.#options.clock.now(),
      podIP,
      scenario: await this.#scenario(pod),
      reportedStage: -1,
    };
    this.#states.set(uid, state);
    return state;
  }

  /** Completes a graceful deletion. A bound pod remains until its kubelet deletes it. */
  async #terminate(pod: Pod): Promise<Result> {
    const { cluster, clock } = this.#options;
    const { uid, deletionGracePeriodSeconds = 0 } = pod.metadata;
    const end = this.#terminating.get(uid) ?? clock.now() + Math.min(STOP_MS, deletionGracePeriodSeconds * 1000);
    this.#terminating.set(uid, end);
    if (clock.now() < end) return { kind: 'after', ms: end - clock.now() };
    await ignoreStale(cluster.delete(pathOf(pod), { gracePeriodSeconds: 0, uid }));
    return DONE;
  }

  async #scenario({ metadata, spec }: Pod): Promise<Scenario> {
    const images = spec.containers.map(({ image }) => image);
    const own = asMap(metadata.annotations);
    const owner = metadata.ownerReferences?.find(({ controller }) => controller === true);
    const resource = OWNERS[owner?.kind ?? ''];
    if (own[SCENARIO_ANNOTATION] !== undefined || owner === undefined || resource === undefined) {
      return scenarioOf([own], images);
    }
    const [group = '', version = ''] = owner.apiVersion.split('/');
    const path = { type: { group, version, resource }, namespace: metadata.namespace ?? '', name: owner.name };
    const annotations: unknown[] = [own];
    await ignoreStale(
      this.#options.cluster.get(path).then((object) => annotations.push(asMap(object['metadata'])['annotations'])),
    );
    return scenarioOf(annotations, images);
  }

  #write(pod: Pod, status: unknown): Promise<void> {
    const { cluster } = this.#options;
    return ignoreStale(cluster.patch(pathOf(pod), 'merge', { status }, { subresource: 'status' }));
  }

  #recordEvent({ metadata }: Pod, type: 'Normal' | 'Warning', reason: string, note: string): void {
    const { name, namespace = '', uid } = metadata;
    const regarding = { group: '', version: 'v1', kind: 'Pod', namespace, name, uid };
    this.#options.recorder?.record({ regarding, type, reason, action: reason, note });
  }
}

function nodeName(index: number): string {
  return `node-${index + 1}`;
}

/** Creates the Nodes. Pods on missing Nodes are left out of EndpointSlices and garbage-collected after a minute. */
async function addNodes({ cluster, nodes }: KubeletSimulatorOptions): Promise<void> {
  const conditions = [{ type: 'Ready', status: 'True', reason: 'Played', message: 'the kubelet is simulated' }];
  for (let index = 0; index < nodes; index += 1) {
    const path = { type: NODES, namespace: '', name: nodeName(index) };
    const node = { apiVersion: 'v1', kind: 'Node', metadata: { name: path.name } };
    await ignoreStale(cluster.create(path, node));
    await cluster.patch(path, 'merge', { status: { conditions } }, { subresource: 'status' });
  }
}

/**
 * Simulates the scheduler and kubelets until the signal aborts: binds pods, writes the status that their scenario
 * prescribes, and completes their deletion. Retries failed requests.
 * @throws if the Nodes cannot be created.
 */
export async function simulateKubelets(options: KubeletSimulatorOptions, signal: AbortSignal): Promise<void> {
  const { cluster, clock, fieldSelector = '' } = options;
  await addNodes(options);
  const queue = new WorkQueue<string>({ clock });
  const informer = new Informer({ cluster, clock, path: { type: PODS, namespace: '' }, fieldSelector });
  const simulator = new KubeletSimulator(options, informer);
  informer.addHandler({
    added: (pod) => queue.add(keyOf(pod)),
    updated: (pod) => queue.add(keyOf(pod)),
    deleted: (pod) => simulator.forget(asPod(pod)),
  });
  const controller = new Controller({
    name: 'kubelets',
    clock,
    queue,
    reconciler: simulator,
    workers: WORKERS,
    ready: (stop) => informer.synced(stop),
  });
  await Promise.all([informer.run(signal), controller.run(signal)]);
  await options.recorder?.flush();
}
