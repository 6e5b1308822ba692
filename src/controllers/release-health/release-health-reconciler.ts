import type { Assessors } from '../../assessment/assessors.ts';
import type { RuleSetCache } from '../../assessment/rule-set-cache.ts';
import type { Baselines } from '../../clusters/baselines.ts';
import { kubeConfigProblem } from '../../clusters/cluster-access.ts';
import type { ClusterCache, ConnectedCluster } from '../../clusters/cluster-cache.ts';
import type { ClusterSubscriber } from '../../clusters/cluster-limiter.ts';
import type { ObjectCache, ObjectSubscriber } from '../../clusters/object-cache.ts';
import { type InventoryEntry, RELEASES, type Release } from '../../core/api/index.ts';
import type { Assessment, AssessmentPolicy, CompiledRules } from '../../core/health/index.ts';
import { recordedTargetRefusal } from '../../core/release/attempt/index.ts';
import { failedRule } from '../../core/release/health/failed-rule.ts';
import {
  type AssessmentProblem,
  deadlineOf,
  decideHealth,
  deferralOf,
  entryDeadline,
  type HealthDecision,
  type HealthInput,
  healthEvent,
  hookNeedsRead,
  isAssessable,
  isConfigured,
  isRunningHook,
  type RequeueState,
} from '../../core/release/health/index.ts';
import { ownerOf, type Sha256 } from '../../core/release/ownership.ts';
import { targetClusterOf } from '../../core/release/target-cluster.ts';
import type { Clock } from '../../ports/clock.ts';
import type { EventRecorder } from '../../ports/events.ts';
import type { Telemetry } from '../../ports/telemetry.ts';
import { DONE, type Reconciler, type Result } from '../../runtime/controller.ts';
import type { ObjectReader } from '../../runtime/indexer.ts';
import type { OwnWrites } from '../../runtime/own-writes.ts';
import { assessEntries } from './assess-entries.ts';
import { EntryReader, type UnconfirmedReads } from './entry-reader.ts';
import type { EventThrottle } from './event-throttle.ts';
import { type ObservedRelease, observeRelease, pageWrite, releaseWrite } from './observed-release.ts';
import type { ResultWriter } from './write-results.ts';

export interface ReleaseHealthReconcilerOptions {
  readonly clock: Clock;
  readonly stores: { readonly releases: ObjectReader; readonly inventories: ObjectReader };
  readonly rules: RuleSetCache;
  readonly clusters: ClusterCache;
  readonly objects: ObjectCache;
  readonly assessors: Assessors;
  readonly baselines: Baselines;
  readonly own: OwnWrites;
  readonly writer: ResultWriter;
  readonly throttle: EventThrottle;
  readonly events: EventRecorder;
  readonly telemetry: Telemetry;
  /** Distinguishes the objects of two home clusters that share a target cluster. */
  readonly installation: string;
  readonly sha256: Sha256;
  /** Reports whether this replica owns the Release with this UID. */
  readonly owns: (uid: string) => boolean;
  /** Triggers the release controller before its next interval. */
  readonly requestSync: (release: string, reason: 'Observed') => void;
}

/** In-memory state of a Release between reconciles. Safe to lose. */
interface ReleaseState {
  readonly uid: string;
  readonly label: string;
  readonly subscriber: ClusterSubscriber & ObjectSubscriber;
  readonly unconfirmed: UnconfirmedReads;
  requeue: RequeueState | undefined;
}

/** The inputs of one reconcile. */
interface ReconcileContext {
  readonly observed: ObservedRelease;
  readonly state: ReleaseState;
  /** Start of the reconcile (Unix ms). */
  readonly now: number;
  /** Time (Unix ms) of the first event that it handles; undefined for a timed requeue. */
  readonly since: number | undefined;
  readonly signal: AbortSignal;
}

/** The assessments of the entries, or `later` if the cluster's limiter has no free slot. */
type AssessResult = Pick<HealthInput, 'results' | 'problem' | 'noRuleSet'> | { readonly later: true };

/** Fallback requeue delay (ms) while waiting for a slot: the Release that was woken instead may have been deleted. */
const MAX_WAIT = 30_000;

const NO_RESULTS: ReadonlyMap<InventoryEntry, Assessment> = new Map();

/** Assesses the objects of a Release and writes its Healthy condition. Keys are `namespace/name`. */
export class ReleaseHealthReconciler implements Reconciler<string> {
  readonly #options: ReleaseHealthReconcilerOptions;
  readonly #states = new Map<string, ReleaseState>();

