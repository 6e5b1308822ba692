import { asInteger, asList, asMap, asString, field, type JsonMap } from '../object/fields.ts';
import type { KubernetesObject } from '../object/kubernetes-object.ts';
import { eventTime, type ObjectIndex } from '../object/object-index.ts';
import { MAX_CAUSE_BYTES, truncateMessage } from './message.ts';
import type { Verdict } from './verdict.ts';

/** Owner references are followed this deep: a custom resource → Deployment → ReplicaSet → Pod. */
const MAX_DEPTH = 4;
/** Maximum number of Pods checked per workload: one failing Pod is enough for a cause. */
const MAX_PODS = 500;
/** Maximum number of descendants per workload: owner references in untrusted input can form any graph. */
const MAX_OBJECTS = 2000;

/**
 * Returns why an object is unhealthy, in at most 200 bytes, or undefined if no cause is found. Uses the worst container
 * state among the Pods of its current revision, or else the newest Warning Event about the object or a descendant.
 */
export function findCause(object: KubernetesObject, index: ObjectIndex): string | undefined {
  const text = object['kind'] === 'Pod' ? causeOfPod(object, index) : causeOfWorkload(object, index);
  return text === undefined ? undefined : truncateMessage(text, MAX_CAUSE_BYTES);
}

/** Returns the Pods of an object's current revision, or the object itself if it is a Pod. */
export function ownedPods(object: KubernetesObject, index: ObjectIndex): readonly KubernetesObject[] {
  if (object['kind'] === 'Pod') return [object];
  return below(object, index).pods;
}

/** Returns the cause that a Pod's own status shows, for a Pod that no rule describes. */
export function podStatusCause(pod: KubernetesObject): string | undefined {
  const text = podProblem(pod)?.text;
  // The bare phase explains nothing.
  return text === undefined || text === 'Failed' ? undefined : truncateMessage(text, MAX_CAUSE_BYTES);
}

function causeOfWorkload(object: KubernetesObject, index: ObjectIndex): string | undefined {
  const { pods, seen } = below(object, index);
  return worstPodState(pods) ?? warningOf([...seen], index);
}

/** Returns the Pods that an object owns transitively, and all visited objects, starting with the object itself. */
function below(
  object: KubernetesObject,
  index: ObjectIndex,
): { readonly pods: readonly KubernetesObject[]; readonly seen: ReadonlySet<KubernetesObject> } {
  const pods: KubernetesObject[] = [];
  const seen = new Set([object]);
  collectPods(object, { index, pods, seen }, 1);
  return { pods, seen };
}

/** Returns an earlier exit or a Warning Event. The Pod's own message already reports its container states. */
function causeOfPod(pod: KubernetesObject, index: ObjectIndex): string | undefined {
  const problem = podProblem(pod);
  if (problem === undefined) return warningOf([pod], index);
  return problem.priority === PRIORITY.restarted ? problem.text : undefined;
}

interface PodSearch {
  readonly index: ObjectIndex;
  readonly pods: KubernetesObject[];
  readonly seen: Set<KubernetesObject>;
}

function collectPods(owner: KubernetesObject, search: PodSearch, level: number): void {
  const { index, pods, seen } = search;
  for (const child of ofCurrentRevision(owner, index.ownedBy(owner))) {
    if (pods.length >= MAX_PODS || seen.size >= MAX_OBJECTS) return;
    // Owner references in a file can form a cycle.
    if (seen.has(child)) continue;
    seen.add(child);
    if (child['kind'] === 'Pod') pods.push(child);
    else if (level < MAX_DEPTH) collectPods(child, search, level + 1);
  }
}

const REVISION = 'deployment.kubernetes.io/revision';

/** Returns the children of the current revision. Older ones are being replaced and explain nothing. */
function ofCurrentRevision(
  owner: KubernetesObject,
  children: readonly KubernetesObject[],
): readonly KubernetesObject[] {
  switch (owner['kind']) {
    case 'Deployment': {
      const revisionOf = (object: KubernetesObject): number =>
        Number(asInteger(field(field(object['metadata'], 'annotations'), REVISION)) ?? 0n);
      const newest = children.reduce((max, child) => Math.max(max, revisionOf(child)), 0);
      return children.filter((child) => revisionOf(child) === newest);
    }
    case 'StatefulSet': {
      const revision = field(owner['status'], 'updateRevision');
      const current = children.filter((child) => field(labelsOf(child), 'controller-revision-hash') === revision);
      return current.length > 0 ? current : children;
    }
    case 'DaemonSet': {
      const generation = String(field(owner['metadata'], 'generation'));
      const current = children.filter((child) => field(labelsOf(child), 'pod-template-generation') === generation);
      return current.length > 0 ? current : children;
    }
    default:
      return children;
  }
}

function labelsOf(object: KubernetesObject): JsonMap {
  return asMap(field(object['metadata'], 'labels'));
}

const PRIORITY = {
  /** A container can't start, as in CrashLoopBackOff or ImagePullBackOff. */
  cannotStart: 3,
  /** A container or the Pod has failed, or the Pod can't be scheduled. */
  failed: 2,
  /** A container was restarted after an error and isn't ready yet. */
  restarted: 1,
} as const;

/** A candidate cause. The one with the highest priority is reported. */
interface PodProblem {
  readonly priority: number;
  readonly text: string;
}

function worstPodState(pods: readonly KubernetesObject[]): string | undefined {
  let worst: PodProblem | undefined;
  for (const pod of pods) {
    const problem = podProblem(pod);
    if (problem === undefined || (worst !== undefined && problem.priority <= worst.priority)) continue;
    worst = { priority: problem.priority, text: `pod ${asString(field(pod['metadata'], 'name'))} ${problem.text}` };
  }
  return worst?.text;
}

