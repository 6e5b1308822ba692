export type { FleetSpec, FleetStatus } from './fleet.ts';
export * from './group.ts';
export { crdOf, OWN_KINDS, type OwnKind } from './kinds.ts';
export type { Read } from './read.ts';
export type { ReleaseSpec, ReleaseStatus } from './release.ts';
export { ENTRIES_PER_PAGE, ENTRIES_PER_RELEASE, type InventoryEntry } from './release-inventory.ts';
export { type Fleet, type Release, type ReleaseInventory, readFleet, readInventory, readRelease } from './resources.ts';
