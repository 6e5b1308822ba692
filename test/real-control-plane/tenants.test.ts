import { networkInterfaces } from 'node:os';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { connectByKubeconfig } from '../../src/apps/connect-cluster.ts';
import { listOf, variable } from '../../src/controllers/fleet/fleet-harness.fixture.ts';
import { API_VERSION, FLEETS, INVENTORIES, RELEASES } from '../../src/core/api/index.ts';
import { asList, asMap, asString, field, type JsonMap } from '../../src/core/object/fields.ts';
import { SECRETS } from '../../src/core/object/resource-types.ts';
import type { Cluster } from '../../src/ports/cluster.ts';
import { at, configMap, until } from '../../src/testing/contracts/cluster/harness.ts';
import { run } from '../cli/memory-io.ts';
import { type InstalledConvoy, installConvoy } from './installed-convoy.ts';

const RBAC = 'rbac.authorization.k8s.io';
const CLUSTER_ROLE_BINDINGS = { group: RBAC, version: 'v1', resource: 'clusterrolebindings' };

let convoy: InstalledConvoy;
/** Can write only convoy's kinds, in the namespace `mallory`. */
let mallory: Cluster;

beforeAll(async () => {
  convoy = await installConvoy();
  mallory = await convoy.tenant('mallory');
  await convoy.tenant('victim');
  await convoy.apply(
    [{ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'db' }, stringData: { password: 'x' } }],
    'victim',
  );
}, 45 * 60_000);
afterAll(() => convoy?.stop(), 60_000);

/** Creates a Release as Mallory, and returns its Ready condition once that is True or False. */
async function applyRelease(name: string, objects: readonly JsonMap[], spec: JsonMap = {}): Promise<JsonMap> {
  const path = { type: RELEASES, namespace: 'mallory', name };
  const source = { inline: { objects } };
  await mallory.create(path, {
    apiVersion: API_VERSION,
    kind: 'Release',
    metadata: { name },
    spec: { source, ...spec },
  });
  let ready: unknown;
  await until({ cluster: mallory }, path, (object) => {
    ready = asList(at(object, 'status', 'conditions')).find((one) => field(one, 'type') === 'Ready');
    return ready !== undefined && field(ready, 'status') !== 'Unknown';
  });
  return asMap(ready);
}

