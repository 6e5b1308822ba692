export { abandonAt, gracePeriodEnd, isOrphaning, withOrphanHint } from './abandonment.ts';
export { adoptionPatch, takeoverPatch } from './adoption.ts';
export { retryDelay } from './back-off.ts';
export { collidingPorts } from './colliding-ports.ts';
export { conditionsOf, failed, lastAttemptReport, progressing, type Report } from './conditions.ts';
export { checkDependencies, type Dependencies } from './dependencies.ts';
export { determineState } from './determine-state.ts';
export { hooksKeptForRetry, hooksToDelete, hookTitle } from './hook-progress.ts';
export { healthyFrom } from './last-healthy.ts';
export { REPLICAS, withLiveValues } from './live-values.ts';
export type { AttemptPlan, Observed, SourceStatus, StoredRender } from './observed.ts';
export { mustOutlive, type PruneDecision, pruneDecision } from './prune-decision.ts';
export { ROLLBACK_NEEDS_HEALTH } from './remediation.ts';
export { toleratesStaleView } from './stale-view.ts';
export type { Failure, Remediation, State, StateOf } from './state.ts';
export * from './status-changes.ts';
export { annotatedRequest, blockedRequest, SYNC_REASONS, type SyncReason } from './sync-request.ts';
export { syncTimings } from './sync-timings.ts';
export {
  hasApplied,
  isTargetRefused,
  otherClusterMessage,
  recordedTargetRefusal,
  targetDecision,
  targetRefused,
} from './target-decision.ts';
export { isUpgrade } from './upgrade.ts';
