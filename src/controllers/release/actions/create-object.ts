import { asMap } from '../../../core/object/fields.ts';
import type { KubernetesObject } from '../../../core/object/kubernetes-object.ts';
import { type RenderObject, withOwner } from '../../../core/release/index.ts';
import { ApiError } from '../../../ports/errors.ts';
import { pathOfRendered } from '../paths.ts';
import type { ReconcileContext } from '../reconcile-context.ts';
import { recordBaseline } from './baselines.ts';

/**
 * A resourceVersion that no object has: it is the revision of an empty etcd. An apply with it conflicts if the object
 * exists, and ignores it otherwise. A POST would also be atomic, but would make convoy the manager of every default.
 */
const ONLY_IF_ABSENT = '1';

/** Groups that kube-apiserver itself serves. An aggregated API or a CRD's webhook might mistake the precondition. */
const BUILT_IN_GROUPS = new Set([
  '',
  'apps',
  'autoscaling',
  'batch',
  'networking.k8s.io',
  'policy',
  'rbac.authorization.k8s.io',
]);

/** Returns a built-in object with the precondition that it doesn't exist, and any other object as it is. */
export function onlyIfAbsent({ ref }: RenderObject, object: KubernetesObject): KubernetesObject {
  if (!BUILT_IN_GROUPS.has(ref.group)) return object;
  return { ...object, metadata: { ...asMap(object['metadata']), resourceVersion: ONLY_IF_ABSENT } };
}

/**
 * Creates an object in one request, without reading it first. Returns undefined if it exists, is rejected or isn't
 * built in; `prepare` and `applyObject` handle all these cases.
 */
export async function tryCreate(
  context: ReconcileContext,
  rendered: RenderObject,
): Promise<KubernetesObject | undefined> {
  if (!BUILT_IN_GROUPS.has(rendered.ref.group)) return undefined;
  const object = onlyIfAbsent(rendered, withOwner(rendered.object, context.owner));
  try {
    const created = await context.apply(pathOfRendered(rendered), object);
    recordBaseline(context, rendered, created);
    return created;
  } catch (error) {
    if (error instanceof ApiError) return undefined;
    throw error;
  }
}