describe('a tenant who may only write Releases', () => {
  it('applies objects in its own namespace', async () => {
    expect(await applyRelease('own', [configMap('own')])).toMatchObject({ status: 'True' });
  });

  it.each([
    ['absent', {}],
    ['null', { serviceAccountName: null }],
    ['empty', { serviceAccountName: '' }],
  ])('does not become cluster-admin if serviceAccountName is %s', async (how, spec) => {
    const binding = {
      apiVersion: `${RBAC}/v1`,
      kind: 'ClusterRoleBinding',
      metadata: { name: `mallory-${how}` },
      roleRef: { apiGroup: RBAC, kind: 'ClusterRole', name: 'cluster-admin' },
      subjects: [{ apiGroup: RBAC, kind: 'User', name: 'tenant-of-mallory' }],
    };
    const ready = await applyRelease(`binding-${how}`, [binding], spec);
    expect(ready).toMatchObject({ status: 'False', reason: 'ApplyFailed' });
    expect(ready['message']).toContain('ServiceAccount mallory/deployer cannot');
    await expect(
      convoy.admin.get({ type: CLUSTER_ROLE_BINDINGS, namespace: '', name: `mallory-${how}` }),
    ).rejects.toMatchObject({ code: 404 });
  });

  it('neither overwrites nor deletes a Secret of another namespace', async () => {
    const db = {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'db', namespace: 'victim' },
      stringData: { password: 'y' },
    };
    expect(await applyRelease('overwrite', [db])).toMatchObject({ status: 'False', reason: 'ApplyFailed' });
    await mallory.delete({ type: RELEASES, namespace: 'mallory', name: 'overwrite' });
    const gone = { type: RELEASES, namespace: 'mallory', name: 'overwrite' };
    await until({ cluster: mallory }, gone, (object) => object === undefined);
    const left = await convoy.admin.get({ type: SECRETS, namespace: 'victim', name: 'db' });
    expect(at(left, 'data', 'password')).toBe(Buffer.from('x').toString('base64'));
  });

  it('cannot use another ServiceAccount in its namespace', async () => {
    await convoy.apply([{ apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'admin' } }], 'mallory');
    const ready = await applyRelease('as-admin', [configMap('as-admin')], { serviceAccountName: 'admin' });
    expect(ready).toMatchObject({ status: 'False' });
    expect(ready['message']).toContain('convoy cannot impersonate ServiceAccount mallory/admin');
  });

  it('cannot use a ServiceAccount in another namespace', async () => {
    await expect(applyRelease('foreign', [], { serviceAccountName: 'victim:deployer' })).rejects.toMatchObject({
      code: 422,
    });
  });

  it('cannot write an inventory page with an invalid resource or Release name', async () => {
    const entry = { kind: 'Release', version: 'v1alpha1', resource: 'releases', name: 'a' };
    const page = (spec: JsonMap) => {
      const object = { apiVersion: API_VERSION, kind: 'ReleaseInventory', metadata: { name: 'forged' } };
      const path = { type: INVENTORIES, namespace: 'mallory' };
      return mallory.create(path, { ...object, spec: { release: 'a', page: 1, entries: [entry], ...spec } });
    };
    await expect(page({ release: 'a/b' })).rejects.toMatchObject({ code: 422 });
    await expect(page({ entries: [{ ...entry, resource: 'releases?watch=1' }] })).rejects.toMatchObject({ code: 422 });
    await page({});
  });

  it('sees which permission is missing, and its Release is applied once that is granted', async () => {
    const quota = {
      apiVersion: 'v1',
      kind: 'ResourceQuota',
      metadata: { name: 'quota' },
      spec: { hard: { pods: '9' } },
    };
    const ready = await applyRelease('quota', [quota], { syncPolicy: { retryInterval: '1s' } });
    expect(ready['message']).toBe(
      "v1 ResourceQuota mallory/quota: ServiceAccount mallory/deployer cannot patch resourcequotas in namespace mallory; a Release needs get, create, patch and delete; if the namespace isn't set up yet, run `kubectl -n mallory create serviceaccount deployer && kubectl -n mallory create rolebinding deployer --clusterrole=edit --serviceaccount=mallory:deployer`",
    );
    const rules = [{ apiGroups: [''], resources: ['resourcequotas'], verbs: ['*'] }];
    const roleRef = { apiGroup: RBAC, kind: 'Role', name: 'quotas' };
    const subjects = [{ kind: 'ServiceAccount', name: 'deployer' }];
    const metadata = { name: 'quotas' };
    await convoy.apply(
      [
        { apiVersion: `${RBAC}/v1`, kind: 'Role', metadata, rules },
        { apiVersion: `${RBAC}/v1`, kind: 'RoleBinding', metadata, roleRef, subjects },
      ],
      'mallory',
    );
    await until({ cluster: mallory }, { type: RELEASES, namespace: 'mallory', name: 'quota' }, (object) =>
      asList(at(object, 'status', 'conditions')).some(
        (one) => field(one, 'type') === 'Ready' && field(one, 'status') === 'True',
      ),
    );
  });
});

