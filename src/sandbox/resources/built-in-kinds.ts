/** A row of the table of built-in kinds. */
export interface KindRow {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  readonly resource: string;
  readonly scope: 'namespaced' | 'cluster';
  readonly shortNames?: readonly string[];
  readonly inAll?: true;
  readonly subresources?: readonly string[];
}

const STATUS = ['status'];
const SCALED = ['status', 'scale'];

/** The served built-in kinds, named as `kubectl api-resources` prints them for Kubernetes 1.35. */
export const BUILT_IN_KINDS: readonly KindRow[] = [
  core('Namespace', {
    resource: 'namespaces',
    scope: 'cluster',
    shortNames: ['ns'],
    subresources: ['status', 'finalize'],
  }),
  core('Node', { resource: 'nodes', scope: 'cluster', shortNames: ['no'], subresources: STATUS }),
  core('PersistentVolume', {
    resource: 'persistentvolumes',
    scope: 'cluster',
    shortNames: ['pv'],
    subresources: STATUS,
  }),
  core('PersistentVolumeClaim', {
    resource: 'persistentvolumeclaims',
    scope: 'namespaced',
    shortNames: ['pvc'],
    subresources: STATUS,
  }),
  {
    ...core('Pod', {
      resource: 'pods',
      scope: 'namespaced',
      shortNames: ['po'],
      subresources: ['status', 'log', 'eviction'],
    }),
    inAll: true,
  },
  {
    ...core('Service', { resource: 'services', scope: 'namespaced', shortNames: ['svc'], subresources: STATUS }),
    inAll: true,
  },
  core('ConfigMap', { resource: 'configmaps', scope: 'namespaced', shortNames: ['cm'] }),
  core('Secret', { resource: 'secrets', scope: 'namespaced' }),
  core('ServiceAccount', {
    resource: 'serviceaccounts',
    scope: 'namespaced',
    shortNames: ['sa'],
    subresources: ['token'],
  }),
  core('Endpoints', { resource: 'endpoints', scope: 'namespaced', shortNames: ['ep'] }),
  core('Event', { resource: 'events', scope: 'namespaced', shortNames: ['ev'] }),
  named('events.k8s.io', 'v1', 'Event', { resource: 'events', scope: 'namespaced', shortNames: ['ev'] }),
  core('LimitRange', { resource: 'limitranges', scope: 'namespaced', shortNames: ['limits'] }),
  core('ResourceQuota', {
    resource: 'resourcequotas',
    scope: 'namespaced',
    shortNames: ['quota'],
    subresources: STATUS,
  }),
  {
    ...core('ReplicationController', {
      resource: 'replicationcontrollers',
      scope: 'namespaced',
      shortNames: ['rc'],
      subresources: SCALED,
    }),
    inAll: true,
  },
  apps('Deployment', 'deployments', ['deploy'], SCALED),
  apps('ReplicaSet', 'replicasets', ['rs'], SCALED),
  apps('StatefulSet', 'statefulsets', ['sts'], SCALED),
  apps('DaemonSet', 'daemonsets', ['ds'], STATUS),
  named('apps', 'v1', 'ControllerRevision', { resource: 'controllerrevisions', scope: 'namespaced' }),
  {
    ...named('batch', 'v1', 'Job', { resource: 'jobs', scope: 'namespaced', subresources: STATUS }),
    inAll: true,
  },
  {
    ...named('batch', 'v1', 'CronJob', {
      resource: 'cronjobs',
      scope: 'namespaced',
      shortNames: ['cj'],
      subresources: STATUS,
    }),
    inAll: true,
  },
  {
    ...named('autoscaling', 'v2', 'HorizontalPodAutoscaler', {
      resource: 'horizontalpodautoscalers',
      scope: 'namespaced',
      shortNames: ['hpa'],
      subresources: STATUS,
    }),
    inAll: true,
  },
  named('policy', 'v1', 'PodDisruptionBudget', {
    resource: 'poddisruptionbudgets',
    scope: 'namespaced',
    shortNames: ['pdb'],
    subresources: STATUS,
  }),
  named('networking.k8s.io', 'v1', 'Ingress', {
    resource: 'ingresses',
    scope: 'namespaced',
    shortNames: ['ing'],
    subresources: STATUS,
  }),
  named('networking.k8s.io', 'v1', 'IngressClass', { resource: 'ingressclasses', scope: 'cluster' }),
  named('networking.k8s.io', 'v1', 'NetworkPolicy', {
    resource: 'networkpolicies',
    scope: 'namespaced',
    shortNames: ['netpol'],
  }),
  named('discovery.k8s.io', 'v1', 'EndpointSlice', { resource: 'endpointslices', scope: 'namespaced' }),
  named('coordination.k8s.io', 'v1', 'Lease', { resource: 'leases', scope: 'namespaced' }),
  named('storage.k8s.io', 'v1', 'StorageClass', { resource: 'storageclasses', scope: 'cluster', shortNames: ['sc'] }),
  named('scheduling.k8s.io', 'v1', 'PriorityClass', {
    resource: 'priorityclasses',
    scope: 'cluster',
    shortNames: ['pc'],
  }),
  named('rbac.authorization.k8s.io', 'v1', 'Role', { resource: 'roles', scope: 'namespaced' }),
  named('rbac.authorization.k8s.io', 'v1', 'RoleBinding', { resource: 'rolebindings', scope: 'namespaced' }),
  named('rbac.authorization.k8s.io', 'v1', 'ClusterRole', { resource: 'clusterroles', scope: 'cluster' }),
  named('rbac.authorization.k8s.io', 'v1', 'ClusterRoleBinding', { resource: 'clusterrolebindings', scope: 'cluster' }),
  named('admissionregistration.k8s.io', 'v1', 'ValidatingAdmissionPolicy', {
    resource: 'validatingadmissionpolicies',
    scope: 'cluster',
    subresources: STATUS,
  }),
  named('admissionregistration.k8s.io', 'v1', 'ValidatingAdmissionPolicyBinding', {
    resource: 'validatingadmissionpolicybindings',
    scope: 'cluster',
  }),
  named('apiregistration.k8s.io', 'v1', 'APIService', {
    resource: 'apiservices',
    scope: 'cluster',
    subresources: STATUS,
  }),
  named('apiextensions.k8s.io', 'v1', 'CustomResourceDefinition', {
    resource: 'customresourcedefinitions',
    scope: 'cluster',
    shortNames: ['crd', 'crds'],
    subresources: STATUS,
  }),
];

interface KindOptions {
  readonly resource: string;
  readonly scope: KindRow['scope'];
  readonly shortNames?: readonly string[] | undefined;
  readonly subresources?: readonly string[] | undefined;
}

function named(
  group: string,
  version: string,
  kind: string,
  { resource, scope, shortNames = [], subresources = [] }: KindOptions,
): KindRow {
  return { group, version, kind, resource, scope, shortNames, subresources };
}

function core(kind: string, options: KindOptions): KindRow {
  return named('', 'v1', kind, options);
}

function apps(kind: string, resource: string, shortNames: readonly string[], subresources: readonly string[]): KindRow {
  return { ...named('apps', 'v1', kind, { resource, scope: 'namespaced', shortNames, subresources }), inAll: true };
}
