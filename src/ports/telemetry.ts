/** Counters by name, and the labels that each takes. No label grows with the number of objects. */
export interface Counters {
  /** Finished attempts of Releases; `outcome`: Succeeded, ApplyFailed, WaveDegraded, … */
  readonly convoy_attempts_total: 'outcome';
  /** Rules that could not be evaluated; `reason`: RuleError, CostLimitExceeded, … */
  readonly convoy_rule_errors_total: 'ruleset' | 'rule' | 'reason';
  /** Requests to API servers. `code` is the HTTP status or the kind of transport error. */
  readonly convoy_api_requests_total: 'verb' | 'code';
  /** Watches that were restarted with a relist. */
  readonly convoy_watch_restarts_total: never;
}

/** Histograms of seconds by name, and the labels that each takes. */
export interface Histograms {
  /** One reconcile; `result`: done, again, after, terminal or failed. */
  readonly convoy_reconcile_seconds: 'controller' | 'result';
  /** One health assessment of a Release, excluding reads. */
  readonly convoy_assess_seconds: never;
  /** Time from a change of an object to the update of the Healthy condition. */
  readonly convoy_verdict_latency_seconds: never;
}

type Labels<Name> = Readonly<Record<Name & string, string>>;

/** Records counters and histograms, typed by tables like those above. */
export interface Metrics<Counted, Observed> {
  count<Name extends keyof Counted>(name: Name, labels: Labels<Counted[Name]>, by?: number): void;
  observe<Name extends keyof Observed>(name: Name, labels: Labels<Observed[Name]>, seconds: number): void;
}

/** Statistics of a work queue. `adds` and `retries` are cumulative. */
export interface QueueStats {
  /** Keys that wait for a worker. */
  readonly depth: number;
  /** Keys that are being worked on. */
  readonly running: number;
  /** Keys scheduled for later. */
  readonly delayed: number;
  /** Keys added, not counting those that were already queued. */
  readonly adds: number;
  /** Keys that were added again with back-off. */
  readonly retries: number;
}

/** A service of a ServiceSet. */
export interface ServiceInfo {
  readonly namespace: string;
  readonly serviceSet: string;
  /** `namespace/name` on the cluster. */
  readonly service: string;
  /** State in the ServiceSet's status. */
  readonly state: string;
  /** Whether its objects are healthy. */
  readonly healthy: 'True' | 'False' | 'Unknown';
}

/**
 * The operator's metrics. Recording is cheap and never throws. There are no per-object metrics here, and gauges other
 * than those of queues are computed from caches on each scrape.
 */
export interface Telemetry extends Metrics<Counters, Histograms> {
  /** Exports a controller's queue metrics until the returned function is called. */
  addQueue(controller: string, stats: () => QueueStats): () => void;
}

/** Telemetry that records nothing. */
export const NO_TELEMETRY = { count: () => {}, observe: () => {}, addQueue: () => () => {} } satisfies Telemetry;
