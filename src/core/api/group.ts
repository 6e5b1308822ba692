/** The API group of convoy's kinds. */
export const GROUP = 'convoy.kumodo.io';
export const VERSION = 'v1alpha1';
export const API_VERSION = `${GROUP}/${VERSION}`;
/** API group of /health, /diff and /sync. It is aggregated because a CRD can't have custom subresources. */
export const SUBRESOURCES_GROUP = 'subresources.convoy.kumodo.io';

/** Group, version and resource of convoy's kinds. */
export const RELEASES = { group: GROUP, version: VERSION, resource: 'releases' } as const;
export const INVENTORIES = { group: GROUP, version: VERSION, resource: 'releaseinventories' } as const;
export const HEALTH_RULE_SETS = { group: GROUP, version: VERSION, resource: 'healthrulesets' } as const;
export const GLOBAL_HEALTH_RULE_SETS = { group: GROUP, version: VERSION, resource: 'globalhealthrulesets' } as const;
export const FLEETS = { group: GROUP, version: VERSION, resource: 'fleets' } as const;
