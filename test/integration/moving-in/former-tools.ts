import { load, loadAll } from 'js-yaml';
import { asMap, fieldAt, type JsonMap, refOf } from '../../../src/core/object/fields.ts';
import type { KubernetesObject } from '../../../src/core/object/kubernetes-object.ts';
import { readMetadata } from '../../../src/core/object/metadata.ts';
import { guide, type User } from './user.ts';

/** Stands in for a tool: its resources, and the writes of its controller. */
export interface FormerTool {
  readonly guide: string;
  /** Resource of the object that the hand-over pauses. */
  readonly resource?: string;
  setUp(user: User): Promise<unknown>;
  sync(user: User): Promise<unknown>;
}

const KINDS = [
  ['argoproj.io', 'v1alpha1', 'Application', 'applications'],
  ['argoproj.io', 'v1alpha1', 'ApplicationSet', 'applicationsets'],
  ['source.toolkit.fluxcd.io', 'v1', 'GitRepository', 'gitrepositories'],
  ['kustomize.toolkit.fluxcd.io', 'v1', 'Kustomization', 'kustomizations'],
  ['helm.toolkit.fluxcd.io', 'v2', 'HelmRelease', 'helmreleases'],
] as const;

export const TOOL_CRDS = KINDS.map(([group, name, kind, plural]) => ({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: `${plural}.${group}` },
  spec: {
    group,
    scope: 'Namespaced',
    names: { kind, plural, singular: kind.toLowerCase() },
    versions: [
      {
        name,
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
      },
    ],
  },
}));

export function toolObject({ namespace }: User, kind: string, spec: JsonMap, metadata: JsonMap = {}): KubernetesObject {
  const apiVersion = KINDS.find((one) => one[2] === kind)
    ?.slice(0, 2)
    .join('/');
  return { apiVersion, kind, metadata: { name: 'web', namespace, ...metadata }, spec };
}

/** Reports whether the controller of Argo CD or Flux would delete the workloads along with this object. */
export function cascades(origin: KubernetesObject): boolean {
  return readMetadata(origin).finalizers.length > 0 && fieldAt(origin, 'spec', 'suspend') !== true;
}

function applyPlain(user: User, flags: string, tracking: (object: JsonMap) => JsonMap): Promise<string> {
  const items = loadAll(user.read('plain/workloads.yaml'))
    .map(asMap)
    .map((one) => ({ ...one, metadata: { ...asMap(one['metadata']), ...tracking(one) } }));
  user.write('tracked.json', JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  return user.sh(`kubectl apply -n shop -f tracked.json ${flags}`);
}

export function applicationSpec({ url, namespace }: User): JsonMap {
  return {
    project: 'default',
    source: { repoURL: url, targetRevision: 'main', path: 'plain' },
    destination: { server: 'https://kubernetes.default.svc', namespace },
    syncPolicy: { automated: { prune: true, selfHeal: true } },
  };
}

export const ARGO: FormerTool = {
  guide: 'argocd',
  resource: 'applications',
  setUp: (user) =>
    user.apply([
      toolObject(user, 'Application', applicationSpec(user), {
        finalizers: ['resources-finalizer.argocd.argoproj.io'],
      }),
    ]),
  sync: (user) =>
    applyPlain(user, '--field-manager argocd-controller', (one) => ({
      labels: { 'app.kubernetes.io/instance': 'web' },
      annotations: {
        'argocd.argoproj.io/tracking-id': `web:${refOf(one).group}/${refOf(one).kind}:${user.namespace}/web`,
      },
    })),
};

const sourceRef = { kind: 'GitRepository', name: 'web' };
const fluxLabels = (tool: string, name: string, namespace: string) => ({
  [`${tool}.toolkit.fluxcd.io/name`]: name,
  [`${tool}.toolkit.fluxcd.io/namespace`]: namespace,
});

function setUpFlux(user: User, kind: string, spec: JsonMap): Promise<unknown> {
  const metadata = {
    finalizers: ['finalizers.fluxcd.io'],
    labels: fluxLabels('kustomize', 'flux-system', 'flux-system'),
  };
  return user.apply([
    toolObject(user, 'GitRepository', { url: user.url, ref: { branch: 'main' }, interval: '1m', timeout: '60s' }),
    toolObject(user, kind, { interval: '10m', ...spec }, metadata),
  ]);
}

export const KUSTOMIZATION: FormerTool = {
  guide: 'flux',
  resource: 'kustomizations',
  setUp: (user) =>
    setUpFlux(user, 'Kustomization', {
      sourceRef,
      path: './plain',
      prune: true,
      force: false,
      targetNamespace: user.namespace,
      commonMetadata: { labels: { team: 'a' } },
    }),
  sync: (user) =>
    applyPlain(user, '--server-side --force-conflicts --field-manager kustomize-controller', () => ({
      labels: { team: 'a', ...fluxLabels('kustomize', 'web', user.namespace) },
    })),
};

export const HELM_RELEASE: FormerTool = {
  guide: 'flux',
  resource: 'helmreleases',
  setUp: (user) =>
    setUpFlux(user, 'HelmRelease', {
      chart: { spec: { chart: './store', version: '*', sourceRef } },
      values: { replicas: 2 },
    }),
  sync: (user) => {
    const labels = Object.entries(fluxLabels('helm', 'web', user.namespace)).map((pair) => pair.join('='));
    // Client-side apply, as in Helm 3. Helm's CLI has a fixed field manager.
    return user.sh(`helm upgrade --install web store -n shop --set replicas=2 --server-side=false
      kubectl label deploy,sts,svc,secret web -n shop --overwrite --field-manager helm-controller ${labels.join(' ')}`);
  },
};

/** Writes the Release of the Helm guide, for the chart in Git. */
export function writeHelmRelease({ write, url, namespace }: User, spec: JsonMap = {}): void {
  const text = String(guide('helm', 'yaml')[0])
    .replace('shop', namespace)
    .replace(/version: .*\n.*/, `repo: {git: {url: "${url}"}}`);
  const release = asMap(load(text));
  write('web.yaml', JSON.stringify({ ...release, spec: { ...asMap(release['spec']), ...spec } }));
}

export const HELM: FormerTool = {
  guide: 'helm',
  setUp: async (user) => writeHelmRelease(user),
  sync: (user) => user.sh('helm upgrade --install web store -n shop'),
};
