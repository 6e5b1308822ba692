/** Adds each part of the chart to one installation, by the commands in the documentation. */
import { readFileSync } from 'node:fs';
import { get } from 'node:https';
import { text } from 'node:stream/consumers';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { grafanaDashboard } from '../../scripts/chart/grafana-dashboard.ts';
import { CHART } from '../../scripts/generate-chart.ts';
import { ServicesDemoSession } from '../../src/apps/demo/services-demo.ts';
import { nodeClock } from '../../src/apps/node-clock.ts';
import { API_VERSION } from '../../src/core/api/index.ts';
import { k0rdentCrds } from '../../src/sandbox/k0rdent/crds.ts';
import { kubeconfig } from '../../src/sandbox/kubeconfig.ts';
import { reportProvisioned, TEAM } from '../real-control-plane/installed-services.ts';
import { API_SERVER_IP, portOf } from './pod-process.ts';
import { convoyObjects, EMPTY_NAMESPACE, operatorMetrics } from './snapshots.ts';
import { commandsOf, startCluster, type TestCluster } from './test-cluster.ts';

const OPERATOR = 'system:serviceaccount:convoy-system:convoy';
/** Reached with `kubectl port-forward`, which the NetworkPolicy doesn't restrict. */
const ADMIN_PORT = '8001';
const UPGRADE = 'helm upgrade convoy deploy/chart --namespace convoy-system --wait';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster();
  await cluster.apply([
    crd('example.com', 'Widget'),
    crd('monitoring.coreos.com', 'PodMonitor'),
    crd('monitoring.coreos.com', 'PrometheusRule'),
  ]);
  await cluster.sh(
    ...commandsOf('install.md', 'Install with Helm'),
    ...commandsOf('install.md', 'Deploy the first Release'),
  );
});
afterAll(() => cluster?.stop());
afterEach(() => expect(cluster.kubelet.failures).toEqual([]));

function crd(group: string, kind: string) {
  const plural = `${kind.toLowerCase()}s`;
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const versions = [{ name: 'v1', served: true, storage: true, schema }];
  const spec = { group, names: { kind, plural }, scope: 'Namespaced', versions };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${group}` },
    spec,
  };
}

const read = (what: string, path: string) => cluster.sh(`kubectl get ${what} -o jsonpath='${path}'`);
const secret = async (name: string, key: string) =>
  atob(await read(`-n convoy-system secret ${name}`, `{.data.${key.replace('.', '\\.')}}`));
const ready = (namespace: string, name: string) =>
  read(`-n ${namespace} release.convoy.kumodo.io ${name}`, '{.status.conditions[?(@.type=="Ready")]}');
const operatorMay = async (request: string) =>
  (await cluster.sh(`kubectl auth can-i --as ${OPERATOR} ${request} || true`)).trim().endsWith('yes');
const pod = () => [...cluster.kubelet.ready].at(-1) ?? expect.unreachable('no pod is ready');

function applyRelease(namespace: string, name: string, spec: object): Promise<void> {
  const source = { inline: { objects: [{ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } }] } };
  return cluster.apply([
    { apiVersion: API_VERSION, kind: 'Release', metadata: { name, namespace }, spec: { source, ...spec } },
  ]);
}

describe('by default', () => {
  it.each([
    ['get pods --subresource=log -A', false],
    ['get secrets -A', true],
    ['create secrets -n convoy-system', true],
    ['impersonate serviceaccounts/deployer -n shop', true],
    ['impersonate serviceaccounts/default -n shop', false],
    ['impersonate groups/system:masters', false],
    ['get pods --subresource=exec -n shop', false],
    ['get nodes --subresource=proxy', false],
    ['create secrets -n shop', false],
    ['create serviceaccounts --subresource=token -n convoy-system', false],
    ['patch deployments -n convoy-system', false],
    ['create pods -n convoy-system', false],
    ['watch widgets.example.com -A', false],
  ])('the operator may %s: %s', async (request, expected) => {
    expect(await operatorMay(request)).toBe(expected);
  });

  it.each([
    '-n convoy-system patch secret sh.helm.release.v1.convoy.v1 -p \'{"data": {"release": ""}}\'',
    '-n convoy-system delete secret sh.helm.release.v1.convoy.v1',
    '-n convoy-system create secret generic sh.helm.release.v1.convoy.v2 --type convoy.kumodo.io/render',
    '-n convoy-system create secret generic convoy-render-a',
    'patch apiservice v1alpha1.subresources.convoy.kumodo.io -p \'{"spec": {"service": {"name": "other"}}}\'',
  ])('the admission policy refuses the operator: kubectl %s', async (request) => {
    await expect(cluster.sh(`kubectl --as ${OPERATOR} ${request}`)).rejects.toThrow(/denied request: convoy may/);
  });

  it('a Release in a new namespace reports the commands that make it work', async () => {
    await cluster.sh('kubectl create namespace bank');
    await applyRelease('bank', 'first', {});
    await expect.poll(() => ready('bank', 'first')).toContain('create serviceaccount');
    await cluster.sh(
      /`(.*)`/.exec(JSON.parse(await ready('bank', 'first')).message)?.[1],
      'convoy release sync first -n bank --wait',
    );
  });

  it('a Release cannot use another ServiceAccount, and reports the value that allows it', async () => {
    await cluster.sh('convoy install --tenant shop --default-service-account admin | kubectl apply -f -');
    await applyRelease('shop', 'as-admin', { serviceAccountName: 'admin' });
    await expect.poll(() => ready('shop', 'as-admin')).toContain('rbac.impersonate');
  });

  it('`convoy doctor` names a resource that the operator cannot read', async () => {
    await cluster.sh(
      'kubectl -n shop create role widgets --verb="*" --resource=widgets.example.com',
      'kubectl -n shop create rolebinding widgets --role=widgets --serviceaccount=shop:deployer',
    );
    await applyRelease('shop', 'widget', {
      source: { inline: { objects: [{ apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name: 'a' } }] } },
    });
    await expect.poll(() => cluster.sh('convoy doctor -A')).toContain('add widgets.example.com to rbac.read');
  });

  it('a cluster that a Release has never reached is unreachable in the metrics', async () => {
    const value = kubeconfig({ ...cluster.plane, url: `https://${API_SERVER_IP}:1` });
    await cluster.apply([
      { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'gone', namespace: 'shop' }, stringData: { value } },
    ]);
    await applyRelease('shop', 'remote', { target: { kubeConfig: { secretRef: { name: 'gone' } } } });
    await expect.poll(() => operatorMetrics(cluster)).toContain('convoy_cluster_reachable{cluster="shop/gone"} 0');
  });

  it('the operator restores a deleted rule set, and keeps an edited one', async () => {
    await cluster.sh(`kubectl patch ghrs batch --type merge -p '{"spec": {"rules": []}}'`, 'kubectl delete ghrs apps');
    await expect.poll(() => cluster.sh('kubectl get ghrs -o name')).toContain('/apps');
    expect(cluster.kubelet.log).toContainEqual(expect.objectContaining({ name: 'batch', level: 40 }));
    expect(await read('ghrs batch', '{.spec.rules}')).toBe('[]');
    await cluster.sh('kubectl delete ghrs batch');
  });
});

