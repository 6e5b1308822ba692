import { FLEETS, type Fleet, readFleet } from '../../../core/api/index.ts';
import { ConvoyError } from '../../../core/errors/index.ts';
import type { KubernetesObject } from '../../../core/object/kubernetes-object.ts';
import { readMetadata } from '../../../core/object/metadata.ts';
import { ignoreNotFound } from '../../../ports/errors.ts';
import type { ClusterSession } from '../with-cluster.ts';

/** Lists the Fleets in a namespace; '' means all namespaces. Throws FleetsNotServed. */
export async function listFleets(
  { connection, call }: ClusterSession,
  namespace: string,
): Promise<readonly KubernetesObject[]> {
  const objects = await ignoreNotFound(connection.listAll({ type: FLEETS, namespace }, call));
  if (objects === undefined) throw new ConvoyError('FleetsNotServed', { where: connection.cluster.description });
  return objects;
}

/** Gets a Fleet. Throws FleetNotFound or FleetsNotServed. */
export async function findFleet(session: ClusterSession, name: string): Promise<KubernetesObject> {
  const { cluster, namespace } = session.connection;
  const found = await ignoreNotFound(cluster.get({ type: FLEETS, namespace, name }, session.call));
  if (found !== undefined) return found;
  // A missing CRD is a 404 too.
  await listFleets(session, namespace);
  throw new ConvoyError('FleetNotFound', { name, namespace });
}

/** Parses a Fleet. Throws FleetInvalid. */
export function parseFleet(object: KubernetesObject): Fleet {
  const read = readFleet(object);
  if ('value' in read) return read.value;
  throw new ConvoyError('FleetInvalid', { name: readMetadata(object).name, reason: read.problem });
}
