import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { exclusiveSelector } from '../../core/services/index.ts';
import { NAME } from './names.ts';

/** The label by which k0rdent's own provider selects ServiceSets. */
export const ADAPTER_LABEL = 'ksm.k0rdent.mirantis.com/adapter';

/** Returns a StateManagementProvider whose ServiceSets are reconciled by convoy alone. */
export function stateManagementProvider(name: string, operatorNamespace: string): KubernetesObject {
  const deployment = { apiVersion: 'apps/v1', kind: 'Deployment', readinessRule: 'self.status.readyReplicas > 0' };
  return {
    apiVersion: 'k0rdent.mirantis.com/v1beta1',
    kind: 'StateManagementProvider',
    metadata: { name },
    spec: {
      selector: exclusiveSelector({ [ADAPTER_LABEL]: name }),
      adapter: { ...deployment, namespace: operatorNamespace, name: NAME },
      provisioner: [{ ...deployment, namespace: 'projectsveltos', name: 'addon-controller' }],
      provisionerCRDs: [
        { group: 'config.projectsveltos.io', version: 'v1beta1', resources: ['profiles', 'clustersummaries'] },
      ],
    },
  };
}
