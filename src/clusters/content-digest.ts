import { canonicalJson } from '../core/object/canonical-json.ts';
import { asMap } from '../core/object/fields.ts';
import type { KubernetesObject } from '../core/object/kubernetes-object.ts';
import { metadataOf } from '../runtime/object-key.ts';
import { shortDigest } from '../runtime/sha256.ts';
import { trimmed } from '../runtime/trim.ts';

/** The Deployment controller writes this annotation along with the status of each rollout. */
const ROLLOUT_REVISION = 'deployment.kubernetes.io/revision';

/**
 * Returns a digest of an object without its status and the metadata that every write changes. It is the same for a
 * write response, a list item and a watch event, and differs for a recreated object.
 */
export function contentDigest(object: KubernetesObject): string {
  const { apiVersion: _apiVersion, kind: _kind, status: _status, metadata: _metadata, ...rest } = object;
  const { resourceVersion: _version, generation: _generation, annotations, ...metadata } = metadataOf(trimmed(object));
  const { [ROLLOUT_REVISION]: _revision, ...otherAnnotations } = asMap(annotations);
  return shortDigest(canonicalJson([rest, metadata, otherAnnotations]));
}
