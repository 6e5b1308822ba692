import type { ClusterChoice } from './live/connection.ts';

/** What the operator can do, each on its own. */
export const CONTROLLERS = ['release', 'observer', 'services', 'recovery'] as const;
export type ControllerName = (typeof CONTROLLERS)[number];

/** Returns whether the recovery engine runs alone. Then it needs no custom resources and no cluster-wide rights. */
export function isRecoveryOnly({ controllers }: Pick<OperatorOptions, 'controllers'>): boolean {
  return controllers.size === 1 && controllers.has('recovery');
}

/** The ServiceAccount of its namespace that a Release is applied as when it names none. */
export const DEFAULT_SERVICE_ACCOUNT = 'deployer';

/** An address to listen on; port 0: any free one. */
export interface BindAddress {
  readonly host: string;
  readonly port: number;
}

/** How services of k0rdent are looked after. */
export interface ServiceOptions {
  /** Where k0rdent runs. */
  readonly systemNamespace: string;
  /** Only verifies, ServiceSets of any adapter, and writes Events alone. */
  readonly observes: boolean;
  /** Whether convoy also decides which services go into ServiceSets; beside k0rdent's controllers that is their work. */
  readonly plan: boolean;
  /** ms after which a ServiceSet is looked at again, even if nothing has changed. */
  readonly resync: number;
  /** ms for which a verified service may be unhealthy before its state falls. */
  readonly downgradeAfter: number;
}

/** How much the log says. */
export const LOG_LEVELS = ['debug', 'info', 'warn', 'error'] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];

/** What `convoy operator` was asked for, compiled once: nothing in it can be wrong any more but what the cluster says. */
export interface OperatorOptions {
  readonly cluster: ClusterChoice;
  readonly controllers: ReadonlySet<ControllerName>;
  /** How many shards the Releases are divided into; undefined: this process answers for all, without any lease. */
  readonly shards: number | undefined;
  /** Undefined: the uid of the cluster's namespace kube-system. */
  readonly installation: string | undefined;
  /** Impersonated on the home cluster where a Release names none; undefined: the operator's own rights are used. */
  readonly defaultServiceAccount: string | undefined;
  readonly crossNamespaceRefs: boolean;
  /** Lets kubeconfigs out of Secrets run programs here, and read files. */
  readonly insecureKubeconfigExec: boolean;
  /** Lets sources and target clusters be on this machine or its link; outside of a pod they always may. */
  readonly allowLocalAddresses: boolean;
  /** Undefined: not served. */
  readonly aggregatedApi: (BindAddress & { readonly service: string }) | undefined;
  /** Of /livez, /readyz and /metrics. Undefined: only the recovery API serves them. */
  readonly operations: BindAddress | undefined;
  /** Where fetched sources are kept; undefined: below the temporary folder of the machine. */
  readonly cacheFolder: string | undefined;
  /** Releases that the controller works on at once, a quarter of them at most of one namespace. */
  readonly workers: number;
  readonly services: ServiceOptions;
  readonly logLevel: LogLevel;
}

/**
 * Runs the operator until the process is asked to end. Throws a ConvoyError for what keeps it from starting: KubeconfigUnusable,
 * PortTaken; and when a part of it ended that should not.
 */
export type RunOperator = (options: OperatorOptions) => Promise<void>;
