import type { ControllerName } from '../operator.ts';
import { isRecoveryOnly } from '../operator.ts';
import { oneOf } from '../options/one-of.ts';
import { throwUsageError } from '../usage-error.ts';
import type { RecoveryInstallOptions } from './options.ts';

/** The flags of `convoy install` that concern the controller `recovery`. */
export interface RecoveryFlags {
  readonly namespace: string;
  readonly replicas?: string;
  readonly clusterAdmin?: boolean;
  readonly recoveryNamespace?: readonly string[];
  readonly recoveryStore?: string;
  readonly recoveryProbeVia?: string;
}

/** A DNS label (RFC 1123). */
const NAMESPACE = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;

/** Returns undefined without the controller `recovery`. Throws a ConvoyError for invalid flags. */
export function recoveryOptionsOf(
  flags: RecoveryFlags,
  controllers: ReadonlySet<ControllerName>,
): RecoveryInstallOptions | undefined {
  if (!controllers.has('recovery')) {
    if ((flags.recoveryNamespace ?? flags.recoveryStore ?? flags.recoveryProbeVia) === undefined) return undefined;
    throwUsageError(
      'the --recovery-* flags need the recovery controller',
      `add --controllers ${[...controllers, 'recovery'].join(',')}`,
    );
  }
  if (flags.clusterAdmin && isRecoveryOnly({ controllers })) {
    throwUsageError('the recovery controller does not use --cluster-admin', 'remove the flag');
  }
  const store = oneOf('--recovery-store', flags.recoveryStore ?? 'sqlite', ['sqlite', 'redis']);
  if (store === 'sqlite' && Number(flags.replicas) > 1) {
    throwUsageError('SQLite supports only one replica', 'add --recovery-store redis, or omit --replicas');
  }
  const probeVia = oneOf('--recovery-probe-via', flags.recoveryProbeVia ?? 'direct', ['direct', 'apiserver']);
  return { namespaces: namespacesOf(flags), store, probeVia };
}

function namespacesOf({ recoveryNamespace: names = [], namespace: own }: RecoveryFlags): readonly string[] {
  const hint = 'pass --recovery-namespace NAME once for each namespace of your applications';
  if (names.length === 0) throwUsageError('the recovery controller needs a namespace to work in', hint);
  for (const name of names) {
    if (!NAMESPACE.test(name)) throwUsageError(`--recovery-namespace "${name}" is not a valid namespace name`, hint);
    if (name === own || name.startsWith('kube-')) {
      throwUsageError(`--recovery-namespace "${name}": convoy never rolls back in kube-* or its own namespace`, hint);
    }
  }
  return [...new Set(names)];
}
