import type { Release, ReleaseStatus } from '../api/index.ts';

/** A cluster as recorded in `status.target`. */
export type Target = NonNullable<ReleaseStatus['target']>;

/** Returns the cluster that the spec names. */
export function desiredTarget({ spec }: Pick<Release, 'spec'>): Target {
  const secretRef = spec.target?.kubeConfig?.secretRef;
  return secretRef === undefined ? { type: 'Home' } : { type: 'Remote', secretRef };
}

/** Returns the namespace of the rendered objects that name none. */
export function targetNamespaceOf({ metadata, spec }: Pick<Release, 'metadata' | 'spec'>): string {
  return spec.target?.namespace || metadata.namespace;
}

/**
 * Returns the ClusterRef of a Release: its target cluster and the ServiceAccount to impersonate there. A changed
 * kubeconfig reference takes effect only once the release controller has accepted it in `status.target`.
 */
export function targetClusterOf(
  { metadata, spec, status }: Pick<Release, 'metadata' | 'spec' | 'status'>,
  { secretRef }: Target = status.target ?? desiredTarget({ spec }),
) {
  return {
    namespace: metadata.namespace,
    kubeConfig: secretRef === undefined ? undefined : { ...secretRef, field: 'spec.target.kubeConfig' },
    serviceAccount: spec.serviceAccountName,
  } as const;
}
