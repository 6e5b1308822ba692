import { asMap, asString, type JsonMap } from '../core/object/fields.ts';
import type { KubernetesObject } from '../core/object/kubernetes-object.ts';
import { LEASES } from '../core/object/resource-types.ts';
import { microTime } from '../core/object/time-units.ts';
import type { Clock } from '../ports/clock.ts';
import type { Cluster, ObjectPath, ResourcePath } from '../ports/cluster.ts';
import { ignoreNotFound, isConflict, isNotFound } from '../ports/errors.ts';
import { metadataOf } from './object-key.ts';

/** Lease timings, in ms. */
export interface LeaseTimes {
  /** Time that other candidates wait after the last change they observed. */
  readonly duration: number;
  /** Time without a renewal after which the holder stops working. Must be shorter than `duration`. */
  readonly renewDeadline: number;
  readonly retryPeriod: number;
}

export interface LeaseOptions {
  readonly cluster: Pick<Cluster, 'get' | 'create' | 'update'>;
  readonly clock: Clock;
  readonly namespace: string;
  readonly name: string;
  /** Holder identity. Must be unique per process, also across restarts. */
  readonly identity: string;
  readonly times: LeaseTimes;
  readonly labels?: Readonly<Record<string, string>>;
  /** Owners of a Lease that this candidate creates. */
  readonly ownerReferences?: readonly JsonMap[] | undefined;
}

export function leasesIn(namespace: string): ResourcePath {
  return { type: LEASES, namespace };
}

/**
 * One candidate's view of a Lease, following client-go's leader election. Clocks of different machines are never
 * compared: a lease expires when this process has observed no change for its duration. The holder counts its deadline
 * from when it sent its last successful renewal, which is before any other candidate could observe it. So `held` is
 * true for at most one candidate at a time.
 */
export class Lease {
  readonly #options: LeaseOptions;
  readonly #path: ObjectPath;
  #observed: KubernetesObject | undefined;
  #observedAt = 0;
  /** Time at which the last successful renewal was sent. */
  #renewed = Number.NEGATIVE_INFINITY;

  constructor(options: LeaseOptions) {
    this.#options = options;
    this.#path = { ...leasesIn(options.namespace), name: options.name };
  }

  get name(): string {
    return this.#options.name;
  }

  /** Whether this process may act as the holder now. */
  get held(): boolean {
    return this.#options.clock.now() < this.heldUntil;
  }

  /** Renew deadline, in ms since 1970. In the past if this process doesn't hold the lease. */
  get heldUntil(): number {
    return this.#renewed + this.#options.times.renewDeadline;
  }

  /** Identity of the holder, or '' if the lease is free, has expired or hasn't been read. */
  get holder(): string {
    const holder = asString(this.#spec()['holderIdentity']);
    return this.#expired() ? '' : holder;
  }

  /** Time (ms) since the last observed change. */
  get unchangedFor(): number {
    return this.#options.clock.now() - this.#observedAt;
  }

  /** Records the lease as read, or undefined if it doesn't exist. A change restarts the expiry time. */
  observe(lease: KubernetesObject | undefined): void {
    const version = (object: KubernetesObject | undefined): unknown => object && metadataOf(object)['resourceVersion'];
    if (lease === undefined || version(lease) !== version(this.#observed)) this.#observedAt = this.#options.clock.now();
    this.#observed = lease;
  }

  /**
   * Acquires or renews the lease. Returns false if another candidate holds it or wins the race. Must not be called
   * concurrently.
   * @throws ApiError or TransportError
   */
  async tryAcquireOrRenew(signal?: AbortSignal): Promise<boolean> {
    if (asString(this.#spec()['holderIdentity']) !== this.#options.identity) await this.read(signal);
    const first = await this.#write(signal);
    if (first !== 'raced') return first === 'won';
    // Conflict. The other client may only have changed a label.
    await this.read(signal);
    return this.#isHolder() && (await this.#write(signal)) === 'won';
  }

  /** Reads the lease from the server. */
  async read(signal?: AbortSignal): Promise<void> {
    this.observe(await ignoreNotFound(this.#options.cluster.get(this.#path, this.#callOptions(signal))));
  }

  /** Releases the lease, so that other candidates needn't wait for it to expire. @throws ApiError or TransportError */
  async release(): Promise<void> {
    this.#renewed = Number.NEGATIVE_INFINITY;
    if (!this.#isHolder() || !this.#observed) return;
    const now = microTime(this.#options.clock.now());
    const spec = {
      ...this.#spec(),
      holderIdentity: '',
      // The minimum that the API allows, as in client-go.
      leaseDurationSeconds: 1,
      renewTime: now,
      acquireTime: now,
    };
    try {
      this.observe(await this.#options.cluster.update(this.#path, { ...this.#observed, spec }, this.#callOptions()));
    } catch (error) {
      if (!isRace(error)) throw error;
    }
  }

  async #write(signal: AbortSignal | undefined): Promise<'won' | 'held' | 'raced'> {
    const { cluster, clock, identity } = this.#options;
    if (!['', identity].includes(this.holder)) return 'held';
    const sent = clock.now();
    const lease = this.#next(sent);
    try {
      this.observe(
        this.#observed
          ? await cluster.update(this.#path, lease, this.#callOptions(signal))
          : await cluster.create(leasesIn(this.#options.namespace), lease, this.#callOptions(signal)),
      );
    } catch (error) {
      if (isRace(error)) return 'raced';
      throw error;
    }
    this.#renewed = sent;
    return 'won';
  }

  /** Returns the Lease object to write. */
  #next(now: number): KubernetesObject {
    const { namespace, name, identity, times, labels, ownerReferences } = this.#options;
    const before = this.#spec();
    const same = asString(before['holderIdentity']) === identity;
    const transitions = Number(before['leaseTransitions'] ?? 0);
    const metadata = this.#observed
      ? metadataOf(this.#observed)
      : { namespace, name, ...(ownerReferences && { ownerReferences }) };
    return {
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
      metadata: labels ? { ...metadata, labels: { ...asMap(metadata['labels']), ...labels } } : metadata,
      spec: {
        holderIdentity: identity,
        leaseDurationSeconds: Math.ceil(times.duration / 1000),
        acquireTime: same ? before['acquireTime'] : microTime(now),
        renewTime: microTime(now),
        leaseTransitions: this.#observed && !same ? transitions + 1 : transitions,
      },
    };
  }

  #isHolder(): boolean {
    return asString(this.#spec()['holderIdentity']) === this.#options.identity;
  }

  #expired(): boolean {
    const seconds = this.#spec()['leaseDurationSeconds'];
    const duration = typeof seconds === 'number' ? seconds * 1000 : this.#options.times.duration;
    return this.#options.clock.now() >= this.#observedAt + duration;
  }

  #spec(): Readonly<Record<string, unknown>> {
    return asMap(this.#observed?.['spec']);
  }

  /** Sets the timeout to half the renew deadline, as controller-runtime does, to leave time for a second request. */
  #callOptions(signal?: AbortSignal): { readonly timeout: number; readonly signal?: AbortSignal } {
    return { timeout: this.#options.times.renewDeadline / 2, ...(signal && { signal }) };
  }
}

/** Reports whether another client created, updated or deleted the lease first. */
function isRace(error: unknown): boolean {
  return isConflict(error) || isNotFound(error);
}
