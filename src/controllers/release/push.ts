import { randomUUID } from 'node:crypto';
import { FLEETS, RELEASES, readFleet, readRelease } from '../../core/api/index.ts';
import { isFleetAffectedBy } from '../../core/fleet/push.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { readMetadata } from '../../core/object/metadata.ts';
import { SECOND } from '../../core/object/time-units.ts';
import { gitSourceOf, isAffectedBy, type Push } from '../../core/release/git-source.ts';
import { FETCH_REQUESTED } from '../../core/release/names.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { TransportError } from '../../ports/errors.ts';
import type { Informer } from '../../runtime/informer.ts';
import { ifExists } from './if-exists.ts';

/** GitHub waits 10 s for the response to a webhook. */
const CACHE_SYNC_TIMEOUT = 5 * SECOND;

/** Requests fetches and returns their number. Throws ApiError or TransportError, and is safe to retry. */
export type OnPush = (push: Push, mayTouch: (namespace: string) => boolean) => Promise<number>;

/**
 * Returns a handler that triggers a fetch for the Releases and Fleets of a pushed repository, as if their interval had
 * elapsed. The request is an annotation, so it reaches the replica that owns the Release.
 */
export function pushHandler(cluster: Pick<Cluster, 'patch'>, releases: Informer, fleets?: Informer): OnPush {
  return async (push, mayTouch) => {
    if (!(await releases.synced(AbortSignal.timeout(CACHE_SYNC_TIMEOUT)))) {
      throw new TransportError('timeout', 'the cache of Releases has not synced yet');
    }
    const patch = { metadata: { annotations: { [FETCH_REQUESTED]: randomUUID() } } };
    const affected = [
      { type: RELEASES, objects: releases.store.list().filter((object) => shouldFetch(object, push)) },
      { type: FLEETS, objects: fleets?.store.list().filter((object) => shouldGenerate(object, push)) ?? [] },
    ];
    const patches = affected
      .flatMap(({ type, objects }) => objects.map((object) => ({ type, ...readMetadata(object) })))
      .filter(({ namespace }) => mayTouch(namespace))
      .map(({ type, namespace, name }) =>
        ifExists(cluster.patch({ type, namespace, name }, 'merge', patch, { fieldManager: 'convoy-sync' })),
      );
    return (await Promise.all(patches)).filter((patched) => patched !== undefined).length;
  };
}

function shouldFetch(object: KubernetesObject, push: Push): boolean {
  const read = readRelease(object);
  if ('problem' in read) return false;
  const { spec, metadata } = read.value;
  const sources = [gitSourceOf(spec), spec.source.helm?.valuesRepo].filter((source) => source !== undefined);
  return !spec.suspend && metadata.deletionTimestamp === '' && sources.some((source) => isAffectedBy(source, push));
}

function shouldGenerate(object: KubernetesObject, push: Push): boolean {
  const read = readFleet(object);
  return 'value' in read && isFleetAffectedBy(read.value.spec, push);
}
