import { asString } from '../core/object/fields.ts';
import type { KubernetesObject } from '../core/object/kubernetes-object.ts';
import { readMetadata } from '../core/object/metadata.ts';
import type { Clock } from '../ports/clock.ts';
import type { Cluster } from '../ports/cluster.ts';
import { isConflict, isNotFound } from '../ports/errors.ts';
import { asError } from './as-error.ts';
import { Lease, type LeaseOptions, type LeaseTimes, leasesIn } from './lease.ts';
import { holdTerm, type TermOptions, tryAcquireOrRenew } from './lease-term.ts';
import { listAll } from './list-all.ts';
import { metadataOf } from './object-key.ts';
import { aborted, pause } from './pause.ts';
import { quotaOf } from './shard-quota.ts';

/** Shorter than client-go's leader election defaults, so that a dead replica's shards move within 15 s. */
export const SHARD_TIMES: LeaseTimes = { duration: 10_000, renewDeadline: 7_000, retryPeriod: 2_000 };

/** Label that selects the leases of one shard set. */
const LABEL = 'convoy.kumodo.io/shards';
/** Label with the number of shards that a lease's holder assumes. */
const COUNT_LABEL = 'convoy.kumodo.io/shard-count';
/** Time (ms) without a renewal after which a dead replica's member lease is deleted. */
const MEMBER_LEASE_TTL = 300_000;

export interface ShardsOptions extends Pick<LeaseOptions, 'ownerReferences'> {
  readonly cluster: Pick<Cluster, 'get' | 'list' | 'create' | 'update' | 'delete'>;
  readonly clock: Clock;
  readonly namespace: string;
  /** Name of the shard set. Its leases are `NAME-shard-I` and `NAME-member-IDENTITY`. */
  readonly name: string;
  /** Holder identity. Must be valid in an object name. */
  readonly identity: string;
  /** Number of shards. A replica acquires none while one with another number holds any. */
  readonly count: number;
  /** Called when a request or the work fails. Both are retried. */
  readonly onError?: (error: Error) => void;
}

interface Term {
  readonly lease: Lease;
  readonly stop: AbortController;
  readonly ended: Promise<void>;
}

/**
 * Distributes shards among live replicas. Each shard has a Lease, and so at most one holder. Each replica also renews a
 * member lease as a heartbeat. A replica above its quota stops work on the surplus and releases it; a replica below its
 * quota acquires free shards.
 */
export class Shards {
  readonly #options: ShardsOptions;
  readonly #leases: readonly Lease[];
  readonly #members = new Map<string, Lease>();
  /** Shard leases that were last written with another number of shards, and so cover other objects. */
  readonly #otherCounts = new Map<string, Lease>();
  readonly #terms = new Map<number, Term>();

  constructor(options: ShardsOptions) {
    this.#options = options;
    this.#leases = Array.from({ length: options.count }, (_, shard) => this.#lease(`${options.name}-shard-${shard}`));
  }

