import { FLEETS, GROUP, OWN_KINDS, RELEASES, VERSION } from '../../../core/api/index.ts';
import {
  API_SERVICES,
  CLUSTER_ROLE_BINDINGS,
  CONFIG_MAPS,
  CRDS,
  DEPLOYMENTS,
  LEASES,
  SECRETS,
  SERVICE_ACCOUNTS,
} from '../../../core/object/resource-types.ts';
import { RENDER_SECRET_PREFIX, RENDER_SECRET_TYPE } from '../../../core/release/names.ts';
import { CERTIFICATE_SECRET, NAME, OPERATOR_NAMESPACE_LABEL } from '../../install/names.ts';
import type { Query } from '../../live/connection.ts';

/** Objects of one resource. `namespace` is '' for all namespaces. */
export interface Selection extends Omit<Query, 'type' | 'name'> {
  readonly type: Omit<Query['type'], 'namespaced'>;
  /**
   * Set for objects in tenants' namespaces: the prefix of their names. They are deleted once and not waited for,
   * because a tenant could recreate them or add a finalizer.
   */
  readonly tenantPrefix?: string;
}

/** Objects that are deleted together. The next step starts when they are gone. */
export interface Step {
  readonly title: string;
  readonly selections: readonly Selection[];
  /** Whether the plan shows only the number of objects. */
  readonly isSummarized?: boolean;
  /** Whether the objects disappear only once the finalizers of convoy's kinds are removed. */
  readonly removesFinalizers?: boolean;
  /** What to do after a timeout. */
  readonly hint?: string;
}

const v1 = (group: string, resource: string, kind: string) => ({ group, version: 'v1', resource, kind });
const RBAC = 'rbac.authorization.k8s.io';
const ADMISSION = 'admissionregistration.k8s.io';
const MONITORING = 'monitoring.coreos.com';
const SECRET = { ...SECRETS, kind: 'Secret' };

export const OWN_OBJECTS: readonly Selection[] = OWN_KINDS.map(({ kind, plural }) => ({
  type: { group: GROUP, version: VERSION, resource: plural, kind },
  namespace: '',
}));
export const ALL_RELEASES: Selection = { type: { ...RELEASES, kind: 'Release' }, namespace: '' };

/** The steps of `--delete-workloads`. Fleets go first, because they would recreate their Releases. */
export const WORKLOAD_STEPS: readonly Step[] = [
  { title: 'Fleets', selections: [{ type: { ...FLEETS, kind: 'Fleet' }, namespace: '' }] },
  {
    title: 'Releases, with all their objects',
    selections: [ALL_RELEASES],
    hint: 'run `convoy release list -A` for the cause',
  },
];

/** Returns the steps that remove the operator in a namespace. Once it has stopped, nothing can delete a workload. */
export function operatorSteps(namespace: string): readonly Step[] {
  const labelSelector = `${OPERATOR_NAMESPACE_LABEL}=${namespace}`;
  const here = (type: Selection['type']): Selection => ({ type, namespace, labelSelector });
  const anywhere = (type: Selection['type']): Selection => ({ type, namespace: '', labelSelector });
  return [
    {
      title: 'the operator',
      selections: [
        // First, because an APIService without a server breaks discovery and namespace deletion.
        anywhere({ ...API_SERVICES, kind: 'APIService' }),
        here(v1(MONITORING, 'prometheusrules', 'PrometheusRule')),
        here(v1(MONITORING, 'podmonitors', 'PodMonitor')),
        here({ ...CONFIG_MAPS, kind: 'ConfigMap' }),
        here(v1('policy', 'poddisruptionbudgets', 'PodDisruptionBudget')),
        here(v1('', 'services', 'Service')),
        here({ ...DEPLOYMENTS, kind: 'Deployment' }),
      ],
    },
    {
      title: 'its permissions',
      selections: [
        anywhere({ ...CLUSTER_ROLE_BINDINGS, kind: 'ClusterRoleBinding' }),
        { ...anywhere(v1(RBAC, 'rolebindings', 'RoleBinding')), tenantPrefix: `${NAME}-` },
        anywhere(v1(RBAC, 'clusterroles', 'ClusterRole')),
        { ...anywhere(v1(RBAC, 'roles', 'Role')), tenantPrefix: `${NAME}-` },
        here(SECRET),
        here({ ...SERVICE_ACCOUNTS, kind: 'ServiceAccount' }),
        anywhere(v1(ADMISSION, 'validatingadmissionpolicybindings', 'ValidatingAdmissionPolicyBinding')),
        anywhere(v1(ADMISSION, 'validatingadmissionpolicies', 'ValidatingAdmissionPolicy')),
        here(v1('networking.k8s.io', 'networkpolicies', 'NetworkPolicy')),
      ],
    },
    {
      title: 'its Leases and certificate',
      isSummarized: true,
      selections: [
        { type: { ...LEASES, kind: 'Lease' }, namespace, labelSelector: `convoy.kumodo.io/shards=${NAME}` },
        { type: SECRET, namespace, fieldSelector: `metadata.name=${CERTIFICATE_SECRET}` },
      ],
    },
    {
      title: 'the history of recoveries',
      selections: [here(v1('', 'persistentvolumeclaims', 'PersistentVolumeClaim'))],
    },
  ];
}

/** The steps that remove what all installations on a cluster share. */
export const DEFINITION_STEPS: readonly Step[] = [
  {
    title: 'the CRDs, with all Releases, Fleets and rule sets',
    removesFinalizers: true,
    selections: OWN_KINDS.map(({ plural }) => ({
      type: { ...CRDS, kind: 'CustomResourceDefinition' },
      namespace: '',
      fieldSelector: `metadata.name=${plural}.${GROUP}`,
    })),
  },
  {
    title: 'the stored renders',
    isSummarized: true,
    // In all namespaces: after `helm uninstall`, nothing shows where the operator ran.
    selections: [
      { type: SECRET, namespace: '', fieldSelector: `type=${RENDER_SECRET_TYPE}`, tenantPrefix: RENDER_SECRET_PREFIX },
    ],
  },
];
