import { displayName } from '../object/display-name.ts';
import { asList, asMap, asString, field, fieldAt, type JsonMap, parseJsonMap, refOf } from '../object/fields.ts';
import type { KubernetesObject } from '../object/kubernetes-object.ts';
import { isTerminating, readMetadata } from '../object/metadata.ts';
import { HAND_OVER_TO, IMPORTED_FROM, PAUSED_SETTINGS } from '../release/names.ts';

export const ARGO_GROUP = 'argoproj.io';
export const KUSTOMIZE_GROUP = 'kustomize.toolkit.fluxcd.io';
export const HELM_GROUP = 'helm.toolkit.fluxcd.io';

const GROUPS = { Application: ARGO_GROUP, Kustomization: KUSTOMIZE_GROUP, HelmRelease: HELM_GROUP };
const SKIP_RECONCILE = 'argocd.argoproj.io/skip-reconcile';
/** Keeps a parent Kustomization from reverting the pause. */
const FLUX_RECONCILE = `${KUSTOMIZE_GROUP}/reconcile`;
/** Finalizers with which Argo CD deletes the objects of an Application and runs its deletion hooks. */
const ARGO_FINALIZER = /finalizer\.argocd\.argoproj\.io(\/|$)/;

/** The Application, Kustomization or HelmRelease that a Release replaces. */
export type Origin = Readonly<Record<'group' | 'kind' | 'namespace' | 'name', string>>;

/** Parses the imported-from annotation. Returns undefined if it is missing. */
export function originOf(annotations: Readonly<Record<string, string>>): Origin | 'invalid' | undefined {
  const text = annotations[IMPORTED_FROM];
  if (text === undefined) return undefined;
  const [, kind = '', namespace = '', name = ''] = /^(\w+)\/([a-z0-9-]+)\/([a-z0-9][a-z0-9.-]*)$/.exec(text) ?? [];
  const group = asString(field(GROUPS, kind));
  return group === '' ? 'invalid' : { group, kind, namespace, name };
}

/** Reports whether a Release in `namespace` may replace the origin. A tenant can name any object as its origin. */
export function isReplaceableFrom(origin: KubernetesObject, namespace: string): boolean {
  const metadata = readMetadata(origin);
  const target = fieldAt(origin, 'spec', 'destination', 'namespace') ?? fieldAt(origin, 'spec', 'targetNamespace');
  return [metadata.namespace, target, metadata.annotations[HAND_OVER_TO]].includes(namespace);
}

/** Returns the origin with settings under which its controller neither applies nor deletes objects. */
export function paused(origin: KubernetesObject): KubernetesObject {
  const { annotations, finalizers, labels } = readMetadata(origin);
  const isArgo = origin['kind'] === 'Application';
  const before = {
    finalizers: finalizers.filter((one) => ARGO_FINALIZER.test(one)),
    automated: fieldAt(origin, 'spec', 'syncPolicy', 'automated'),
    suspend: fieldAt(origin, 'spec', 'suspend'),
    [SKIP_RECONCILE]: annotations[SKIP_RECONCILE],
    [FLUX_RECONCILE]: annotations[FLUX_RECONCILE],
  };
  return withSettings(origin, {
    suspend: true,
    [SKIP_RECONCILE]: isArgo ? 'true' : undefined,
    [FLUX_RECONCILE]: `${KUSTOMIZE_GROUP}/name` in labels ? 'disabled' : annotations[FLUX_RECONCILE],
    [PAUSED_SETTINGS]: annotations[PAUSED_SETTINGS] ?? JSON.stringify(before),
  });
}

/** Returns the origin as it was before `paused`. */
export function resumed(origin: KubernetesObject): KubernetesObject {
  const saved = readMetadata(origin).annotations[PAUSED_SETTINGS];
  return saved === undefined ? origin : withSettings(origin, parseJsonMap(saved));
}

function withSettings(origin: KubernetesObject, settings: JsonMap): KubernetesObject {
  const { annotations, finalizers } = readMetadata(origin);
  const spec = asMap(origin['spec']);
  const { automated, suspend } = settings;
  const marks = [SKIP_RECONCILE, FLUX_RECONCILE, PAUSED_SETTINGS].map((name) => [name, settings[name]]);
  const syncPolicy = (spec['syncPolicy'] ?? automated) && { ...asMap(spec['syncPolicy']), automated };
  return {
    ...origin,
    metadata: {
      ...asMap(origin['metadata']),
      annotations: { ...annotations, ...Object.fromEntries(marks) },
      finalizers: [...finalizers.filter((one) => !ARGO_FINALIZER.test(one)), ...asList(settings['finalizers'])],
    },
    spec: { ...spec, ...(origin['kind'] === 'Application' ? { syncPolicy } : { suspend }) },
  };
}

/** Returns the name of the ApplicationSet that generates an Application, or ''. */
export function applicationSetOf(application: KubernetesObject): string {
  const owners = asList(fieldAt(application, 'metadata', 'ownerReferences'));
  return asString(
    field(
      owners.find((one) => field(one, 'kind') === 'ApplicationSet'),
      'name',
    ),
  );
}

/** Returns why pausing the origin wouldn't stop its controller, given the Applications that could be its parent. */
export function pauseObstacle(
  origin: KubernetesObject,
  applications: readonly KubernetesObject[],
): { readonly reason: string; readonly hint: string } | undefined {
  const ref = refOf(origin);
  const name = displayName(ref);
  const set = applicationSetOf(origin);
  if (set !== '') {
    // With `deletionOrder: Reverse`, Argo CD deletes the Applications itself, whatever the propagation policy.
    const hint = `save it, remove any spec.strategy.deletionOrder, and run \`kubectl delete applicationset ${set} -n ${ref.namespace} --cascade=orphan\``;
    return { reason: `ApplicationSet ${set} would resume ${name}`, hint };
  }
  const parent = applications.find((one) => revertsChanges(one, origin));
  if (parent !== undefined) {
    return {
      reason: `${displayName(refOf(parent))} would resume ${name}`,
      hint: 'remove spec.syncPolicy.automated from that parent',
    };
  }
  if (isTerminating(origin)) return { reason: `${name} is being deleted`, hint: 'wait until it is gone' };
  return isSyncing(origin) ? { reason: `${name} is syncing`, hint: 'wait until it has finished' } : undefined;
}

function revertsChanges(parent: KubernetesObject, child: KubernetesObject): boolean {
  const automated = fieldAt(parent, 'spec', 'syncPolicy', 'automated');
  if (automated == null || field(automated, 'enabled') === false) return false;
  if (readMetadata(parent).uid === readMetadata(child).uid) return false;
  const ref = refOf(child);
  return asList(fieldAt(parent, 'status', 'resources')).some((one) =>
    ['kind', 'namespace', 'name'].every((key) => field(one, key) === field(ref, key)),
  );
}

function isSyncing(origin: KubernetesObject): boolean {
  if (fieldAt(origin, 'spec', 'suspend') === true) return false;
  const isReconciling = (one: unknown) =>
    field(one, 'type') === 'Reconciling' && field(one, 'reason') === 'Progressing';
  return origin['operation'] != null || asList(fieldAt(origin, 'status', 'conditions')).some(isReconciling);
}
