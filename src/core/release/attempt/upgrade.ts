import type { InventoryEntry, Release } from '../../api/index.ts';
import { takeOverMode } from './take-over.ts';

/**
 * Reports whether the Release is past its first install. The inventory counts only if the status is lost, because a
 * failed install has applied objects too.
 */
export function isUpgrade(release: Release, entries: readonly InventoryEntry[]): boolean {
  const { lastApplied, lastAttempted } = release.status;
  if (lastApplied !== undefined || takeOverMode(release) !== undefined) return true;
  if (lastAttempted !== undefined) return lastAttempted.upgrade === true;
  return entries.some(({ hook, uid }) => hook === undefined && uid !== undefined);
}
