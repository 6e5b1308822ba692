import type { KubernetesObject } from '../../../core/object/kubernetes-object.ts';
import { AUTOSCALERS } from '../../../core/object/resource-types.ts';
import { changesReplicas, isScaledBy } from '../../../core/release/attempt/live-values.ts';
import type { RenderObject } from '../../../core/release/index.ts';
import { isForbidden, isNotFound } from '../../../ports/errors.ts';
import { listAll } from '../../../runtime/list-all.ts';
import type { ReconcileContext } from '../reconcile-context.ts';

/** Reports whether an apply would overwrite replicas that an autoscaler sets. */
export async function isAutoscaled(
  context: ReconcileContext,
  { ref, object }: RenderObject,
  live: KubernetesObject,
): Promise<boolean> {
  if (!changesReplicas(object, live)) return false;
  return (await autoscalersOf(context, ref.namespace)).some((scaler) => isScaledBy(scaler, object));
}

/** Returns the rendered and the live autoscalers; only the rendered ones if listing is forbidden. */
async function autoscalersOf(context: ReconcileContext, namespace: string): Promise<readonly KubernetesObject[]> {
  const rendered = (context.cache.render?.objects ?? [])
    .filter(({ ref }) => ref.group === 'autoscaling' && ref.kind === 'HorizontalPodAutoscaler')
    .map(({ object }) => object);
  const known = context.autoscalers.get(namespace);
  const listed = known ?? listAutoscalers(context, namespace);
  if (known === undefined) context.autoscalers.set(namespace, listed);
  return [...rendered, ...(await listed)];
}

async function listAutoscalers(context: ReconcileContext, namespace: string): Promise<readonly KubernetesObject[]> {
  const { cluster } = await context.target();
  try {
    return (await listAll(cluster, { type: AUTOSCALERS, namespace }, { signal: context.signal })).items;
  } catch (error) {
    if (isForbidden(error) || isNotFound(error)) return [];
    throw error;
  }
}
