import { API_VERSION, GROUP, type Release } from '../api/index.ts';
import { asList, asMap, field, isMap, type JsonMap, parseJsonMap } from '../object/fields.ts';
import type { KubernetesObject } from '../object/kubernetes-object.ts';
import { type ResourceMetadata, readMetadata } from '../object/metadata.ts';
import type { ExpandedRelease } from './expand-template.ts';

/** Label with the name of the Fleet that may update a Release. */
export const FLEET_LABEL = `${GROUP}/fleet`;
/** Annotation with JSON that records the Fleet's last write: the name, the digest, and label and annotation keys. */
const FLEET_APPLIED = `${GROUP}/fleet-applied`;

/** A Release as its Fleet wants it. */
export interface Member extends ExpandedRelease {
  /** Digest of its metadata and spec. */
  readonly digest: string;
}

/** The result of a Fleet's generators and template. */
export interface Generated {
  /** In rollout order. */
  readonly members: readonly Member[];
  /** Path of the first generator that yields nothing. */
  readonly emptyGenerator: string | undefined;
}

/** Reports whether the Fleet has written this Release. A copy under another name doesn't count. */
export function isWrittenBy(fleet: string, metadata: ResourceMetadata): boolean {
  return metadata.labels[FLEET_LABEL] === fleet && lastWrite(metadata)['name'] === metadata.name;
}

/** Reports whether a Release is at the member's version. Tolerates fields that an admission webhook has added. */
export function isUpToDate(member: Member, { metadata, spec }: Release): boolean {
  return lastWrite(metadata)['digest'] === member.digest && contains(spec, member.spec);
}

/** Returns the Release to write. It keeps `spec.suspend` and the labels and annotations that others set on `live`. */
export function releaseObject(
  fleet: Pick<ResourceMetadata, 'name' | 'namespace'>,
  member: Member,
  live: KubernetesObject = {},
): KubernetesObject {
  const { name, labels = {}, annotations = {} } = member.metadata;
  const before = readMetadata(live);
  const ofOthers = (part: 'labels' | 'annotations'): JsonMap => {
    const own = new Set(asList(lastWrite(before)[part]));
    return Object.fromEntries(Object.entries(before[part]).filter(([key]) => !own.has(key)));
  };
  const record = { name, digest: member.digest, labels: Object.keys(labels), annotations: Object.keys(annotations) };
  return {
    apiVersion: API_VERSION,
    kind: 'Release',
    metadata: {
      ...asMap(live['metadata']),
      name,
      namespace: fleet.namespace,
      labels: { ...ofOthers('labels'), ...labels, [FLEET_LABEL]: fleet.name },
      annotations: { ...ofOthers('annotations'), ...annotations, [FLEET_APPLIED]: JSON.stringify(record) },
    },
    spec: { ...member.spec, suspend: field(live['spec'], 'suspend') === true },
  };
}

function lastWrite({ annotations }: ResourceMetadata): JsonMap {
  return parseJsonMap(annotations[FLEET_APPLIED]);
}

function contains(live: unknown, wanted: unknown): boolean {
  if (Array.isArray(wanted)) {
    return (
      Array.isArray(live) && live.length === wanted.length && wanted.every((item, index) => contains(live[index], item))
    );
  }
  if (!isMap(wanted)) return (live ?? null) === (wanted ?? null);
  return isMap(live) && Object.entries(wanted).every(([name, item]) => contains(field(live, name), item));
}
