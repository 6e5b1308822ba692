import { expect, test } from 'vitest';
import { explainForbidden } from './explain-forbidden.ts';

const DEPLOYER = 'User "system:serviceaccount:shop:deployer"';

test.each([
  [
    'a permission in the namespace of the ServiceAccount',
    `deployments.apps "web" is forbidden: ${DEPLOYER} cannot patch resource "deployments" in API group "apps" in the namespace "shop"`,
    "ServiceAccount shop/deployer cannot patch deployments.apps in namespace shop; a Release needs get, create, patch and delete; if the namespace isn't set up yet, run `kubectl -n shop create serviceaccount deployer && kubectl -n shop create rolebinding deployer --clusterrole=edit --serviceaccount=shop:deployer`",
  ],
  [
    'a namespace in which the operator has no permissions',
    'User "system:serviceaccount:convoy-system:convoy" cannot get resource "secrets" in API group "" in the namespace "shop"',
    'convoy cannot get secrets in namespace shop; add the namespace to rbac.namespaces (--release-namespaces) of its installation',
  ],
  [
    'a permission in another namespace',
    `configmaps "a" is forbidden: ${DEPLOYER} cannot get resource "configmaps" in API group "" in the namespace "other"`,
    'ServiceAccount shop/deployer cannot get configmaps in namespace other; a Release needs get, create, patch and delete',
  ],
  [
    'a permission that the edit role lacks',
    `${DEPLOYER} cannot get resource "roles" in API group "rbac.authorization.k8s.io" in the namespace "shop"`,
    'ServiceAccount shop/deployer cannot get roles.rbac.authorization.k8s.io in namespace shop; a Release needs get, create, patch and delete',
  ],
  [
    'a cluster-wide permission',
    `namespaces "a" is forbidden: ${DEPLOYER} cannot patch resource "namespaces" in API group "" at the cluster scope`,
    'ServiceAccount shop/deployer cannot patch namespaces in the cluster; a Release needs get, create, patch and delete',
  ],
  [
    'a ServiceAccount that the operator cannot impersonate',
    'https://10.0.0.1: serviceaccounts "admin" is forbidden: User "system:serviceaccount:convoy-system:convoy" cannot impersonate resource "serviceaccounts" in API group "" in the namespace "shop"',
    'convoy cannot impersonate ServiceAccount shop/admin; allow its name with rbac.impersonate (--service-accounts), and its namespace with rbac.namespaces (--release-namespaces) if that is set',
  ],
  [
    'a Role that escalates privileges',
    `https://10.0.0.1: roles.rbac.authorization.k8s.io "a" is forbidden: user "system:serviceaccount:shop:deployer" (groups=["system:authenticated"]) is attempting to grant RBAC permissions not currently held: {APIGroups:[""], Resources:["nodes"], Verbs:["get"]}; request the permission, or use another context`,
    'ServiceAccount shop/deployer can only grant permissions that it has; grant it these first: {APIGroups:[""], Resources:["nodes"], Verbs:["get"]}',
  ],
  ['a denial for a regular user', 'User "anna" cannot get path "/"', 'User "anna" cannot get path "/"'],
  [
    'an admission webhook',
    'admission webhook "policy" denied the request',
    'admission webhook "policy" denied the request',
  ],
])('%s', (_, message, expected) => {
  expect(explainForbidden(message)).toBe(expected);
});
