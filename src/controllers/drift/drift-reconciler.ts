import type { Baselines, OwnerBaselines } from '../../clusters/baselines.ts';
import { kubeConfigProblem } from '../../clusters/cluster-access.ts';
import type { ClusterCache, ConnectedCluster } from '../../clusters/cluster-cache.ts';
import type { ClusterSubscriber } from '../../clusters/cluster-limiter.ts';
import type { ObjectSubscriber } from '../../clusters/object-cache.ts';
import {
  type InventoryEntry,
  RELEASES,
  type Release,
  type ReleaseInventory,
  readInventory,
  readRelease,
} from '../../core/api/index.ts';
import { recordedTargetRefusal } from '../../core/release/attempt/index.ts';
import {
  afterComparison,
  afterCorrection,
  afterFight,
  comparisonDueAt,
  correctionOf,
  type DriftedCondition,
  type DriftRecord,
  driftedCondition,
  driftedStatus,
  driftText,
  notCompared,
  type ObservedVersion,
  redactFinding,
} from '../../core/release/drift/index.ts';
import { countsForHealth, entriesOf, entryKey, pagesOf } from '../../core/release/inventory/index.ts';
import { PAGES_OF_RELEASE } from '../../core/release/inventory/inventory-index.ts';
import { DRIFT_MANAGER } from '../../core/release/names.ts';
import { type Owner, ownerOf, type Sha256 } from '../../core/release/ownership.ts';
import { targetClusterOf } from '../../core/release/target-cluster.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { isConflict, isNotFound, TransportError } from '../../ports/errors.ts';
import type { EventRecorder } from '../../ports/events.ts';
import { DONE, type Reconciler, type Result } from '../../runtime/controller.ts';
import type { ObjectReader } from '../../runtime/indexer.ts';
import { objectKey, splitKey } from '../../runtime/object-key.ts';
import type { WriteSerializer } from '../../runtime/write-serializer.ts';
import { type ComparedEntry, compareRelease } from './compare-release.ts';
import type { ContentDigests } from './content-digests.ts';
import { readStoredRender } from './read-stored-render.ts';

export interface DriftReconcilerOptions {
  readonly clock: Clock;
  /** The cluster of the Releases. */
  readonly home: Pick<Cluster, 'get' | 'list' | 'apply'>;
  /** Namespace of the stored renders. */
  readonly operatorNamespace: string;
  readonly clusters: Pick<ClusterCache, 'connect' | 'disconnect'>;
  readonly releases: Pick<ObjectReader, 'get'>;
  /** With the index PAGES_OF_RELEASE. */
  readonly inventories: Pick<ObjectReader, 'indexed'>;
  readonly contents: ContentDigests;
  /** Enqueues a Release when the content of one of its objects or the reachability of its cluster changes. */
  readonly wake: (key: string) => void;
  readonly events: EventRecorder;
  /** Shared by the release, health and drift controllers of the process. */
  readonly baselines: Baselines;
  readonly statusWrites: WriteSerializer;
  /** Requests that the release controller compare a Release (`namespace/name`) and apply the differences. */
  readonly requestSync: (key: string, reason: 'Drift') => void;
  readonly sha256: Sha256;
  readonly installation: string;
}

/** In-memory state of a Release between reconciles. */
interface ReleaseState {
  readonly uid: string;
  readonly owner: Owner;
  readonly subscriber: ClusterSubscriber & ObjectSubscriber;
  readonly records: Map<string, DriftRecord>;
  /** The last observed version of each object, by entry key. */
  seen: ReadonlyMap<string, ObservedVersion>;
  /** Consecutive comparisons that failed because the cluster was unreachable. */
  failures: number;
}

/** The condition and retry delay (ms) of a Release that cannot be compared. */
interface CompareFailure {
  readonly condition: DriftedCondition;
  readonly ms: number;
}

/** Bounds (ms) of the exponential back-off while the cluster is unreachable. */
const MIN_RETRY_DELAY = 30_000;
const MAX_RETRY_DELAY = 300_000;
/** Retry delay (ms) after any other failure. */
const RECHECK_INTERVAL = 300_000;
/** The API server accepts notes of 1 KiB. */
const MAX_NOTE = 1000;