  /** Shards that this replica currently holds. */
  get held(): readonly number[] {
    return [...this.#terms].filter(([, term]) => term.lease.held).map(([shard]) => shard);
  }

  /** Returns the time (ms) until a shard's renew deadline, or 0 if this replica doesn't hold it. */
  heldFor(shard: number): number {
    const lease = this.#terms.get(shard)?.lease;
    return lease === undefined ? 0 : Math.max(0, lease.heldUntil - this.#options.clock.now());
  }

  /**
   * Runs `work` for each acquired shard; see `holdTerm`. When the signal aborts, it waits for all work and releases all
   * leases.
   */
  async run(signal: AbortSignal, work: (shard: number, signal: AbortSignal) => Promise<void>): Promise<void> {
    const { clock } = this.#options;
    // A single shard stays with its holder, so the replicas needn't know of each other.
    const isElection = this.#options.count === 1;
    const heartbeat = isElection ? undefined : this.#heartbeat(signal);
    const stopped = aborted(signal);
    while (!signal.aborted) {
      await this.#reportErrors(() => this.#balance(signal, work), signal);
      const term = isElection ? this.#terms.get(0) : undefined;
      if (term !== undefined) await Promise.race([term.ended, stopped]);
      // Twice per retry period, to notice a dead replica in time.
      await pause(clock, SHARD_TIMES.retryPeriod / 2, signal);
    }
    for (const { stop } of this.#terms.values()) stop.abort();
    await Promise.all([heartbeat, ...[...this.#terms.values()].map(({ ended }) => ended)]);
  }

  /** Renews this replica's member lease, and deletes it on shutdown. */
  async #heartbeat(signal: AbortSignal): Promise<void> {
    const { clock, name, identity } = this.#options;
    const term = this.#term(this.#lease(`${name}-member-${identity}`));
    while (!signal.aborted) {
      if (await tryAcquireOrRenew(term, signal)) await holdTerm(term, signal, aborted);
      else await pause(clock, SHARD_TIMES.retryPeriod, signal);
    }
    await this.#reportErrors(() => this.#deleteMember(term.lease.name));
  }

  async #balance(signal: AbortSignal, work: (shard: number, signal: AbortSignal) => Promise<void>): Promise<void> {
    await this.#readLeases(signal);
    if (signal.aborted) return;
    const quota = this.#quota();
    const mine = [...this.#terms].filter(([, { stop }]) => !stop.signal.aborted);
    for (const [, term] of mine.slice(quota)) term.stop.abort();
    const free = this.#leases
      .map((lease, shard) => ({ lease, shard }))
      .filter((one) => this.#isFree(one.lease, one.shard));
    const wanted = free.slice(0, Math.max(0, quota - mine.length));
    await Promise.all(
      wanted.map(async ({ lease, shard }) => {
        if (await tryAcquireOrRenew(this.#term(lease), signal)) this.#startTerm(shard, lease, work);
      }),
    );
  }

  #quota(): number {
    const { count, identity } = this.#options;
    if ([...this.#otherCounts.values()].some(({ holder }) => holder !== '')) return 0;
    return count === 1 ? 1 : quotaOf(identity, this.#liveMembers(), count);
  }

  #isFree(lease: Lease, shard: number): boolean {
    return !this.#terms.has(shard) && ['', this.#options.identity].includes(lease.holder);
  }

  /** Reads all leases of the set. Held shard leases are skipped, because their renewals keep them current. */
  async #readLeases(signal: AbortSignal): Promise<void> {
    const { cluster, namespace, name } = this.#options;
    const { items } = await listAll(cluster, leasesIn(namespace), { labelSelector: `${LABEL}=${name}`, signal });
    const found = new Map(items.map((item) => [asString(metadataOf(item)['name']), item]));
    for (const [shard, lease] of this.#leases.entries()) {
      if (!this.#terms.has(shard)) lease.observe(found.get(lease.name));
    }
    this.#observe(this.#otherCounts, found, (key, object) => {
      const count = readMetadata(object).labels[COUNT_LABEL] ?? String(this.#options.count);
      return key.startsWith(`${name}-shard-`) && Number(count) !== this.#options.count;
    });
    this.#observe(this.#members, found, (key) => key.startsWith(`${name}-member-`));
    await this.#deleteDeadMembers(found);
  }

  /** Updates `leases` to the listed leases that match. */
  #observe(
    leases: Map<string, Lease>,
    found: ReadonlyMap<string, KubernetesObject>,
    matches: (name: string, object: KubernetesObject) => boolean,
  ): void {
    const matching = new Map([...found].filter(([name, object]) => matches(name, object)));
    for (const name of leases.keys()) if (!matching.has(name)) leases.delete(name);
    for (const [name, object] of matching) {
      const lease = leases.get(name) ?? this.#lease(name);
      leases.set(name, lease);
      lease.observe(object);
    }
  }

  async #deleteDeadMembers(found: ReadonlyMap<string, KubernetesObject>): Promise<void> {
    for (const [key, member] of this.#members) {
      if (member.unchangedFor < MEMBER_LEASE_TTL) continue;
      await this.#deleteMember(key, readMetadata(found.get(key) ?? {}).resourceVersion);
    }
  }

  /** Deletes the lease of a member, unless it was renewed meanwhile. */
  async #deleteMember(name: string, resourceVersion?: string): Promise<void> {
    const { cluster, namespace } = this.#options;
    try {
      await cluster.delete({ ...leasesIn(namespace), name }, resourceVersion === undefined ? {} : { resourceVersion });
    } catch (error) {
      if (!(isNotFound(error) || isConflict(error))) throw error;
    }
  }

  /** Returns the identities of the replicas known to be alive, including this one. */
  #liveMembers(): string[] {
    const holders = [...this.#members.values()].map(({ holder }) => holder).filter((holder) => holder !== '');
    return [...new Set([...holders, this.#options.identity])];
  }

  #startTerm(shard: number, lease: Lease, work: (shard: number, signal: AbortSignal) => Promise<void>): void {
    const stop = new AbortController();
    const ended = this.#reportErrors(async () => {
      // Let the term be registered before the work starts and looks it up.
      await Promise.resolve();
      await holdTerm(this.#term(lease), stop.signal, (signal) => work(shard, signal));
    }).finally(() => this.#terms.delete(shard));
    this.#terms.set(shard, { lease, stop, ended });
  }

  #lease(name: string): Lease {
    const { cluster, clock, namespace, identity, ownerReferences } = this.#options;
    const labels = { [LABEL]: this.#options.name, [COUNT_LABEL]: String(this.#options.count) };
    return new Lease({ cluster, clock, namespace, name, identity, times: SHARD_TIMES, labels, ownerReferences });
  }

  #term(lease: Lease): TermOptions {
    const { clock, onError } = this.#options;
    return { clock, lease, times: SHARD_TIMES, ...(onError && { onError }) };
  }

  /** Reports the error of a call, unless `signal` has cancelled it. */
  async #reportErrors(call: () => Promise<unknown>, signal?: AbortSignal): Promise<void> {
    try {
      await call();
    } catch (error) {
      if (!signal?.aborted) this.#options.onError?.(asError(error));
    }
  }
}
