import { asInteger, asList, asTime, field, refOf } from '../object/fields.ts';
import type { KubernetesObject } from '../object/kubernetes-object.ts';
import { isTerminating } from '../object/metadata.ts';
import type { ObjectIndex } from '../object/object-index.ts';
import { isHealthyPod, ownedPods } from './cause.ts';
import { preambleFailure } from './preamble.ts';

/** Kinds that can lose a replica without a change of any condition. */
const REPLICATED = [
  'apps/Deployment',
  'apps/ReplicaSet',
  'apps/StatefulSet',
  'apps/DaemonSet',
  '/ReplicationController',
];

/**
 * Returns the time (Unix ms) since which an unhealthy object has been failing, according to its timestamps or those of
 * its Pods in the index. Returns undefined if they don't show it: an old object may have changed a second ago.
 */
export function failureStartOf(object: KubernetesObject, index: ObjectIndex): number | undefined {
  if (isTerminating(object)) return asTime(field(object['metadata'], 'deletionTimestamp'));
  const conditions = asList(field(object['status'], 'conditions'));
  const generation = asInteger(field(object['metadata'], 'generation')) ?? 1n;
  const isCurrent = (condition: unknown): boolean => asInteger(field(condition, 'observedGeneration')) === generation;
  if (preambleFailure(object)?.reason === 'StaleStatus' && !conditions.some(isCurrent)) return undefined;

  const { group, kind } = refOf(object);
  const observed = field(object['status'], 'observedGeneration') !== undefined;
  if (observed && REPLICATED.includes(`${group}/${kind}`) && conditions.every(isSettled)) {
    const failing = ownedPods(object, index).filter((pod) => !isHealthyPod(pod) && !isReplaced(pod));
    const starts = failing.flatMap((pod) => failureStartOf(pod, index) ?? []);
    return starts.length === 0 ? undefined : Math.min(...starts);
  }
  if (conditions.length > 0 && conditions.every(isSettled)) return undefined;
  const changes = conditions.flatMap(changeTimes);
  if (changes.length > 0) return changes.reduce((a, b) => Math.max(a, b));
  return generation > 1n ? undefined : asTime(field(object['metadata'], 'creationTimestamp'));
}

/** Reports whether a condition records a success, so that its time isn't the start of a failure. */
function isSettled(condition: unknown): boolean {
  const type = field(condition, 'type');
  const isSuccess = type === 'Ready' || type === 'Available' || field(condition, 'reason') === 'NewReplicaSetAvailable';
  return isSuccess && field(condition, 'status') === 'True';
}

/** Reports whether a Pod no longer counts as a replica. An evicted Pod can remain for weeks. */
function isReplaced(pod: KubernetesObject): boolean {
  return field(pod['status'], 'phase') === 'Failed';
}

/** Returns the times of a condition. `Progressing` stays True across rollouts, which move only its lastUpdateTime. */
function changeTimes(condition: unknown): readonly number[] {
  const names = ['lastTransitionTime', ...(field(condition, 'type') === 'Progressing' ? ['lastUpdateTime'] : [])];
  return names.flatMap((name) => asTime(field(condition, name)) ?? []);
}