/**
 * Compares a Release's applied objects with the cluster, maintains its Drifted condition, and requests corrections.
 * Keys are `namespace/name`. Skips a Release during an attempt, when unapplied objects would look like drift.
 */
export class DriftReconciler implements Reconciler<string> {
  readonly #options: DriftReconcilerOptions;
  readonly #states = new Map<string, ReleaseState>();

  constructor(options: DriftReconcilerOptions) {
    this.#options = options;
  }

  async reconcile(key: string, signal: AbortSignal): Promise<Result> {
    const release = this.#release(key);
    if (release === undefined || release.metadata.deletionTimestamp !== '') {
      this.drop(key);
      return DONE;
    }
    if (release.spec.syncPolicy.drift.mode === 'Off') {
      this.drop(key);
      await this.#write(release, undefined, signal);
      return DONE;
    }
    const entries = settledEntries(release, this.#pages(key, release));
    if (entries.length > 0) return this.#reconcileEntries(key, release, entries, signal);
    if (mayHaveNoEntries(release)) await this.#write(release, driftedCondition([]), signal);
    return DONE;
  }

  async #reconcileEntries(
    key: string,
    release: Release,
    entries: readonly InventoryEntry[],
    signal: AbortSignal,
  ): Promise<Result> {
    const state = this.#stateOf(key, release);
    forgetOthers(state, entries);
    const failure = await this.#compareDue(release, entries, state, signal);
    if (failure !== undefined) {
      await this.#write(release, failure.condition, signal);
      return { kind: 'after', ms: failure.ms };
    }
    this.#correct(key, release, entries, state);
    const objects = entries.flatMap((entry) => {
      const record = state.records.get(entryKey(entry));
      return record === undefined ? [] : [{ entry, record }];
    });
    await this.#write(release, driftedCondition(objects), signal);
    return this.#next(release, entries, state);
  }

