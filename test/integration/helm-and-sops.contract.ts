import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { sopsFile } from '../../src/adapters/renderers/sops/sops.fixture.ts';
import { API_VERSION, RELEASES } from '../../src/core/api/index.ts';
import type { JsonMap } from '../../src/core/object/fields.ts';
import { CONFIG_MAPS, SECRETS } from '../../src/core/object/resource-types.ts';
import type { Cluster } from '../../src/ports/cluster.ts';
import { at } from '../../src/testing/contracts/cluster/harness.ts';
import { below, type ChartSources, chartYaml, type Files, startChartSources } from './chart-sources.ts';

const DEPLOYMENTS = { group: 'apps', version: 'v1', resource: 'deployments' };
const SERVICES = { group: '', version: 'v1', resource: 'services' };
const decryption = { secretRef: { name: 'sops-age' } };

function chartFiles(name: string): Files {
  const folder = join(import.meta.dirname, 'testdata', 'charts', name);
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((path) => path.includes('.'));
  return Object.fromEntries(paths.map((path) => [path, readFileSync(join(folder, path))]));
}

/** Declares the tests of value files, dependencies, post-rendering and SOPS, for a cluster with a running operator. */
export function helmAndSopsContract(cluster: () => Cluster, namespace: string): void {
  let servers: ChartSources;

  const secret = (name: string, stringData: JsonMap) =>
    cluster().create(
      { type: SECRETS, namespace },
      { apiVersion: 'v1', kind: 'Secret', metadata: { name }, stringData },
    );
  const release = (name: string, spec: JsonMap) =>
    cluster().create(
      { type: RELEASES, namespace },
      { apiVersion: API_VERSION, kind: 'Release', metadata: { name }, spec },
    );
  const change = (name: string, spec: JsonMap) =>
    cluster().patch({ type: RELEASES, namespace, name }, 'merge', { spec });
  const get = (type: typeof SERVICES, name: string) => cluster().get({ type, namespace, name });
  const untilStatus = (name: string, text: string) =>
    vi.waitFor(async () => expect(JSON.stringify((await get(RELEASES, name))['status'])).toContain(text), {
      timeout: 50_000,
      interval: 100,
    });
  const untilApplied = (name: string, revision: string) =>
    vi.waitFor(
      async () => {
        const { status } = await get(RELEASES, name);
        expect(at(status, 'lastApplied', 'revision') ?? '', JSON.stringify(status)).toMatch(
          new RegExp(`^${revision}$`),
        );
      },
      { timeout: 50_000, interval: 100 },
    );
  const repo = () => ({ url: servers.git.url, ref: { branch: 'main' } });

  beforeAll(async () => {
    servers = await startChartSources();
    servers.publish('common', '2.0.0', chartFiles('common'));
    for (const version of ['1.0.0', '1.1.0']) {
      servers.publish('database', version, {
        ...chartFiles('database'),
        ...below('charts/common', chartFiles('common')),
      });
    }
    await secret('sops-age', { 'age.agekey': sopsFile('test.agekey') });
    await secret('registry', { username: 'bob', password: 'hunter2' });
  });
  afterAll(() => servers.close());

  it('installs and upgrades an umbrella chart from Git', { timeout: 120_000 }, async () => {
    const common = { name: 'common', version: '2.0.0', repository: `${servers.registry.url}/charts` };
    const database = { name: 'database', version: '1.x.x', repository: servers.repository.url };
    const replica = { ...database, alias: 'replica', condition: 'replica.enabled' };
    const lock = (version: string) => ({
      'charts/shop/Chart.lock': JSON.stringify({ dependencies: [common, { ...database, version }] }),
    });
    const first = servers.git.commitFiles({
      ...below('charts/shop', chartFiles('shop')),
      ...lock('1.0.0'),
      'charts/shop/Chart.yaml': chartYaml('shop', '3.0.0', [common, database, replica]),
      'charts/shop/values-prod.yaml': 'replicaCount: 2\nreplica: {enabled: false}\nenv: {A: file, B: file}',
      'envs/secrets.yaml': sopsFile('values.yaml'),
    });
    const data = { 'values.yaml': 'env: {B: map, C: map, D: map}' };
    await cluster().create(
      { type: CONFIG_MAPS, namespace },
      { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'env' }, data },
    );
    const helm = {
      chart: 'charts/shop',
      repo: { git: repo() },
      dependencyRepos: [{ url: common.repository, secretRef: { name: 'registry' } }],
      valueFiles: ['values-prod.yaml', '../../envs/secrets.yaml'],
      valuesFrom: [
        { kind: 'ConfigMap', name: 'env' },
        { kind: 'Secret', name: 'registry', key: 'username', targetPath: 'env.C' },
      ],
      values: { env: { D: '{{ .Release.Name }}' } },
    };
    const kustomize = {
      images: [{ name: 'docker.io/shop', newName: 'mirror.example.com/shop' }],
      patches: [{ target: { kind: 'Deployment' }, patch: '- {op: add, path: /spec/minReadySeconds, value: 7}' }],
    };
    await release('prod', { source: { helm }, kustomize, decryption, syncPolicy: { interval: '1s' } });
    await untilApplied('prod', first);
    const env = ['file', 'map', 'bob', 'prod'].map((value) => ({ value }));
    const containers = [{ image: 'mirror.example.com/shop:3.0.0', env }];
    expect(await get(DEPLOYMENTS, 'prod-shop')).toMatchObject({
      spec: { replicas: 2, minReadySeconds: 7, template: { spec: { containers } } },
    });
    const installed = (await get(SECRETS, 'prod-shop'))['data'];
    expect(installed).toMatchObject({ password: btoa('hunter2') });
    const subchart = async () => at(await get(SERVICES, 'prod-database'), 'metadata', 'labels', 'helm.sh/chart');
    expect(await subchart()).toBe('database-1.0.0');
    await expect(get(SERVICES, 'prod-replica')).rejects.toThrow('not found');

    await untilApplied('prod', servers.git.commitFiles(lock('1.1.0')));
    expect(await subchart()).toBe('database-1.1.0');
    expect((await get(SECRETS, 'prod-shop'))['data']).toEqual(installed);
    await change('prod', { suspend: true });
  });

  it('follows the values in Git of a chart from a registry', { timeout: 120_000 }, async () => {
    const helm = {
      chart: 'database',
      repo: { url: `${servers.registry.url}/charts`, secretRef: { name: 'registry' } },
      valuesRepo: repo(),
      valueFiles: ['$values/envs/orders.yaml'],
    };
    for (const port of [1000, 2000]) {
      const revision = servers.git.commitFiles({ 'envs/orders.yaml': `port: ${port}` });
      if (port === 1000) await release('orders', { source: { helm }, syncPolicy: { interval: '1s' } });
      await untilApplied('orders', `1.1.0@sha256:\\w+ with values ${revision}`);
      expect(await get(SERVICES, 'orders-database')).toMatchObject({ spec: { ports: [{ port }] } });
    }
    await change('orders', { suspend: true });
  });

  it('refuses encrypted manifests until the Release has a key', { timeout: 120_000 }, async () => {
    const revision = servers.git.commitFiles({ 'plain/secrets.yaml': sopsFile('secrets.yaml') });
    await release('manifests', { source: { git: { ...repo(), path: 'plain' } }, syncPolicy: { retryInterval: '10m' } });
    await untilStatus('manifests', 'secrets.yaml is encrypted with SOPS, but the Release has no keys');
    await change('manifests', { decryption: { secretRef: { name: 'late-key' } } });
    await untilStatus('manifests', 'late-key not found; create it, or fix spec.decryption.secretRef');
    await expect(get(SECRETS, 'login')).rejects.toThrow('not found');
    await secret('late-key', { 'identity.agekey': sopsFile('test.agekey') });
    await untilApplied('manifests', revision);
    expect((await get(SECRETS, 'login'))['data']).toEqual({ password: btoa('hunter2'), user: btoa('admin') });
  });

  it('decrypts the resources and generator inputs of a kustomization', { timeout: 120_000 }, async () => {
    const generator = {
      name: 'generated',
      envs: ['app.env'],
      files: ['key=key.bin'],
      options: { disableNameSuffixHash: true },
    };
    const revision = servers.git.commitFiles({
      'base/kustomization.yaml': 'resources: [secrets.yaml]',
      'base/secrets.yaml': sopsFile('secrets.yaml'),
      'overlay/kustomization.yaml': JSON.stringify({
        secretGenerator: [generator],
        resources: ['../base'],
        namePrefix: 'k-',
      }),
      'overlay/app.env': sopsFile('app.env'),
      'overlay/key.bin': sopsFile('key.bin'),
    });
    await release('overlay', { source: { git: { ...repo(), path: 'overlay' } } });
    await untilStatus('overlay', 'overlay/app.env is encrypted with SOPS, but the Release has no keys');
    await change('overlay', { decryption });
    await untilApplied('overlay', revision);
    expect(await get(SECRETS, 'k-login')).toMatchObject({ data: { password: btoa('hunter2') } });
    expect((await get(SECRETS, 'k-generated'))['data']).toEqual({
      PASSWORD: btoa('hunter2'),
      URL: btoa('a=b\\nc'),
      EMPTY: '',
      key: btoa('\xff\0hunter2'),
    });
  });
}
