import { GROUP, INVENTORIES, RELEASES, SUBRESOURCES_GROUP, VERSION } from '../../core/api/index.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { isRecoveryOnly } from '../operator.ts';
import type { InstallOptions } from './options.ts';
import {
  aggregatedClusterRole,
  clusterRole,
  clusterRoleBinding,
  type PolicyRule,
  READ,
  role,
  roleBinding,
  rule,
} from './rbac-builders.ts';
import { READS } from './rbac-read-rules.ts';
import { recoveryAccess } from './recovery.ts';

/** Label of ClusterRoles that let the operator read more kinds, to assess them. */
const AGGREGATE_TO_OPERATOR = 'convoy.kumodo.io/aggregate-to-operator';

/** Permissions that every controller needs. */
const COMMON: readonly PolicyRule[] = [
  rule(GROUP, 'releases releaseinventories healthrulesets globalhealthrulesets', READ),
  rule('', 'namespaces', ['get']),
  rule('events.k8s.io', 'events', ['create', 'patch']),
  // To authorize requests for /metrics.
  rule('authentication.k8s.io', 'tokenreviews', ['create']),
  rule('authorization.k8s.io', 'subjectaccessreviews', ['create']),
];

/** Permissions of both the release controller and the observer. */
const SOURCES: readonly PolicyRule[] = [
  // Sources, values and kubeconfigs live in the Releases' namespaces, which are unknown at install time.
  rule('', 'configmaps secrets serviceaccounts', READ),
];

const OWN_CRDS = [RELEASES, INVENTORIES].map(({ resource }) => `${resource}.${GROUP}`);

/** Writes to convoy's own kinds only. A Release's objects are applied as its ServiceAccount. */
const RELEASE: readonly PolicyRule[] = [
  rule(GROUP, 'releases', ['patch', 'update']),
  rule(GROUP, 'releases/status releases/finalizers', ['patch', 'update']),
  rule(GROUP, 'releaseinventories', ['create', 'patch', 'update', 'delete']),
  rule(GROUP, 'fleets', [...READ, 'patch']),
  rule(GROUP, 'fleets/status', ['patch']),
  // For the Releases of Fleets.
  rule(GROUP, 'releases', ['create', 'delete']),
  // To detect that convoy is being uninstalled.
  rule('apiextensions.k8s.io', 'customresourcedefinitions', ['get'], OWN_CRDS),
];

const OBSERVER: readonly PolicyRule[] = [
  rule(GROUP, 'releases/status healthrulesets/status globalhealthrulesets/status', ['patch', 'update']),
  rule(GROUP, 'releaseinventories', ['patch']),
  rule(GROUP, 'releases', ['patch']),
  ...READS,
];

const K0RDENT = 'k0rdent.mirantis.com';
const SVELTOS = 'config.projectsveltos.io';

const SERVICES: readonly PolicyRule[] = [
  rule(
    K0RDENT,
    'servicesets servicetemplates servicetemplatechains statemanagementproviders clusterdeployments multiclusterservices credentials regions',
    READ,
  ),
  rule(SVELTOS, 'profiles clusterprofiles clustersummaries clusterconfigurations', READ),
  rule('lib.projectsveltos.io', 'sveltosclusters', READ),
  rule('cluster.x-k8s.io', 'clusters', READ),
  rule('source.toolkit.fluxcd.io', 'helmcharts helmrepositories gitrepositories ocirepositories', READ),
  // To verify services on the management cluster itself.
  rule('', 'pods persistentvolumeclaims persistentvolumes', READ),
  rule('apps', 'deployments statefulsets daemonsets', READ),
  // To read schema defaults.
  rule('apiextensions.k8s.io', 'customresourcedefinitions', ['get']),
];

/**
 * Permissions to deploy services. Sveltos is cluster-admin in the managed clusters, so write access to ServiceSets or
 * Profiles is equivalent to that.
 */
const SERVICES_OWN: readonly PolicyRule[] = [
  rule(K0RDENT, 'servicesets servicesets/status servicesets/finalizers', ['patch', 'update']),
  rule(SVELTOS, 'profiles clusterprofiles', ['create', 'update', 'delete']),
];

const SERVICES_PLAN: readonly PolicyRule[] = [
  rule(K0RDENT, 'servicesets', ['create', 'delete']),
  rule(K0RDENT, 'multiclusterservices', ['patch']),
  rule(
    K0RDENT,
    'clusterdeployments/status multiclusterservices/status statemanagementproviders/status clusterdeployments/finalizers multiclusterservices/finalizers',
    ['patch', 'update'],
  ),
];