describe("a tenant's Fleet", () => {
  const pathOf = (name: string) => ({ type: FLEETS, namespace: 'mallory', name });
  const create = (name: string, spec: JsonMap) =>
    mallory.create(pathOf(name), { apiVersion: API_VERSION, kind: 'Fleet', metadata: { name }, spec });
  const statusOf = async (name: string) => JSON.stringify(at(await mallory.get(pathOf(name)), 'status') ?? {});
  const expectStatus = (name: string, text: string) =>
    expect.poll(() => statusOf(name), { timeout: 50_000 }).toContain(text);
  const template = (name: string, spec: JsonMap = {}) => ({
    metadata: { name },
    spec: { source: { inline: { objects: [configMap(name)] } }, ...spec },
  });

  it('creates, updates and prunes Releases, which have no more permissions than others', async () => {
    await create('envs', {
      ...listOf('mallory', 'victim'),
      template: template(`to-${variable('env')}`, { target: { namespace: variable('env') }, healthAssessment: {} }),
      waves: [{ name: 'all', selector: {}, soak: '1s' }],
      prune: { delay: '1s' },
    });
    await expectStatus('envs', 'ServiceAccount mallory/deployer cannot');
    await mallory.patch(pathOf('envs'), 'merge', {
      spec: { ...listOf('mallory'), template: { spec: { historyLimit: 3 } } },
    });
    await expectStatus('envs', '"1 of 1 Release ready"');
    const releases = await mallory.list(
      { type: RELEASES, namespace: 'mallory' },
      { labelSelector: 'convoy.kumodo.io/fleet=envs' },
    );
    expect(releases.items).toMatchObject([{ metadata: { name: 'to-mallory' }, spec: { historyLimit: 3 } }]);
  });

  it('cannot create Releases in another namespace', async () => {
    const spec = { ...listOf('a'), template: { ...template('a'), metadata: { name: 'a', namespace: 'victim' } } };
    await expect(create('elsewhere', spec)).rejects.toThrow('unknown field "spec.template.metadata.namespace"');
  });

  it('selects only Secrets of its namespace', async () => {
    const labels = { cluster: 'true' };
    await create('clusters', {
      generators: [{ clusters: { selector: { matchLabels: labels } } }],
      template: template(variable('cluster.name')),
    });
    await expectStatus('clusters', 'GeneratorEmpty');
    for (const namespace of ['victim', 'mallory']) {
      await convoy.apply(
        [{ apiVersion: 'v1', kind: 'Secret', metadata: { name: `of-${namespace}`, labels } }],
        namespace,
      );
    }
    await expectStatus('clusters', 'of-mallory');
    expect(await statusOf('clusters')).not.toContain('of-victim');
  });
});

describe('the operator itself', () => {
  /** Reports whether the operator's ServiceAccount is allowed to make a request. */
  async function isAllowed(attributes: JsonMap): Promise<boolean> {
    const review = {
      apiVersion: 'authorization.k8s.io/v1',
      kind: 'SubjectAccessReview',
      spec: {
        user: 'system:serviceaccount:convoy-system:convoy',
        groups: ['system:serviceaccounts', 'system:serviceaccounts:convoy-system', 'system:authenticated'],
        resourceAttributes: attributes,
      },
    };
    const response = await convoy.admin.raw('POST', '/apis/authorization.k8s.io/v1/subjectaccessreviews', review);
    return at(response, 'status', 'allowed') === true;
  }

  it.each([
    ['write Secrets of tenants', { verb: 'create', resource: 'secrets', namespace: 'victim' }],
    ['delete Secrets of tenants', { verb: 'delete', resource: 'secrets', namespace: 'victim' }],
    ['create tokens', { verb: 'create', resource: 'serviceaccounts', subresource: 'token', namespace: 'victim' }],
    [
      'impersonate arbitrary ServiceAccounts',
      { verb: 'impersonate', resource: 'serviceaccounts', namespace: 'kube-system', name: 'admin' },
    ],
    ['impersonate a user', { verb: 'impersonate', resource: 'users', name: 'anna' }],
    ['run commands in pods', { verb: 'get', resource: 'pods', subresource: 'exec', namespace: 'victim' }],
    ['reach kubelets', { verb: 'get', resource: 'nodes', subresource: 'proxy' }],
    ['apply objects', { verb: 'patch', group: 'apps', resource: 'deployments', namespace: 'victim' }],
    ['read kinds that it has no rules for', { verb: 'list', group: 'example.com', resource: 'widgets' }],
  ])('cannot %s', async (_, attributes) => {
    expect(await isAllowed(attributes)).toBe(false);
  });

  it('can read more kinds through a labelled ClusterRole', async () => {
    const labels = { 'convoy.kumodo.io/aggregate-to-operator': 'true' };
    const rules = [{ apiGroups: ['widgets.example.com'], resources: ['widgets'], verbs: ['get', 'list', 'watch'] }];
    await convoy.apply([
      { apiVersion: `${RBAC}/v1`, kind: 'ClusterRole', metadata: { name: 'widgets', labels }, rules },
    ]);
    const path = {
      type: { group: RBAC, version: 'v1', resource: 'clusterroles' },
      namespace: '',
      name: 'convoy-operator-reads',
    };
    await until({ cluster: convoy.admin }, path, (role) => asList(at(role, 'rules')).length > 0);
    await expect.poll(() => isAllowed({ verb: 'list', group: 'widgets.example.com', resource: 'widgets' })).toBe(true);
  });

  it('serves metrics only to localhost and authorized clients', async () => {
    const port = new URL(convoy.operations).port;
    const address = Object.values(networkInterfaces())
      .flatMap((all) => all ?? [])
      .find(({ internal, family }) => !internal && family === 'IPv4')?.address;
    const get = async (host: string, token?: string): Promise<number> => {
      const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
      return (await fetch(`http://${host}:${port}/metrics`, { headers })).status;
    };
    expect(await get('127.0.0.1')).toBe(200);
    expect(address, 'this test needs a non-loopback address').toBeDefined();
    expect(await get(address ?? '')).toBe(401);
    const tokenOf = async (name: string): Promise<string> => {
      await convoy.apply([{ apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name } }], 'default');
      const body = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', spec: {} };
      const path = `/api/v1/namespaces/default/serviceaccounts/${name}/token`;
      return asString(at(await convoy.admin.raw('POST', path, body), 'status', 'token'));
    };
    expect(await get(address ?? '', await tokenOf('anybody'))).toBe(403);
    const token = await tokenOf('prometheus');
    await convoy.apply([
      {
        apiVersion: `${RBAC}/v1`,
        kind: 'ClusterRoleBinding',
        metadata: { name: 'prometheus' },
        roleRef: { apiGroup: RBAC, kind: 'ClusterRole', name: 'convoy-metrics-reader' },
        subjects: [{ kind: 'ServiceAccount', name: 'prometheus', namespace: 'default' }],
      },
    ]);
    await expect.poll(() => get(address ?? '', token), { interval: 1_000, timeout: 30_000 }).toBe(200);
  });
});

