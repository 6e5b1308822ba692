import { asMap, asString, field } from '../../core/object/fields.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { type ServiceSet, selectsServiceSet } from '../../core/services/index.ts';
import { REGION, targetsManagementCluster } from './service-clusters.ts';

/** The Deployment that a StateManagementProvider names as its adapter. */
export interface AdapterName {
  readonly namespace: string;
  readonly name: string;
}

/**
 * Whether an adapter has to look after a ServiceSet. A provider that is gone can't say that any more: then whoever deployed the ServiceSet
 * deletes it.
 */
export function isOurs(
  { metadata }: ServiceSet,
  provider: KubernetesObject | undefined,
  adapter: AdapterName,
): boolean {
  const isDeleted = metadata.deletionTimestamp !== '';
  if (provider === undefined) return isDeleted && metadata.annotations[REGION] !== undefined;
  if (!isAdapterOf(provider, adapter)) return false;
  return isDeleted || selectsServiceSet(provider, metadata.labels);
}

/** Whether a StateManagementProvider names this adapter. */
export function isAdapterOf(provider: KubernetesObject, adapter: AdapterName): boolean {
  const { namespace, name } = asMap(field(provider['spec'], 'adapter'));
  return asString(namespace) === adapter.namespace && asString(name) === adapter.name;
}

/**
 * Says why a ServiceSet may not manage the management cluster itself; undefined if it may. Its ClusterProfile could deploy anything there, and has
 * no namespace, so only ServiceSets beside k0rdent may have one.
 * @param systemNamespace undefined: any namespace
 */
export function selfManagementProblem(
  { metadata, spec }: ServiceSet,
  systemNamespace: string | undefined,
): string | undefined {
  if (!spec.provider.selfManagement || [undefined, metadata.namespace].includes(systemNamespace)) return undefined;
  return `only ServiceSets of the namespace ${systemNamespace} may deploy to the management cluster`;
}

/**
 * Returns why a ServiceSet may not be verified; undefined if it may. The operator reads the management cluster with its own rights, and a
 * tenant's rule can quote any object that it is evaluated on.
 * @param systemNamespace undefined: any namespace
 */
export function verificationProblem(
  { metadata, spec }: ServiceSet,
  systemNamespace: string | undefined,
): string | undefined {
  if (!targetsManagementCluster(spec) || [undefined, metadata.namespace].includes(systemNamespace)) return undefined;
  return `only ServiceSets of the namespace ${systemNamespace} are verified on the management cluster`;
}
