import { asMap, asString } from '../core/object/fields.ts';
import type { KubernetesObject } from '../core/object/kubernetes-object.ts';

/** Returns the metadata of an object, or an empty map. */
export function metadataOf(object: KubernetesObject): Readonly<Record<string, unknown>> {
  return asMap(object['metadata']);
}

/** Returns `namespace/name`, or `name` for a cluster-scoped object, like client-go's `MetaNamespaceKeyFunc`. */
export function keyOf(object: KubernetesObject): string {
  const { namespace, name } = metadataOf(object);
  return objectKey(asString(namespace), asString(name));
}

export function objectKey(namespace: string, name: string): string {
  return namespace === '' ? name : `${namespace}/${name}`;
}

export function splitKey(key: string): { readonly namespace: string; readonly name: string } {
  const slash = key.indexOf('/');
  return slash < 0 ? { namespace: '', name: key } : { namespace: key.slice(0, slash), name: key.slice(slash + 1) };
}

/** Reports whether two objects have the same uid and resourceVersion. */
export function sameVersion(a: KubernetesObject, b: KubernetesObject): boolean {
  const [one, other] = [metadataOf(a), metadataOf(b)];
  return one['resourceVersion'] === other['resourceVersion'] && one['uid'] === other['uid'];
}

/** Returns `uid/resourceVersion`, which identifies one version of one object. */
export function versionOf(object: KubernetesObject): string {
  const { uid, resourceVersion } = metadataOf(object);
  return `${asString(uid)}/${asString(resourceVersion)}`;
}

/**
 * Reports whether one resourceVersion of a resource is the same as or later than another. Returns false if they can't
 * be ordered: KEP-5504 promises decimal numbers for built-in and custom resources, but not for aggregated APIs.
 */
export function isSameOrNewer(version: string, other: string): boolean {
  return version === other || (DECIMAL.test(version) && DECIMAL.test(other) && BigInt(version) > BigInt(other));
}

const DECIMAL = /^\d+$/;
