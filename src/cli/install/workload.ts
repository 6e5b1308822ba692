import { SUBRESOURCES_GROUP, VERSION } from '../../core/api/index.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { isRecoveryOnly } from '../operator.ts';
import { stateManagementProvider } from './k0rdent-provider.ts';
import { NAME, POD_LABELS } from './names.ts';
import type { InstallOptions } from './options.ts';
import { RECOVERY_DATA_PATH, RECOVERY_NAME, RECOVERY_PORT, recoveryEnvironment, recoveryObjects } from './recovery.ts';

const PORTS = { aggregatedApi: 6443, health: 8080 } as const;
/** Shards are cheap and their number is hard to change, so this covers the maximum number of replicas. */
const SHARDS = 16;
export const MAX_REPLICAS = SHARDS;
const NONROOT_ID = 65532;

export const RESOURCES = { requests: { cpu: '100m', memory: '256Mi' }, limits: { memory: '3Gi' } };
export const POD_SECURITY_CONTEXT = {
  runAsNonRoot: true,
  runAsUser: NONROOT_ID,
  runAsGroup: NONROOT_ID,
  fsGroup: NONROOT_ID,
  seccompProfile: { type: 'RuntimeDefault' },
};
/** Prefers a node without another replica. Revisions are counted apart, so that a rollout keeps the spread. */
export const SPREAD_OVER_NODES = [
  {
    maxSkew: 1,
    topologyKey: 'kubernetes.io/hostname',
    whenUnsatisfiable: 'ScheduleAnyway',
    labelSelector: { matchLabels: POD_LABELS },
    matchLabelKeys: ['pod-template-hash'],
  },
];

/** Flags of the operator that the installation sets, or that other manifests depend on. */
export const RESERVED_FLAGS = [
  '-n',
  '--namespace',
  '--controllers',
  '--health-bind-address',
  '--cache-dir',
  '--shards',
  '--leader-elect',
  '--no-aggregated-api',
  '--aggregated-api-bind-address',
  '--aggregated-api-service',
  '--cluster-admin',
  '--default-service-account',
  '--release-namespaces',
  '--rule-sets',
  '--owner-deployment',
  '--k0rdent-namespace',
  '--services-mode',
  '--services-plan',
];

/** Returns the operator's Deployment and supporting objects, such as Services and the APIService. */
export function workloadObjects(options: InstallOptions): readonly KubernetesObject[] {
  const { namespace, replicas, aggregatedApi, k0rdentProvider } = options;
  return [
    deployment(options),
    ...(replicas > 1 ? [disruptionBudget(namespace)] : []),
    ...(options.networkPolicy ? [networkPolicy(options)] : []),
    ...(aggregatedApi ? [service(namespace), apiService(namespace)] : []),
    ...recoveryObjects(options),
    ...(k0rdentProvider === undefined ? [] : [stateManagementProvider(k0rdentProvider, namespace)]),
  ];
}

/** Returns the command line of the operator. */
export function operatorArguments(options: InstallOptions): readonly string[] {
  const {
    namespace,
    replicas,
    controllers,
    aggregatedApi,
    k0rdentNamespace,
    servicesObserved,
    servicesPlan,
    clusterAdmin,
    defaultServiceAccount,
    releaseNamespaces,
    shippedRuleSets,
    operatorFlags,
  } = options;
  const common = [
    'operator',
    `--controllers=${[...controllers].join(',')}`,
    `--namespace=${namespace}`,
    `--health-bind-address=:${PORTS.health}`,
    '--cache-dir=/cache',
  ];
  // Replicas of the recovery engine coordinate through its store, without Leases.
  if (isRecoveryOnly(options)) return [...common, '--no-aggregated-api', ...operatorFlags];
  return [
    ...common,
    `--owner-deployment=${NAME}`,
    ...(controllers.has('services') ? [`--k0rdent-namespace=${k0rdentNamespace}`] : []),
    ...(servicesObserved ? ['--services-mode=observe'] : []),
    ...(servicesPlan ? ['--services-plan'] : []),
    ...(replicas > 1 ? [`--shards=${SHARDS}`] : ['--leader-elect']),
    ...(aggregatedApi ? [`--aggregated-api-bind-address=:${PORTS.aggregatedApi}`] : ['--no-aggregated-api']),
    clusterAdmin ? '--cluster-admin' : `--default-service-account=${defaultServiceAccount}`,
    ...(releaseNamespaces ? [`--release-namespaces=${releaseNamespaces.join(',')}`] : []),
    ...(shippedRuleSets ? [] : ['--rule-sets=none']),
    ...operatorFlags,
  ];
}

