import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { isRecoveryOnly } from '../operator.ts';
import { NAME, OPERATOR_ROLE } from './names.ts';
import { operatorPolicy } from './operator-policy.ts';
import type { InstallOptions } from './options.ts';
import { PERMISSIONS } from './permissions.ts';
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
import { recoveryAccess } from './recovery.ts';

/** Label of ClusterRoles that let the operator read more kinds, to assess them. */
const AGGREGATE_TO_OPERATOR = 'convoy.kumodo.io/aggregate-to-operator';

/** Matches `resource.group` and `*.group`. That excludes subresources, and the core group with its Secrets. */
export const QUALIFIED_RESOURCE = /^(\*|[a-z0-9-]+)(\.[a-z0-9-]+)+$/;

type Feature = keyof typeof PERMISSIONS.cluster;

/** Returns the operator's RBAC objects, and user-facing roles that aggregate to `view` and `edit`. */
export function rbacObjects(options: InstallOptions): readonly KubernetesObject[] {
  const metadata = { name: NAME, namespace: options.namespace };
  const subject = { kind: 'ServiceAccount', ...metadata };
  return [
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
    ...(isRecoveryOnly(options) ? [] : [...operatorAccess(options, subject), ...userFacingRoles()]),
    ...recoveryAccess(options, subject),
  ];
}

function featuresOf(options: InstallOptions): readonly Feature[] {
  const { controllers, aggregatedApi, servicesObserved, servicesPlan, shippedRuleSets } = options;
  const enabled: readonly (readonly [Feature, boolean])[] = [
    ['common', true],
    ['release', controllers.has('release')],
    ['observer', controllers.has('observer')],
    ['shippedRuleSets', controllers.has('observer') && shippedRuleSets],
    ['services', controllers.has('services')],
    ['servicesOwn', controllers.has('services') && !servicesObserved],
    ['servicesPlan', servicesPlan],
    ['aggregatedApi', aggregatedApi],
  ];
  return enabled.filter(([, isEnabled]) => isEnabled).map(([feature]) => feature);
}

function operatorAccess(options: InstallOptions, subject: object): readonly KubernetesObject[] {
  const { namespace, controllers, aggregatedApi, clusterAdmin, releaseNamespaces, read } = options;
  const rulesOf = (table: Partial<Record<Feature, readonly PolicyRule[]>>): readonly PolicyRule[] =>
    featuresOf(options).flatMap((feature) => table[feature] ?? []);
  const boundRole = (name: string, where: string, rules: readonly PolicyRule[]) => [
    role(name, where, rules),
    roleBinding(name, where, { kind: 'Role', name }, subject),
  ];
  const tenantRules = [...PERMISSIONS.sources, impersonation(options)];
  const clusterRules = [
    ...rulesOf(PERMISSIONS.cluster),
    ...(releaseNamespaces ? [] : tenantRules),
    ...read.map(readRule),
  ];
  const authenticationReader = { kind: 'Role', name: 'extension-apiserver-authentication-reader' } as const;
  return [
    ...(options.admissionPolicy && !clusterAdmin ? operatorPolicy(namespace) : []),
    clusterRole(OPERATOR_ROLE, clusterRules),
    clusterRoleBinding(OPERATOR_ROLE, OPERATOR_ROLE, subject),
    ...(controllers.has('observer') || controllers.has('services')
      ? [
          aggregatedClusterRole('convoy-operator-reads', AGGREGATE_TO_OPERATOR),
          clusterRoleBinding('convoy-operator-reads', 'convoy-operator-reads', subject),
        ]
      : []),
    ...(clusterAdmin ? [clusterRoleBinding('convoy-cluster-admin', 'cluster-admin', subject)] : []),
    ...boundRole(OPERATOR_ROLE, namespace, rulesOf(PERMISSIONS.namespace)),
    ...(releaseNamespaces ?? []).flatMap((name) => boundRole('convoy-releases', name, tenantRules)),
    ...(aggregatedApi
      ? [roleBinding('convoy-authentication-reader', 'kube-system', authenticationReader, subject)]
      : []),
  ];
}

/** Lists the ServiceAccounts by name, because impersonating all of them is equivalent to cluster-admin. */
function impersonation({ serviceAccounts }: InstallOptions): PolicyRule {
  return rule('', 'serviceaccounts', ['impersonate'], serviceAccounts.includes('*') ? undefined : serviceAccounts);
}

function readRule(qualified: string): PolicyRule {
  const [resource = '', ...group] = qualified.split('.');
  return rule(group.join('.'), resource, READ);
}

function userFacingRoles(): readonly KubernetesObject[] {
  const { view, edit, metrics } = PERMISSIONS.users;
  const aggregateTo = (name: string) => ({ [`rbac.authorization.k8s.io/aggregate-to-${name}`]: 'true' });
  return [
    clusterRole('convoy-view', view, aggregateTo('view')),
    clusterRole('convoy-edit', edit, aggregateTo('edit')),
    clusterRole('convoy-metrics-reader', metrics),
  ];
}
