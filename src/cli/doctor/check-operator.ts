import { INVENTORIES, RELEASES, readInventory, readRelease } from '../../core/api/index.ts';
import { fieldAt } from '../../core/object/fields.ts';
import { DEPLOYMENTS } from '../../core/object/resource-types.ts';
import { entriesOf } from '../../core/release/inventory/index.ts';
import type { CallOptions } from '../../ports/cluster.ts';
import { ignoreNotFound, isAccessDenied } from '../../ports/errors.ts';
import { NAME } from '../install/names.ts';
import type { ClusterConnection } from '../live/connection.ts';
import { operatorNamespace } from '../live/operator-namespace.ts';
import type { Check } from '../printers/doctor.ts';
import type { CheckScope } from './check-installation.ts';

const SUBJECT = 'operator';
const NOT_INSTALLED =
  'no operator is installed; unless one runs outside the cluster, the status of Releases is stale and deleting them hangs';

/** Checks that an installed operator runs and may watch what the Releases applied. Skipped for non-administrators. */
export async function* checkOperator(connection: ClusterConnection, scope: CheckScope): AsyncGenerator<Check> {
  const call = scope.timeout === undefined ? {} : { timeout: scope.timeout };
  try {
    const namespace = await operatorNamespace(connection, call);
    if (namespace === undefined) {
      const releases = await ignoreNotFound(
        connection.cluster.list({ type: RELEASES, namespace: scope.namespace }, { ...call, limit: 1 }),
      );
      if (releases?.items.length) yield { state: 'warning', subject: SUBJECT, text: NOT_INSTALLED };
      return;
    }
    yield await checkReplicas(connection, namespace, call);
    for (const { group, resource } of await appliedResources(connection, scope.namespace, call)) {
      if (await mayWatch(connection, namespace, { group, resource }, call)) continue;
      const text = `the operator cannot watch ${resource}.${group}, so each Release reads them on its own; add ${resource}.${group} to rbac.read (--read)`;
      yield { state: 'warning', subject: SUBJECT, text };
    }
  } catch (error) {
    if (!isAccessDenied(error)) throw error;
  }
}

async function checkReplicas({ cluster }: ClusterConnection, namespace: string, call: CallOptions): Promise<Check> {
  const deployment = await ignoreNotFound(cluster.get({ type: DEPLOYMENTS, namespace, name: NAME }, call));
  const available = Number(fieldAt(deployment, 'status', 'availableReplicas') ?? 0);
  const text = `${available} of ${Number(fieldAt(deployment, 'spec', 'replicas') ?? 0)} replicas are available in namespace ${namespace}`;
  if (available > 0) return { state: 'ok', subject: SUBJECT, text };
  return { state: 'problem', subject: SUBJECT, text: `${text}; see \`convoy health deploy/${NAME} -n ${namespace}\`` };
}

interface GroupResource {
  readonly group: string;
  readonly resource: string;
}

/** Returns the resources outside the core group that Releases have applied to this cluster. */
async function appliedResources(
  { listAll }: ClusterConnection,
  namespace: string,
  call: CallOptions,
): Promise<readonly GroupResource[]> {
  const list = async (type: typeof RELEASES | typeof INVENTORIES) =>
    (await ignoreNotFound(listAll({ type, namespace }, call))) ?? [];
  const local = new Set(
    (await list(RELEASES))
      .map(readRelease)
      .flatMap((read) => ('value' in read && read.value.spec.target?.kubeConfig === undefined ? [read.value] : []))
      .map(({ metadata }) => `${metadata.namespace}/${metadata.name}`),
  );
  const pages = (await list(INVENTORIES))
    .map(readInventory)
    .flatMap((read) => ('value' in read ? [read.value] : []))
    .filter(({ metadata, spec }) => local.has(`${metadata.namespace}/${spec.release}`));
  const resources = entriesOf(pages).flatMap(({ group, resource }) => (group ? [{ group, resource }] : []));
  return [...new Map(resources.map((one) => [`${one.resource}.${one.group}`, one])).values()];
}

async function mayWatch(
  { cluster }: ClusterConnection,
  namespace: string,
  resource: GroupResource,
  call: CallOptions,
): Promise<boolean> {
  const spec = {
    user: `system:serviceaccount:${namespace}:${NAME}`,
    resourceAttributes: { ...resource, verb: 'watch' },
  };
  const review = { apiVersion: 'authorization.k8s.io/v1', kind: 'SubjectAccessReview', spec };
  const response = await cluster.raw('POST', '/apis/authorization.k8s.io/v1/subjectaccessreviews', review, call);
  return fieldAt(response, 'status', 'allowed') === true;
}
