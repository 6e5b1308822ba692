import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, describe, expect, it } from 'vitest';
import { Baselines } from '../../src/clusters/baselines.ts';
import { NODE_SERVICES } from '../../src/controllers/release/index.ts';
import { ReleaseCaches } from '../../src/controllers/release/release-cache.ts';
import { ReleaseReconciler } from '../../src/controllers/release/release-reconciler.ts';
import { SourcePoller } from '../../src/controllers/release/source/source-poller.ts';
import {
  API_VERSION,
  INVENTORIES,
  RELEASES,
  type Release,
  readInventory,
  readRelease,
} from '../../src/core/api/index.ts';
import { lintStatus } from '../../src/core/conditions/status-lint.ts';
import { asMap, field } from '../../src/core/object/fields.ts';
import type { KubernetesObject } from '../../src/core/object/kubernetes-object.ts';
import { CONFIG_MAPS, DEPLOYMENTS, NAMESPACES } from '../../src/core/object/resource-types.ts';
import { INVENTORY_INDEXES } from '../../src/core/release/inventory/inventory-index.ts';
import type { Cluster, ObjectPath } from '../../src/ports/cluster.ts';
import { ignoreNotFound } from '../../src/ports/errors.ts';
import { NO_LOG } from '../../src/ports/logger.ts';
import { NO_TELEMETRY } from '../../src/ports/telemetry.ts';
import { AdaptiveLimiter } from '../../src/runtime/adaptive-limiter.ts';
import { Indexer } from '../../src/runtime/indexer.ts';
import { WriteSerializer } from '../../src/runtime/write-serializer.ts';
import { clientsOf } from '../../src/testing/cluster-clients.ts';
import { installOwnCrds } from '../../src/testing/contracts/own-kinds.contract.ts';
import type { FakeClock } from '../../src/testing/fake-clock.ts';
import { FakeFetcher, FakeRenderer } from '../../src/testing/fake-renderer.ts';

/** An API server and the controller's fake clock. The server's own time is irrelevant. */
export interface ReleaseServer {
  readonly cluster: Cluster;
  readonly clock: FakeClock;
}

let server: ReleaseServer;

const PATHS: Readonly<Record<string, ObjectPath['type']>> = {
  ConfigMap: CONFIG_MAPS,
  Deployment: DEPLOYMENTS,
  Job: { group: 'batch', version: 'v1', resource: 'jobs' },
  Namespace: NAMESPACES,
  PersistentVolumeClaim: { group: '', version: 'v1', resource: 'persistentvolumeclaims' },
  Service: { group: '', version: 'v1', resource: 'services' },
};

const HEALTH = { healthAssessment: { globalRuleSetSelector: {} } };
const NOTHING = new AbortController().signal;

function annotated(annotations: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(annotations).map(([name, text]) => [`convoy.kumodo.io/${name}`, text]));
}

function config(
  name: string,
  data: Record<string, string>,
  annotations: Record<string, string> = {},
): KubernetesObject {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, annotations: annotated(annotations) }, data };
}

function job(name: string, image: string, annotations: Record<string, string> = {}): KubernetesObject {
  const containers = [{ name: 'run', image }];
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name, annotations: annotated(annotations) },
    spec: { template: { spec: { restartPolicy: 'Never', containers } } },
  };
}

function deployment(name: string, label: string, spec: KubernetesObject = {}): KubernetesObject {
  const labels = { app: label };
  const template = {
    metadata: { labels },
    spec: { containers: [{ name: 'app', image: 'registry.example.org/web:1' }] },
  };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template, ...spec },
  };
}

/** A Release `web` in its own namespace. The test simulates the observer. */
class Environment {
  readonly namespace: string;
  readonly #reconciler: ReleaseReconciler;
  readonly #key: string;

  private constructor(namespace: string) {
    const { cluster, clock } = server;
    this.namespace = namespace;
    this.#key = `${namespace}/web`;
    const services = {
      ...NODE_SERVICES,
      clock,
      home: cluster,
      operatorNamespace: 'default',
      clients: clientsOf(cluster),
      fetcher: new FakeFetcher(),
      renderer: new FakeRenderer(),
      readValues: async () => ({}),
      events: { record: () => {}, flush: async () => {} },
      baselines: new Baselines(),
      statusWrites: new WriteSerializer(clock),
      installation: 'home',
      releases: new Indexer(),
      inventories: new Indexer(INVENTORY_INDEXES),
      poller: new SourcePoller({ clock, fetcher: new FakeFetcher(), wake: () => {} }),
      fetches: { acquire: async () => () => {} },
      renders: { tryAcquire: () => () => {} },
      crossNamespace: true,
      telemetry: NO_TELEMETRY,
      attempts: new AdaptiveLimiter(clock),
      mayAct: () => true,
    };
    this.#reconciler = new ReleaseReconciler({ services, caches: new ReleaseCaches() });
  }

