import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { admissionPolicy, equalExcept, isOperator, keyIn } from './admission-policy.ts';
import type { InstallOptions } from './options.ts';

const VERSION_LABELS = keyIn('version', 'app.kubernetes.io/version');
/** Matches an image without its tag and digest. A colon before the last slash belongs to the registry's port. */
const REPOSITORY = '^([^@]*/)?[^:@]*';

/**
 * The keys that may change in each map on the path to a field that a rollback writes. As an allowlist, it also protects
 * fields that Kubernetes adds later.
 */
const MAPS = {
  metadata: keyIn('labels', 'annotations', 'generation', 'resourceVersion', 'managedFields'),
  'metadata.labels': VERSION_LABELS,
  'metadata.annotations': "key.startsWith('recovery.convoy.kumodo.io/')",
  spec: keyIn('template'),
  'spec.template.metadata': keyIn('labels'),
  'spec.template.metadata.labels': VERSION_LABELS,
  'spec.template.spec': keyIn('containers', 'initContainers'),
};

export const RECOVERY_VALIDATIONS = [
  ...Object.entries(MAPS).map(([path, mayChange]) => mapValidation(path, mayChange)),
  ...['containers', 'initContainers'].map(containersValidation),
];

/**
 * Returns a policy that limits the operator's patches of Deployments to rollbacks. RBAC alone would let it run any code
 * in their pods.
 */
export function recoveryPolicy({ namespace, clusterAdmin }: InstallOptions): readonly KubernetesObject[] {
  return admissionPolicy(`convoy-recovery.${namespace}`, {
    matchConstraints: {
      resourceRules: [{ apiGroups: ['apps'], apiVersions: ['v1'], operations: ['UPDATE'], resources: ['deployments'] }],
    },
    matchConditions: [
      isOperator(namespace),
      // With --cluster-admin this ServiceAccount also applies Releases: the policy catches mistakes, but not attackers.
      ...(clusterAdmin
        ? [{ name: 'rollback', expression: "request.options.?fieldManager.orValue('') == 'convoy-recovery'" }]
        : []),
    ],
    validations: RECOVERY_VALIDATIONS,
  });
}

function mapValidation(path: string, mayChange: string): object {
  return {
    expression: equalExcept(select('object', path, '{}'), select('oldObject', path, '{}'), mayChange),
    message: `convoy may change only images, version labels and its own annotations, but something else in ${path} differs`,
    reason: 'Forbidden',
  };
}

function containersValidation(list: string): object {
  const path = `spec.template.spec.${list}`;
  const [after, before] = [select('object', path, '[]'), select('oldObject', path, '[]')];
  const sameNames = `${after}.map(c, c.name) == ${before}.map(c, c.name)`;
  const sameRepository = `c.image.find('${REPOSITORY}') == old.image.find('${REPOSITORY}')`;
  const sameContainer = `c.name == old.name && ${sameRepository} && ${equalExcept('c', 'old', keyIn('image'))}`;
  return {
    expression: `${sameNames} && ${after}.all(c, ${before}.exists(old, ${sameContainer}))`,
    message: `convoy may change only the tag and digest of images in ${path}`,
    reason: 'Forbidden',
  };
}

/**
 * Returns CEL for a field that may be absent. `dyn` lets the API server's type checker accept a loop over an object's
 * fields.
 */
function select(root: string, path: string, fallback: string): string {
  return `dyn(${root}).?${path}.orValue(dyn(${fallback}))`;
}
