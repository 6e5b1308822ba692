import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadAll } from 'js-yaml';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { nodeClock } from '../../src/apps/node-clock.ts';
import { API_VERSION, INVENTORIES, RELEASES } from '../../src/core/api/index.ts';
import { asList, asMap, type JsonMap } from '../../src/core/object/fields.ts';
import type { KubernetesObject } from '../../src/core/object/kubernetes-object.ts';
import { API_SERVICES } from '../../src/core/object/resource-types.ts';
import { INVENTORY_FINALIZER } from '../../src/core/release/index.ts';
import type { Cluster } from '../../src/ports/cluster.ts';
import { type Sandbox, startSandbox } from '../../src/sandbox/start-sandbox.ts';
import { apiErrorOf, at, until } from '../../src/testing/contracts/cluster/harness.ts';
import { installOwnCrds } from '../../src/testing/contracts/own-kinds.contract.ts';
import { connect } from './contract-target.ts';
import { type OperatorTestFlags, type RunningOperator, startOperator } from './running-operator.ts';

const SUBRESOURCES = '/apis/subresources.convoy.kumodo.io/v1alpha1/namespaces/default/releases';
const folder = mkdtempSync(join(tmpdir(), 'convoy-operator-'));
/** Starts an operator against the sandbox. */
const started = (flags: OperatorTestFlags = {}, identity = 'one'): Promise<RunningOperator> =>
  startOperator(cluster, 'default', { cacheDir: join(folder, 'cache'), ...flags }, identity);

let sandbox: Sandbox;
let cluster: Cluster;

beforeAll(async () => {
  sandbox = await startSandbox({ clock: nodeClock, token: 'token-of-the-test' });
  writeFileSync(join(folder, 'kubeconfig'), sandbox.kubeconfig);
  cluster = await connect({ kubeconfig: join(folder, 'kubeconfig') });
  await installOwnCrds(cluster);
});
afterAll(async () => {
  await cluster.close();
  await sandbox.close();
  rmSync(folder, { recursive: true, force: true });
});

const path = (name: string) => ({ type: RELEASES, namespace: 'default', name });

function configMap(name: string, data: JsonMap = {}): JsonMap {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data };
}

async function createRelease(name: string, objects: readonly JsonMap[]): Promise<void> {
  const spec = { source: { inline: { objects } }, healthAssessment: { globalRuleSetSelector: {} } };
  await cluster.create(path(name), { apiVersion: API_VERSION, kind: 'Release', metadata: { name }, spec });
}

function conditionIs(object: KubernetesObject | undefined, type: string, status: string): boolean {
  return asList(at(object, 'status', 'conditions')).some(
    (one) => at(one, 'type') === type && at(one, 'status') === status,
  );
}