  constructor(options: ReleaseHealthReconcilerOptions) {
    this.#options = options;
  }

  /** Drops the state of a Release that was deleted or moved to another replica. */
  drop(key: string): void {
    const { own, throttle, objects, clusters, baselines } = this.#options;
    throttle.forget(key);
    baselines.forget(key);
    this.#states.delete(key);
    own.forget(releaseWrite(key));
    own.forget(pageWrite(key));
    objects.unsubscribe(key);
    clusters.disconnect(key);
  }

  async reconcile(key: string, signal: AbortSignal): Promise<Result> {
    const { clock, stores, own, throttle, owns, telemetry } = this.#options;
    const since = throttle.begin(key);
    const observed = observeRelease(key, stores, own);
    if (observed === undefined) {
      this.drop(key);
      return DONE;
    }
    const state = this.#stateOf(observed);
    const started = clock.now();
    const context = { observed, state, now: started, since, signal };
    const found = await this.#assess(context);
    if ('later' in found) {
      throttle.postpone(key, since);
      return { kind: 'after', ms: MAX_WAIT };
    }
    // If another replica has taken over the Release, it writes its own results.
    if (signal.aborted || !owns(observed.release.metadata.uid)) return DONE;
    const decision = decideHealth({
      release: observed.release,
      entries: observed.entries,
      ...found,
      now: started,
      requeueState: state.requeue,
    });
    telemetry.observe('convoy_assess_seconds', {}, (clock.now() - started) / 1000);
    return this.#write(context, decision);
  }