function podProblem(pod: KubernetesObject): PodProblem | undefined {
  const status = asMap(pod['status']);
  const containers = [...asList(status['initContainerStatuses']), ...asList(status['containerStatuses'])];
  let worst: PodProblem | undefined;
  for (const container of containers) {
    const problem = containerProblem(container);
    if (problem !== undefined && (worst === undefined || problem.priority > worst.priority)) worst = problem;
  }
  worst ??= phaseProblem(status);
  return worst;
}

/** Waiting states that every container passes through. */
const NORMAL_WAITING_REASONS = ['ContainerCreating', 'PodInitializing'];

function containerProblem(container: unknown): PodProblem | undefined {
  const waiting = field(field(container, 'state'), 'waiting');
  const last = field(field(container, 'lastState'), 'terminated');
  const reason = asString(field(waiting, 'reason'));
  if (reason !== '' && !NORMAL_WAITING_REASONS.includes(reason)) {
    // The kubelet's CrashLoopBackOff message only gives the delay; the last exit is more useful.
    const detail = reason === 'CrashLoopBackOff' ? exitText(last) : asString(field(waiting, 'message'));
    return { priority: PRIORITY.cannotStart, text: detail === '' ? reason : `${reason}: ${detail}` };
  }
  const terminated = field(field(container, 'state'), 'terminated');
  const code = asInteger(field(terminated, 'exitCode'));
  if (code !== undefined && code !== 0n) return { priority: PRIORITY.failed, text: exitText(terminated) };
  const lastCode = asInteger(field(last, 'exitCode'));
  if (lastCode !== undefined && lastCode !== 0n && field(container, 'ready') === false) {
    return { priority: PRIORITY.restarted, text: `restarted after ${exitText(last)}` };
  }
  return undefined;
}

/** Returns text like `exit code 137 (OOMKilled)`, followed by the termination message, if any. */
function exitText(terminated: unknown): string {
  const code = asInteger(field(terminated, 'exitCode'));
  if (code === undefined) return '';
  const reason = asString(field(terminated, 'reason'));
  const message = asString(field(terminated, 'message'));
  const named = reason === '' || reason === 'Error' || reason === 'Completed' ? '' : ` (${reason})`;
  return `exit code ${code}${named}${message === '' ? '' : `: ${message}`}`;
}

function phaseProblem(status: JsonMap): PodProblem | undefined {
  if (status['phase'] === 'Failed') {
    const reason = asString(status['reason']) || 'Failed';
    const message = asString(status['message']);
    return { priority: PRIORITY.failed, text: message === '' ? reason : `${reason}: ${message}` };
  }
  for (const condition of asList(status['conditions'])) {
    if (field(condition, 'type') === 'PodScheduled' && field(condition, 'status') === 'False') {
      const reason = asString(field(condition, 'reason')) || 'Unschedulable';
      const message = asString(field(condition, 'message'));
      return { priority: PRIORITY.failed, text: message === '' ? reason : `${reason}: ${message}` };
    }
  }
  return undefined;
}

/** Returns the newest Warning Event of an object or its descendants, ignoring healthy Pods. */
function warningOf([object, ...below]: readonly KubernetesObject[], index: ObjectIndex): string | undefined {
  let newest = object === undefined ? undefined : index.newestWarning(object);
  let about = '';
  for (const part of below) {
    const warning = isHealthyPod(part) ? undefined : index.newestWarning(part);
    if (warning === undefined || (newest !== undefined && eventTime(warning) < eventTime(newest))) continue;
    newest = warning;
    const kind = part['kind'] === 'Pod' ? 'pod' : asString(part['kind']);
    about = `${kind} ${asString(field(part['metadata'], 'name'))} `;
  }
  return newest === undefined ? undefined : `${about}${warningText(newest)}`;
}

/** Reports whether the object is a ready or succeeded Pod, whose earlier warnings no longer matter. */
export function isHealthyPod(object: KubernetesObject): boolean {
  if (object['kind'] !== 'Pod') return false;
  const status = asMap(object['status']);
  const isReady = (condition: unknown): boolean =>
    field(condition, 'type') === 'Ready' && field(condition, 'status') === 'True';
  return status['phase'] === 'Succeeded' || asList(status['conditions']).some(isReady);
}

function warningText(event: KubernetesObject): string {
  const text = asString(event['message']) || asString(event['note']);
  const reason = asString(event['reason']);
  if (reason === '') return text;
  return text === '' ? reason : `${reason}: ${text}`;
}

/** Appends the cause to a message, for an inventory entry or a table row. */
export function withCause(message: string, cause: string | undefined): string {
  if (cause === undefined || cause === '') return message;
  return truncateMessage(message === '' ? cause : `${message}: ${cause}`);
}

/** Reports whether a verdict needs a cause. Suspended and terminating objects don't. */
export function wantsCause({ state, reason }: Verdict): boolean {
  if (state !== 'Progressing' && state !== 'Degraded') return false;
  return reason !== 'Terminating' && reason !== 'Suspended';
}

/** Reports whether a message already contains the text after the colon of a cause (`FailedScheduling: 0/3 …`). */
export function containsCause(message: string, cause: string): boolean {
  const detail = cause
    .slice(cause.indexOf(': ') + 1)
    .replace(/…$/, '')
    .trim();
  return detail !== '' && message.includes(detail);
}
