export {
  deadlineOf,
  entryDeadline,
  isAssessable,
  isConfigured,
  needsRead,
  subjectOf,
  withCompletion,
} from './assessment-inputs.ts';
export { decideHealth, type HealthDecision, type HealthInput, type RequeueState } from './decide-health.ts';
export { deferralOf } from './deferral.ts';
export { type HealthEvent, healthEvent } from './health-event.ts';
export type { AssessmentProblem, AssessmentProblemReason, HealthyCondition } from './healthy-condition.ts';
export { healthyStatus } from './healthy-status.ts';
export { hasFinished, hookNeedsRead, hookResult, isRunningHook, withDeadline, withLastCause } from './hook-result.ts';
export type { SyncTrigger } from './sync-triggers.ts';
