import type { Release } from '../api/index.ts';
import { asMap, type JsonMap, refOf } from '../object/fields.ts';
import type { KubernetesObject } from '../object/kubernetes-object.ts';
import { readMetadata } from '../object/metadata.ts';
import { managedFieldsOf, union } from '../release/managed-fields.ts';
import { ARGO_TRACKING_ID, MANAGED_BY_LABEL } from '../release/names.ts';
import { disownPatch } from '../release/ownership.ts';
import type { Origin } from './origin.ts';

/** The field manager of a tool, and the metadata by which it recognizes an object as its own. */
interface Tracking {
  readonly manager: string;
  readonly labels?: JsonMap;
  readonly annotations?: JsonMap;
}

/**
 * Returns the merge patch that gives an object back to the origin's tool, or to Helm if there is no origin. It moves
 * convoy's fields to that tool's manager, which could otherwise neither remove them nor change them without a conflict.
 */
export function handBackPatch(
  live: KubernetesObject,
  release: Release,
  origin: Origin | undefined,
): { readonly manager: string; readonly patch: JsonMap } {
  const { manager, labels, annotations } = trackingOf(live, release, origin);
  const disowned = asMap(disownPatch(live)['metadata']);
  const managed = managedFieldsOf(live);
  const moved = managed.filter(
    (one) => one.ours || (one.manager === manager && one.raw['operation'] === 'Apply' && one.subresource === ''),
  );
  const fieldsV1 = union(moved.map(({ fields }) => fields));
  const metadata = {
    resourceVersion: readMetadata(live).resourceVersion,
    labels: { ...asMap(disowned['labels']), ...labels },
    annotations: { ...asMap(disowned['annotations']), ...annotations },
    managedFields: [
      ...moved.slice(0, 1).map(({ raw }) => ({ ...raw, manager, fieldsV1 })),
      ...managed.filter((one) => !moved.includes(one)).map(({ raw }) => raw),
    ],
  };
  return { manager, patch: { metadata } };
}

function trackingOf(live: KubernetesObject, { metadata, spec }: Release, origin: Origin | undefined): Tracking {
  const target = spec.target?.namespace || metadata.namespace;
  const helm = {
    labels: { [MANAGED_BY_LABEL]: 'Helm' },
    annotations: {
      'meta.helm.sh/release-name': spec.source.helm?.releaseName ?? metadata.name,
      'meta.helm.sh/release-namespace': target,
    },
  };
  if (origin === undefined) return { manager: 'helm', ...helm };
  if (origin.kind === 'Application') {
    const { group, kind, namespace, name } = refOf(live);
    const id = `${origin.name}:${group}/${kind}:${namespace || target}/${name}`;
    // Argo CD doesn't track CRDs, so that it never deletes them.
    return {
      manager: 'argocd-controller',
      annotations: kind === 'CustomResourceDefinition' ? {} : { [ARGO_TRACKING_ID]: id },
    };
  }
  const labels = { [`${origin.group}/name`]: origin.name, [`${origin.group}/namespace`]: origin.namespace };
  if (origin.kind === 'Kustomization') return { manager: 'kustomize-controller', labels };
  return { manager: 'helm-controller', ...helm, labels: { ...helm.labels, ...labels } };
}
