import type { Release } from '../../api/index.ts';
import { asTime } from '../../object/fields.ts';
import { currentReport } from '../attempt/conditions.ts';
import { annotatedRequest } from '../attempt/sync-request.ts';
import { SYNC_REQUESTED } from '../names.ts';

interface SyncProgress {
  readonly kind: 'waiting' | 'succeeded' | 'failed';
  readonly message: string;
}

/**
 * Returns the progress of a manual sync. Conditions from before the request never end it.
 *
 * @param requested the Release just after its sync-requested annotation was set
 */
export function syncProgress(requested: Release, current: Release | undefined): SyncProgress {
  if (current?.metadata.uid !== requested.metadata.uid || current.metadata.deletionTimestamp !== '') {
    return { kind: 'failed', message: 'the Release was deleted' };
  }
  const { metadata, spec, status } = current;
  if (spec.suspend) return { kind: 'failed', message: 'the Release is suspended' };
  const { ready, stalled } = currentReport(current);
  const isBlocked = status.blockedSyncRequest === (metadata.annotations[SYNC_REQUESTED] ?? '');
  const begun = hasBegun(requested, current);
  if (begun && ready.status === 'True') return { kind: 'succeeded', message: ready.message };
  if ((begun || isBlocked) && ready.status === 'False') {
    const kind = ready.reason === 'DependencyNotReady' && !stalled ? 'waiting' : 'failed';
    return { kind, message: `${ready.reason}: ${ready.message}` };
  }
  return { kind: 'waiting', message: ready.status === 'Unknown' ? ready.message : 'waiting for the operator' };
}

/** Reports whether the requested attempt has begun, or a later one if another request has replaced the annotation. */
function hasBegun(requested: Release, current: Release): boolean {
  if (current.status.lastSyncRequest === requested.metadata.annotations[SYNC_REQUESTED]) return true;
  const startOf = ({ status }: Release): number => asTime(status.lastAttempted?.time) ?? 0;
  return annotatedRequest(current) !== 'Manual' && startOf(current) > startOf(requested);
}
