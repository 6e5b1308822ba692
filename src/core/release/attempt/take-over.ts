import type { Release } from '../../api/index.ts';
import { changedPaths } from '../../object/changed-paths.ts';
import type { JsonMap } from '../../object/fields.ts';
import type { KubernetesObject } from '../../object/kubernetes-object.ts';
import { readMetadata } from '../../object/metadata.ts';
import { plural, truncateList } from '../../object/text.ts';
import { ARGO_TRACKING_ID, HANDED_OVER, MANAGED_BY_LABEL, RELEASE_ID, RELEASE_LABEL, TAKE_OVER } from '../names.ts';
import { definedPath } from '../secret-values.ts';
import { failed, type Report } from './conditions.ts';

/**
 * Values of the take-over annotation:
 * - `Check`: reports whether the first attempt would change an object, and applies nothing
 * - `Unchanged`: starts it, without hooks, once it would change nothing
 * - `Upgrade`: starts it as an upgrade, whatever it changes
 */
export const TAKE_OVER_MODES: readonly string[] = ['Check', 'Unchanged', 'Upgrade'];

/** Reasons of the Ready condition before a take-over. */
export const TAKE_OVER_READY = 'TakeOverReady';
export const TAKE_OVER_BLOCKED = 'TakeOverBlocked';

/** Labels and annotations with which deployment tools track their objects. */
export const TRACKING_KEYS: ReadonlySet<string> = new Set([
  MANAGED_BY_LABEL,
  RELEASE_LABEL,
  RELEASE_ID,
  'app.kubernetes.io/instance',
  'argocd.argoproj.io/instance',
  ARGO_TRACKING_ID,
  'argocd.argoproj.io/installation-id',
  'kustomize.toolkit.fluxcd.io/name',
  'kustomize.toolkit.fluxcd.io/namespace',
  'helm.toolkit.fluxcd.io/name',
  'helm.toolkit.fluxcd.io/namespace',
  'meta.helm.sh/release-name',
  'meta.helm.sh/release-namespace',
  'kubectl.kubernetes.io/last-applied-configuration',
]);
/** Labels and annotations, in lower case, with which Flux doesn't update an object. */
const FLUX_EXEMPTIONS = [
  ['kustomize.toolkit.fluxcd.io/ssa', 'ifnotpresent'],
  ['kustomize.toolkit.fluxcd.io/ssa', 'ignore'],
  ['kustomize.toolkit.fluxcd.io/reconcile', 'disabled'],
] as const;
const MAX_LISTED_FIELDS = 3;
const MAX_LISTED_OBJECTS = 10;

/** Returns the take-over annotation, which applies only until the first attempt starts. */
export function takeOverMode({ metadata, status }: Pick<Release, 'metadata' | 'status'>): string | undefined {
  return status.lastAttempted === undefined
    ? (metadata.annotations[HANDED_OVER] ?? metadata.annotations[TAKE_OVER])
    : undefined;
}

/** Returns the label or annotation that keeps Flux from updating an object, if it has one. */
export function fluxExemption(object: KubernetesObject): string | undefined {
  const { labels, annotations } = readMetadata(object);
  return FLUX_EXEMPTIONS.find(([key, value]) =>
    [labels, annotations].some((map) => map[key]?.toLowerCase() === value),
  )?.[0];
}

/** Returns the part of an object that a take-over must not change. */
export function takeOverContent(object: KubernetesObject): JsonMap {
  const { status: _, ...content } = object;
  const { labels, annotations, finalizers } = readMetadata(object);
  const untracked = (map: JsonMap) =>
    Object.fromEntries(Object.entries(map).filter(([key]) => !TRACKING_KEYS.has(key)));
  return { ...content, metadata: { labels: untracked(labels), annotations: untracked(annotations), finalizers } };
}

/**
 * Names the fields in which two versions of an object differ, without their values. Returns '' if there are none.
 *
 * @param secretValues whether the keys of maps may contain Secret values
 */
export function changedFields(live: KubernetesObject, after: KubernetesObject, secretValues: boolean): string {
  const paths = changedPaths(takeOverContent(live), takeOverContent(after), '');
  const shown = truncateList([...new Set(secretValues ? paths.map(definedPath) : paths)], MAX_LISTED_FIELDS).join(', ');
  const restarts = live['apiVersion'] === 'apps/v1' && paths.some((path) => path.startsWith('.spec.template'));
  return restarts ? `${shown} (restarts its pods)` : shown;
}

/** Returns the report of a check, given one line for each object that can't be taken over unchanged. */
export function takeOverReport(obstacles: readonly string[], total: number): Report {
  if (obstacles.length > 0) {
    const hint =
      'make the Release match the cluster (see `convoy release diff --source`), or run `convoy import hand-over --allow-changes`';
    return failed(TAKE_OVER_BLOCKED, `${truncateList(obstacles, MAX_LISTED_OBJECTS).join('; ')}; ${hint}`);
  }
  const message = `${plural(total, 'object')} can be taken over unchanged; run \`convoy import hand-over\``;
  return { ready: { status: 'Unknown', reason: TAKE_OVER_READY, message }, reconciling: false, stalled: false };
}
