import { RELEASE_INDEXES } from '../../../controllers/release/index.ts';
import { FLEETS, GLOBAL_HEALTH_RULE_SETS, HEALTH_RULE_SETS, INVENTORIES, RELEASES } from '../../../core/api/index.ts';
import { identityOnly, secretMetadata } from '../../../core/object/cached-metadata.ts';
import { CONFIG_MAPS, SECRETS } from '../../../core/object/resource-types.ts';
import { INVENTORY_INDEXES } from '../../../core/release/inventory/inventory-index.ts';
import { USABLE_SECRETS } from '../../../core/source/source-secrets.ts';
import type { CachedKind } from '../shared-informers.ts';

export const RELEASE: CachedKind = { type: RELEASES, indexes: RELEASE_INDEXES };
export const INVENTORY: CachedKind = { type: INVENTORIES, indexes: INVENTORY_INDEXES };
export const FLEET: CachedKind = { type: FLEETS, optional: true };
export const GLOBAL_RULE_SET: CachedKind = { type: GLOBAL_HEALTH_RULE_SETS };
export const LOCAL_RULE_SET: CachedKind = { type: HEALTH_RULE_SETS };

export const CONFIG_MAP: CachedKind = {
  type: CONFIG_MAPS,
  restricted: true,
  transform: identityOnly,
};

export const SECRET: CachedKind = {
  type: SECRETS,
  restricted: true,
  transform: secretMetadata,
  fieldSelector: USABLE_SECRETS,
};
