import { RELEASE_INDEXES } from '../../../controllers/release/index.ts';
import { FLEETS, GLOBAL_HEALTH_RULE_SETS, HEALTH_RULE_SETS, INVENTORIES, RELEASES } from '../../../core/api/index.ts';
import type { KubernetesObject } from '../../../core/object/kubernetes-object.ts';
import { CONFIG_MAPS, SECRETS } from '../../../core/object/resource-types.ts';
import { INVENTORY_INDEXES } from '../../../core/release/inventory/inventory-index.ts';
import { USABLE_SECRETS } from '../../../core/source/source-secrets.ts';
import type { CachedKind } from '../shared-informers.ts';

export const RELEASE: CachedKind = { type: RELEASES, indexes: RELEASE_INDEXES };
export const INVENTORY: CachedKind = { type: INVENTORIES, indexes: INVENTORY_INDEXES };
export const FLEET: CachedKind = { type: FLEETS, optional: true };
export const GLOBAL_RULE_SET: CachedKind = { type: GLOBAL_HEALTH_RULE_SETS };
export const LOCAL_RULE_SET: CachedKind = { type: HEALTH_RULE_SETS };

/** Drops the data of a ConfigMap or Secret: the informer is only needed for change events. */
function metadataOnly({ apiVersion, kind, metadata }: KubernetesObject): KubernetesObject {
  return { apiVersion, kind, metadata };
}

export const CONFIG_MAP: CachedKind = {
  type: CONFIG_MAPS,
  restricted: true,
  transform: metadataOnly,
};

export const SECRET: CachedKind = {
  type: SECRETS,
  restricted: true,
  transform: metadataOnly,
  fieldSelector: USABLE_SECRETS,
};
