import { wholeSeconds } from '../release/health/observed-fields.ts';
import { isHealthCondition, serviceConditions } from './conditions.ts';
import type { ServiceState, ServiceType, SpecService, StatusService } from './objects.ts';
import type { ReportedState } from './state.ts';
import type { ReleaseEvidence } from './target.ts';
import type { ServiceVerdict } from './verify.ts';

/** All that the state of one service depends on. */
export interface ServiceFacts {
  /** The service as the ServiceSet asks for it. */
  readonly service: SpecService;
  readonly type: ServiceType;
  /** What the ServiceSet says of it now. Undefined: nothing yet. */
  readonly prior: StatusService | undefined;
  /** What Sveltos says. */
  readonly reported: ReportedState;
  /** What the child cluster says. Only Helm services are verified. */
  readonly verdict: ServiceVerdict;
  readonly evidence: ReleaseEvidence;
  /** Set if these facts were read past the caches to confirm a stamp: the fingerprint that is to be stamped. */
  readonly confirms?: string | undefined;
  /** ms since 1970. */
  readonly now: number;
  /** ms for which a verified service may be unhealthy before its state falls. */
  readonly downgradeAfter: number;
}

export interface ServiceDecision {
  /** What to write. */
  readonly entry: StatusService;
  /** The row of the table that decided, for logs and `explain`. */
  readonly because: string;
  /** The fingerprint to stamp. Read everything again past the caches, and decide again with `confirms` set to it. */
  readonly confirm?: string;
  /** ms until the service has to be verified again, even if nothing changes. */
  readonly recheckAfter?: number;
}

/** What the rows of the table ask for. */
interface Situation {
  /** A Helm service that Sveltos calls Deployed or Provisioning. For all others Sveltos has the last word. */
  readonly verifiable: boolean;
  readonly unhealthy: boolean;
  /** Something could not be read or evaluated. */
  readonly unreadable: boolean;
  /** Fingerprint and version are those that were verified last. */
  readonly stamped: boolean;
  /** The ServiceSet says Deployed now. */
  readonly wasDeployed: boolean;
  /** ms for which an unhealthy service may stay Deployed. */
  readonly graceLeft: number;
  /** Sveltos hasn't begun with a change of the service. */
  readonly waiting: boolean;
  /** Sveltos has begun with a change of the service, and isn't through. */
  readonly changing: boolean;
  /** Sveltos is at work, or the chart on the cluster isn't the one asked for. */
  readonly underWay: boolean;
  readonly fingerprinted: boolean;
  /** The fingerprint is new, or the version is and its chart is proven to be there. */
  readonly changed: boolean;
}

interface Row {
  readonly because: string;
  readonly when: (situation: Situation) => boolean;
  readonly state: 'Deployed' | 'Provisioning' | 'as reported';
  /** `stamp` writes fingerprint and version into the status, `recheck` verifies again soon without a change. */
  readonly next?: 'stamp' | 'recheck';
}

const OTHERWISE: Row = { because: 'healthy, but nothing proves the new version', when: () => true, state: 'Deployed' };

/** The first row that applies decides. No row makes a service Deployed that has no fingerprint. */
const TABLE: readonly Row[] = [
  { because: 'Sveltos says so', when: (is) => !is.verifiable, state: 'as reported' },
  { because: 'Sveltos has not begun with a change', when: (is) => is.waiting, state: 'Provisioning' },
  {
    because: 'unhealthy, but not for long enough',
    when: (is) => is.unhealthy && is.stamped && is.wasDeployed && is.graceLeft > 0,
    state: 'Deployed',
  },
  { because: 'unhealthy', when: (is) => is.unhealthy, state: 'Provisioning' },
  {
    because: 'verified before, and cannot be verified now',
    when: (is) => is.unreadable && is.stamped && is.wasDeployed,
    state: 'Deployed',
  },
  { because: 'cannot be verified', when: (is) => is.unreadable, state: 'Provisioning' },
  {
    because: 'healthy, and as it was verified before',
    when: (is) => is.stamped && (is.wasDeployed || !is.changing),
    state: 'Deployed',
  },
  { because: 'not deployed yet as asked for', when: (is) => is.underWay, state: 'Provisioning' },
  {
    because: 'Sveltos does not list its chart yet',
    when: (is) => !is.fingerprinted,
    state: 'Provisioning',
    next: 'recheck',
  },
  { because: 'healthy, and newly deployed', when: (is) => is.changed, state: 'Deployed', next: 'stamp' },
  OTHERWISE,
];

