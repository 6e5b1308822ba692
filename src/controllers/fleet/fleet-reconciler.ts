import { API_VERSION, FLEETS, type Fleet, type FleetStatus, RELEASES, readFleet } from '../../core/api/index.ts';
import { FleetError } from '../../core/fleet/fleet-error.ts';
import { plannedStatus, reportedStatus, SUSPENDED } from '../../core/fleet/fleet-status.ts';
import { byName, type FleetPlan, type LiveReleases } from '../../core/fleet/plan.ts';
import { canonicalJson } from '../../core/object/canonical-json.ts';
import { isTerminating, readMetadata } from '../../core/object/metadata.ts';
import { DAY, SECOND } from '../../core/object/time-units.ts';
import { failed } from '../../core/release/attempt/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { isConflict, isNotFound } from '../../ports/errors.ts';
import type { EventRecorder, KubernetesEvent } from '../../ports/events.ts';
import type { Logger } from '../../ports/logger.ts';
import { DONE, type Reconciler, type Result, TerminalError } from '../../runtime/controller.ts';
import type { ObjectReader } from '../../runtime/indexer.ts';
import { metadataOf, splitKey } from '../../runtime/object-key.ts';
import type { Ownership } from '../../runtime/ownership.ts';
import { confirmPlan, readyReleasesOf } from './confirm-plan.ts';
import { planFleet } from './generate.ts';
import { GeneratorCache, type GeneratorCacheOptions, RETRY_DELAY } from './generator-cache.ts';
import { FIELD_MANAGER, isRejection, writeRelease } from './write-release.ts';

export interface FleetReconcilerOptions extends GeneratorCacheOptions {
  readonly cluster: Pick<Cluster, 'get' | 'list' | 'create' | 'update' | 'apply' | 'delete'>;
  readonly fleets: ObjectReader;
  readonly releases: ObjectReader;
  readonly events: EventRecorder;
  readonly ownership: Pick<Ownership, 'mayWrite'>;
}

interface FleetContext {
  readonly fleet: Fleet;
  readonly signal: AbortSignal;
  readonly log: Logger;
}

interface Change {
  readonly name: string;
  readonly action: 'Create' | 'Update' | 'Delete';
  /** Returns false if the Release has changed since the decision. */
  perform(): Promise<boolean>;
}

/** Requeue after a reconcile whose inputs were out of date. */
const STALE: Result = { kind: 'after', ms: SECOND };
/** Time (ms) that the observer gets to update Healthy conditions from before a restart or a failover. */
const REASSESSMENT_DELAY = 30 * SECOND;

/** Creates, updates and deletes the Releases of Fleets. Keys are `namespace/name`. */
export class FleetReconciler implements Reconciler<string> {
  readonly #options: FleetReconcilerOptions;
  readonly #generated: GeneratorCache;
  /** Time (Unix ms) from which the waves of each Fleet may advance. */
  readonly #resumeAt = new Map<string, number>();

  constructor(options: FleetReconcilerOptions) {
    this.#options = options;
    this.#generated = new GeneratorCache(options);
  }

  async reconcile(key: string, signal: AbortSignal, log: Logger): Promise<Result> {
    const { namespace, name } = splitKey(key);
    const object = this.#options.fleets.get(namespace, name);
    if (object === undefined || isTerminating(object)) {
      this.drop(key);
      return DONE;
    }
    const read = readFleet(object);
    if ('problem' in read) throw new TerminalError(read.problem);
    if (!this.#resumeAt.has(key)) {
      const { spec, status } = read.value;
      const isResumed = spec.waves !== undefined && status.releases !== undefined;
      this.#resumeAt.set(key, isResumed ? this.#options.clock.now() + REASSESSMENT_DELAY : 0);
    }
    try {
      return await this.#rollOut(key, { fleet: read.value, signal, log });
    } catch (error) {
      if (isConflict(error) || isNotFound(error)) return STALE;
      throw error;
    }
  }

  drop(key: string): void {
    this.#generated.delete(key);
    this.#resumeAt.delete(key);
  }