function containerPorts({ aggregatedApi, recovery }: InstallOptions) {
  return [
    { name: 'health', containerPort: PORTS.health },
    ...(aggregatedApi ? [{ name: 'api', containerPort: PORTS.aggregatedApi }] : []),
    ...(recovery ? [{ name: 'recovery', containerPort: RECOVERY_PORT }] : []),
  ];
}

function container(options: InstallOptions): object {
  const { image, recovery } = options;
  const probe = (path: string): object => ({ httpGet: { path, port: 'health' } });
  return {
    name: 'operator',
    image,
    args: operatorArguments(options),
    ...(recovery && recoveryEnvironment(recovery)),
    ports: containerPorts(options),
    startupProbe: { ...probe('/livez'), periodSeconds: 2, failureThreshold: 30 },
    livenessProbe: { ...probe('/livez'), periodSeconds: 20 },
    readinessProbe: { ...probe('/readyz'), periodSeconds: 5 },
    resources: RESOURCES,
    securityContext: {
      runAsNonRoot: true,
      seccompProfile: POD_SECURITY_CONTEXT.seccompProfile,
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ['ALL'] },
    },
    volumeMounts: [
      { name: 'cache', mountPath: '/cache' },
      { name: 'tmp', mountPath: '/tmp' },
      ...(recovery?.store === 'sqlite' ? [{ name: 'data', mountPath: RECOVERY_DATA_PATH }] : []),
    ],
  };
}

function deployment(options: InstallOptions): KubernetesObject {
  const { namespace, replicas, recovery } = options;
  const hasSqlite = recovery?.store === 'sqlite';
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: NAME, namespace },
    spec: {
      replicas,
      // A new pod can't open the database while the old one holds its lock.
      strategy: hasSqlite
        ? { type: 'Recreate' }
        : { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } },
      selector: { matchLabels: POD_LABELS },
      template: {
        metadata: { labels: POD_LABELS },
        spec: {
          serviceAccountName: NAME,
          // A Service named redis would set REDIS_PORT to tcp://….
          enableServiceLinks: false,
          terminationGracePeriodSeconds: 45,
          securityContext: POD_SECURITY_CONTEXT,
          topologySpreadConstraints: SPREAD_OVER_NODES,
          containers: [container(options)],
          volumes: [
            { name: 'cache', emptyDir: { sizeLimit: '4Gi' } },
            { name: 'tmp', emptyDir: { sizeLimit: '1Gi' } },
            ...(hasSqlite ? [{ name: 'data', persistentVolumeClaim: { claimName: RECOVERY_NAME } }] : []),
          ],
        },
      },
    },
  };
}

/** Keeps one replica running: an unavailable aggregated API blocks namespace deletion. */
function disruptionBudget(namespace: string): KubernetesObject {
  return {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name: NAME, namespace },
    spec: { minAvailable: 1, unhealthyPodEvictionPolicy: 'AlwaysAllow', selector: { matchLabels: POD_LABELS } },
  };
}

/** Admits traffic to the operator's ports only. It doesn't restrict egress, because the Git servers are unknown. */
function networkPolicy(options: InstallOptions): KubernetesObject {
  const ingress = containerPorts(options).map(({ containerPort: port }) => ({ ports: [{ port, protocol: 'TCP' }] }));
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: NAME, namespace: options.namespace },
    spec: { podSelector: { matchLabels: POD_LABELS }, policyTypes: ['Ingress'], ingress },
  };
}

function service(namespace: string): KubernetesObject {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: NAME, namespace },
    spec: { selector: POD_LABELS, ports: [{ name: 'api', port: 443, targetPort: 'api' }] },
  };
}

/** Returns the APIService without a caBundle, which the operator injects and rotates. */
function apiService(namespace: string): KubernetesObject {
  return {
    apiVersion: 'apiregistration.k8s.io/v1',
    kind: 'APIService',
    metadata: { name: `${VERSION}.${SUBRESOURCES_GROUP}` },
    spec: {
      group: SUBRESOURCES_GROUP,
      version: VERSION,
      groupPriorityMinimum: 1000,
      versionPriority: 15,
      service: { name: NAME, namespace, port: 443 },
    },
  };
}
