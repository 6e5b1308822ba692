import { createHash } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { releaseObserver } from '../../src/apps/operator/release-observer.ts';
import { Baselines } from '../../src/clusters/baselines.ts';
import {
  API_VERSION,
  GLOBAL_HEALTH_RULE_SETS,
  HEALTH_RULE_SETS,
  INVENTORIES,
  type InventoryEntry,
  RELEASES,
} from '../../src/core/api/index.ts';
import { lintStatus } from '../../src/core/conditions/status-lint.ts';
import { asList, asMap, asString, field } from '../../src/core/object/fields.ts';
import type { KubernetesObject } from '../../src/core/object/kubernetes-object.ts';
import { CRDS, NAMESPACES } from '../../src/core/object/resource-types.ts';
import { MINUTE } from '../../src/core/object/time-units.ts';
import { INVENTORY_INDEXES } from '../../src/core/release/inventory/inventory-index.ts';
import { ownerOf } from '../../src/core/release/ownership.ts';
import type { Cluster, ResourcePath } from '../../src/ports/cluster.ts';
import { Informer } from '../../src/runtime/informer.ts';
import { WriteSerializer } from '../../src/runtime/write-serializer.ts';
import { clientsOf, clustersOf } from '../../src/testing/cluster-clients.ts';
import { installOwnCrds } from '../../src/testing/contracts/own-kinds.contract.ts';
import { controllerContext } from '../../src/testing/controller-context.ts';
import { directRuleRunner } from '../../src/testing/direct-rule-runner.ts';
import type { FakeClock } from '../../src/testing/fake-clock.ts';

/** An API server and the observer's fake clock. The server's own time is irrelevant. */
export interface ObserverServer {
  readonly cluster: Cluster;
  readonly clock: FakeClock;
}

let server: ObserverServer;

const RENDER = `sha256:${'0123456789ab'.padEnd(64, '0')}`;
const OLDER = `sha256:${'ff'.padEnd(64, '0')}`;
const WIDGETS: ResourcePath['type'] = { group: 'observed.example.test', version: 'v1', resource: 'widgets' };
const CONTROLLER = { fieldManager: 'convoy-controller' };
const SELECTED = { globalRuleSetSelector: { matchLabels: { suite: 'observer' } } };

const WIDGET_DEFINITION: KubernetesObject = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'widgets.observed.example.test' },
  spec: {
    group: WIDGETS.group,
    scope: 'Namespaced',
    names: { plural: 'widgets', singular: 'widget', kind: 'Widget', listKind: 'WidgetList' },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        subresources: { status: {} },
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
      },
    ],
  },
};

function ruleSet(name: string, healthy: string, labels: Readonly<Record<string, string>>): KubernetesObject {
  const apiVersion = `${WIDGETS.group}/${WIDGETS.version}`;
  const rule = { name: 'done', apiVersion, resources: ['widgets'], healthy, message: '"is " + status.phase' };
  return {
    apiVersion: API_VERSION,
    kind: 'GlobalHealthRuleSet',
    metadata: { name, labels },
    spec: { rules: [rule] },
  };
}

/** Polls until a condition is true, advancing the observer's clock meanwhile. */
async function until<T>(what: string, read: () => Promise<T>, holds: (value: T) => boolean): Promise<T> {
  let value = await read();
  for (let tries = 0; tries < 500 && !holds(value); tries += 1) {
    await sleep(10);
    await server.clock.advance(100);
    value = await read();
  }
  if (!holds(value)) throw new Error(`${what}: it is ${JSON.stringify(value)}`);
  return value;
}

/** A Release `shop` in its own namespace. The test simulates the release controller. */
class Environment {
  readonly namespace: string;

  constructor(namespace: string) {
    this.namespace = namespace;
  }

