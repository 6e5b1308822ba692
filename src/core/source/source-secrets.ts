/** Secret types that are never a source or a kubeconfig: stored renders, Helm releases and tokens. */
const IGNORED_SECRET_TYPES = ['convoy.kumodo.io/render', 'helm.sh/release.v1', 'kubernetes.io/service-account-token'];

/** Field selector of the Secrets that Releases and Fleets can use. */
export const USABLE_SECRETS = IGNORED_SECRET_TYPES.map((type) => `type!=${type}`).join(',');