  static async start(namespace: string): Promise<Environment> {
    const object = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } };
    await server.cluster.create({ type: pathOf('Namespace'), namespace: '' }, object);
    return new Environment(namespace);
  }

  get #path(): ObjectPath {
    return { type: RELEASES, namespace: this.namespace, name: 'web' };
  }

  async release(objects: readonly KubernetesObject[], spec: KubernetesObject = {}): Promise<void> {
    const object = {
      apiVersion: API_VERSION,
      kind: 'Release',
      metadata: { name: 'web', namespace: this.namespace },
      spec: { source: { inline: { objects } }, ...spec },
    };
    await server.cluster.apply(this.#path, object, { fieldManager: 'kubectl', force: true });
  }

  async annotate(annotations: Readonly<Record<string, string>>): Promise<void> {
    await server.cluster.patch(this.#path, 'merge', { metadata: { annotations: annotated(annotations) } });
  }

  async delete(): Promise<void> {
    await server.cluster.delete(this.#path);
  }

  /** Reconciles until nothing is due within a second. The cluster's own controllers run in real time. */
  async run(): Promise<void> {
    for (let rounds = 0; rounds < 200; rounds += 1) {
      const result = await this.#reconciler.reconcile(this.#key, NOTHING, NO_LOG);
      if (result.kind === 'done' || (result.kind === 'after' && result.ms > 1000)) return;
      await sleep(20);
      if (result.kind === 'after') await server.clock.advance(result.ms);
    }
    throw new Error('the Release does not converge');
  }

  /** Marks every applied inventory entry as healthy. */
  async observe(): Promise<void> {
    const path = { ...this.#path, type: INVENTORIES };
    const read = readInventory(await server.cluster.get(path));
    if ('problem' in read) throw new Error(read.problem);
    const entries = read.value.spec.entries.map((entry) => {
      if (entry.renderRef === undefined) return entry;
      const hook = entry.hook === undefined ? {} : { assessedUid: entry.uid };
      return { ...entry, state: 'Healthy', assessedRenderRef: entry.renderRef, ...hook };
    });
    await server.cluster.patch(path, 'merge', { spec: { entries } }, { fieldManager: 'convoy-observer' });
  }

  async settle(): Promise<void> {
    for (let rounds = 0; rounds < 10; rounds += 1) {
      await this.run();
      const { lastAttempted, lastHealthy } = (await this.stored()).status;
      if (lastAttempted?.outcome !== undefined && lastHealthy?.renderRef === lastAttempted.renderRef) return;
      await this.observe();
    }
  }

  async stored(): Promise<Release> {
    const object = await server.cluster.get(this.#path);
    expect(lintStatus(object)).toEqual([]);
    const read = readRelease(object);
    if ('problem' in read) throw new Error(read.problem);
    return read.value;
  }

  /** Returns the status and reason of Ready, such as `True Succeeded`. */
  async ready(): Promise<string> {
    const ready = (await this.stored()).status.conditions?.find(({ type }) => type === 'Ready');
    return ready === undefined ? '' : `${ready.status} ${ready.reason}`;
  }

  async message(): Promise<string> {
    return (await this.stored()).status.conditions?.find(({ type }) => type === 'Ready')?.message ?? '';
  }

  /** Returns undefined if the object doesn't exist. */
  async find(kind: string, name: string): Promise<KubernetesObject | undefined> {
    const namespace = kind === 'Namespace' ? '' : this.namespace;
    return gone(server.cluster.get({ type: pathOf(kind), namespace, name }));
  }

  async data(name: string): Promise<unknown> {
    return (await this.find('ConfigMap', name))?.['data'];
  }

  async isGone(): Promise<boolean> {
    return (await gone(server.cluster.get(this.#path))) === undefined;
  }
}

function pathOf(kind: string): ObjectPath['type'] {
  const type = PATHS[kind];
  if (type === undefined) throw new Error(`no path of ${kind}`);
  return type;
}

async function gone(read: Promise<KubernetesObject>): Promise<KubernetesObject | undefined> {
  return ignoreNotFound(read);
}

/** Registers the tests that the release controller must pass on any API server. */
export function releaseContract(name: string, start: () => Promise<ReleaseServer>): void {
  describe(`the release controller on ${name}`, () => {
    beforeAll(async () => {
      server = await start();
      await installOwnCrds(server.cluster);
    }, 45 * 60_000);

    it('a wave waits for the previous one to be healthy, unless health is not assessed', async () => {
      const env = await Environment.start('waves');
      const waves = [config('a', { x: '1' }), config('b', { x: '1' }, { 'sync-wave': '1' })];
      await env.release(waves, HEALTH);
      await env.run();
      expect([await env.ready(), await env.data('b')]).toEqual(['Unknown Progressing', undefined]);
      await env.settle();
      expect([await env.ready(), await env.data('b')]).toEqual(['True Succeeded', { x: '1' }]);
      const { status } = await env.stored();
      expect(status.lastHealthy?.renderRef).toBe(status.lastAttempted?.renderRef);
      const bare = await Environment.start('waves-bare');
      await bare.release(waves);
      await bare.run();
      expect(await bare.ready()).toBe('True Succeeded');
    });

    it('hooks run before and after the waves of every attempt', async () => {
      const env = await Environment.start('hooks');
      const hooks = [
        job('before', 'run:1', { hook: 'preSync' }),
        job('after', 'run:1', { hook: 'postSync', 'hook-run-after': 'Healthy' }),
      ];
      await env.release([...hooks, config('a', { x: '1' })], HEALTH);
      await env.run();
      expect(await env.data('a')).toBeUndefined();
      await env.settle();
      const first = field((await env.find('Job', 'before'))?.['metadata'], 'uid');
      await env.release([...hooks, config('a', { x: '2' })], HEALTH);
      await env.settle();
      expect(await env.ready()).toBe('True Succeeded');
      expect(field((await env.find('Job', 'before'))?.['metadata'], 'uid')).not.toBe(first);
      expect((await env.stored()).status.hooks?.map(({ state }) => state)).toEqual(['Succeeded', 'Succeeded']);
    });

    it('objects removed from the render are pruned, except claims and those that opt out', async () => {
      const env = await Environment.start('pruned');
      const claim = {
        apiVersion: 'v1',
        kind: 'PersistentVolumeClaim',
        metadata: { name: 'data' },
        spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
      };
      await env.release([config('a', {}), config('kept', {}, { prune: 'false' }), claim, config('b', {})]);
      await env.run();
      await env.release([config('a', {})]);
      await env.run();
      expect(await env.ready()).toBe('True Succeeded');
      expect(await env.find('ConfigMap', 'b')).toBeUndefined();
      for (const [kind, left] of [
        ['ConfigMap', 'kept'],
        ['PersistentVolumeClaim', 'data'],
      ] as const) {
        const { labels, annotations } = asMap((await env.find(kind, left))?.['metadata']);
        expect([field(labels, 'convoy.kumodo.io/release'), field(annotations, 'convoy.kumodo.io/release-id')]).toEqual([
          undefined,
          undefined,
        ]);
      }
    });

    it('adopting an object from kubectl apply removes dropped fields and keeps those of other managers', async () => {
      const env = await Environment.start('adopted');
      const path = { type: pathOf('ConfigMap'), namespace: 'adopted' };
      const theirs = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' }, data: { old: '1', shared: '1' } };
      await server.cluster.create(path, theirs, { fieldManager: 'kubectl-client-side-apply' });
      const edit = { data: { other: '1' } };
      await server.cluster.patch({ ...path, name: 'a' }, 'merge', edit, { fieldManager: 'kubectl-edit' });
      await env.release([config('a', { shared: '2' })]);
      await env.run();
      expect(await env.data('a')).toEqual({ shared: '2', other: '1' });
    });

    it('an object of another Release is a conflict, and so is a foreign field with conflicts: Abort', async () => {
      const env = await Environment.start('conflict');
      const path = { type: pathOf('ConfigMap'), namespace: 'conflict', name: 'a' };
      const theirs = (annotations: object) => ({
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: { name: 'a', namespace: 'conflict', annotations },
        data: { x: 'theirs' },
      });
      await server.cluster.apply(path, theirs(annotated({ 'release-id': 'home/conflict/other' })), {
        fieldManager: 'other',
      });
      await env.release([config('a', { x: 'ours' })]);
      await env.run();
      expect(await env.message()).toContain('v1 ConfigMap conflict/a belongs to the Release home/conflict/other');
      await server.cluster.apply(path, theirs({}), { fieldManager: 'other' });
      await env.release([config('a', { x: 'new' })], { syncPolicy: { conflicts: 'Abort' } });
      await env.run();
      expect(await env.ready()).toBe('False Conflict');
      expect(await env.message()).toContain('conflict with "other": .data.x');
      expect(await env.data('a')).toEqual({ x: 'theirs' });
    });

    it('one rejected object keeps the others of its stage from being applied', async () => {
      const env = await Environment.start('refused');
      await env.release([config('a', { v: '1' })]);
      await env.run();
      await env.release([config('a', {}), deployment('bad', 'bad', { selector: { matchLabels: { app: 'other' } } })]);
      await env.run();
      expect([await env.ready(), await env.data('a')]).toEqual(['False ApplyFailed', { v: '1' }]);
      expect(await env.message()).toContain('apps/v1 Deployment refused/bad');
    });

    it('changing an immutable field fails the attempt, or recreates the object if forced', async () => {
      const env = await Environment.start('immutable');
      const service = (ip: string) => ({
        apiVersion: 'v1',
        kind: 'Service',
        metadata: { name: 's' },
        spec: { clusterIP: ip, ports: [{ port: 80 }] },
      });
      const objects = (v: string) => [job('j', `run:${v}`), deployment('d', v), service(v === '1' ? 'None' : '')];
      await env.release(objects('1'));
      await env.run();
      expect(await env.ready()).toBe('True Succeeded');
      const uid = field((await env.find('Deployment', 'd'))?.['metadata'], 'uid');
      await env.release([deployment('d', '2')], { syncPolicy: { prune: false } });
      await env.run();
      expect(await env.ready()).toBe('False ApplyFailed');
      await env.release([job('j', 'run:2'), deployment('d', '2')], { syncPolicy: { force: true, prune: false } });
      await env.run();
      expect(await env.ready()).toBe('True Succeeded');
      expect(field((await env.find('Deployment', 'd'))?.['metadata'], 'uid')).not.toBe(uid);
    });

    it('namespaces and CRDs are applied before the objects that need them', async () => {
      const env = await Environment.start('rooms');
      const definition = {
        apiVersion: 'apiextensions.k8s.io/v1',
        kind: 'CustomResourceDefinition',
        metadata: { name: 'gadgets.releases.example.org' },
        spec: {
          group: 'releases.example.org',
          scope: 'Namespaced',
          names: { plural: 'gadgets', singular: 'gadget', kind: 'Gadget', listKind: 'GadgetList' },
          versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }],
        },
      };
      const gadget = {
        apiVersion: 'releases.example.org/v1',
        kind: 'Gadget',
        metadata: { name: 'g', namespace: 'rooms-new' },
      };
      const more = { ...gadget, metadata: { name: 'h', namespace: 'rooms-new' } };
      await env.release([
        gadget,
        more,
        definition,
        { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'rooms-new' } },
      ]);
      await env.run();
      expect([await env.ready(), await env.message()]).toEqual(['True Succeeded', 'applied inline@1']);
    });

    it('a rollback applies the stored render and holds it until there is a new render', async () => {
      const env = await Environment.start('rolled');
      await env.release([config('a', { v: '1' })], HEALTH);
      await env.settle();
      const first = (await env.stored()).status.lastHealthy?.renderRef ?? '';
      await env.release([config('a', { v: '2' })], HEALTH);
      await env.settle();
      await env.annotate({ 'rollback-to': first });
      await env.settle();
      expect([await env.ready(), await env.data('a')]).toEqual(['False RolledBack', { v: '1' }]);
      await env.release([config('a', { v: '3' })], HEALTH);
      await env.settle();
      const { metadata, status } = await env.stored();
      expect([await env.ready(), await env.data('a')]).toEqual(['True Succeeded', { v: '3' }]);
      expect([status.held, metadata.annotations['convoy.kumodo.io/rollback-to']]).toEqual([undefined, undefined]);
    });

    it('deletion removes the objects in reverse order, and the Release last', async () => {
      const env = await Environment.start('deleted');
      await env.release([config('a', {}), deployment('d', 'd'), job('bye', 'run:1', { hook: 'preDelete' })]);
      await env.run();
      await env.delete();
      await env.run();
      expect(await env.isGone()).toBe(false);
      expect(await env.find('Deployment', 'd')).toBeDefined();
      await env.observe();
      await env.run();
      expect(await env.isGone()).toBe(true);
      expect(await env.find('Deployment', 'd')).toBeUndefined();
    });

    it('fields that other clients set on a Release are preserved', async () => {
      const env = await Environment.start('others');
      await env.release([config('a', {})]);
      await env.run();
      const path = { type: RELEASES, namespace: 'others', name: 'web' };
      await server.cluster.patch(path, 'merge', { metadata: { labels: { team: 'payments' } } });
      const healthSummary = { total: 1, healthy: 1, progressing: 0, degraded: 0, unknown: 0 };
      const theirs = {
        apiVersion: API_VERSION,
        kind: 'Release',
        metadata: { name: 'web', namespace: 'others' },
        status: { healthSummary },
      };
      await server.cluster.apply(path, theirs, { fieldManager: 'convoy-observer', subresource: 'status', force: true });
      await env.release([config('a', { x: '1' })]);
      await env.run();
      const object = await server.cluster.get(path);
      expect(field(object['metadata'], 'labels')).toEqual({ team: 'payments' });
      expect(field(object['status'], 'healthSummary')).toEqual(healthSummary);
      expect(await env.ready()).toBe('True Succeeded');
    });
  });
}
