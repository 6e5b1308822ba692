import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { RENDER_SECRET_PREFIX, RENDER_SECRET_TYPE } from '../../core/release/names.ts';
import { admissionPolicy, equalExcept, isOperator, keyIn } from './admission-policy.ts';
import { CERTIFICATE_SECRET, OPERATOR_ROLE } from './names.ts';

const IS_RENDER = `secret.type == '${RENDER_SECRET_TYPE}' && secret.metadata.name.startsWith('${RENDER_SECRET_PREFIX}')`;
const IS_CERTIFICATE = `secret.type == 'Opaque' && secret.metadata.name == '${CERTIFICATE_SECRET}'`;

/**
 * Returns a policy for what RBAC can't express. Without it, the operator's token could mint tokens of the
 * ServiceAccounts in its namespace, redirect the aggregated API, and edit Helm's record of the release, which the next
 * `helm upgrade` or `helm rollback` applies as an administrator.
 */
export function operatorPolicy(namespace: string): readonly KubernetesObject[] {
  return admissionPolicy(OPERATOR_ROLE, {
    matchConstraints: {
      // Cluster-scoped objects match any namespace selector.
      namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } },
      resourceRules: [
        { apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE', 'UPDATE', 'DELETE'], resources: ['secrets'] },
        {
          apiGroups: ['apiregistration.k8s.io'],
          apiVersions: ['*'],
          operations: ['UPDATE'],
          resources: ['apiservices'],
        },
      ],
    },
    matchConditions: [isOperator(namespace)],
    validations: [
      {
        expression: `request.resource.resource != 'secrets' || [dyn(object), dyn(oldObject)].all(secret, secret == null || ${IS_RENDER} || ${IS_CERTIFICATE})`,
        message: 'convoy may write only its stored renders and its certificate',
        reason: 'Forbidden',
      },
      {
        expression: `request.resource.resource != 'apiservices' || ${equalExcept('dyn(object).spec', 'dyn(oldObject).spec', keyIn('caBundle'))}`,
        message: 'convoy may change only the caBundle of its APIService',
        reason: 'Forbidden',
      },
    ],
  });
}
