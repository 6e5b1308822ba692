/** Name of the operator's Deployment, Service and ServiceAccount. */
export const NAME = 'convoy';
/** Name of the operator's main roles and bindings. */
export const OPERATOR_ROLE = 'convoy-operator';
export const CERTIFICATE_SECRET = `${NAME}-aggregated-api`;
export const DEFAULT_NAMESPACE = 'convoy-system';
/** Repository of the image as long as none is published: a registry on the user's machine. */
export const LOCAL_REPOSITORY = 'localhost:5000/convoy';

export const POD_LABELS = { 'app.kubernetes.io/name': NAME, 'app.kubernetes.io/component': 'operator' };

/** Label by which `convoy uninstall` finds the objects of an installation. */
export const OPERATOR_NAMESPACE_LABEL = 'convoy.kumodo.io/operator-namespace';

export function installationLabels(namespace: string): Readonly<Record<string, string>> {
  return { 'app.kubernetes.io/name': NAME, [OPERATOR_NAMESPACE_LABEL]: namespace };
}