  async #rollOut(key: string, context: FleetContext): Promise<Result> {
    const { clock, releases } = this.#options;
    const { fleet, signal } = context;
    if (fleet.spec.suspend)
      return this.#finish(context, reportedStatus(fleet, SUSPENDED, clock.now()), Number.POSITIVE_INFINITY);
    const { result, expiresAt } = await this.#generated.get(key, fleet, signal);
    if (result instanceof FleetError) {
      return this.#finish(
        context,
        reportedStatus(fleet, failed('GenerationFailed', result.message), clock.now()),
        expiresAt,
      );
    }
    const live = byName(releases.inNamespace(fleet.metadata.namespace));
    const plan = await planFleet(fleet, result, live, clock.now());
    const postponed = await this.#postpone(key, context, plan, live);
    if (postponed !== undefined) return postponed;
    const rejections = new Map<string, string>();
    for (const change of this.#changes(context, plan, live)) {
      try {
        if (!(await this.#perform(context, change))) return STALE;
      } catch (error) {
        if (!isRejection(error)) throw error;
        rejections.set(change.name, error.message);
      }
    }
    const retryAt = rejections.size > 0 ? clock.now() + RETRY_DELAY : expiresAt;
    return this.#finish(
      context,
      plannedStatus(fleet, plan, rejections, clock.now()),
      Math.min(plan.until, expiresAt, retryAt),
    );
  }

  /** Returns a requeue if the plan has changes that may be based on outdated health or an outdated Fleet. */
  async #postpone(
    key: string,
    { fleet, signal }: FleetContext,
    plan: FleetPlan,
    live: LiveReleases,
  ): Promise<Result | undefined> {
    const { clock, cluster } = this.#options;
    if (plan.writes.length === 0 && plan.deletions.length === 0) return undefined;
    const ms = (this.#resumeAt.get(key) ?? 0) - clock.now();
    if (ms > 0 && readyReleasesOf(fleet, plan).length > 0) return { kind: 'after', ms };
    return (await confirmPlan(cluster, { fleet, plan, live }, signal)) ? undefined : STALE;
  }

  *#changes({ fleet, signal }: FleetContext, plan: FleetPlan, live: LiveReleases): Generator<Change> {
    const { cluster } = this.#options;
    for (const member of plan.writes) {
      const { name } = member.metadata;
      const seen = live.get(name);
      yield {
        name,
        action: seen === undefined ? 'Create' : 'Update',
        perform: () => writeRelease(cluster, { fleet, member, seen }, { signal }),
      };
    }
    for (const name of plan.deletions) {
      const { namespace, uid, resourceVersion } = readMetadata(live.get(name) ?? {});
      const options = { uid, resourceVersion, propagation: 'Background', signal } as const;
      yield {
        name,
        action: 'Delete',
        perform: () => cluster.delete({ type: RELEASES, namespace, name }, options).then(() => true),
      };
    }
  }

  async #perform({ fleet, log }: FleetContext, { name, action, perform }: Change): Promise<boolean> {
    if (!this.#mayAct(fleet) || !(await perform())) return false;
    const done = `${action.toLowerCase()}d Release`;
    log.info({ release: name }, done);
    this.#record(fleet, { type: 'Normal', reason: `Release${action}d`, action, note: `${done} ${name}`, about: name });
    return true;
  }

  /** Reports whether the Fleet is unchanged and this replica still owns it; a fetch or a large wave can take long. */
  #mayAct({ metadata: { namespace, name, uid, generation } }: Fleet): boolean {
    const { fleets, ownership } = this.#options;
    const latest = metadataOf(fleets.get(namespace, name) ?? {});
    return latest['uid'] === uid && Number(latest['generation']) === generation && ownership.mayWrite(uid);
  }

  /** Writes the status if it has changed, and requeues the Fleet at `until` (Unix ms). */
  async #finish({ fleet, signal }: FleetContext, status: FleetStatus, until: number): Promise<Result> {
    const { cluster, clock } = this.#options;
    if (canonicalJson(status) !== canonicalJson(fleet.status)) {
      const { namespace, name, resourceVersion } = fleet.metadata;
      const object = { apiVersion: API_VERSION, kind: 'Fleet', metadata: { namespace, name, resourceVersion }, status };
      await cluster.apply({ type: FLEETS, namespace, name }, object, {
        fieldManager: FIELD_MANAGER,
        force: true,
        subresource: 'status',
        signal,
      });
      const [before, ready] = [fleet.status, status].map(({ conditions }) =>
        conditions?.find(({ type }) => type === 'Ready'),
      );
      if (ready?.status === 'False' && ready.reason !== before?.reason) {
        this.#record(fleet, { type: 'Warning', reason: ready.reason, action: 'RollOut', note: ready.message });
      }
    }
    return { kind: 'after', ms: Math.min(Math.max(until - clock.now(), 1), DAY) };
  }

  #record({ metadata: { namespace, name, uid } }: Fleet, event: Omit<KubernetesEvent, 'regarding'>): void {
    this.#options.events.record({
      ...event,
      regarding: { group: FLEETS.group, version: FLEETS.version, kind: 'Fleet', namespace, name, uid },
    });
  }
}
