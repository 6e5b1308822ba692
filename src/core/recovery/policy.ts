import { HOUR, MINUTE, SECOND } from '../object/time-units.ts';
import type { RerunMode } from './ci-run.ts';

/** How well a version is known to work, least first: it has a ReplicaSet, a pipeline reported its success, convoy saw it healthy. */
export const TRUST_LEVELS = ['unproven', 'claimed', 'verified'] as const;
export type Trust = (typeof TRUST_LEVELS)[number];

/** Everything that an operator can set about decisions. Durations are ms. */
export interface Policy {
  readonly maxRetries: number;
  /** A rollback also needs more failures than this. */
  readonly rollbackThreshold: number | undefined;
  readonly initialBackoff: number;
  readonly backoffMultiplier: number;
  readonly maxBackoff: number;
  readonly retryBuild: boolean;
  readonly retryUnhealthy: boolean;
  readonly rerunMode: RerunMode;
  /** `decide`: a retry that the CI system refuses counts as the last one. */
  readonly onRetryRefused: 'alert' | 'decide';
  readonly runPollInterval: number;
  /** Least time between two re-run requests of all replicas. */
  readonly rerunSpacing: number;
  /** How often in an hour the retries of one sender may check a run. All senders share the CI system's rate limit. */
  readonly runChecksPerHour: number;
  /** How long a retry waits for its run to complete. */
  readonly rerunWaitMax: number;
  /** How long a re-run may take to report. */
  readonly rerunReportMax: number;

  /** `every`: only a repeated delivery id makes a duplicate. */
  readonly eventIdentity: 'attempt' | 'every';
  readonly duplicateWindow: number;
  readonly maxEventAge: number;
  readonly maxRecoveryAge: number;
  /** How long a webhook waits for its decision before it gets 202. */
  readonly decisionDeadline: number;
  /** How long the work of a dead replica waits for another one. */
  readonly leaseDuration: number;

  /** Turns off the guards that MANA doesn't have, for comparisons. */
  readonly strictMana: boolean;
  readonly knownBadRepeat: 'decide' | 'skip';
  /** Least time between two rollbacks of a service away from the same version. */
  readonly cooldown: number;
  /** Rollbacks within 10 minutes after which the circuit breaker opens. */
  readonly circuitThreshold: number;
  readonly gitopsMode: 'alert' | 'patch';
  /** A label that marks Deployments of Argo CD, where it tracks by label. */
  readonly argocdInstanceLabel: string | undefined;
  /** Failure types that don't roll back a Deployment that is healthy. */
  readonly onConflict: readonly string[];
  readonly templateDrift: 'image-only' | 'alert';
  readonly driftIgnoreEnv: readonly string[];
  /** Whether a `migration_failure` with `metadata.reversible` may be rolled back. */
  readonly rollbackMigrations: boolean;

  readonly minTrust: Trust;
  /** Makes a tag from a version. Contains `{version}` once. */
  readonly tagTemplate: string;
  /** `recorded`: a verified target is restored with its recorded reference, digest included. */
  readonly targetImage: 'tag' | 'recorded';
  /** Registries or repository prefixes that a rollback may write. Empty: all. */
  readonly allowedRegistries: readonly string[];
  readonly initContainers: 'none' | 'same-image';
  readonly rolloutPollInterval: number;
  /** How long after a rollback convoy watches for a revert. */
  readonly stayWindow: number;

  readonly healthSource: 'http' | 'cel' | 'both';
  readonly healthQuorum: 'any' | 'all';
  readonly healthInterval: number;
  /** Of the whole verification. */
  readonly healthDeadline: number;
  /** How long a Deployment must stay healthy to count as verified. */
  readonly healthSettle: number;
}

export const DEFAULT_POLICY: Policy = {
  maxRetries: 3,
  rollbackThreshold: undefined,
  initialBackoff: 10 * SECOND,
  backoffMultiplier: 2,
  maxBackoff: 300 * SECOND,
  retryBuild: true,
  retryUnhealthy: true,
  rerunMode: 'run',
  onRetryRefused: 'alert',
  runPollInterval: 15 * SECOND,
  rerunSpacing: SECOND,
  runChecksPerHour: 1500,
  rerunWaitMax: 30 * MINUTE,
  rerunReportMax: 6 * HOUR,
  eventIdentity: 'attempt',
  duplicateWindow: 120 * SECOND,
  maxEventAge: 20 * MINUTE,
  maxRecoveryAge: 6 * HOUR,
  decisionDeadline: 5 * SECOND,
  leaseDuration: 30 * SECOND,
  strictMana: false,
  knownBadRepeat: 'decide',
  cooldown: 10 * MINUTE,
  circuitThreshold: 5,
  gitopsMode: 'alert',
  argocdInstanceLabel: undefined,
  onConflict: ['timeout'],
  templateDrift: 'image-only',
  driftIgnoreEnv: ['APP_VERSION'],
  rollbackMigrations: false,
  minTrust: 'unproven',
  tagTemplate: '{version}',
  targetImage: 'tag',
  allowedRegistries: [],
  initContainers: 'none',
  rolloutPollInterval: 5 * SECOND,
  stayWindow: 120 * SECOND,
  healthSource: 'http',
  healthQuorum: 'any',
  healthInterval: 10 * SECOND,
  healthDeadline: 300 * SECOND,
  healthSettle: 30 * SECOND,
};

/** Consecutive failed application checks that end a health verification early. */
export const MAX_APP_HEALTH_FAILURES = 3;

/** Returns the ms to wait before retry number `count`, counted from 1. */
export function backoff(count: number, { initialBackoff, backoffMultiplier, maxBackoff }: Policy): number {
  // 0 × Infinity would be NaN.
  if (initialBackoff === 0) return 0;
  return Math.min(maxBackoff, initialBackoff * backoffMultiplier ** (count - 1));
}
