import { createHash } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { expect } from 'vitest';
import { Baselines } from '../../../src/clusters/baselines.ts';
import { ClusterCache } from '../../../src/clusters/cluster-cache.ts';
import { DriftReconciler } from '../../../src/controllers/drift/drift-reconciler.ts';
import { diffRelease } from '../../../src/controllers/drift/index.ts';
import { INVENTORIES, RELEASES, readInventory, readRelease } from '../../../src/core/api/index.ts';
import { lintStatus } from '../../../src/core/conditions/status-lint.ts';
import { field, refOf } from '../../../src/core/object/fields.ts';
import type { KubernetesObject } from '../../../src/core/object/kubernetes-object.ts';
import { NAMESPACES, SECRETS } from '../../../src/core/object/resource-types.ts';
import { SECOND } from '../../../src/core/object/time-units.ts';
import { withLiveValues } from '../../../src/core/release/attempt/live-values.ts';
import { linesOf, renderRefOf } from '../../../src/core/release/canonical.ts';
import { diffText } from '../../../src/core/release/drift/index.ts';
import { newPage } from '../../../src/core/release/inventory/index.ts';
import { INVENTORY_INDEXES } from '../../../src/core/release/inventory/inventory-index.ts';
import { ownerOf, withOwner } from '../../../src/core/release/ownership.ts';
import { renderSecrets } from '../../../src/core/release/render-store.ts';
import type { Cluster, ObjectPath } from '../../../src/ports/cluster.ts';
import type { KubernetesEvent } from '../../../src/ports/events.ts';
import type { Result } from '../../../src/runtime/controller.ts';
import { Indexer } from '../../../src/runtime/indexer.ts';
import { WriteSerializer } from '../../../src/runtime/write-serializer.ts';
import { clientsOf } from '../../../src/testing/cluster-clients.ts';
import type { FakeClock } from '../../../src/testing/fake-clock.ts';

/** An API server and the drift controller's fake clock. The server's own time is irrelevant. */
export interface DriftServer {
  readonly cluster: Cluster;
  readonly clock: FakeClock;
}

export const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');
const RESOURCES: Readonly<Record<string, string>> = {
  ConfigMap: 'configmaps',
  Deployment: 'deployments',
  HorizontalPodAutoscaler: 'horizontalpodautoscalers',
  Secret: 'secrets',
};

export function deployment(namespace: string, spec: Record<string, unknown> = {}): KubernetesObject {
  const labels = { app: 'web' };
  const template = {
    metadata: { labels },
    spec: { containers: [{ name: 'app', image: 'registry.example.org/web:1' }] },
  };
  const metadata = { name: 'web', namespace };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata,
    spec: { replicas: 3, selector: { matchLabels: labels }, template, ...spec },
  };
}

export function config(namespace: string, name: string, data: Record<string, string>): KubernetesObject {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace }, data };
}

const HOME = { namespace: 'default' };

/** An applied Release with the real drift reconciler and a simulated release controller. */
export class DriftEnv {
  readonly events: KubernetesEvent[] = [];
  /** Number of corrections requested so far. */
  syncRequests = 0;
  /** Handles a correction request. */
  onSyncRequest = (): Promise<void> => this.correct();
  digests = new Map<string, string>();
  target: Cluster;
  readonly #server: DriftServer;
  readonly namespace: string;
  readonly #objects: readonly KubernetesObject[];
  readonly #owner: ReturnType<typeof ownerOf>;
  readonly #releases = new Indexer();
  readonly #inventories = new Indexer(INVENTORY_INDEXES);
  readonly #reconciler: DriftReconciler;
  #pendingSync: Promise<void> = Promise.resolve();