  #stateOf({ key, release }: ObservedRelease): ReleaseState {
    const { namespace, name, uid } = release.metadata;
    const known = this.#states.get(key);
    if (known?.uid === uid) return known;
    const { installation, sha256, throttle } = this.#options;
    const { label } = ownerOf(installation, namespace, name, sha256);
    const state: ReleaseState = {
      uid,
      label,
      subscriber: throttle.subscriber(key, label),
      unconfirmed: new Map(),
      requeue: undefined,
    };
    this.#states.set(key, state);
    return state;
  }

  /** Reads and assesses the objects, as far as that is configured and possible. */
  async #assess(context: ReconcileContext): Promise<AssessResult> {
    const { observed, now } = context;
    const { release, entries } = observed;
    const policy = await this.#policy(context);
    const problem = 'reason' in policy ? policy : undefined;
    // During deletion only hooks matter: the other objects are expected to disappear.
    const hooksOnly = !isConfigured(release) || problem !== undefined || release.metadata.deletionTimestamp !== '';
    if (hooksOnly && !entries.some(isRunningHook)) {
      this.#options.objects.unsubscribe(observed.key);
      return { results: NO_RESULTS, problem };
    }
    const cluster = await this.#connect(context);
    if ('reason' in cluster) return { results: NO_RESULTS, problem: problem ?? cluster };
    const wanted = entries.filter((entry) => isRunningHook(entry) || (!hooksOnly && isAssessable(entry)));
    if (!('reason' in policy)) return this.#assessOnCluster(context, cluster, wanted, policy);
    // Hooks that need no rules are read even if nothing else can be assessed.
    const rules = this.#options.rules.none;
    const hooks = wanted.filter((entry) => hookNeedsRead(entry, rules));
    const found = await this.#assessOnCluster(context, cluster, hooks, { rules, now, failFast: false });
    return 'later' in found ? found : { ...found, problem };
  }

  /** Returns the assessment policy, or the problem that prevents an assessment. */
  async #policy({ observed, now, signal }: ReconcileContext): Promise<AssessmentPolicy | AssessmentProblem> {
    const { release, entries, unreadable } = observed;
    const rules = await this.#rulesOf(release, signal);
    if ('reason' in rules) return rules;
    const deadline = deadlineOf(release);
    if (typeof deadline === 'object') return deadline;
    if (unreadable !== undefined) return unreadable;
    const invalid = entries.map(entryDeadline).find((one) => typeof one === 'object');
    if (typeof invalid === 'object') return invalid;
    return { rules, now, deadline, failFast: release.spec.healthAssessment?.failFast ?? false };
  }

  async #rulesOf({ spec, metadata }: Release, signal: AbortSignal): Promise<CompiledRules | AssessmentProblem> {
    const { rules } = this.#options;
    if (spec.healthAssessment === undefined) return rules.none;
    const found = await rules.rulesOf(spec.healthAssessment, metadata.namespace, signal);
    if (!('reason' in found) || found.reason !== 'InvalidSelector') return found;
    return { ...found, message: `spec.healthAssessment.${found.message}` };
  }

  async #connect({ observed, state, signal }: ReconcileContext): Promise<ConnectedCluster | AssessmentProblem> {
    const message = recordedTargetRefusal(observed.release);
    if (message !== undefined) {
      this.#options.objects.unsubscribe(observed.key);
      this.#options.clusters.disconnect(observed.key);
      return { reason: 'KubeConfigInvalid', message };
    }
    try {
      return await this.#options.clusters.connect(state.subscriber, targetClusterOf(observed.release), signal);
    } catch (error) {
      const problem = kubeConfigProblem(error);
      if (problem === undefined) throw error;
      this.#options.objects.unsubscribe(observed.key);
      return problem;
    }
  }

  /** Reads and assesses the entries while holding a slot of the cluster's limiter. */
  async #assessOnCluster(
    { observed, state, signal }: ReconcileContext,
    cluster: ConnectedCluster,
    entries: readonly InventoryEntry[],
    policy: AssessmentPolicy,
  ): Promise<AssessResult> {
    const { clock, objects, rules: ruleSets, assessors } = this.#options;
    const { limiter, reachability } = cluster.shared;
    const { subscriber, label, unconfirmed } = state;
    if (!limiter.tryAcquire(subscriber)) return { later: true };
    try {
      if (reachability.problem !== undefined) return unreachable(reachability.problem);
      const baselines = this.#options.baselines.of(observed.key, state.uid);
      const reader = new EntryReader({ clock, cluster, objects, ruleSets, subscriber, label, unconfirmed, baselines });
      const reads = await reader.read(entries, policy.rules, signal);
      const errors = [...reads.values()].flatMap((read) => read.transportError ?? []);
      const [error] = errors;
      if (error !== undefined) {
        const allFailed = errors.length === reads.size;
        // A timeout may affect only the objects of this Release.
        if (allFailed && error.fault !== 'timeout') reachability.markUnreachable(error);
        else reachability.recheck();
        if (allFailed) return unreachable(reachability.problem ?? error.message);
      }
      const assessor = assessors.of(cluster, observed.release.metadata.namespace);
      const results = await assessEntries(assessor, { entries, reads, label, policy }, signal);
      return { results, noRuleSet: policy.rules.sets.length === 0 };
    } finally {
      limiter.release();
    }
  }

  async #write({ observed, state, since, signal }: ReconcileContext, decision: HealthDecision): Promise<Result> {
    const { clock, writer, telemetry, requestSync } = this.#options;
    const deferral = deferralOf(observed, decision, clock.now());
    if ((await writer.writeEntries(observed, deferral.entries ? [] : decision.changes, signal)) === 'stale')
      return { kind: 'again' };
    this.#countErrors(decision);
    // Request the sync now: the entries are written, so a retry after a failed condition write finds no triggers.
    if (decision.triggers.length > 0) requestSync(observed.key, 'Observed');
    if (deferral.ms > 0) {
      state.requeue = decision.requeueState;
      return { kind: 'after', ms: Math.min(deferral.ms, decision.next ?? deferral.ms) };
    }
    const deleting = observed.release.metadata.deletionTimestamp !== '';
    const written = deleting ? 'unchanged' : await writer.writeCondition(observed, decision, clock.now(), signal);
    if (written === 'stale') return { kind: 'again' };
    if (written === 'written') {
      this.#recordEvent(observed, decision);
      if (since !== undefined) {
        telemetry.observe('convoy_verdict_latency_seconds', {}, (clock.now() - since) / 1000);
      }
    }
    state.requeue = decision.requeueState;
    return decision.next === undefined ? DONE : { kind: 'after', ms: decision.next };
  }

  /** Counts rules that couldn't be evaluated, once for each entry that gets this reason. */
  #countErrors({ changes }: HealthDecision): void {
    for (const { set } of changes) {
      const labels = failedRule(set);
      if (labels !== undefined) this.#options.telemetry.count('convoy_rule_errors_total', labels);
    }
  }

  #recordEvent({ release }: ObservedRelease, { condition }: HealthDecision): void {
    const event = healthEvent(release, condition);
    if (event === undefined) return;
    const { group, version } = RELEASES;
    const { namespace, name, uid } = release.metadata;
    this.#options.events.record({
      regarding: { group, version, kind: 'Release', namespace, name, uid },
      action: 'Assess',
      ...event,
    });
  }
}

function unreachable(message: string): AssessResult {
  return { results: NO_RESULTS, problem: { reason: 'ClusterUnreachable', message } };
}
