import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Cluster, ListOptions, ResourcePath, ResourceType } from '../../ports/cluster.ts';
import type { ConfigOverrides } from '../options/cluster-flags.ts';

/** A selection of objects of one resource: all, by selector or by name. */
export interface Query {
  readonly type: Pick<ResourceType, 'group' | 'version' | 'resource' | 'kind' | 'namespaced'>;
  /** '' for a cluster-scoped resource and for all namespaces. */
  readonly namespace: string;
  readonly name?: string;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
}

/** The result of a query, kept up to date by a watch. */
export interface QueryWatch {
  /** Returns the objects, unordered. Empty until `synced`. */
  objects(): readonly KubernetesObject[];
  /** Whether the initial list has completed. */
  readonly synced: boolean;
  /** The current list or watch error. The watch keeps retrying. */
  readonly problem: Error | undefined;
}

/** A command's connection to a cluster. */
export interface ClusterConnection {
  readonly cluster: Cluster;
  /** The namespace from `--namespace` or from the context. */
  readonly namespace: string;
  readonly clock: Clock;
  /** Lists objects across all pages. */
  listAll(
    path: ResourcePath,
    options: Pick<ListOptions, 'labelSelector' | 'fieldSelector' | 'timeout' | 'as'>,
  ): Promise<readonly KubernetesObject[]>;
  /**
   * Returns a client for a kubeconfig from a Secret; the caller closes it. `where` names the cluster in messages.
   * @throws TransportError (`credentials`) if the kubeconfig is unusable
   */
  connectWithKubeconfig(kubeconfig: string, where: string): Promise<Cluster>;
  /**
   * Watches a query until the signal aborts. Calls `changed` after each change or error. `timeout` (ms) is per request.
   */
  watch(query: Query, changed: () => void, signal: AbortSignal, timeout?: number): QueryWatch;
  /** Returns how far (ms) the server's clock was ahead at its last response, if known. */
  clockSkew(): number | undefined;
  /**
   * Returns a signal that aborts on SIGINT, SIGTERM or a closed stdout. Until this is called, signals kill the process.
   */
  interrupted(): AbortSignal;
  close(): Promise<void>;
}

interface ConnectOptions {
  /** Timeout (ms) of requests that set none, such as discovery. */
  readonly timeout?: number | undefined;
  /** Withholds the terminal from exec plugins, and discards the server's warnings. */
  readonly quiet?: boolean;
}

/**
 * Loads the kubeconfig and creates a client, without sending a request.
 *
 * @throws TransportError (`credentials`)
 */
export type ConnectCluster = (choice: ConfigOverrides, options?: ConnectOptions) => Promise<ClusterConnection>;
