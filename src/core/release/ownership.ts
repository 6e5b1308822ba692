import { asMap, asString, field } from '../object/fields.ts';
import type { KubernetesObject } from '../object/kubernetes-object.ts';
import { MANAGED_BY, MANAGED_BY_LABEL, RELEASE_ID, RELEASE_LABEL } from './names.ts';

/** Returns the hex SHA-256 of a UTF-8 string. */
export type Sha256 = (text: string) => string;

/** Identity of the Release that owns an object. */
export interface Owner {
  /** `<installation>/<namespace>/<name>`. */
  readonly id: string;
  /** First 16 hex digits of the id's digest, short enough for a label value. */
  readonly label: string;
}

/** Returns a Release's identity. `installation` distinguishes home clusters that share a target cluster. */
export function ownerOf(installation: string, namespace: string, name: string, sha256: Sha256): Owner {
  const id = `${installation}/${namespace}/${name}`;
  return { id, label: sha256(id).slice(0, 16) };
}

/** Returns the label selector for an owner's objects. */
export function selectorOf(owner: Owner): string {
  return `${RELEASE_LABEL}=${owner.label}`;
}

/** Label selector for the objects of all Releases. */
export const ANY_RELEASE = RELEASE_LABEL;

/** Returns the object with its owner's labels and annotation. */
export function withOwner(object: KubernetesObject, owner: Owner): KubernetesObject {
  const metadata = asMap(object['metadata']);
  return {
    ...object,
    metadata: {
      ...metadata,
      labels: { ...asMap(metadata['labels']), [MANAGED_BY_LABEL]: MANAGED_BY, [RELEASE_LABEL]: owner.label },
      annotations: { ...asMap(metadata['annotations']), [RELEASE_ID]: owner.id },
    },
  };
}

/** Returns the release-id annotation, or '' for an unmanaged object. The label doesn't prove ownership. */
export function releaseIdOf(live: KubernetesObject): string {
  return asString(field(field(live['metadata'], 'annotations'), RELEASE_ID));
}

/** Returns the value of the release label; '' without one. */
export function releaseLabelOf(object: KubernetesObject): string {
  return asString(field(field(object['metadata'], 'labels'), RELEASE_LABEL));
}

export type Ownership = 'ours' | 'nobody' | 'another';

export function ownershipOf(live: KubernetesObject, owner: Owner): Ownership {
  const id = releaseIdOf(live);
  if (id === '') return 'nobody';
  return id === owner.id ? 'ours' : 'another';
}

/** Returns a merge patch that removes the ownership labels and annotation from an orphaned object. */
export function disownPatch(live: KubernetesObject): KubernetesObject {
  const labels = asMap(field(live['metadata'], 'labels'));
  return {
    metadata: {
      labels: {
        [RELEASE_LABEL]: null,
        ...(labels[MANAGED_BY_LABEL] === MANAGED_BY ? { [MANAGED_BY_LABEL]: null } : {}),
      },
      annotations: { [RELEASE_ID]: null },
    },
  };
}

/** Reports whether an object's release-id names a Release. Ignores the installation ID, which the CLI doesn't know. */
export function hasReleaseId(live: KubernetesObject, release: Readonly<Record<'namespace' | 'name', string>>): boolean {
  return releaseIdOf(live).endsWith(`/${release.namespace}/${release.name}`);
}
