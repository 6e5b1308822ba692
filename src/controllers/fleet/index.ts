import { FLEET_LABEL } from '../../core/fleet/member.ts';
import { asList, asString, field, fieldAt } from '../../core/object/fields.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { type ControllerContext, type Enqueue, newController } from '../../runtime/controller-builder.ts';
import type { Informer, InformerHandler } from '../../runtime/informer.ts';
import type { Runnable } from '../../runtime/manager.ts';
import { keyOf, metadataOf } from '../../runtime/object-key.ts';
import { FleetReconciler, type FleetReconcilerOptions } from './fleet-reconciler.ts';

export interface FleetControllerOptions extends Pick<FleetReconcilerOptions, 'cluster' | 'fetcher' | 'events'> {
  /** Informers that the caller runs. */
  readonly informers: Readonly<Record<'fleets' | 'releases' | 'secrets', Informer>>;
}

/** Concurrent reconciles, each with at most one fetch. */
const WORKERS = 8;
/** Time (ms) in which the events of a Fleet are collected for one reconcile. */
const BATCH_DELAY = 250;

/** Returns the controller of Fleets. It starts once all three caches have synced. */
export function fleetController(
  context: ControllerContext,
  { informers, ...options }: FleetControllerOptions,
): Runnable {
  const [fleets, releases, secrets] = [informers.fleets.store, informers.releases.store, informers.secrets];
  const namespaceOf = (object: KubernetesObject): string => asString(metadataOf(object)['namespace']);
  const ofRelease = (release: KubernetesObject): readonly KubernetesObject[] => {
    const fleet = fleets.get(namespaceOf(release), asString(fieldAt(release, 'metadata', 'labels', FLEET_LABEL)));
    return fleet === undefined ? [] : [fleet];
  };
  const ofNamespace = (object: KubernetesObject) => fleets.inNamespace(namespaceOf(object));
  return newController(context, 'fleets')
    .forWith(informers.fleets, (enqueue) => batched(enqueue, (fleet) => [fleet]))
    .watchesWith(informers.releases, (enqueue) => ({
      ...batched(enqueue, ofRelease),
      // Any Fleet may be waiting for the name to become free.
      deleted: batched(enqueue, ofNamespace).deleted,
    }))
    .watchesWith(informers.secrets, (enqueue) =>
      batched(enqueue, (secret) => ofNamespace(secret).filter(selectsClusters)),
    )
    .withOptions({ workers: WORKERS })
    .complete(new FleetReconciler({ ...context, ...options, fleets, releases, secrets }));
}

function selectsClusters({ spec }: KubernetesObject): boolean {
  return asList(field(spec, 'generators')).some((generator) => field(generator, 'clusters') !== undefined);
}

function batched(enqueue: Enqueue, fleetsOf: (object: KubernetesObject) => readonly KubernetesObject[]) {
  const add = (object: KubernetesObject): void => {
    for (const fleet of fleetsOf(object)) enqueue(keyOf(fleet), BATCH_DELAY);
  };
  return {
    added: add,
    updated: (object, before) => [before, object].forEach(add),
    deleted: add,
  } satisfies InformerHandler;
}
