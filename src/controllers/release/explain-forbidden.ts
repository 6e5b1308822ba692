import { NAMESPACE_HINT, tenantCommands } from '../../core/release/permission-hints.ts';

/** The API server's message for an RBAC denial. */
const FORBIDDEN =
  /User "(?<user>[^"]+)" cannot (?<verb>\S+) resource "(?<resource>[^"]+)" in API group "(?<group>[^"]*)" (?:in the namespace "(?<namespace>[^"]+)"|at the cluster scope)/;
/** The API server's message for a Role or binding that would escalate privileges. */
const ESCALATION =
  /user "(?<user>[^"]+)" .*is attempting to grant RBAC permissions not currently held: ?(?<rights>.+?)(?:; request the permission.*)?$/s;
const SERVICE_ACCOUNT = /^system:serviceaccount:(?<namespace>[^:]+):(?<name>[^:]+)$/;

/** Name of the operator's ServiceAccount. */
const OPERATOR = 'convoy';

function serviceAccountOf(user: string): Readonly<Record<'namespace' | 'name' | 'title', string>> | undefined {
  const { namespace = '', name = '' } = SERVICE_ACCOUNT.exec(user)?.groups ?? {};
  return name === '' ? undefined : { namespace, name, title: `ServiceAccount ${namespace}/${name}` };
}

/** Rewrites an RBAC denial to name the missing permission and how to grant it. Returns other messages unchanged. */
export function explainForbidden(message: string): string {
  const escalation = ESCALATION.exec(message)?.groups;
  if (escalation !== undefined) {
    const account = serviceAccountOf(escalation['user'] ?? '');
    if (account === undefined) return message;
    return `${account.title} can only grant permissions that it has; grant it these first: ${escalation['rights']}`;
  }
  const { user = '', verb = '', resource = '', group = '', namespace = '' } = FORBIDDEN.exec(message)?.groups ?? {};
  const account = serviceAccountOf(user);
  if (account === undefined) return message;
  if (verb === 'impersonate') {
    const [, name = ''] = /^(?:.*: )?serviceaccounts "([^"]+)"/.exec(message) ?? [];
    return `convoy cannot impersonate ServiceAccount ${namespace}/${name}; allow its name with rbac.impersonate (--service-accounts), and its namespace with rbac.namespaces (--release-namespaces) if that is set`;
  }
  const what = group === '' ? resource : `${resource}.${group}`;
  const where = namespace === '' ? 'in the cluster' : `in namespace ${namespace}`;
  if (account.name === OPERATOR && namespace !== '' && namespace !== account.namespace) {
    return `convoy cannot ${verb} ${what} ${where}; ${NAMESPACE_HINT}`;
  }
  const usual = `if the namespace isn't set up yet, run \`${tenantCommands(namespace, account.name).join(' && ')}\``;
  // The edit role doesn't cover Roles and RoleBindings.
  const hint = namespace === account.namespace && group !== 'rbac.authorization.k8s.io' ? `; ${usual}` : '';
  return `${account.title} cannot ${verb} ${what} ${where}; a Release needs get, create, patch and delete${hint}`;
}