  /** Compares the entries that are due. Returns a failure if the Release cannot be compared. */
  async #compareDue(
    release: Release,
    entries: readonly InventoryEntry[],
    state: ReleaseState,
    signal: AbortSignal,
  ): Promise<CompareFailure | undefined> {
    const { clock, contents } = this.#options;
    const { owner, subscriber } = state;
    const cluster = await this.#clusterOf(subscriber, release, signal);
    if ('condition' in cluster) return cluster;
    const { access, shared } = cluster;
    if (shared.reachability.problem !== undefined) return unreachable(shared.reachability.problem, MAX_RETRY_DELAY);
    const digests = await contents.of(subscriber, access, entries, signal);
    const observed = (entry: InventoryEntry): ObservedVersion => ({
      renderRef: entry.renderRef ?? '',
      content: digests.get(entryKey(entry)) ?? '',
    });
    state.seen = new Map(entries.map((entry) => [entryKey(entry), observed(entry)]));
    const baselines = this.#baselinesOf(release, state);
    adoptBaselines(state, baselines);
    const now = clock.now();
    const due = entries.filter((entry) => comparisonDueAt(state.records.get(entryKey(entry)), observed(entry)) <= now);
    if (due.length === 0) return undefined;
    const renderRef = release.status.lastAttempted?.renderRef ?? '';
    const stored = await readStoredRender(this.#options, release, renderRef, signal);
    if ('problem' in stored) {
      return { condition: notCompared('RenderMissing', stored.problem), ms: RECHECK_INTERVAL };
    }
    for (const entry of due) baselines.forget(entryKey(entry));
    try {
      const compared = await compareRelease({
        cluster: access.cluster,
        release,
        entries: due,
        rendered: stored.objects,
        owner,
        signal,
        onMatch: (key, desired, live) => baselines.record(key, desired, live, now),
      });
      for (const { entry, finding } of compared) {
        const redacted = stored.secretValues ? redactFinding(finding) : finding;
        this.#recordComparison(release, state, { entry, finding: redacted }, observed(entry));
      }
    } catch (error) {
      if (!(error instanceof TransportError) || signal.aborted) throw error;
      shared.reachability.recheck();
      state.failures += 1;
      return unreachable(error.message, Math.min(MIN_RETRY_DELAY * 2 ** (state.failures - 1), MAX_RETRY_DELAY));
    }
    state.failures = 0;
    return undefined;
  }

  /** Returns the baselines of the observed objects, and connects them to the watches for the release controller. */
  #baselinesOf({ metadata }: Release, { subscriber, seen }: ReleaseState): OwnerBaselines {
    const baselines = this.#options.baselines.of(objectKey(metadata.namespace, metadata.name), metadata.uid);
    baselines.retain(new Set(seen.keys()));
    baselines.watchedContent = (key) => this.#options.contents.current(subscriber.name, key);
    return baselines;
  }

  #subscriberOf(key: string, { label }: Owner): ClusterSubscriber & ObjectSubscriber {
    const wake = (): void => this.#options.wake(key);
    return { name: subscriberName(key), wake, owners: [label], onChange: ({ content }) => content && wake() };
  }

  async #clusterOf(
    subscriber: ClusterSubscriber,
    release: Release,
    signal: AbortSignal,
  ): Promise<ConnectedCluster | CompareFailure> {
    const message = recordedTargetRefusal(release);
    if (message !== undefined) {
      this.#options.contents.unsubscribe(subscriber.name);
      this.#options.clusters.disconnect(subscriber.name);
      return { condition: notCompared('KubeConfigInvalid', message), ms: RECHECK_INTERVAL };
    }
    try {
      return await this.#options.clusters.connect(subscriber, targetClusterOf(release), signal);
    } catch (error) {
      const failure = kubeConfigProblem(error);
      if (failure === undefined) throw error;
      this.#options.contents.unsubscribe(subscriber.name);
      return { condition: notCompared('KubeConfigInvalid', failure.message), ms: RECHECK_INTERVAL };
    }
  }

  #recordComparison(
    release: Release,
    state: ReleaseState,
    { entry, finding }: ComparedEntry,
    observed: ObservedVersion,
  ): void {
    const key = entryKey(entry);
    const before = state.records.get(key);
    const record = afterComparison(before, observed, finding, this.#options.clock.now());
    state.records.set(key, record);
    const differed = before?.finding.kind === 'drifted' || before?.finding.kind === 'missing';
    const differs = finding.kind === 'drifted' || finding.kind === 'missing';
    if (differs && !differed) this.#recordWarning(release, 'Drifted', 'Compare', driftText({ entry, record }));
  }

  /** Requests the corrections that are due, and stops correcting objects that another manager keeps reverting. */
  #correct(key: string, release: Release, entries: readonly InventoryEntry[], state: ReleaseState): void {
    if (!mayCorrect(release)) return;
    const now = this.#options.clock.now();
    let requested = false;
    for (const entry of entries) {
      const record = state.records.get(entryKey(entry));
      const correction = record === undefined ? undefined : correctionOf(record, now, mayForce(release));
      if (record === undefined || correction === undefined) continue;
      if (correction.kind === 'now') {
        state.records.set(entryKey(entry), afterCorrection(record, now));
        requested = true;
      } else if (correction.kind === 'fight') {
        const ended = afterFight(record, correction.manager);
        state.records.set(entryKey(entry), ended);
        const note = driftedCondition([{ entry, record: ended }]).message;
        this.#recordWarning(release, 'DriftFight', 'Correct', note);
      }
    }
    if (requested) this.#options.requestSync(key, 'Drift');
  }

  #next(release: Release, entries: readonly InventoryEntry[], { records, seen }: ReleaseState): Result {
    const now = this.#options.clock.now();
    const correcting = mayCorrect(release);
    const times = entries.flatMap((entry) => {
      const record = records.get(entryKey(entry));
      if (record === undefined) return [];
      const correction = correctionOf(record, now, mayForce(release));
      const due = comparisonDueAt(record, seen.get(entryKey(entry)) ?? record);
      return [due, ...(correcting && correction.kind === 'at' ? [correction.time] : [])];
    });
    return times.length === 0 ? DONE : { kind: 'after', ms: Math.max(0, Math.min(...times) - now) };
  }

  async #write(release: Release, condition: DriftedCondition | undefined, signal: AbortSignal): Promise<void> {
    const { clock, home, statusWrites } = this.#options;
    const status = driftedStatus(release, condition, clock.now());
    if (status === undefined) return;
    const { namespace, name } = release.metadata;
    const options = { fieldManager: DRIFT_MANAGER, force: true, subresource: 'status', signal };
    try {
      await statusWrites.run(objectKey(namespace, name), () =>
        home.apply({ type: RELEASES, namespace, name }, status, options),
      );
    } catch (error) {
      // The Release was deleted or recreated, which triggers another reconcile.
      if (!(isNotFound(error) || isConflict(error))) throw error;
    }
  }

  #recordWarning(release: Release, reason: string, action: string, note: string): void {
    const { namespace, name, uid } = release.metadata;
    const regarding = { group: RELEASES.group, version: RELEASES.version, kind: 'Release', namespace, name, uid };
    this.#options.events.record({ regarding, type: 'Warning', reason, action, note: note.slice(0, MAX_NOTE) });
  }

  #release(key: string): Release | undefined {
    const { namespace, name } = splitKey(key);
    const object = this.#options.releases.get(namespace, name);
    const read = object === undefined ? undefined : readRelease(object);
    // The release controller reports a Release that doesn't match its CRD.
    return read === undefined || 'problem' in read ? undefined : read.value;
  }

  #pages(key: string, { metadata }: Release): readonly ReleaseInventory[] {
    const pages = this.#options.inventories.indexed(PAGES_OF_RELEASE, key).flatMap((object) => {
      const read = readInventory(object);
      return 'problem' in read ? [] : [read.value];
    });
    return pagesOf(metadata, pages);
  }

  #stateOf(key: string, { metadata: { uid, namespace, name } }: Release): ReleaseState {
    const known = this.#states.get(key);
    if (known?.uid === uid) return known;
    const owner = ownerOf(this.#options.installation, namespace, name, this.#options.sha256);
    const subscriber = this.#subscriberOf(key, owner);
    const fresh: ReleaseState = { uid, owner, subscriber, records: new Map(), seen: new Map(), failures: 0 };
    this.#states.set(key, fresh);
    return fresh;
  }

  /** Drops the state of a Release that was deleted or moved to another replica. */
  drop(key: string): void {
    this.#states.delete(key);
    this.#options.baselines.forget(key);
    this.#options.contents.unsubscribe(subscriberName(key));
    this.#options.clusters.disconnect(subscriberName(key));
  }
}

