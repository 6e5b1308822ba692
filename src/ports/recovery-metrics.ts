import type { Metrics } from './telemetry.ts';

/** Counters of the recovery engine and their labels. Names without a prefix are those that MANA's dashboards use. */
export interface RecoveryCounters {
  readonly deployments_total: 'namespace' | 'status';
  readonly retries_total: 'namespace' | 'retry_attempt';
  readonly rollbacks_total: 'namespace' | 'reason';
  readonly health_checks_total: 'namespace' | 'result';
  readonly webhook_requests_total: never;
  readonly webhook_errors_total: never;
  readonly redis_connection_errors_total: never;
  readonly recovery_events_total: 'source' | 'status' | 'result';
  readonly recovery_decisions_total: 'action' | 'reason';
  readonly recovery_retry_outcomes_total: 'outcome';
  readonly recovery_store_errors_total: 'op';
  readonly recovery_github_responses_total: 'kind';
  readonly recovery_rollback_reverted_total: 'manager';
  /** `result`: delivered, failed or dead. */
  readonly recovery_notifications_total: 'channel' | 'result';
}

/** Histograms of the recovery engine, in seconds, and their labels. */
export interface RecoveryHistograms {
  readonly health_check_duration_seconds: 'namespace' | 'deployment';
  readonly deployment_duration_seconds: 'namespace';
  readonly rollback_decision_duration_seconds: never;
  readonly recovery_rollback_duration_seconds: 'outcome';
  readonly recovery_timer_lag_seconds: never;
}

export type RecoveryMetrics = Metrics<RecoveryCounters, RecoveryHistograms>;