/** Decides what a ServiceSet says of one of its services. */
export function decideService(facts: ServiceFacts): ServiceDecision {
  const { service, type, prior, reported, verdict, evidence, now } = facts;
  const stamped = isStamped(facts);
  // The old pods of a workload satisfy its rules while the new ones can't start: only a finished rollout makes a service Deployed.
  const isSettled = stamped && prior?.state === 'Deployed';
  const blocking = [...verdict.unhealthy, ...verdict.unfinished];
  const situation = situationOf(facts, stamped, (isSettled ? verdict.unhealthy : blocking).length > 0);
  const row = TABLE.find(({ when }) => when(situation)) ?? OTHERWISE;

  const stamps = row.next === 'stamp' && facts.confirms === evidence.fingerprint;
  const awaitsConfirmation = row.next === 'stamp' && !stamps;
  const state = row.state === 'as reported' ? reported.state : awaitsConfirmation ? 'Provisioning' : row.state;
  // A service that leaves Deployed reports unfinished rollouts at once, or the next round would write again.
  const unhealthy = isSettled && state === 'Deployed' ? verdict.unhealthy : blocking;
  const conditions = prior?.type === type ? prior.conditions : [];
  const entry: StatusService = {
    type,
    namespace: service.namespace,
    name: service.name,
    template: service.template,
    state,
    version: stamps || type !== 'Helm' ? service.version : prior?.version,
    failureMessage: row.state === 'as reported' ? reported.failureMessage : undefined,
    lastDeployedHash: stamps ? evidence.fingerprint : prior?.lastDeployedHash,
    lastStateTransitionTime: transitionTime(prior, state, now),
    conditions: situation.verifiable
      ? serviceConditions(conditions, { unhealthy, errors: verdict.errors }, now)
      : conditions,
  };
  const recheckAfter = situation.verifiable ? recheckOf(row, entry, situation) : undefined;
  return {
    entry,
    because: row.because,
    ...(awaitsConfirmation ? { confirm: evidence.fingerprint } : {}),
    ...(recheckAfter === undefined ? {} : { recheckAfter }),
  };
}

function isStamped({ service, prior, evidence }: ServiceFacts): boolean {
  const stamp = prior?.lastDeployedHash ?? '';
  const isCurrent = evidence.fingerprint === stamp || evidence.chartDropped;
  return stamp !== '' && isCurrent && prior?.version === service.version;
}

function situationOf(facts: ServiceFacts, stamped: boolean, unhealthy: boolean): Situation {
  const { type, prior, reported, verdict, evidence } = facts;
  const isNew = evidence.fingerprint !== prior?.lastDeployedHash;
  // Sveltos may fail before Helm works: then only a new fingerprint proves that this release was deployed.
  const isUnproven = evidence.change === 'UnderWay' && !isNew;
  return {
    verifiable: type === 'Helm' && (reported.state === 'Deployed' || reported.state === 'Provisioning'),
    unhealthy,
    unreadable: verdict.errors.length > 0,
    stamped,
    wasDeployed: prior?.state === 'Deployed',
    waiting: evidence.change === 'NotBegun',
    changing: evidence.change === 'UnderWay',
    underWay: reported.state === 'Provisioning' || evidence.isAskedFor === false || isUnproven,
    fingerprinted: evidence.fingerprint !== '',
    changed: isNew || evidence.isAskedFor === true,
    graceLeft: graceLeftOf(facts),
  };
}

/** ms until a service that is unhealthy may no longer be Deployed. */
function graceLeftOf({ prior, now, downgradeAfter }: ServiceFacts): number {
  const times = (prior?.conditions ?? [])
    .filter(isHealthCondition)
    .map(({ lastTransitionTime }) => Date.parse(lastTransitionTime));
  return Math.min(now, ...times) + downgradeAfter - now;
}

function transitionTime(prior: StatusService | undefined, state: ServiceState, now: number): string {
  const known = prior?.state === state ? prior.lastStateTransitionTime : '';
  return known === '' ? wholeSeconds(now) : known;
}

/** Returns the ms until the service has to be verified again without a change; undefined if it needn't be. */
function recheckOf(row: Row, entry: StatusService, situation: Situation): number | undefined {
  const waits = [
    ...(row.next === 'recheck' || (row.next === 'stamp' && entry.state !== 'Deployed') ? [SOON] : []),
    ...(situation.unhealthy && entry.state === 'Deployed' ? [situation.graceLeft] : []),
  ];
  return waits.length === 0 ? undefined : Math.min(...waits);
}

const SOON = 10_000;