  private constructor(server: DriftServer, namespace: string, objects: readonly KubernetesObject[]) {
    this.#server = server;
    this.target = server.cluster;
    this.namespace = namespace;
    this.#objects = objects;
    this.#owner = ownerOf('home', namespace, 'web', sha256);
    this.#reconciler = new DriftReconciler({
      baselines: new Baselines(),
      statusWrites: new WriteSerializer(server.clock),
      clock: server.clock,
      home: server.cluster,
      operatorNamespace: 'default',
      clusters: new ClusterCache({ clock: server.clock, clients: { of: () => clientsOf(this.target).of(HOME) } }),
      wake: () => {},
      releases: this.#releases,
      inventories: this.#inventories,
      contents: { of: async () => this.digests, current: () => '', unsubscribe: () => {} },
      events: { record: (event) => this.events.push(event), flush: async () => {} },
      requestSync: () => {
        this.syncRequests += 1;
        this.#pendingSync = this.onSyncRequest();
      },
      sha256,
      installation: 'home',
    });
  }

  static async start(
    server: DriftServer,
    namespace: string,
    objects: readonly KubernetesObject[],
    drift: object = {},
  ): Promise<DriftEnv> {
    const env = new DriftEnv(server, namespace, objects);
    const { cluster } = server;
    await cluster.create(
      { type: NAMESPACES, namespace: '' },
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } },
    );
    const release = await cluster.create(
      { type: RELEASES, namespace },
      {
        apiVersion: 'convoy.kumodo.io/v1alpha1',
        kind: 'Release',
        metadata: { name: 'web' },
        spec: { source: { inline: { manifests: 'kind: X' } }, syncPolicy: { drift } },
      },
    );
    await env.#record(String(field(release['metadata'], 'uid')));
    await env.correct();
    return env;
  }

  /** Writes the stored render, inventory and status of a successful attempt. */
  async #record(uid: string): Promise<void> {
    const { cluster, clock } = this.#server;
    const { namespace } = this;
    const owner = { namespace, name: 'web', uid };
    const renderRef = renderRefOf(this.#objects, sha256);
    const place = { namespace: 'default', uid };
    for (const secret of renderSecrets(place, this.#owner, {
      renderRef,
      compressed: gzipSync(linesOf(this.#objects)),
    })) {
      await cluster.create({ type: SECRETS, namespace: 'default' }, secret);
    }
    const entries = this.#objects.map((object) => {
      const { group, version, kind, name } = refOf(object);
      return { group, version, kind, namespace, name, resource: RESOURCES[kind] ?? '', wave: 0, renderRef };
    });
    await cluster.create({ type: INVENTORIES, namespace }, newPage(owner, 1, entries));
    const time = new Date(clock.now()).toISOString();
    const lastAttempted = {
      renderRef,
      revision: '1',
      time,
      attempt: 1,
      total: entries.length,
      phase: 'Done',
      outcome: 'Succeeded',
    };
    const history = [{ renderRef, revision: '1', appliedAt: time, outcome: 'Succeeded' }];
    await this.patchRelease({ status: { observedGeneration: 1, lastAttempted, history } }, 'status');
  }

  async patchRelease(patch: object, subresource = ''): Promise<void> {
    const path = { type: RELEASES, namespace: this.namespace, name: 'web' };
    const options = { fieldManager: 'convoy-controller', ...(subresource === '' ? {} : { subresource }) };
    await this.#server.cluster.patch(path, 'merge', patch, options);
  }

  /** Reapplies all objects, as the release controller does for a correction. */
  async correct(): Promise<void> {
    for (const object of this.#objects) {
      const path = this.pathOf(object);
      const live = await this.#server.cluster.get(path).catch(() => undefined);
      const wanted = withOwner(withLiveValues(object, live, []), this.#owner);
      await this.#server.cluster.apply(path, wanted, { fieldManager: 'convoy-controller', force: true });
    }
  }

  async pass(): Promise<Result> {
    await this.#read();
    const result = await this.#reconciler.reconcile(`${this.namespace}/web`, new AbortController().signal);
    await this.#pendingSync;
    return result;
  }

  /** Advances the clock, then reconciles. */
  async passAfter(ms: number): Promise<Result> {
    await this.#server.clock.advance(ms);
    return this.pass();
  }

  async #read(): Promise<void> {
    const { cluster } = this.#server;
    const { namespace } = this;
    this.#releases.set(await cluster.get({ type: RELEASES, namespace, name: 'web' }));
    this.#inventories.set(await cluster.get({ type: INVENTORIES, namespace, name: 'web' }));
  }

  /** Returns the status, reason and message of the Drifted condition. */
  async condition(): Promise<readonly string[] | undefined> {
    const object = await this.#server.cluster.get({ type: RELEASES, namespace: this.namespace, name: 'web' });
    const read = readRelease(object);
    if ('problem' in read) throw new Error(read.problem);
    expect(lintStatus(object)).toEqual([]);
    const drifted = read.value.status.conditions?.find(({ type }) => type === 'Drifted');
    return drifted === undefined ? undefined : [drifted.status, drifted.reason, drifted.message];
  }

  /** Returns the status and reason of the Drifted condition. */
  async state(): Promise<string> {
    return ((await this.condition()) ?? []).slice(0, 2).join(' ');
  }

  async version(): Promise<unknown> {
    const release = await this.#server.cluster.get({ type: RELEASES, namespace: this.namespace, name: 'web' });
    return field(release['metadata'], 'resourceVersion');
  }

  /** Patches an object as another client, updates the cache, and waits out the minimum interval between checks. */
  async edit(object: KubernetesObject, patch: object, fieldManager = 'kubectl-edit'): Promise<void> {
    await this.#server.cluster.patch(this.pathOf(object), 'merge', patch, { fieldManager });
    await this.#recordChange(object);
  }

  async remove(object: KubernetesObject): Promise<void> {
    await this.#server.cluster.delete(this.pathOf(object));
    await this.#recordChange(object);
  }

  async #recordChange(object: KubernetesObject): Promise<void> {
    const { group, kind, namespace, name } = refOf(object);
    const key = `${group}|${kind}|${namespace}|${name}`;
    this.digests = new Map([...this.digests, [key, `${this.digests.get(key) ?? ''}+`]]);
    await this.#server.clock.advance(5 * SECOND);
  }

  live(object: KubernetesObject): Promise<KubernetesObject> {
    return this.#server.cluster.get(this.pathOf(object));
  }

  pathOf(object: KubernetesObject): ObjectPath {
    const { group, version, kind, namespace, name } = refOf(object);
    return { type: { group, version, resource: RESOURCES[kind] ?? '' }, namespace, name };
  }

  /** Returns the output of `convoy release diff`, which doesn't know the installation name. */
  async diff(): Promise<string> {
    await this.#read();
    const release = readRelease(this.#releases.get(this.namespace, 'web') ?? {});
    if ('problem' in release) throw new Error(release.problem);
    const { signal } = new AbortController();
    const pages = this.#inventories.list().map((page) => {
      const read = readInventory(page);
      if ('problem' in read) throw new Error(read.problem);
      return read.value;
    });
    const diff = await diffRelease({
      renders: { home: this.#server.cluster, operatorNamespace: 'default' },
      target: this.target,
      release: release.value,
      pages,
      signal,
    });
    if ('problem' in diff) throw new Error(diff.problem);
    return diffText(diff.objects);
  }
}
