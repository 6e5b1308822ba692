import type { OwnerBaselines } from '../../clusters/baselines.ts';
import type { ClusterAccess } from '../../clusters/cluster-access.ts';
import {
  API_VERSION,
  INVENTORIES,
  RELEASES,
  type Release,
  type ReleaseInventory,
  readInventory,
} from '../../core/api/index.ts';
import { canonicalJson } from '../../core/object/canonical-json.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { readMetadata } from '../../core/object/metadata.ts';
import {
  type AttemptPlan,
  blockedRequest,
  conditionsOf,
  hasApplied,
  type OwnStatus,
  otherClusterMessage,
  ownConditions,
  ownStatus,
  type Report,
  type StatusChange,
} from '../../core/release/attempt/index.ts';
import { CONTROLLER_MANAGER, type Owner, ownerOf } from '../../core/release/index.ts';
import { entriesOf, pagesOf } from '../../core/release/inventory/index.ts';
import { desiredTarget, type Target, targetClusterOf } from '../../core/release/target-cluster.ts';
import type { ApplyOptions, Cluster, ObjectPath } from '../../ports/cluster.ts';
import { isForbidden, isUnavailable } from '../../ports/errors.ts';
import type { Logger } from '../../ports/logger.ts';
import type { AdaptiveSlot } from '../../runtime/adaptive-limiter.ts';
import { clusterUid, readClusterUid } from './cluster-uid.ts';
import { compareCluster } from './compare-cluster.ts';
import { fenced } from './fenced-cluster.ts';
import { type LoadedRelease, releaseOf } from './loaded-release.ts';
import type { ReleaseCache } from './release-cache.ts';
import {
  NotOwnerError,
  type Services,
  SupersededError,
  TargetChangedError,
  TargetUnreachableError,
} from './services.ts';
import type { SourceContent } from './source/source-content.ts';
import { statusPrecondition } from './status-precondition.ts';

/**
 * State of one reconcile. Holds the Release and its inventory and updates them from write responses, so that steps
 * don't have to read them again. A conflict ends the reconcile, and the next one starts with a fresh read.
 */
export class ReconcileContext {
  readonly key: string;
  readonly services: Services;
  readonly cache: ReleaseCache;
  readonly signal: AbortSignal;
  /** Signal for fetches and renders, which can take a minute. Also aborts when the Release is changed or deleted. */
  readonly sourceSignal: AbortSignal;
  /** The home cluster. Writes throw once this process has lost ownership of the Release. */
  readonly home: Cluster;
  readonly owner: Owner;
  readonly log: Logger;
  /** Whether the API server has returned the Release in this reconcile, for a read or a write. */
  isConfirmed: boolean;
  /** Whether a step has thrown, which leaves the outcome of its write unknown. */
  hadError = false;
  /** Autoscalers listed on the target cluster in this reconcile, by namespace. */
  readonly autoscalers = new Map<string, Promise<readonly KubernetesObject[]>>();
  /** Whether this reconcile has already checked the entries marked for pruning. */
  pruneChecked = false;
  /** Whether the target cluster has returned a 403 during the Release's deletion. */
  forbidden = false;
  /** The cluster that `target` connects to. Every status write records it. */
  acceptedTarget: Target | undefined;
  /** Whether this reconcile has already compared the spec's cluster with the recorded one. */
  targetChecked = false;
  /** Reason to finalize the deleted Release without its cluster, after an error in this reconcile; otherwise ''. */
  abandonReason = '';
  /** Plan of the current attempt, loaded on demand. */
  plan: AttemptPlan | undefined;
  /** Set once the current read of the source has subscribed to a poll: the revision that it found, or ''. */
  polledRevision: string | undefined;
  #content: SourceContent | undefined;
  #slot: AdaptiveSlot | undefined;
  #release: Release;
  #pages: readonly ReleaseInventory[];
  #target: Promise<ClusterAccess> | undefined;

