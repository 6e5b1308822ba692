import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { NAME } from './names.ts';

const API_VERSION = 'admissionregistration.k8s.io/v1';

/** Returns a ValidatingAdmissionPolicy that denies what it can't validate, and its binding. */
export function admissionPolicy(name: string, spec: object): readonly KubernetesObject[] {
  const metadata = { name };
  return [
    { apiVersion: API_VERSION, kind: 'ValidatingAdmissionPolicy', metadata, spec: { failurePolicy: 'Fail', ...spec } },
    {
      apiVersion: API_VERSION,
      kind: 'ValidatingAdmissionPolicyBinding',
      metadata,
      spec: { policyName: name, validationActions: ['Deny'] },
    },
  ];
}

/** Returns the match condition for requests that the operator sends as itself. */
export function isOperator(namespace: string): object {
  return { name: 'operator', expression: `request.userInfo.username == 'system:serviceaccount:${namespace}:${NAME}'` };
}

/** Returns CEL that compares two maps, apart from each `key` that meets the condition. */
export function equalExcept(a: string, b: string, condition: string): string {
  return `${a}.all(key, ${condition} || ${a}[?key] == ${b}[?key]) && ${b}.all(key, ${condition} || key in ${a})`;
}

export function keyIn(...keys: readonly string[]): string {
  return `key in [${keys.map((key) => `'${key}'`).join(', ')}]`;
}
