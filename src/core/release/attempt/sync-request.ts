import type { Release } from '../../api/index.ts';
import { SYNC_REQUESTED } from '../names.ts';
import type { Report } from './conditions.ts';

/**
 * Reason for a sync request:
 * - `Observed`: health changed; only reconcile
 * - `Drift`: objects have drifted; apply them again
 * - `Manual`: a user requests a new attempt
 * - `Retry`: retry the failed attempt now
 */
export type SyncReason = 'Observed' | 'Drift' | 'Manual' | 'Retry';

export const SYNC_REASONS: readonly SyncReason[] = ['Observed', 'Drift', 'Manual', 'Retry'];

/** Parses a sync reason. Any unknown value counts as Manual. */
export function syncReasonOf(text: string): SyncReason {
  return SYNC_REASONS.find((reason) => reason === text.trim()) ?? 'Manual';
}

/** Returns the reason in the sync-requested annotation (`<time> <reason>`), unless it has been handled. */
export function annotatedRequest({ metadata, status }: Release): SyncReason | undefined {
  const text = metadata.annotations[SYNC_REQUESTED] ?? '';
  if (text === '' || text === status.lastSyncRequest) return undefined;
  return syncReasonOf(text.slice(text.indexOf(' ') + 1));
}

/** Returns the status field that attributes a failure to a pending manual request, for the client that waits for it. */
export function blockedRequest(release: Release, { ready }: Report): { readonly blockedSyncRequest?: string } {
  const isBlocked = ready.status === 'False' && annotatedRequest(release) === 'Manual';
  return isBlocked ? { blockedSyncRequest: release.metadata.annotations[SYNC_REQUESTED] ?? '' } : {};
}
