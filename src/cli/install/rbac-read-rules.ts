import { catalogue } from '../../catalogue/index.ts';
import { GROUP } from '../../core/api/index.ts';
import { splitApiVersion } from '../../core/object/fields.ts';
import { type PolicyRule, READ, rule } from './rbac-builders.ts';

/**
 * Built-in resources that the operator reads for health, causes and related objects. They are listed by name because
 * `*` includes `pods/exec` and `nodes/proxy`, which `get` alone gives access to.
 */
const BUILT_IN: Readonly<Record<string, string>> = {
  '': 'endpoints events limitranges namespaces nodes persistentvolumeclaims persistentvolumes pods podtemplates replicationcontrollers resourcequotas services',
  'admissionregistration.k8s.io':
    'mutatingwebhookconfigurations validatingadmissionpolicies validatingadmissionpolicybindings validatingwebhookconfigurations',
  'apiextensions.k8s.io': 'customresourcedefinitions',
  'apiregistration.k8s.io': 'apiservices',
  apps: 'controllerrevisions daemonsets deployments replicasets statefulsets',
  autoscaling: 'horizontalpodautoscalers',
  batch: 'cronjobs jobs',
  'certificates.k8s.io': 'certificatesigningrequests',
  'discovery.k8s.io': 'endpointslices',
  'networking.k8s.io': 'ingressclasses ingresses networkpolicies',
  'node.k8s.io': 'runtimeclasses',
  policy: 'poddisruptionbudgets',
  'rbac.authorization.k8s.io': 'clusterrolebindings clusterroles rolebindings roles',
  'scheduling.k8s.io': 'priorityclasses',
  'storage.k8s.io': 'csidrivers csinodes storageclasses volumeattachments',
};

/** Returns the API groups of the custom resources that have a built-in rule. convoy's own kinds are granted by name. */
function customGroups(): readonly string[] {
  const groups = catalogue().flatMap(({ rules }) =>
    rules.flatMap(({ apiVersions }) => apiVersions.map((apiVersion) => splitApiVersion(apiVersion).group)),
  );
  return [...new Set(groups)]
    .filter((group) => group !== '*' && group !== GROUP && !Object.hasOwn(BUILT_IN, group))
    .sort();
}

/** Read permissions for health assessment. Kinds of other groups are read as the Release's ServiceAccount. */
export const READS: readonly PolicyRule[] = [
  ...Object.entries(BUILT_IN).map(([group, resources]) => rule(group, resources, READ)),
  ...customGroups().map((group) => rule(group, '*', READ)),
];
