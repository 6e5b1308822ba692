import type { KubernetesObject } from './kubernetes-object.ts';
import { readMetadata } from './metadata.ts';

/** Prefix of the annotations of a kubeconfig Secret that are variables of Fleets. */
export const VARIABLE_ANNOTATION = 'vars.convoy.kumodo.io/';
/** Size limit (characters) of a Secret's cached labels and variables. Tenants can create any number of Secrets. */
export const MAX_CACHED_METADATA = 4_096;
/** Marks a cached Secret whose labels and variables exceed the limit. It exists only in the cache. */
export const OVERSIZED = 'convoy.kumodo.io/oversized';

/** Returns only what identifies an object and its version, which is enough for change events. */
export function identityOnly(object: KubernetesObject): KubernetesObject & { readonly metadata: object } {
  const { namespace, name, uid, resourceVersion } = readMetadata(object);
  return {
    apiVersion: object['apiVersion'],
    kind: object['kind'],
    metadata: { namespace, name, uid, resourceVersion },
  };
}

/** Returns a Secret's identity with the labels and annotations that Fleets read. */
export function secretMetadata(secret: KubernetesObject): KubernetesObject {
  const { labels, annotations } = readMetadata(secret);
  const variables = Object.entries(annotations).filter(([key]) => key.startsWith(VARIABLE_ANNOTATION));
  const kept = { labels, annotations: Object.fromEntries(variables) };
  const fits = JSON.stringify(kept).length <= MAX_CACHED_METADATA;
  const identity = identityOnly(secret);
  return {
    ...identity,
    metadata: { ...identity.metadata, ...(fits ? kept : { annotations: { [OVERSIZED]: 'true' } }) },
  };
}