  static async start(namespace: string): Promise<Environment> {
    const object = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } };
    await server.cluster.create({ type: NAMESPACES, namespace: '' }, object);
    return new Environment(namespace);
  }

  async release(
    healthAssessment: KubernetesObject | undefined,
    entries: readonly Partial<InventoryEntry>[],
    attempted: KubernetesObject = {},
  ): Promise<void> {
    const { cluster } = server;
    const metadata = { name: 'shop', namespace: this.namespace };
    const spec = {
      source: { inline: { manifests: 'x' } },
      ...(healthAssessment === undefined ? {} : { healthAssessment }),
    };
    const release = { apiVersion: API_VERSION, kind: 'Release', metadata };
    await cluster.create({ type: RELEASES, namespace: this.namespace }, { ...release, spec }, CONTROLLER);
    const time = '2026-03-02T10:00:00Z';
    const lastAttempted = {
      renderRef: RENDER,
      revision: 'one',
      time,
      attempt: 1,
      phase: 'Waves',
      total: entries.length,
    };
    await cluster.apply(
      { type: RELEASES, namespace: this.namespace, name: 'shop' },
      { ...release, status: { observedGeneration: 1, lastAttempted: { ...lastAttempted, ...attempted } } },
      { ...CONTROLLER, force: true, subresource: 'status' },
    );
    const page = { apiVersion: API_VERSION, kind: 'ReleaseInventory', metadata };
    await cluster.create(
      { type: INVENTORIES, namespace: this.namespace },
      { ...page, spec: { release: 'shop', page: 1, entries } },
      CONTROLLER,
    );
  }

  /** Creates a Widget as the controller would, and returns its inventory entry. */
  async widget(name: string, phase: string, more: Partial<InventoryEntry> = {}): Promise<Partial<InventoryEntry>> {
    const { label } = ownerOf('test', this.namespace, 'shop', (text) =>
      createHash('sha256').update(text).digest('hex'),
    );
    const path = { type: WIDGETS, namespace: this.namespace };
    const labels = { 'convoy.kumodo.io/release': label };
    const created = await server.cluster.create(path, {
      apiVersion: `${WIDGETS.group}/${WIDGETS.version}`,
      kind: 'Widget',
      metadata: { name, namespace: this.namespace, labels },
      spec: { size: 1 },
    });
    await this.phase(name, phase);
    const { uid, generation } = asMap(created['metadata']);
    return {
      group: WIDGETS.group,
      kind: 'Widget',
      namespace: this.namespace,
      name,
      version: 'v1',
      resource: 'widgets',
      wave: 0,
      renderRef: RENDER,
      uid: asString(uid),
      generation: Number(generation),
      ...more,
    };
  }

  async phase(name: string, phase: string): Promise<void> {
    const path = { type: WIDGETS, namespace: this.namespace, name };
    await server.cluster.patch(path, 'merge', { status: { phase } }, { subresource: 'status', fieldManager: 'player' });
  }

  async applied(index: number, renderRef: string): Promise<void> {
    const path = { type: INVENTORIES, namespace: this.namespace, name: 'shop' };
    const patch = [{ op: 'add', path: `/spec/entries/${index}/renderRef`, value: renderRef }];
    await server.cluster.patch(path, 'json', patch, CONTROLLER);
  }

  get(): Promise<KubernetesObject> {
    return server.cluster.get({ type: RELEASES, namespace: this.namespace, name: 'shop' });
  }

  async entries(): Promise<readonly Partial<InventoryEntry>[]> {
    const page = await server.cluster.get({ type: INVENTORIES, namespace: this.namespace, name: 'shop' });
    return (asMap(page['spec'])['entries'] ?? []) as readonly Partial<InventoryEntry>[];
  }

  /** `status reason: message` of the Healthy condition. */
  async healthy(): Promise<string> {
    const conditions = asList(asMap((await this.get())['status'])['conditions']).map(asMap);
    const found = conditions.find(({ type }) => type === 'Healthy');
    return found === undefined ? '-' : `${found['status']} ${found['reason']}: ${found['message']}`;
  }

  /** Waits until the condition starts with the given string. */
  becomes(start: string): Promise<string> {
    return until(
      `${this.namespace} to become ${start}`,
      () => this.healthy(),
      (healthy) => healthy.startsWith(start),
    );
  }
}

async function define(): Promise<void> {
  const { cluster } = server;
  await installOwnCrds(cluster);
  const definitions = CRDS;
  await cluster.create({ type: definitions, namespace: '' }, WIDGET_DEFINITION);
  await until(
    'Widgets to be served',
    async () => {
      cluster.discovery.invalidate();
      return cluster.discovery.kind(WIDGETS.group, 'Widget');
    },
    (type) => type !== undefined,
  );
  const path = { type: GLOBAL_HEALTH_RULE_SETS, namespace: '' };
  await cluster.create(path, ruleSet('works', 'status.phase == "Done"', { suite: 'observer' }));
  await cluster.create(path, ruleSet('broken', 'status.phase == size(', { suite: 'broken' }));
}

function run(signal: AbortSignal): Promise<unknown> {
  const { cluster, clock } = server;
  const informer = (type: ResourcePath['type'], indexes = {}): Informer =>
    new Informer({ cluster, clock, path: { type, namespace: '' }, indexes });
  const informers = {
    releases: informer(RELEASES),
    inventories: informer(INVENTORIES, INVENTORY_INDEXES),
    globalRuleSets: informer(GLOBAL_HEALTH_RULE_SETS),
    localRuleSets: informer(HEALTH_RULE_SETS),
  };
  const running = releaseObserver(controllerContext(clock), {
    baselines: new Baselines(),
    statusWrites: new WriteSerializer(clock),
    operatorNamespace: 'default',
    home: cluster,
    ruleRunner: directRuleRunner(),
    informers,
    clusters: clustersOf(clock, clientsOf(cluster), signal),
    events: { record: () => {}, flush: async () => {} },
    installation: 'test',
    requestSync: () => {},
    drift: false,
  });
  return Promise.all([...Object.values(informers).map((one) => one.run(signal)), running.run(signal)]);
}

