import { asMap, asString, field } from '../object/fields.ts';
import type { KubernetesObject } from '../object/kubernetes-object.ts';
import { readMetadata } from '../object/metadata.ts';
import type { Policy } from './policy.ts';
import type { RollbackPlan } from './recovery.ts';
import { newestFirst } from './target.ts';
import {
  imageOf,
  STANDARD_VERSION_LABEL,
  TEMPLATE_HASH_LABEL,
  templateOf,
  VERSION_LABEL,
  type Workload,
} from './workload.ts';

const IGNORED = [
  ...[VERSION_LABEL, STANDARD_VERSION_LABEL, TEMPLATE_HASH_LABEL].map((label) => `.metadata.labels.${label}`),
  '.metadata.annotations.kubectl.kubernetes.io/restartedAt',
];

/**
 * Returns the paths in the pod template that differ from the target's ReplicaSet and that the rollback won't restore; none if that
 * ReplicaSet is gone. Values are never returned: they may be secrets.
 */
export function templateDrift(
  { deployment, replicaSets }: Workload,
  { container, from, to }: Pick<RollbackPlan, 'container' | 'from' | 'to'>,
  policy: Policy,
): readonly string[] {
  const previous = newestFirst(replicaSets).find(
    (one) => imageOf(one, container)?.split('@')[0] === to.image.split('@')[0],
  );
  if (previous === undefined) return [];
  const [now, then] = [leavesOf(deployment), leavesOf(previous)];
  const isRestored = (path: string): boolean =>
    path === `.spec.containers[${container}].image` ||
    (policy.initContainers === 'same-image' && path.startsWith('.spec.initContainers') && now.get(path) === from.image);
  return [...new Set([...now.keys(), ...then.keys()])]
    .filter((path) => now.get(path) !== then.get(path) && !IGNORED.includes(path) && !isRestored(path))
    .filter((path) => !policy.driftIgnoreEnv.some((name) => path.includes(`.env[${name}]`)))
    .map((path) => path.slice(1));
}

function leavesOf(owner: KubernetesObject): ReadonlyMap<string, unknown> {
  const template = templateOf(owner);
  const { labels, annotations } = readMetadata(template);
  return new Map(flatten({ metadata: { labels, annotations }, spec: template['spec'] }, ''));
}

/** Yields each scalar with its path. List items go by their name if they have one. */
function* flatten(value: unknown, path: string): Generator<[string, unknown]> {
  if (Array.isArray(value)) {
    for (const [index, item] of value.entries())
      yield* flatten(item, `${path}[${asString(field(item, 'name')) || index}]`);
  } else if (typeof value === 'object') {
    for (const [key, item] of Object.entries(asMap(value))) yield* flatten(item, `${path}.${key}`);
  } else {
    yield [path, value];
  }
}