/** Returns a name distinct from that of the health controller, which subscribes to the same caches. */
function subscriberName(key: string): string {
  return `drift of ${key}`;
}

function unreachable(problem: string, ms: number): CompareFailure {
  return { condition: notCompared('ClusterUnreachable', problem), ms };
}

/** Returns the entries of the applied render, or none while an attempt is running. */
function settledEntries({ status }: Release, pages: readonly ReleaseInventory[]): readonly InventoryEntry[] {
  const { lastAttempted } = status;
  if (lastAttempted?.outcome === undefined) return [];
  return entriesOf(pages).filter((entry) => countsForHealth(entry) && entry.renderRef === lastAttempted.renderRef);
}

/** Reports whether the last attempt has failed or was empty. Otherwise, its entries are yet to reach the cache. */
function mayHaveNoEntries({ status: { lastAttempted } }: Release): boolean {
  return lastAttempted?.outcome !== undefined && (lastAttempted.outcome !== 'Succeeded' || lastAttempted.total === 0);
}

/** Reports whether to correct drift. A failed render isn't corrected: its next attempt applies everything anyway. */
function mayCorrect({ spec, status }: Release): boolean {
  return spec.syncPolicy.drift.mode === 'Correct' && !spec.suspend && status.lastAttempted?.outcome === 'Succeeded';
}

function mayForce({ spec }: Release): boolean {
  return spec.syncPolicy.conflicts === 'Force';
}

function forgetOthers({ records }: ReleaseState, entries: readonly InventoryEntry[]): void {
  const kept = new Set(entries.map(entryKey));
  for (const key of records.keys()) if (!kept.has(key)) records.delete(key);
}

/** Counts a newly applied object as compared if it is at its baseline. The hourly comparison stays due as before. */
function adoptBaselines({ records, seen }: ReleaseState, baselines: OwnerBaselines): void {
  for (const [key, observed] of seen) {
    if (records.get(key)?.renderRef === observed.renderRef) continue;
    const confirmedAt = baselines.confirmedAt(key, observed.renderRef, observed.content);
    if (confirmedAt !== undefined)
      records.set(key, afterComparison(undefined, observed, { kind: 'same' }, confirmedAt));
  }
}