describe('a preview', () => {
  const AS_TENANT = ['--as', 'tenant-of-mallory'];
  const key = (value: string) => ({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'previewed' },
    stringData: { 'values.yaml': value },
  });
  const release = (args: readonly string[], source: JsonMap = {}) =>
    run(['release', ...args, '-n', 'mallory', '--kubeconfig', convoy.plane.kubeconfig], {
      connectCluster: connectByKubeconfig,
      files: {
        '-': JSON.stringify({
          apiVersion: API_VERSION,
          kind: 'Release',
          metadata: { name: 'previewed' },
          spec: { source },
        }),
      },
    });
  beforeAll(async () => {
    await applyRelease('previewed', [key('a: hunter1')]);
    expect(await release(['sync', 'previewed', '--wait', ...AS_TENANT])).toMatchObject({ code: 0 });
  });

  it("does not lend the operator's access to Secrets", async () => {
    const helm = {
      chart: 'a',
      repo: { url: 'https://charts.invalid' },
      valuesFrom: [{ kind: 'Secret', name: 'previewed' }],
    };
    expect(await release(['render', '-f', '-', ...AS_TENANT], { helm })).toEqual({
      code: 3,
      out: '',
      err: expect.stringContaining('"tenant-of-mallory" cannot get resource "secrets"'),
    });
  });

  it("does not lend the ServiceAccount's access to live objects", async () => {
    expect(await release(['diff', 'previewed', '--source', ...AS_TENANT])).toMatchObject({
      code: 1,
      out: '@@ error v1 Secret mallory/previewed @@ you may not get it, which a diff requires\n',
    });
  });

  it('works with the edit role, masks Secrets and reports unknown fields', async () => {
    const asEditor = ['--as', 'system:serviceaccount:mallory:deployer'];
    const objects = [key('a: hunter2'), { ...configMap('typo'), dta: {} }];
    const { out } = await release(['diff', '-f', '-', ...asEditor], { inline: { objects } });
    expect(out).toContain("Secret mallory/previewed @@\n  .data.values.yaml\n-   '***'\n+   '***'\n");
    expect(out).toMatch(/error v1 ConfigMap mallory\/typo @@ .*dta/);
    expect(await release(['diff', 'previewed', '--source', ...asEditor])).toMatchObject({ code: 0, out: '' });
  });
});
