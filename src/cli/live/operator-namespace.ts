import { asList, asString, field } from '../../core/object/fields.ts';
import { CLUSTER_ROLE_BINDINGS } from '../../core/object/resource-types.ts';
import type { CallOptions } from '../../ports/cluster.ts';
import { ignoreNotFound } from '../../ports/errors.ts';
import { OPERATOR_ROLE } from '../install/names.ts';
import type { ClusterConnection } from './connection.ts';

/** Returns the namespace that the operator is installed in, or undefined if it isn't. Throws ApiError or TransportError. */
export async function operatorNamespace(
  { cluster }: ClusterConnection,
  call: CallOptions,
): Promise<string | undefined> {
  const path = { type: CLUSTER_ROLE_BINDINGS, namespace: '', name: OPERATOR_ROLE };
  const [subject] = asList(field(await ignoreNotFound(cluster.get(path, call)), 'subjects'));
  return asString(field(subject, 'namespace')) || undefined;
}