  constructor(
    services: Services,
    { cache, release, pages, fromInformers }: LoadedRelease,
    signal: AbortSignal,
    log: Logger,
  ) {
    const { namespace, name } = release.metadata;
    this.key = `${namespace}/${name}`;
    this.services = services;
    this.cache = cache;
    this.signal = signal;
    this.log = log;
    this.isConfirmed = !fromInformers;
    const superseded = new AbortController();
    cache.onGeneration = (generation) => {
      // A deletion also increments the generation.
      if (generation > release.metadata.generation) superseded.abort(new SupersededError(`${this.key} has changed`));
    };
    // The Release may have changed since it was read.
    const cached = readMetadata(services.releases.get(namespace, name) ?? {});
    if (cached.uid === release.metadata.uid) cache.onGeneration(cached.generation);
    this.sourceSignal = AbortSignal.any([signal, superseded.signal]);
    this.home = fenced(services.home, () => this.#check());
    this.owner = ownerOf(services.installation, namespace, name, services.sha256);
    this.#release = release;
    this.#pages = pages;
    this.acceptedTarget = release.status.target;
  }

  get release(): Release {
    return this.#release;
  }

  get baselines(): OwnerBaselines {
    return this.services.baselines.of(this.key, this.#release.metadata.uid);
  }

  get isDeletion(): boolean {
    return this.#release.metadata.deletionTimestamp !== '';
  }

  /**
   * Reports whether the error is this reconcile's first 403 during a deletion. Actions rethrow it so the reconciler
   * can check whether the Release's ServiceAccount is gone.
   */
  isFirstForbidden(error: unknown): boolean {
    return this.isDeletion && !this.forbidden && isForbidden(error);
  }

  get pages(): readonly ReleaseInventory[] {
    return this.#pages;
  }

  /** Current time in RFC 3339, with milliseconds because two attempts can start within one second. */
  get now(): string {
    return new Date(this.services.clock.now()).toISOString();
  }

  /**
   * Returns the target cluster, resolved once per reconcile. Its writes are fenced like those of `home`.
   *
   * @throws TargetChangedError if the kubeconfig Secret now leads to another cluster.
   */
  target(): Promise<ClusterAccess> {
    this.#target ??= this.#connect();
    return this.#target;
  }

  async #connect(): Promise<ClusterAccess> {
    const release = this.#release;
    const { unreachableSince: _, ...target } = this.acceptedTarget ?? desiredTarget(release);
    const access = await this.services.clients.of(targetClusterOf(release, target), this.signal);
    const uid = access.isHome ? '' : await this.#identify(access.reader);
    if (await this.#isOtherCluster(access, uid, target.clusterUid)) {
      throw new TargetChangedError(otherClusterMessage(target, release.metadata.namespace));
    }
    this.acceptedTarget = uid === '' ? target : { ...target, clusterUid: uid };
    return { ...access, cluster: fenced(access.cluster, () => this.#check()) };
  }

  async #isOtherCluster({ cluster, reader }: ClusterAccess, uid: string, recordedUid = ''): Promise<boolean> {
    const entries = entriesOf(this.#pages);
    if (recordedUid === '' || !(this.isDeletion || hasApplied(this.#release, entries))) return false;
    if (uid === '' && this.cache.verifiedClient === reader) return false;
    const match = await compareCluster({ cluster, uid }, { uid: recordedUid, entries }, this.signal);
    if (match === 'same') this.cache.verifiedClient = reader;
    // A deletion runs out of objects to compare, and must not abandon those that it can't read.
    return match === 'other' || (match === 'unknown' && !this.isDeletion);
  }

  /** Returns the uid of a remote cluster. A deletion bypasses the cache to find out whether the cluster responds. */
  async #identify(cluster: Cluster): Promise<string> {
    if (!this.isDeletion) return clusterUid(cluster, this.signal);
    try {
      return await readClusterUid(cluster, this.signal);
    } catch (error) {
      throw error instanceof Error && isUnavailable(error) ? new TargetUnreachableError(error.message) : error;
    }
  }

  /** Waits until the target cluster can take another attempt of this namespace. The slot lasts for the reconcile. */
  async acquireSlot(): Promise<void> {
    const secret = this.acceptedTarget?.secretRef?.name ?? '';
    this.#slot ??= await this.services.attempts.acquire(`${this.#release.metadata.namespace}/${secret}`);
  }

  /** Applies an object on the target cluster, and reports the latency to the limiter of attempts. */
  async apply(
    path: ObjectPath,
    object: KubernetesObject,
    options: Pick<ApplyOptions, 'force' | 'dryRun'> = {},
  ): Promise<KubernetesObject> {
    const { cluster } = await this.target();
    const send = (): Promise<KubernetesObject> =>
      cluster.apply(path, object, { fieldManager: CONTROLLER_MANAGER, ...options });
    return this.#slot === undefined || options.dryRun ? send() : this.#slot.measure(path.type.resource, send);
  }

  get hasUnwrittenTarget(): boolean {
    return canonicalJson(this.acceptedTarget ?? {}) !== canonicalJson(this.#release.status.target ?? {});
  }

  /** Whether the applied objects may contain Secret values anywhere, so that messages must not quote them. */
  get secretValues(): boolean {
    const renderRef = this.plan?.renderRef ?? this.#release.status.lastAttempted?.renderRef;
    return this.cache.hadSecretValues(renderRef) ?? false;
  }

  /** The source's content, if this reconcile has fetched it. */
  get content(): SourceContent | undefined {
    return this.#content;
  }

  setContent(content: SourceContent): void {
    this.#freeContent();
    this.#content = content;
  }

  /** Frees the resources of this reconcile, including fetched files. */
  end(): void {
    const versions = [this.#release, ...this.#pages].map(
      ({ metadata }) => [metadata.uid, metadata.resourceVersion] as const,
    );
    this.cache.versions = this.hadError ? undefined : new Map(versions);
    const { lastAttempted } = this.#release.status;
    this.cache.isAttemptRunning = lastAttempted !== undefined && lastAttempted.outcome === undefined;
    this.#slot?.free();
    this.cache.endReconcile();
    this.#freeContent();
  }

  #freeContent(): void {
    const content = this.#content;
    this.#content = undefined;
    if (content?.kind === 'folder' || content?.kind === 'chart') content.artifact.release();
  }

  /** Updates the Release from a write response. */
  setRelease(object: KubernetesObject): void {
    this.#release = releaseOf(object);
    this.isConfirmed = true;
  }

  /** Updates a page from a write response. */
  setPage(object: KubernetesObject): void {
    const read = readInventory(object);
    if ('problem' in read) throw new Error(`ReleaseInventory ${read.problem}`);
    this.cache.pages?.add(read.value.metadata.name);
    const others = this.#pages.filter(({ metadata }) => metadata.name !== read.value.metadata.name);
    this.#pages = pagesOf(this.#release.metadata, [...others, read.value]);
  }

  dropPage(name: string): void {
    this.cache.pages?.delete(name);
    this.#pages = this.#pages.filter(({ metadata }) => metadata.name !== name);
  }

  /** Applies the controller's status fields if they have changed, with a resourceVersion precondition. */
  async writeStatus({ status, report }: StatusChange): Promise<void> {
    const { metadata, status: before } = this.#release;
    const conditions = conditionsOf(report, before.conditions ?? [], metadata.generation, this.now);
    const target = this.acceptedTarget;
    const wanted = { ...status, ...(target === undefined ? {} : { target }), conditions };
    if (canonicalJson(wanted) === canonicalJson({ ...ownStatus(before), conditions: ownConditions(before) })) return;
    const { namespace, name } = metadata;
    const { releases, statusWrites } = this.services;
    const options = { fieldManager: CONTROLLER_MANAGER, force: true, subresource: 'status', signal: this.signal };
    const written = await statusWrites.run(this.key, (last) => {
      const resourceVersion = statusPrecondition(this.#release, [last, releases.get(namespace, name)]);
      const object = {
        apiVersion: API_VERSION,
        kind: 'Release',
        metadata: { name, namespace, resourceVersion },
        status: wanted,
      };
      return this.home.apply({ type: RELEASES, namespace, name }, object, options);
    });
    this.setRelease(written);
  }

  /** Writes the conditions, along with the status fields in `changed`. */
  writeReport(report: Report, changed: OwnStatus = {}): Promise<void> {
    const blocked = blockedRequest(this.#release, report);
    return this.writeStatus({ status: { ...ownStatus(this.#release.status), ...blocked, ...changed }, report });
  }

  recordEvent(type: 'Normal' | 'Warning', reason: string, action: string, note: string): void {
    const { namespace, name, uid } = this.#release.metadata;
    const regarding = { ...RELEASE_KIND, namespace, name, uid };
    // A series keeps only its first note, so each render, rollback, hook and remediation step gets its own.
    const { lastAttempted, held } = this.#release.status;
    const step = reason.startsWith('Hook') || action === 'Remediate' ? note : '';
    const about = [lastAttempted?.renderRef, held?.from, step].join('|');
    this.services.events.record({ regarding, type, reason, action, about, note: note.slice(0, MAX_NOTE_LENGTH) });
  }

  pagePath(name: string): { type: typeof INVENTORIES; namespace: string; name: string } {
    return { type: INVENTORIES, namespace: this.#release.metadata.namespace, name };
  }

  #check(): void {
    this.signal.throwIfAborted();
    if (!this.services.mayAct(this.#release.metadata.uid))
      throw new NotOwnerError(`${this.key} is owned by another replica`);
  }
}

const RELEASE_KIND = { group: RELEASES.group, version: RELEASES.version, kind: 'Release' };
/** The API server limits an Event's note to 1 KiB. */
const MAX_NOTE_LENGTH = 1000;