/** Registers the tests that the observer must pass on any API server. */
export function observerContract(name: string, serverOf: () => Promise<ObserverServer>): void {
  describe(`the observer on ${name}`, () => {
    const stop = new AbortController();
    let ended: Promise<unknown> = Promise.resolve();
    let env: Environment;

    beforeAll(async () => {
      server = await serverOf();
      await define();
      ended = run(stop.signal);
    }, 45 * MINUTE);
    afterAll(async () => {
      stop.abort();
      await ended;
    });
    afterEach(async () => {
      expect(lintStatus(await env.get())).toEqual([]);
    });

    it('health is not configured', async () => {
      env = await Environment.start('row-not-configured');
      await env.release(undefined, [await env.widget('a', 'Busy')]);
      expect(await env.becomes('Unknown')).toBe('Unknown NotConfigured: health assessment is not configured');
    });

    it.each([
      ['selector', { globalRuleSetSelector: { matchExpressions: [{ key: 'x', operator: 'Is' }] } }, 'InvalidSelector'],
      ['deadline', { ...SELECTED, deadline: 'soon' }, 'InvalidDeadline'],
      ['rule', { globalRuleSetSelector: { matchLabels: { suite: 'broken' } } }, 'InvalidRule'],
    ])('an invalid %s is accepted and reported in the Healthy condition', async (what, given, reason) => {
      env = await Environment.start(`row-${what}`);
      await env.release(given, [await env.widget('a', 'Done')]);
      await env.becomes(`Unknown ${reason}: `);
    });

    it('health is Pending until the last wave is applied', async () => {
      env = await Environment.start('row-pending');
      const first = await env.widget('a', 'Busy');
      const second = await env.widget('b', 'Done', { wave: 1, renderRef: OLDER });
      await env.release(SELECTED, [first, second], { wave: 0 });
      expect(await env.becomes('Unknown Pending: waiting for render')).toBe(
        'Unknown Pending: waiting for render sha256:0123456789ab: 1 of 2 resources applied, held at wave 0',
      );
      await env.phase('a', 'Done');
      await env.applied(1, RENDER);
      expect(await env.becomes('True')).toBe('True Healthy: 2 resources healthy');
    });

    it('a failing object is Progressing, and Degraded at the deadline', async () => {
      env = await Environment.start('row-degraded');
      await env.release({ ...SELECTED, deadline: '5m' }, [await env.widget('a', 'Busy')]);
      const reported = `1 of 1 resources Progressing: Widget row-degraded/a: is Busy`;
      expect(await env.becomes('False')).toBe(`False Progressing: ${reported}`);
      await server.clock.advance(5 * MINUTE);
      expect(await env.becomes('False Degraded')).toContain(
        '1 of 1 resources Degraded: Widget row-degraded/a: is Busy',
      );
    });

    it('a missing object is Unknown, and the others are still assessed', async () => {
      env = await Environment.start('row-unknown');
      const gone = { ...(await env.widget('a', 'Done')), name: 'gone' };
      await env.release(SELECTED, [gone, await env.widget('b', 'Done')]);
      expect(await env.becomes('Unknown Unknown')).toBe(
        'Unknown Unknown: 1 of 2 resources Unknown: Widget row-unknown/gone: not on the cluster',
      );
      expect((await env.entries()).map(({ state }) => state)).toEqual(['Unknown', 'Healthy']);
    });

    it('a healthy Release keeps the fields that other managers wrote', async () => {
      env = await Environment.start('row-healthy');
      await env.release(SELECTED, [await env.widget('a', 'Busy')]);
      await env.becomes('False');
      const path = { type: RELEASES, namespace: env.namespace, name: 'shop' };
      await server.cluster.patch(path, 'merge', { metadata: { labels: { team: 'shop' } } });
      const lastTransitionTime = '2026-03-02T10:00:00Z';
      const ready = { type: 'Ready', status: 'True', reason: 'Succeeded', message: 'applied', lastTransitionTime };
      await server.cluster.apply(
        path,
        { apiVersion: API_VERSION, kind: 'Release', metadata: { name: 'shop' }, status: { conditions: [ready] } },
        { fieldManager: 'somebody', force: true, subresource: 'status' },
      );
      await env.phase('a', 'Done');
      expect(await env.becomes('True')).toBe('True Healthy: 1 resource healthy');
      const release = await env.get();
      expect(release).toMatchObject({
        metadata: { labels: { team: 'shop' } },
        status: {
          conditions: expect.arrayContaining([ready]),
          healthSummary: { total: 1, healthy: 1, progressing: 0, degraded: 0, unknown: 0 },
          lastAttempted: { renderRef: RENDER },
        },
      });
      const managers = asList(field(release['metadata'], 'managedFields')).map((one) =>
        asString(field(one, 'manager')),
      );
      expect(managers).toContain('convoy-observer');
      expect((await env.entries())[0]).toMatchObject({ state: 'Healthy', assessedRenderRef: RENDER, version: 'v1' });
    });
  });
}
