/** Follows docs/install.md from an empty cluster to an empty cluster. Each test continues where the previous one ended. */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { CHART, CRD_FOLDER } from '../../scripts/generate-chart.ts';
import { version } from '../../src/apps/version.ts';
import { API_VERSION } from '../../src/core/api/index.ts';
import type { KubernetesObject } from '../../src/core/object/kubernetes-object.ts';
import { attempts, configMapApplies, convoyObjects, EMPTY_NAMESPACE, operatorMetrics, workloads } from './snapshots.ts';
import { commandsOf, startCluster, type TestCluster } from './test-cluster.ts';

const RELEASES = 100;
const ROLES = { group: 'rbac.authorization.k8s.io', version: 'v1', resource: 'roles' };
const HELM = '--namespace convoy-system --wait';
const guide = (heading: string) => commandsOf('install.md', heading);

let cluster: TestCluster;
let running: Awaited<ReturnType<typeof snapshot>>;
beforeAll(async () => {
  cluster = await startCluster();
});
afterAll(() => cluster?.stop());
afterEach(() => expect(cluster.kubelet.failures).toEqual([]));

const snapshot = async () => ({ workloads: await workloads(cluster), applies: await configMapApplies(cluster) });

function release(name: string, source: object): KubernetesObject {
  return { apiVersion: API_VERSION, kind: 'Release', metadata: { name, namespace: 'shop' }, spec: { source } };
}

const configMap = (name: string) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { a: 'b' } });

/** Writes the chart as an earlier version: it has another image tag, and a field of Releases doesn't exist yet. */
async function previousChart(): Promise<string> {
  const folder = join(cluster.folder, 'previous');
  mkdirSync(folder);
  cpSync(CHART, folder, { recursive: true });
  const edit = (path: string, change: (text: string) => string) =>
    writeFileSync(join(folder, path), change(readFileSync(join(folder, path), 'utf8')));
  edit('Chart.yaml', (text) => text.replaceAll(version(), '0.0.1'));
  edit(`${CRD_FOLDER}/convoy.kumodo.io_releases.yaml`, (text) => text.replace(/^( +)skipCrds:\n(\1 .*\n)+/m, ''));
  const image = 'docker://localhost:5000/convoy';
  await cluster.sh(`skopeo copy --src-tls-verify=false --dest-tls-verify=false ${image}:${version()} ${image}:0.0.1`);
  return folder;
}

const hasNewField = async () =>
  (await cluster.sh('kubectl get crd releases.convoy.kumodo.io -o json')).includes('"skipCrds"');

/** Waits until the current pods hold all shards, and have reconciled every Release. */
async function untilTakenOver(): Promise<void> {
  const holders = async () => {
    const text = await cluster.sh('kubectl -n convoy-system get leases -o jsonpath="{.items[*].spec.holderIdentity}"');
    const pods = [...cluster.kubelet.ready].map(({ pod }) => pod.metadata.name);
    return text.split(' ').filter((holder) => pods.some((name) => holder.startsWith(name))).length;
  };
  // Sixteen shards and two members.
  await expect.poll(holders).toBe(18);
  const pending = async () =>
    (await operatorMetrics(cluster)).match(/^convoy_workqueue_(depth|running)\{name="release"\} [1-9].*/gm);
  await expect.poll(pending).toBeNull();
}

it('installs with kubectl in one step, lets Helm adopt that, and leaves nothing after `convoy uninstall`', async () => {
  expect(await cluster.sh(...guide('Install with kubectl'))).toContain('STATUS: deployed');
  await cluster.sh(`${guide('Upgrade')[0]} --set replicas=1`);
  await expect(cluster.sh('convoy uninstall')).rejects.toThrow('nothing was deleted');
  await expect(cluster.sh('convoy uninstall -n other --yes')).rejects.toThrow('pass --namespace convoy-system');
  expect(await cluster.sh('convoy uninstall --yes')).toContain('run `helm uninstall convoy -n convoy-system`');
  await cluster.sh(`helm uninstall convoy ${HELM}`);
  await expect.poll(() => convoyObjects(cluster)).toEqual(EMPTY_NAMESPACE);
  expect(await cluster.sh('convoy uninstall')).toContain('convoy is not installed');
});