describe('an operator', () => {
  it('applies a Release, reports its health, serves the aggregated API and shuts down', async () => {
    const operator = await started();
    const port = operator.ports.get('aggregated API') ?? 0;
    await cluster.create(
      { type: { group: '', version: 'v1', resource: 'services' }, namespace: 'default' },
      {
        apiVersion: 'v1',
        kind: 'Service',
        metadata: { name: 'convoy' },
        spec: { type: 'ExternalName', externalName: '127.0.0.1' },
      },
    );
    const apiServices = API_SERVICES;
    const name = 'v1alpha1.subresources.convoy.kumodo.io';
    await cluster.create(
      { type: apiServices, namespace: '' },
      {
        apiVersion: 'apiregistration.k8s.io/v1',
        kind: 'APIService',
        metadata: { name },
        spec: {
          group: 'subresources.convoy.kumodo.io',
          version: 'v1alpha1',
          groupPriorityMinimum: 1000,
          versionPriority: 15,
          service: { name: 'convoy', namespace: 'default', port },
        },
      },
    );
    await until({ cluster }, { type: apiServices, namespace: '', name }, (object) =>
      conditionIs(object, 'Available', 'True'),
    );

    await createRelease('web', [configMap('a', { x: '1' })]);
    await until(
      { cluster },
      path('web'),
      (object) => conditionIs(object, 'Ready', 'True') && conditionIs(object, 'Healthy', 'True'),
    );
    expect(asMap(await cluster.raw('GET', `${SUBRESOURCES}/web/health`))).toMatchObject({
      kind: 'ReleaseHealth',
      summary: { total: 1, healthy: 1 },
      resources: [{ kind: 'ConfigMap', name: 'a', state: 'Healthy' }],
    });
    const operations = `http://127.0.0.1:${operator.ports.get('operations')}`;
    expect((await fetch(`${operations}/readyz`)).status).toBe(200);
    const metrics = await (await fetch(`${operations}/metrics`)).text();
    expect(metrics).toContain('convoy_release_info{namespace="default",name="web",healthy="True",ready="True",');
    expect(metrics).toContain('convoy_attempts_total{outcome="Succeeded"}');
    expect(metrics).toContain('convoy_cluster_reachable{cluster="home"} 1');
    expect(metrics).toMatch(/convoy_reconcile_seconds_count\{controller="release",result="\w+"\} [1-9]/);
    for (const queue of ['release', 'stored-renders', 'healthrulesets', 'serving-certificate']) {
      expect(metrics).toContain(`convoy_workqueue_depth{name="${queue}"}`);
    }
    expect(metrics).toMatch(/convoy_api_requests_total\{verb="apply",code="2xx"\} [1-9]/);
    expect(await cluster.raw('POST', `${SUBRESOURCES}/web/sync`, { reason: 'Manual' })).toMatchObject({
      status: 'Success',
    });
    expect((await apiErrorOf(cluster.raw('GET', `${SUBRESOURCES}/none/health`))).code).toBe(404);
    await operator.stop();
    await expect(fetch(`${operations}/livez`)).rejects.toThrow();
  });

  it('finds no drift in what it applied itself', async () => {
    const operator = await started({ aggregatedApi: false });
    await createRelease('untouched', [configMap('untouched', { x: '1' })]);
    const compared = (object: KubernetesObject | undefined) =>
      conditionIs(object, 'Drifted', 'True') || conditionIs(object, 'Drifted', 'False');
    await until({ cluster }, path('untouched'), compared);
    expect(
      asList(at(await cluster.get(path('untouched')), 'status', 'conditions')).find(
        (one) => at(one, 'type') === 'Drifted',
      ),
    ).toMatchObject({
      status: 'False',
      reason: 'InSync',
    });
    await operator.stop();
  });

  it('completes examples/release.yaml from watch events, without polling', async () => {
    const operator = await started({ aggregatedApi: false });
    const text = readFileSync(join(import.meta.dirname, '../../examples/release.yaml'), 'utf8');
    const release = loadAll(text).find((object) => at(object, 'kind') === 'Release');
    await cluster.create({ type: RELEASES, namespace: 'default' }, asMap(release));
    // The hook takes two seconds. Without events, the next reconcile would be in five minutes.
    await until({ cluster }, path('podinfo'), (object) => conditionIs(object, 'Ready', 'True'));
    await operator.stop();
  });

  it('with sharding reconciles only its own shards, and takes over from a stopped replica', async () => {
    const [one, two] = [
      await started({ shards: '2', aggregatedApi: false }, 'one'),
      await started({ shards: '2', aggregatedApi: false }, 'two'),
    ];
    const names = ['s1', 's2', 's3', 's4'];
    for (const name of names) await createRelease(name, [configMap(`of-${name}`)]);
    for (const name of names) await until({ cluster }, path(name), (object) => conditionIs(object, 'Ready', 'True'));
    await one.stop();
    for (const name of names) {
      await cluster.patch(path(name), 'merge', {
        spec: { source: { inline: { objects: [configMap(`of-${name}`, { again: 'x' })] } } },
      });
    }
    for (const name of names) {
      await until(
        { cluster },
        path(name),
        (object) => at(object, 'status', 'observedGeneration') === 2 && conditionIs(object, 'Ready', 'True'),
      );
    }
    await two.stop();
  });

  it('with sharding cleans up after a Release that was deleted while no operator ran', async () => {
    const page = { type: INVENTORIES, namespace: 'default', name: 'left' };
    const entry = { kind: 'ConfigMap', version: 'v1', resource: 'configmaps', name: 'a' };
    await cluster.create(page, {
      apiVersion: API_VERSION,
      kind: 'ReleaseInventory',
      metadata: { name: 'left', finalizers: [INVENTORY_FINALIZER] },
      spec: { release: 'left', page: 1, entries: [entry] },
    });
    await cluster.delete(page);
    const operator = await started({ shards: '1', aggregatedApi: false });
    await expect.poll(() => apiErrorOf(cluster.get(page)), { timeout: 30_000 }).toMatchObject({ code: 404 });
    await operator.stop();
  });

  it('runs only the controllers that `--controllers` names', async () => {
    const operator = await started({ controllers: 'release', aggregatedApi: false });
    const url = `http://127.0.0.1:${operator.ports.get('operations')}/metrics`;
    const queue = (name: string): string => `convoy_workqueue_depth{name="${name}"}`;
    const metrics = async (): Promise<string> => (await fetch(url)).text();
    await expect.poll(metrics, { timeout: 30_000 }).toContain(queue('release'));
    // All controllers begin at the same moment.
    expect(await metrics()).not.toContain(queue('healthrulesets'));
    await operator.stop();
  });

  it('reports a port that is in use', async () => {
    const first = await started({ aggregatedApi: false });
    const taken = `127.0.0.1:${first.ports.get('operations')}`;
    await expect(started({ aggregatedApi: false, healthBindAddress: taken })).rejects.toThrow('EADDRINUSE');
    await first.stop();
  });
});
