/** Counters by name, and the labels that each takes. No label grows with the number of objects. */
export interface Counters {
  /** Rules that could not be evaluated; `reason`: RuleError, CostLimitExceeded, … */
  readonly convoy_rule_errors_total: 'ruleset' | 'rule' | 'reason';
  /** Requests to API servers; `code`: the HTTP status, or the fault of the transport. */
  readonly convoy_api_requests_total: 'verb' | 'code';
  /** Watches that had to begin again with a list. */
  readonly convoy_watch_restarts_total: never;
}

/** Histograms of seconds by name, and the labels that each takes. */
export interface Histograms {
  /** One reconcile; `result`: done, again, after, terminal or failed. */
  readonly convoy_reconcile_seconds: 'controller' | 'result';
  /** One pass of the health loop over one Release, reads apart. */
  readonly convoy_assess_seconds: never;
  /** From the change of an object on the cluster to the Healthy condition that tells it. */
  readonly convoy_verdict_latency_seconds: never;
}

type Labels<Name> = Readonly<Record<Name & string, string>>;

/** Feeds the counters and histograms of two tables like those above. */
export interface Metrics<Counted, Observed> {
  count<Name extends keyof Counted>(name: Name, labels: Labels<Counted[Name]>, by?: number): void;
  observe<Name extends keyof Observed>(name: Name, labels: Labels<Observed[Name]>, seconds: number): void;
}

/** Numbers of a work queue. `adds` and `retries` only grow. */
export interface QueueNumbers {
  /** Keys that wait for a worker. */
  readonly depth: number;
  /** Keys that are being worked on. */
  readonly running: number;
  /** Keys whose time has not come. */
  readonly delayed: number;
  /** Keys that became due; a key that was due already does not count again. */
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
  /** In the status of the ServiceSet. */
  readonly state: string;
  /** Whether its objects are healthy. */
  readonly healthy: 'True' | 'False' | 'Unknown';
}

/**
 * Numbers about the work, for whoever looks after the operator. Never fails and costs next to nothing. Left out: other gauges, which are
 * read from caches when somebody asks, and anything about single objects.
 */
export interface Telemetry extends Metrics<Counters, Histograms> {
  /** Shows the queue of a controller until the returned function is called. */
  addQueue(controller: string, numbers: () => QueueNumbers): () => void;
}

/** Where nobody listens. */
export const SILENT = { count: () => {}, observe: () => {}, addQueue: () => () => {} } satisfies Telemetry;
