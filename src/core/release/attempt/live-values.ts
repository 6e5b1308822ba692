import { canonicalJson } from '../../object/canonical-json.ts';
import { asList, asMap, asString, field, isMap } from '../../object/fields.ts';
import type { KubernetesObject } from '../../object/kubernetes-object.ts';
import { PathTree } from '../path-tree.ts';
import { ownsAfterAdoption } from './adoption.ts';

export const REPLICAS = '/spec/replicas';

/** Reports whether an apply would overwrite or reset the live replicas. */
export function changesReplicas(rendered: KubernetesObject, live: KubernetesObject): boolean {
  return replicasDiffer(rendered, live) || dropsReplicas(rendered, live);
}

/** Reports whether the render sets other replicas than the live object has. */
export function replicasDiffer(rendered: KubernetesObject, live: KubernetesObject): boolean {
  const wanted = field(rendered['spec'], 'replicas');
  return wanted !== undefined && canonicalJson(wanted) !== canonicalJson(field(live['spec'], 'replicas'));
}

/** Reports whether the render omits replicas that convoy owns, so that an apply would reset them. */
export function dropsReplicas(rendered: KubernetesObject, live: KubernetesObject): boolean {
  return field(rendered['spec'], 'replicas') === undefined && ownsAfterAdoption(live, ['f:spec', 'f:replicas']);
}

/**
 * Returns the rendered object with the live values at `paths` (JSON pointers), dropping those that the live object
 * lacks. Other controllers set these fields, but omitting them from an apply would remove them where convoy is the sole
 * owner: a Deployment would scale down to one replica.
 */
export function withLiveValues(
  rendered: KubernetesObject,
  live: KubernetesObject | undefined,
  paths: readonly string[],
): KubernetesObject {
  if (live === undefined) return rendered;
  const keepsReplicas = paths.includes(REPLICAS) && dropsReplicas(rendered, live);
  const replicas = field(live['spec'], 'replicas');
  const start = keepsReplicas ? { ...rendered, spec: { ...asMap(rendered['spec']), replicas } } : rendered;
  return paths.length === 0 ? start : asMap(withLiveValue(start, live, new PathTree(paths.map(partsOf))));
}

function partsOf(pointer: string): readonly string[] {
  return pointer
    .split('/')
    .slice(1)
    .map((part) => part.replaceAll('~1', '/').replaceAll('~0', '~'));
}

function withLiveValue(rendered: unknown, live: unknown, paths: PathTree): unknown {
  if (paths.isEnd) return live;
  if (Array.isArray(rendered)) return withLiveItems(rendered, asList(live), paths);
  if (!isMap(rendered)) return rendered;
  const entries = Object.entries(rendered).map(([name, value]) => {
    const below = paths.children.get(name);
    return [name, below === undefined ? value : withLiveValue(value, field(live, name), below)] as const;
  });
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

/** Matches items by name if they have one: an injected container may have shifted the indexes. */
function withLiveItems(rendered: readonly unknown[], live: readonly unknown[], paths: PathTree): readonly unknown[] {
  const byName = Map.groupBy(live, (item) => field(item, 'name'));
  return rendered.map((item, index) => {
    const below = paths.children.get(String(index));
    if (below === undefined) return item;
    const name = asString(field(item, 'name'));
    return withLiveValue(item, name === '' ? live[index] : byName.get(name)?.[0], below);
  });
}

/** Reports whether a live or rendered autoscaler targets the object. */
export function isScaledBy(autoscaler: KubernetesObject, object: KubernetesObject): boolean {
  const target = field(autoscaler['spec'], 'scaleTargetRef');
  const [own, other] = [asMap(autoscaler['metadata']), asMap(object['metadata'])];
  return (
    field(target, 'kind') === object['kind'] &&
    field(target, 'name') === other['name'] &&
    asString(own['namespace']) === asString(other['namespace']) &&
    groupOf(field(target, 'apiVersion')) === groupOf(object['apiVersion'])
  );
}

function groupOf(apiVersion: unknown): string {
  const text = asString(apiVersion);
  return text.includes('/') ? text.slice(0, text.indexOf('/')) : '';
}
