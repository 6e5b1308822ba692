import type { ConfigOverrides } from './options/cluster-flags.ts';

/** Values of `--controllers`. Each can run on its own. */
export const CONTROLLERS = ['release', 'observer', 'services', 'recovery'] as const;
export type ControllerName = (typeof CONTROLLERS)[number];

/** Reports whether only the recovery engine runs. It needs no CRDs and no cluster-wide permissions. */
export function isRecoveryOnly({ controllers }: Pick<OperatorOptions, 'controllers'>): boolean {
  return controllers.size === 1 && controllers.has('recovery');
}

/** The ServiceAccount impersonated for a Release that specifies none. */
export const DEFAULT_SERVICE_ACCOUNT = 'deployer';

/** An address to listen on; port 0 picks a free port. */
export interface BindAddress {
  readonly host: string;
  readonly port: number;
}

/** Options of the services controller. */
export interface ServiceOptions {
  /** k0rdent's system namespace. */
  readonly systemNamespace: string;
  /** Observe mode: verifies the ServiceSets of any adapter and writes only Events. */
  readonly observes: boolean;
  /** Whether convoy also assigns services to ServiceSets, which k0rdent's controllers normally do. */
  readonly plan: boolean;
  /** Resync interval (ms) of a ServiceSet. */
  readonly resync: number;
  /** Grace period (ms) before a verified service that turns unhealthy leaves Deployed. */
  readonly downgradeAfter: number;
}

export const LOG_LEVELS = ['debug', 'info', 'warn', 'error'] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];

/** The parsed and validated flags of `convoy operator`. */
export interface OperatorOptions {
  readonly cluster: ConfigOverrides;
  readonly controllers: ReadonlySet<ControllerName>;
  /** Number of shards. If undefined, this process owns all Releases and takes no Lease. */
  readonly shards: number | undefined;
  /** Installation ID. Default: the uid of the kube-system namespace. */
  readonly installation: string | undefined;
  /** Impersonated on the home cluster if a Release specifies none. If undefined, the operator acts as itself. */
  readonly defaultServiceAccount: string | undefined;
  /** The only namespaces whose Secrets and ConfigMaps are watched. Default: all. */
  readonly releaseNamespaces: readonly string[] | undefined;
  /** Whether the observer installs and upgrades the shipped rule sets. */
  readonly shippedRuleSets: boolean;
  /** The Deployment, in the operator's namespace, that owns its Leases and certificate. */
  readonly ownerDeployment: string | undefined;
  readonly crossNamespaceRefs: boolean;
  /** Whether kubeconfigs from Secrets may run exec plugins and read local files. */
  readonly insecureKubeconfigExec: boolean;
  /** Whether sources and target clusters may use loopback and link-local addresses. Always allowed outside a pod. */
  readonly allowLocalAddresses: boolean;
  /** Undefined disables the aggregated API. */
  readonly aggregatedApi: (BindAddress & { readonly service: string }) | undefined;
  /** Address of /livez, /readyz and /metrics. If undefined, only the recovery API serves them. */
  readonly operations: BindAddress | undefined;
  /** Cache directory for fetched sources. Default: in the system's temporary directory. */
  readonly cacheFolder: string | undefined;
  /** Maximum number of concurrent reconciles; one namespace can use a quarter. */
  readonly workers: number;
  readonly services: ServiceOptions;
  readonly logLevel: LogLevel;
}

/**
 * Runs the operator until SIGINT or SIGTERM.
 * @throws ConvoyError (`KubeconfigUnusable`, `AddressTaken`) if it can't start, or the error of a failed runnable
 */
export type RunOperator = (options: OperatorOptions) => Promise<void>;