it('installs the previous chart as restricted pods, and the first Release becomes healthy', async () => {
  await cluster.sh('kubectl label namespace convoy-system pod-security.kubernetes.io/enforce=restricted');
  await cluster.sh(`helm install convoy ${await previousChart()} ${HELM}`);
  expect(await hasNewField()).toBe(false);
  const output = await cluster.sh(...guide('Deploy the first Release'));
  expect(output).toMatch(/Deployment +shop +podinfo +Healthy/);
  // It comes from the aggregated API.
  expect(
    await cluster.sh(
      'kubectl get --raw /apis/subresources.convoy.kumodo.io/v1alpha1/namespaces/shop/releases/podinfo/health',
    ),
  ).toContain('ReleaseHealth');
  const stored = await cluster.sh(
    'kubectl -n convoy-system get secret sh.helm.release.v1.convoy.v1 -o jsonpath={.data.release}',
  );
  expect(atob(stored).length).toBeLessThan(200_000);
});

it('upgrades and rolls back without an attempt or a write to a workload', async () => {
  const names = Array.from({ length: RELEASES - 1 }, (_, index) => `app-${index}`);
  await cluster.apply(names.map((name) => release(name, { inline: { objects: [configMap(name)] } })));
  await expect
    .poll(async () => (await cluster.sh('kubectl get releases -n shop --no-headers')).match(/^\S+ +True /gm)?.length)
    .toBe(RELEASES);
  running = await snapshot();
  expect(running.applies).toBeGreaterThanOrEqual(RELEASES);
  const before = await attempts(cluster);

  await cluster.sh(...guide('Upgrade'));
  await untilTakenOver();
  expect([await hasNewField(), ...[...cluster.kubelet.ready].map(({ pod }) => pod.spec.containers[0].image)]).toEqual([
    true,
    ...Array(2).fill(`localhost:5000/convoy:${version()}`),
  ]);
  await cluster.sh(`helm rollback convoy ${HELM}`);
  await untilTakenOver();
  expect(await hasNewField()).toBe(false);
  expect([await snapshot(), await attempts(cluster)]).toEqual([running, before]);
});

it('`helm uninstall` keeps Releases and workloads, and a new install continues without an attempt', async () => {
  const before = await attempts(cluster);
  await cluster.sh(guide('Uninstall')[0]);
  const isKept = (name: string) =>
    /^(CustomResourceDefinition|GlobalHealthRuleSet) |^Secret convoy-system\/convoy-render-|^APIService v1alpha1\.convoy/.test(
      name,
    );
  await expect
    .poll(async () => (await convoyObjects(cluster)).filter((name) => !isKept(name)))
    .toEqual(EMPTY_NAMESPACE);

  expect(await cluster.sh(...guide('Install with Helm'))).toContain('2 of 2 replicas are available');
  await untilTakenOver();
  expect([await snapshot(), await attempts(cluster)]).toEqual([running, before]);
});

it('`convoy uninstall` after `helm uninstall` leaves nothing of convoy, and every workload', async () => {
  const [helmUninstall, convoyUninstall] = guide('Uninstall');
  expect(await cluster.sh(helmUninstall, 'convoy doctor -A')).toContain('no operator is installed');
  await expect(cluster.sh('convoy uninstall --delete-workloads --yes')).rejects.toThrow('needs the operator');
  // A tenant tries to block the removal, and to forge a line of the plan.
  const metadata = { namespace: 'shop', finalizers: ['example.com/hold'] };
  const labels = { 'convoy.kumodo.io/operator-namespace': 'convoy-system' };
  const role = (name: string) => ({
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'Role',
    metadata: { ...metadata, name, labels },
  });
  await cluster.apply([
    role('convoy-\u001b[2K'),
    role('mine'),
    { apiVersion: API_VERSION, kind: 'HealthRuleSet', metadata: { ...metadata, name: 'held' }, spec: { rules: [] } },
  ]);
  expect(await cluster.sh(convoyUninstall)).not.toContain('\u001b');
  expect(await cluster.sh('kubectl -n shop get role mine -o jsonpath={.metadata.deletionTimestamp}')).toBe('');
  await cluster.admin.patch({ type: ROLES, namespace: 'shop', name: 'convoy-\u001b[2K' }, 'merge', {
    metadata: { finalizers: null },
  });
  await expect.poll(() => convoyObjects(cluster)).toEqual(EMPTY_NAMESPACE);
  expect(await snapshot()).toEqual(running);
});

it('`convoy uninstall --delete-workloads` deletes the objects of Releases, including adopted ones', async () => {
  await cluster.sh(guide('Install with kubectl')[0]);
  await cluster.apply([release('app-1', { inline: { objects: [configMap('app-1')] } })]);
  await cluster.sh(
    'kubectl -n shop wait release/app-1 --for=condition=Ready --timeout=2m',
    'convoy uninstall --delete-workloads --yes',
  );
  await expect.poll(() => convoyObjects(cluster)).toEqual(EMPTY_NAMESPACE);
  const { 'ConfigMap shop/app-1': deleted, ...others } = running.workloads;
  expect([deleted, await workloads(cluster)]).toEqual([expect.any(String), others]);
});