describe('with rbac values', () => {
  beforeAll(async () => {
    await cluster.sh(
      `${UPGRADE} --set replicas=1 --set 'rbac.namespaces={shop}' --set 'rbac.impersonate={admin}' --set 'rbac.read={widgets.example.com}'`,
    );
  });

  it('grants the listed ServiceAccounts and resources', async () => {
    await cluster.sh('convoy release sync as-admin -n shop --wait');
    expect(await cluster.sh('convoy doctor -A')).not.toContain('rbac.read');
  });

  it('follows a ConfigMap in a listed namespace', async () => {
    const manifest = (value: string) =>
      cluster.apply([
        {
          apiVersion: 'v1',
          kind: 'ConfigMap',
          metadata: { name: 'source', namespace: 'shop' },
          data: {
            'all.yaml': JSON.stringify({
              apiVersion: 'v1',
              kind: 'ConfigMap',
              metadata: { name: 'copy' },
              data: { value },
            }),
          },
        },
      ]);
    await manifest('one');
    await applyRelease('shop', 'copy', { source: { configMap: { name: 'source' } } });
    await expect.poll(() => read('-n shop configmap copy --ignore-not-found', '{.data.value}')).toBe('one');
    await manifest('two');
    await expect.poll(() => read('-n shop configmap copy', '{.data.value}')).toBe('two');
  });

  it('refuses everything in another namespace, and the Release reports that', async () => {
    const requests = ['get secrets -n bank', 'list configmaps -n bank', 'impersonate serviceaccounts/deployer -n bank'];
    expect(await Promise.all(requests.map(operatorMay))).toEqual([false, false, false]);
    await applyRelease('bank', 'inline', {});
    await applyRelease('bank', 'referenced', { source: { configMap: { name: 'source' } } });
    for (const name of ['inline', 'referenced'])
      await expect.poll(() => ready('bank', name)).toContain('rbac.namespaces');
  });
});

