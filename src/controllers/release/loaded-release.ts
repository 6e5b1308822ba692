import { type Release, type ReleaseInventory, readRelease } from '../../core/api/index.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import type { ReleaseCache } from './release-cache.ts';

/** A Release and its inventory at the start of a reconcile. */
export interface LoadedRelease {
  readonly cache: ReleaseCache;
  readonly release: Release;
  readonly pages: readonly ReleaseInventory[];
  /** Whether they come from the informers, which may lack the latest writes of other clients. */
  readonly fromInformers: boolean;
}

/** Parses a Release. Throws if it doesn't match its schema. */
export function releaseOf(object: KubernetesObject): Release {
  const read = readRelease(object);
  if ('problem' in read) throw new Error(`Release ${read.problem}`);
  return read.value;
}
