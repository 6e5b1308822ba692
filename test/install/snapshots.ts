import { RELEASES } from '../../src/core/api/index.ts';
import { displayName } from '../../src/core/object/display-name.ts';
import { fieldAt } from '../../src/core/object/fields.ts';
import { readMetadata } from '../../src/core/object/metadata.ts';
import { RELEASE_LABEL } from '../../src/core/release/names.ts';
import type { Cluster, ListOptions } from '../../src/ports/cluster.ts';
import type { TestCluster } from './test-cluster.ts';

/** Returns the resourceVersions of the objects of every kind but Events, by display name. */
async function versions(
  admin: Cluster,
  namespace = '',
  options: ListOptions = {},
): Promise<Readonly<Record<string, string>>> {
  admin.discovery.invalidate();
  const types = (await admin.discovery.all()).filter(
    ({ verbs, kind, namespaced }) =>
      verbs.includes('list') && (namespace === '' || namespaced) && kind !== 'Event' && kind !== 'ComponentStatus',
  );
  const found: Record<string, string> = {};
  for (const type of types) {
    const { items } = await admin.list({ type, namespace }, { ...options, as: 'metadata' });
    for (const metadata of items.map(readMetadata))
      found[displayName({ kind: type.kind, ...metadata })] = metadata.resourceVersion;
  }
  return found;
}

/** Returns the resourceVersions of the objects that Releases have applied in the namespace shop. */
export function workloads({ admin }: TestCluster): Promise<Readonly<Record<string, string>>> {
  return versions(admin, 'shop', { labelSelector: RELEASE_LABEL });
}

/** Returns all objects that have "convoy" in their name or namespace. */
export async function convoyObjects({ admin }: TestCluster): Promise<readonly string[]> {
  return Object.keys(await versions(admin))
    .filter((name) => name.includes('convoy'))
    .sort();
}

/** What Kubernetes itself keeps in the operator's namespace. */
export const EMPTY_NAMESPACE = [
  'ConfigMap convoy-system/kube-root-ca.crt',
  'Namespace convoy-system',
  'ServiceAccount convoy-system/default',
];

/** Returns the last attempt of each Release. */
export async function attempts({ admin }: TestCluster): Promise<readonly unknown[]> {
  const { items } = await admin.list({ type: RELEASES, namespace: '' });
  return items.map((release) => fieldAt(release, 'status', 'lastAttempted'));
}

/** Returns how many applies of ConfigMaps the API server has handled, including those that changed nothing. */
export async function configMapApplies({ sh }: TestCluster): Promise<number> {
  const lines = (await sh('kubectl get --raw /metrics')).match(
    /^apiserver_request_total\{.*dry_run="".*resource="configmaps".*verb="APPLY".*$/gm,
  );
  return (lines ?? []).reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
}

/** Returns the metrics of all ready pods. They need no token inside a pod. */
export async function operatorMetrics({ kubelet, sh }: TestCluster): Promise<string> {
  const script = "fetch('http://127.0.0.1:8080/metrics').then((response) => response.text()).then(console.log)";
  const scrapes = [...kubelet.ready].map(({ pod }) => sh(`ip netns exec ${pod.metadata.name} node -e "${script}"`));
  return (await Promise.all(scrapes)).join('');
}
