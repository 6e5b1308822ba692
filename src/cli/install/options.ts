import type { ControllerName } from '../operator.ts';

export interface RecoveryInstallOptions {
  /** Namespaces in which Deployments may be rolled back. */
  readonly namespaces: readonly string[];
  readonly store: 'sqlite' | 'redis';
  readonly probeVia: 'direct' | 'apiserver';
}

/** The parsed flags of `convoy install`. */
export interface InstallOptions {
  readonly namespace: string;
  readonly image: string;
  readonly replicas: number;
  readonly controllers: ReadonlySet<ControllerName>;
  readonly aggregatedApi: boolean;
  /** k0rdent's system namespace, for the services controller. */
  readonly k0rdentNamespace: string;
  /** Whether the services controller only verifies. */
  readonly servicesObserved: boolean;
  /** Whether the services controller also assigns services to clusters. */
  readonly servicesPlan: boolean;
  /** Name of a StateManagementProvider to create, with convoy as its adapter. */
  readonly k0rdentProvider?: string | undefined;
  /** Set if the recovery controller is enabled. */
  readonly recovery?: RecoveryInstallOptions | undefined;
  /** Whether the operator is cluster-admin and applies Releases without a ServiceAccount as itself. */
  readonly clusterAdmin: boolean;
  /** ServiceAccount for Releases that specify none. Ignored with `clusterAdmin`. */
  readonly defaultServiceAccount: string;
  /** ServiceAccounts that Releases may use; `*` allows all. */
  readonly serviceAccounts: readonly string[];
  /** The only namespaces in which the operator may read Secrets and ConfigMaps, and impersonate. Default: all. */
  readonly releaseNamespaces?: readonly string[] | undefined;
  /** More resources that the operator may read, as `resource.group`. */
  readonly read: readonly string[];
  readonly shippedRuleSets: boolean;
  readonly networkPolicy: boolean;
  /** Whether a ValidatingAdmissionPolicy restricts the operator's writes of Secrets and of its APIService. */
  readonly admissionPolicy: boolean;
  /** Further flags of `convoy operator`. */
  readonly operatorFlags: readonly string[];
}
