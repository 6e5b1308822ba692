import { GROUP, INVENTORIES, RELEASES, SUBRESOURCES_GROUP, VERSION } from '../../core/api/index.ts';
import { CERTIFICATE_SECRET, NAME } from './names.ts';
import { type PolicyRule, READ, rule } from './rbac-builders.ts';
import { READS } from './rbac-read-rules.ts';

/** Permissions that every controller needs. */
const COMMON: readonly PolicyRule[] = [
  rule(GROUP, 'releases releaseinventories healthrulesets globalhealthrulesets', READ),
  rule('', 'namespaces', ['get']),
  rule('events.k8s.io', 'events', ['create', 'patch']),
  // To authorize requests for /metrics.
  rule('authentication.k8s.io', 'tokenreviews', ['create']),
  rule('authorization.k8s.io', 'subjectaccessreviews', ['create']),
];

/** Permissions in the namespaces of Releases, for sources, values and kubeconfigs. */
const SOURCES: readonly PolicyRule[] = [rule('', 'configmaps secrets serviceaccounts', READ)];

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

const USER_KINDS = 'releases healthrulesets fleets';

/** All RBAC rules of an installation, by purpose. The Helm chart has a generated copy. */
export const PERMISSIONS = {
  sources: SOURCES,
  cluster: {
    common: COMMON,
    release: RELEASE,
    observer: OBSERVER,
    shippedRuleSets: [rule(GROUP, 'globalhealthrulesets', ['create', 'update', 'delete'])],
    services: SERVICES,
    servicesOwn: SERVICES_OWN,
    servicesPlan: SERVICES_PLAN,
    aggregatedApi: AGGREGATED_API,
  },
  /** In the operator's namespace. Creating Secrets yields the token of any ServiceAccount next to them. */
  namespace: {
    common: [
      rule('coordination.k8s.io', 'leases', [...READ, 'create', 'update', 'delete']),
      // To make it the owner of the Leases and the certificate.
      rule('apps', 'deployments', ['get'], [NAME]),
    ],
    // For stored renders.
    release: [rule('', 'secrets', ['get', 'list', 'create', 'patch', 'delete'])],
    observer: [rule('', 'secrets', ['get'])],
    aggregatedApi: [rule('', 'secrets', ['create']), rule('', 'secrets', [...READ, 'update'], [CERTIFICATE_SECRET])],
  },
  /** In each namespace in which Deployments may be rolled back. */
  recovery: {
    common: [
      rule('apps', 'deployments', ['get', 'patch']),
      rule('apps', 'replicasets', ['list']),
      rule('', 'pods', ['get', 'list']),
      rule('events.k8s.io', 'events', ['create', 'patch']),
    ],
    apiServerProbes: [rule('', 'pods/proxy', ['get'])],
  },
  /** For people and for Prometheus. */
  users: {
    view: [rule(GROUP, `${USER_KINDS} releaseinventories`, READ), rule(SUBRESOURCES_GROUP, 'releases/health', ['get'])],
    edit: [
      rule(GROUP, USER_KINDS, ['create', 'update', 'patch', 'delete', 'deletecollection']),
      rule(SUBRESOURCES_GROUP, 'releases/sync', ['create']),
      // A diff reads as the Release's ServiceAccount, which may see more than a viewer of the namespace.
      rule(SUBRESOURCES_GROUP, 'releases/diff', ['get']),
    ],
    metrics: [{ nonResourceURLs: ['/metrics'], verbs: ['get'] }],
  },
};
