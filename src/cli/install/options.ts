import type { ControllerName } from '../operator.ts';

export interface RecoveryInstallOptions {
  /** Where Deployments may be rolled back. */
  readonly namespaces: readonly string[];
  readonly store: 'sqlite' | 'redis';
  readonly probeVia: 'direct' | 'apiserver';
}

/** What `convoy install` was asked for. */
export interface InstallOptions {
  readonly namespace: string;
  readonly image: string;
  readonly replicas: number;
  readonly controllers: ReadonlySet<ControllerName>;
  readonly aggregatedApi: boolean;
  /** Where k0rdent runs, for the controller `services`. */
  readonly k0rdentNamespace: string;
  /** Whether the controller `services` only verifies. */
  readonly servicesObserved: boolean;
  /** Whether the controller `services` also decides which services go where. */
  readonly servicesPlan: boolean;
  /** Set with the controller `recovery`. */
  readonly recovery?: RecoveryInstallOptions | undefined;
  /** Gives the operator every right. A Release that names no ServiceAccount is then applied with them. */
  readonly clusterAdmin: boolean;
  /** Of the namespace of a Release that names none. Not used with `clusterAdmin`. */
  readonly defaultServiceAccount: string;
  /** ServiceAccounts that Releases may name, in any namespace; `*`: all. */
  readonly serviceAccounts: readonly string[];
  /** Further flags of `convoy operator`. */
  readonly operatorFlags: readonly string[];
}