describe('with k0rdent, recovery and monitoring', () => {
  let demo: ServicesDemoSession;

  beforeAll(async () => {
    const { admin, plane, sh, apply } = cluster;
    const volume = { capacity: { storage: '1Gi' }, accessModes: ['ReadWriteOnce'], hostPath: { path: '/unused' } };
    await apply([
      ...k0rdentCrds(),
      { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'data' }, spec: volume },
    ]);
    await sh(
      `for name in ${TEAM} apps kcm-system projectsveltos; do kubectl create namespace $name; done`,
      'kubectl -n projectsveltos create deployment addon-controller --image=sveltos',
    );
    // The child cluster is this cluster.
    const child = kubeconfig({ ...plane, url: `https://${API_SERVER_IP}` });
    demo = new ServicesDemoSession(
      { cluster: admin, clock: nodeClock, namespace: TEAM, kubeconfig: child, print: () => {} },
      new AbortController().signal,
    );
    await demo.prepare();
    await sh(
      'kubectl delete statemanagementprovider convoy',
      `kubectl apply --dry-run=server -f <(awk 'BEGIN { RS = "---\\n"; ORS = RS } /kind: (ServiceTemplate|MultiClusterService)/' examples/k0rdent/convoy.yaml)`,
      // k0rdent's own controllers don't run here, so convoy plans the services.
      `${commandsOf('install.md', 'Add k0rdent services')[0]} --set k0rdent.plan=true --set rbac.namespaces=null`,
      ...commandsOf('install.md', 'Add the recovery engine'),
      ...commandsOf('monitoring.md', 'Monitor convoy'),
    );
  });

  it("verifies a ServiceSet of the chart's provider", async () => {
    await demo.setVersions('1.0.0', '5.0.0');
    await reportProvisioned(cluster.admin, 'prod');
    await expect
      .poll(() => read(`-n ${TEAM} serviceset prod`, '{.status.services[?(@.name=="web")].state}'))
      .toBe('Deployed');
  });

  it('answers a webhook on the Service, and remembers it after a restart', async () => {
    const address = `http://${await read('-n convoy-system service convoy-recovery', '{.spec.clusterIP}')}:8000`;
    const headers = {
      authorization: `Bearer ${await secret('convoy-recovery', 'AUTH_TOKEN')}`,
      'content-type': 'application/json',
      connection: 'close',
    };
    const body = JSON.stringify({
      deployment_id: 'd1',
      namespace: 'shop',
      app_name: 'podinfo',
      version: '6.7',
      status: 'success',
    });
    expect((await fetch(`${address}/webhook/deployment`, { method: 'POST', headers, body })).status).toBe(200);
    await cluster.sh(
      'kubectl -n convoy-system rollout restart deployment/convoy',
      'kubectl -n convoy-system rollout status deployment/convoy',
    );
    expect(await (await fetch(`${address}/deployment/d1`, { headers })).json()).toMatchObject({ status: 'success' });
  });

  it('the NetworkPolicy has the ports that the pod opens to others, except the admin API', async () => {
    const sockets = await cluster.sh(
      `ip netns exec ${pod().pod.metadata.name} ss --listening --tcp --udp --numeric --no-header`,
    );
    const open = [...sockets.matchAll(/(\S+):(\d+) /g)]
      .filter(([, host]) => host !== '127.0.0.1')
      .map(([, , port]) => port);
    const allowed = await read('-n convoy-system networkpolicy convoy', '{.spec.ingress[*].ports[*].port}');
    expect(open.sort()).toEqual([...allowed.split(' '), ADMIN_PORT].sort());
  });

  it('a scrape as the PodMonitor describes it has every metric of the dashboard and the alerts', async () => {
    const { port, tlsConfig, authorization } = JSON.parse(
      await read('-n convoy-system podmonitor convoy', '{.spec.podMetricsEndpoints[0]}'),
    );
    const ca = await secret(tlsConfig.ca.secret.name, tlsConfig.ca.secret.key);
    const scrape = (headers: Record<string, string>) =>
      new Promise<string>((resolve, reject) => {
        const options = {
          host: pod().ip,
          port: portOf(pod().pod, port),
          path: '/metrics',
          servername: tlsConfig.serverName,
          ca,
          headers,
        };
        get(options, (response) => resolve(text(response))).on('error', reject);
      });
    expect(await scrape({})).not.toContain('convoy_');
    const metrics = await scrape({
      authorization: `Bearer ${await secret(authorization.credentials.name, authorization.credentials.key)}`,
    });
    const queries = JSON.stringify(grafanaDashboard()) + readFileSync(`${CHART}/files/alerts.yaml`, 'utf8');
    const used = new Set(
      queries.match(/\b(convoy|process|nodejs)_\w+/g)?.map((name) => name.replace(/_(bucket|count)$/, '')),
    );
    expect(used.size).toBeGreaterThan(15);
    expect([...used].filter((name) => !metrics.includes(`# TYPE ${name} `))).toEqual([]);
  });

  it("`convoy uninstall` removes all of it, except the user's Secret and the provider", async () => {
    expect(await cluster.sh('convoy uninstall --yes', 'helm uninstall convoy --namespace convoy-system')).toContain(
      'StateManagementProvider convoy has convoy as its adapter',
    );
    const kept = ['Secret convoy-system/convoy-recovery', 'StateManagementProvider convoy'];
    await expect.poll(() => convoyObjects(cluster)).toEqual([...EMPTY_NAMESPACE, ...kept].sort());
  });
});
