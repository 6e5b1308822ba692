import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { unpackImage } from '../../scripts/build-image.ts';
import { nodeClock } from '../../src/apps/node-clock.ts';
import { asMap, asString, fieldAt, type JsonMap, parseJsonMap } from '../../src/core/object/fields.ts';
import { PODS, SECRETS } from '../../src/core/object/resource-types.ts';
import type { Cluster } from '../../src/ports/cluster.ts';
import { ignoreNotFound } from '../../src/ports/errors.ts';
import { Informer } from '../../src/runtime/informer.ts';
import { aborted, pause } from '../../src/runtime/pause.ts';
import {
  type Pod,
  type PodProcess,
  type Probe,
  portOf,
  removeNetwork,
  startPodProcess,
  type UnpackedImage,
} from './pod-process.ts';

export interface KubeletOptions {
  readonly cluster: Cluster;
  readonly namespace: string;
  /** The API server's CA. */
  readonly authority: string;
  /** Folder for images and volumes. */
  readonly folder: string;
}

export interface ReadyPod extends PodProcess {
  readonly pod: Pod;
}

/** Runs the pods of one namespace from their images, and reports them as ready when their probes pass. */
export class Kubelet {
  /** The log lines of all pods. */
  readonly log: JsonMap[] = [];
  /** Pods that couldn't start, ended by themselves or didn't end cleanly. */
  readonly failures: string[] = [];
  readonly ready = new Set<ReadyPod>();
  readonly #options: KubeletOptions;
  readonly #images = new Map<string, Promise<UnpackedImage>>();
  #lastAddress = 1;

  constructor(options: KubeletOptions) {
    this.#options = options;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { cluster, namespace } = this.#options;
    const deletions = new Map<string, AbortController>();
    const running: Promise<unknown>[] = [];
    const sync = (object: JsonMap): void => {
      // The API server has validated it.
      const pod = object as unknown as Pod;
      const { name, uid, deletionTimestamp } = pod.metadata;
      if (!deletions.has(uid)) {
        const deletion = new AbortController();
        deletions.set(uid, deletion);
        const ended = this.#runPod(pod, AbortSignal.any([signal, deletion.signal]));
        running.push(ended.catch((error: unknown) => this.failures.push(`${name}: ${error}`)));
      }
      if (deletionTimestamp !== undefined) deletions.get(uid)?.abort();
    };
    const pods = new Informer({ cluster, clock: nodeClock, path: { type: PODS, namespace } });
    pods.addHandler({ added: sync, updated: sync });
    await pods.run(signal);
    await Promise.all(running);
  }

  /** Returns an image from its registry. Tags of the same image share one root. */
  async pull(reference: string): Promise<UnpackedImage> {
    const skopeo = async (...words: string[]) => (await promisify(execFile)('skopeo', words)).stdout.trim();
    const source = `docker://${reference}`;
    const digest = await skopeo('inspect', '--tls-verify=false', '--format={{.Digest}}', source);
    const folder = join(this.#options.folder, digest.replace(':', '-'));
    const unpack = async (): Promise<UnpackedImage> => {
      await skopeo('copy', '--src-tls-verify=false', source, `oci:${folder}`);
      return { root: `${folder}-root`, config: unpackImage(folder, `${folder}-root`) };
    };
    const image = this.#images.get(digest) ?? unpack();
    this.#images.set(digest, image);
    return image;
  }

  async #runPod(pod: Pod, stop: AbortSignal): Promise<void> {
    const { cluster, namespace, folder } = this.#options;
    const { name, uid } = pod.metadata;
    const path = { type: PODS, namespace, name };
    const binding = { apiVersion: 'v1', kind: 'Binding', metadata: { name }, target: { kind: 'Node', name: 'node-1' } };
    await cluster.create(path, binding, { subresource: 'binding' });
    const number = ++this.#lastAddress;
    const image = await this.pull(pod.spec.containers[0].image);
    const [credentials, secrets] = [await this.#credentials(pod), await this.#secrets(pod)];
    const running = { pod, ...(await startPodProcess(pod, { image, number, folder, credentials, secrets })) };
    const exit = once(running.child, 'exit');
    createInterface({ input: running.child.stderr! }).on('line', (line) =>
      this.log.push({ msg: line, ...parseJsonMap(line) }),
    );
    if (await this.#becomesReady(running, stop)) {
      this.ready.add(running);
      await cluster.patch(path, 'merge', { status: readyStatus(running) }, { subresource: 'status' });
    }
    await Promise.race([exit, aborted(stop)]);
    this.ready.delete(running);
    running.child.kill('SIGTERM');
    const [code] = await exit;
    if (code !== 0 || !stop.aborted) this.failures.push(`${name} exited with ${code}`);
    await removeNetwork(name, number);
    await ignoreNotFound(cluster.delete(path, { gracePeriodSeconds: 0, uid }));
  }

  async #becomesReady({ pod, ip, child }: ReadyPod, stop: AbortSignal): Promise<boolean> {
    const passes = ({ httpGet: { path, port } }: Probe): Promise<boolean> =>
      fetch(`http://${ip}:${portOf(pod, port)}${path}`).then(
        ({ ok }) => ok,
        () => false,
      );
    const { startupProbe, readinessProbe } = pod.spec.containers[0];
    for (const probe of [startupProbe, readinessProbe]) {
      while (!(await passes(probe))) {
        if (child.exitCode !== null || !(await pause(nodeClock, probe.periodSeconds * 1000, stop))) return false;
      }
    }
    return true;
  }

  async #credentials({ metadata: { name, uid, namespace }, spec }: Pod): Promise<Record<string, string>> {
    const path = `/api/v1/namespaces/${namespace}/serviceaccounts/${spec.serviceAccountName}/token`;
    const boundObjectRef = { apiVersion: 'v1', kind: 'Pod', name, uid };
    const request = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', spec: { boundObjectRef } };
    const token = asString(fieldAt(await this.#options.cluster.raw('POST', path, request), 'status', 'token'));
    return { token, namespace, 'ca.crt': this.#options.authority };
  }

  async #secrets({ metadata: { namespace }, spec }: Pod): Promise<Record<string, string>> {
    const variables: Record<string, string> = {};
    for (const { secretRef } of spec.containers[0].envFrom ?? []) {
      const { data } = await this.#options.cluster.get({ type: SECRETS, namespace, name: secretRef.name });
      for (const [key, value] of Object.entries(asMap(data))) variables[key] = atob(asString(value));
    }
    return variables;
  }
}

function readyStatus({ pod, ip }: ReadyPod): JsonMap {
  const now = new Date().toISOString();
  const [{ name, image }] = pod.spec.containers;
  const types = ['PodScheduled', 'Initialized', 'ContainersReady', 'Ready'];
  return {
    phase: 'Running',
    podIP: ip,
    podIPs: [{ ip }],
    conditions: types.map((type) => ({ type, status: 'True', lastTransitionTime: now })),
    containerStatuses: [
      { name, image, imageID: '', ready: true, restartCount: 0, state: { running: { startedAt: now } } },
    ],
  };
}