const AGGREGATED_API: readonly PolicyRule[] = [
  rule('apiregistration.k8s.io', 'apiservices', [...READ, 'patch'], [`${VERSION}.${SUBRESOURCES_GROUP}`]),
];

/** Returns the operator's RBAC objects, and user-facing roles that aggregate to `view` and `edit`. */
export function rbacObjects(options: InstallOptions): readonly KubernetesObject[] {
  const metadata = { name: 'convoy', namespace: options.namespace };
  const subject = { kind: 'ServiceAccount', ...metadata };
  return [
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
    ...(isRecoveryOnly(options) ? [] : clusterAccess(options, subject)),
    ...recoveryAccess(options, subject),
  ];
}

function clusterAccess(options: InstallOptions, subject: object): readonly KubernetesObject[] {
  const { namespace, controllers, aggregatedApi, servicesObserved, servicesPlan, clusterAdmin } = options;
  const rules = [
    ...COMMON,
    ...SOURCES,
    impersonation(options.serviceAccounts),
    ...(controllers.has('release') ? RELEASE : []),
    ...(controllers.has('observer') ? OBSERVER : []),
    ...(controllers.has('services') ? SERVICES : []),
    ...(controllers.has('services') && !servicesObserved ? SERVICES_OWN : []),
    ...(controllers.has('services') && servicesPlan ? SERVICES_PLAN : []),
    ...(aggregatedApi ? AGGREGATED_API : []),
  ];
  return [
    clusterRole('convoy-operator', rules),
    clusterRoleBinding('convoy-operator', 'convoy-operator', subject),
    ...(controllers.has('observer') || controllers.has('services')
      ? [
          aggregatedClusterRole('convoy-operator-reads', AGGREGATE_TO_OPERATOR),
          clusterRoleBinding('convoy-operator-reads', 'convoy-operator-reads', subject),
        ]
      : []),
    ...(clusterAdmin ? [clusterRoleBinding('convoy-cluster-admin', 'cluster-admin', subject)] : []),
    role('convoy-operator', namespace, [
      rule('coordination.k8s.io', 'leases', [...READ, 'create', 'update', 'delete']),
      // For stored renders. Only in this namespace: creating Secrets yields the token of any ServiceAccount next to
      // them.
      ...(controllers.has('release') ? [rule('', 'secrets', ['create', 'patch', 'delete'])] : []),
      ...(aggregatedApi
        ? [rule('', 'secrets', ['create']), rule('', 'secrets', [...READ, 'update'], ['convoy-aggregated-api'])]
        : []),
    ]),
    roleBinding('convoy-operator', namespace, { kind: 'Role', name: 'convoy-operator' }, subject),
    ...(aggregatedApi
      ? [
          roleBinding(
            'convoy-authentication-reader',
            'kube-system',
            { kind: 'Role', name: 'extension-apiserver-authentication-reader' },
            subject,
          ),
        ]
      : []),
    ...userFacingRoles(),
  ];
}

/** Lists the ServiceAccounts by name, because impersonating all of them is equivalent to cluster-admin. */
function impersonation(serviceAccounts: readonly string[]): PolicyRule {
  return rule('', 'serviceaccounts', ['impersonate'], serviceAccounts.includes('*') ? undefined : serviceAccounts);
}

function userFacingRoles(): readonly KubernetesObject[] {
  const own = 'releases releaseinventories healthrulesets fleets';
  const aggregateTo = (name: string) => ({ [`rbac.authorization.k8s.io/aggregate-to-${name}`]: 'true' });
  return [
    clusterRole(
      'convoy-view',
      [rule(GROUP, own, READ), rule(SUBRESOURCES_GROUP, 'releases/health', ['get'])],
      aggregateTo('view'),
    ),
    clusterRole(
      'convoy-edit',
      [
        rule(GROUP, 'releases healthrulesets fleets', ['create', 'update', 'patch', 'delete', 'deletecollection']),
        rule(SUBRESOURCES_GROUP, 'releases/sync', ['create']),
        // A diff reads as the Release's ServiceAccount, which may see more than a viewer of the namespace.
        rule(SUBRESOURCES_GROUP, 'releases/diff', ['get']),
      ],
      aggregateTo('edit'),
    ),
    clusterRole('convoy-metrics-reader', [{ nonResourceURLs: ['/metrics'], verbs: ['get'] }]),
  ];
}
