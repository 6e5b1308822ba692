import type { Clock } from '../ports/clock.ts';
import type { Cluster } from '../ports/cluster.ts';
import { type ClusterAccess, type ClusterClients, type ClusterRef, kubeConfigProblem } from './cluster-access.ts';
import { ClusterLimiter, type ClusterSubscriber } from './cluster-limiter.ts';
import { Reachability } from './reachability.ts';

/** The state of one cluster, shared by all its subscribers. */
export interface SharedCluster {
  /** `ClusterAccess.key`. */
  readonly key: string;
  /** `ClusterAccess.reader`. */
  readonly reader: Cluster;
  readonly limiter: ClusterLimiter;
  readonly reachability: Reachability;
  /** Aborts when the last subscriber has left, or on shutdown. */
  readonly signal: AbortSignal;
}

/** A cluster with the clients of one subscriber. */
export interface ConnectedCluster {
  readonly shared: SharedCluster;
  readonly access: ClusterAccess;
}

export interface ClusterCacheOptions {
  readonly clock: Clock;
  readonly clients: ClusterClients;
}

/** Maximum concurrent reads per cluster. */
const MAX_READS = 8;
/** Maximum concurrently active subscribers per cluster. */
const MAX_SUBSCRIBERS = 8;
/** Time (ms) after which a kubeconfig Secret is read again. */
const KUBECONFIG_TTL = 30_000;

interface CachedAccess {
  readonly readAt: number;
  readonly access: ClusterAccess;
}

interface OpenCluster extends SharedCluster {
  /** By name. */
  readonly subscribers: Map<string, ClusterSubscriber>;
  /** Stops the probe. */
  readonly closed: AbortController;
}

/** Connects subscribers to their clusters, and tracks each cluster's reachability and concurrency limits. */
export class ClusterCache {
  readonly #options: ClusterCacheOptions;
  /** By key. */
  readonly #clusters = new Map<string, OpenCluster>();
  /** Clients of remote clusters, keyed by kubeconfig reference. */
  readonly #access = new Map<string, CachedAccess>();
  /** By name of the subscriber. */
  readonly #connected = new Map<string, ConnectedCluster>();
  #signal = AbortSignal.abort();

  constructor(options: ClusterCacheOptions) {
    this.#options = options;
  }

  /** Probes unreachable clusters until the signal aborts. */
  start(signal: AbortSignal): void {
    this.#signal = signal;
  }

  /** Returns the cluster with this key if it has a subscriber. */
  get(key: string): SharedCluster | undefined {
    return this.#clusters.get(key);
  }

  /** Subscribes to the referenced cluster until `disconnect`. Throws the same errors as `ClusterClients.of`. */
  async connect(subscriber: ClusterSubscriber, ref: ClusterRef, signal: AbortSignal): Promise<ConnectedCluster> {
    const { name } = subscriber;
    const access = await this.#accessOf(ref, signal).catch((error: unknown) => {
      // Stop using the old credentials once the kubeconfig is missing or invalid.
      if (kubeConfigProblem(error) !== undefined) this.disconnect(name);
      throw error;
    });
    const before = this.#connected.get(name);
    if (before?.access.key === access.key && before.access.actsAs === access.actsAs) return before;
    if (before !== undefined && before.access.key !== access.key) this.disconnect(name);
    const shared = this.#clusters.get(access.key) ?? this.#open(access);
    shared.subscribers.set(name, subscriber);
    const found = { shared, access };
    this.#connected.set(name, found);
    return found;
  }

  disconnect(name: string): void {
    const key = this.#connected.get(name)?.shared.key;
    this.#connected.delete(name);
    const cluster = key === undefined ? undefined : this.#clusters.get(key);
    if (cluster === undefined) return;
    cluster.limiter.remove(name);
    cluster.subscribers.delete(name);
    if (cluster.subscribers.size > 0) return;
    cluster.closed.abort();
    this.#clusters.delete(cluster.key);
    for (const [reference, { access }] of this.#access) {
      if (access.key === cluster.key) this.#access.delete(reference);
    }
  }

  async #accessOf(ref: ClusterRef, signal: AbortSignal): Promise<ClusterAccess> {
    const { clock, clients } = this.#options;
    const { namespace, kubeConfig, serviceAccount = '', via } = ref;
    if (kubeConfig === undefined) return clients.of(ref, signal);
    const name = `${via?.key ?? 'home'} ${namespace}/${kubeConfig.name}/${kubeConfig.key ?? ''}/${serviceAccount}`;
    const known = this.#access.get(name);
    if (known !== undefined && clock.now() - known.readAt < KUBECONFIG_TTL) return known.access;
    this.#access.delete(name);
    const access = await clients.of(ref, signal);
    this.#access.set(name, { readAt: clock.now(), access });
    return access;
  }

  #open({ key, reader }: ClusterAccess): OpenCluster {
    const subscribers = new Map<string, ClusterSubscriber>();
    const closed = new AbortController();
    const signal = AbortSignal.any([this.#signal, closed.signal]);
    const cluster = {
      signal,
      key,
      reader,
      subscribers,
      closed,
      limiter: new ClusterLimiter({ reads: MAX_READS, subscribers: MAX_SUBSCRIBERS }),
      reachability: new Reachability({
        clock: this.#options.clock,
        cluster: reader,
        onChange: () => {
          for (const subscriber of subscribers.values()) subscriber.wake();
        },
        signal,
      }),
    };
    this.#clusters.set(key, cluster);
    return cluster;
  }
}
