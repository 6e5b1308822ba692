/** The fix for a Release or Fleet in a namespace that the operator has no permissions in. */
export const NAMESPACE_HINT = 'add the namespace to rbac.namespaces (--release-namespaces) of its installation';

/** Returns the commands that create a ServiceAccount for Releases, with the edit role in its namespace. */
export function tenantCommands(namespace: string, serviceAccount: string): readonly string[] {
  return [
    `kubectl -n ${namespace} create serviceaccount ${serviceAccount}`,
    `kubectl -n ${namespace} create rolebinding ${serviceAccount} --clusterrole=edit --serviceaccount=${namespace}:${serviceAccount}`,
  ];
}
