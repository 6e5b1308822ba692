import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { POD_LABELS } from './names.ts';
import type { InstallOptions, RecoveryInstallOptions } from './options.ts';
import { PERMISSIONS } from './permissions.ts';
import { role, roleBinding } from './rbac-builders.ts';
import { recoveryPolicy } from './recovery-policy.ts';

/** Name of the Roles, the Service, the PersistentVolumeClaim, and the Secret that the user creates. */
export const RECOVERY_NAME = 'convoy-recovery';
export const RECOVERY_PORT = 8000;
export const RECOVERY_DATA_PATH = '/data';

/** Returns the recovery engine's RBAC objects, preceded by the admission policy that restricts them. */
export function recoveryAccess(options: InstallOptions, subject: object): readonly KubernetesObject[] {
  const { recovery } = options;
  if (recovery === undefined) return [];
  const { common, apiServerProbes } = PERMISSIONS.recovery;
  const rules = [...common, ...(recovery.probeVia === 'apiserver' ? apiServerProbes : [])];
  return [
    ...recoveryPolicy(options),
    ...recovery.namespaces.flatMap((namespace) => [
      role(RECOVERY_NAME, namespace, rules),
      roleBinding(RECOVERY_NAME, namespace, { kind: 'Role', name: RECOVERY_NAME }, subject),
    ]),
  ];
}

/** Returns `env` and `envFrom` of the container. `env` wins, so the Secret can't contradict the printed objects. */
export function recoveryEnvironment({ namespaces, store, probeVia }: RecoveryInstallOptions): object {
  const variables = {
    PORT: String(RECOVERY_PORT),
    ALLOWED_NAMESPACES: namespaces.join(','),
    RECOVERY_STORE: store,
    ...(store === 'sqlite' && { SQLITE_PATH: `${RECOVERY_DATA_PATH}/recovery.db` }),
    ...(probeVia === 'apiserver' && { PROBE_VIA: probeVia }),
  };
  return {
    env: Object.entries(variables).map(([name, value]) => ({ name, value })),
    envFrom: [{ secretRef: { name: RECOVERY_NAME } }],
  };
}

/** Returns the Service of the recovery API, and the volume claim for SQLite. */
export function recoveryObjects({ namespace, recovery }: InstallOptions): readonly KubernetesObject[] {
  if (recovery === undefined) return [];
  const metadata = { name: RECOVERY_NAME, namespace };
  const ports = [{ name: 'http', port: RECOVERY_PORT, targetPort: 'recovery' }];
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  return [
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: POD_LABELS, ports } },
    ...(recovery.store === 'sqlite'
      ? [{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec: claim }]
      : []),
  ];
}
