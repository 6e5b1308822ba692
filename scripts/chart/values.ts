/** The chart's values. values.yaml, values.schema.json and the table in its README are generated from them. */
import { LOCAL_REPOSITORY } from '../../src/cli/install/names.ts';
import { QUALIFIED_RESOURCE } from '../../src/cli/install/rbac.ts';
import { MAX_REPLICAS, POD_SECURITY_CONTEXT, RESOURCES, SPREAD_OVER_NODES } from '../../src/cli/install/workload.ts';
import { DEFAULT_SERVICE_ACCOUNT } from '../../src/cli/operator.ts';
import type { JsonMap } from '../../src/core/object/fields.ts';

export class Value {
  readonly defaultValue: unknown;
  readonly description: string;
  /** JSON Schema, draft 7. */
  readonly schema: JsonMap;

  constructor(defaultValue: unknown, description: string, schema: JsonMap) {
    this.defaultValue = defaultValue;
    this.description = description;
    this.schema = schema;
  }
}

export interface Section {
  readonly [key: string]: Value | Section;
}

const STRING = { type: 'string' };
const OBJECT = { type: 'object' };
const matching = (pattern: string) => ({ ...STRING, pattern });
const closed = (properties: JsonMap, required: readonly string[] = []) => ({
  ...OBJECT,
  properties,
  required,
  additionalProperties: false,
});
const NAMESPACE = matching('^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$');
const NAME_PATTERN = '[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?';
const NAME = matching(`^${NAME_PATTERN}$`);
const NAMED = { ...OBJECT, required: ['name'] };

const flag = (defaultValue: boolean, description: string) => new Value(defaultValue, description, { type: 'boolean' });
const text = (defaultValue: string, description: string, schema: JsonMap = STRING) =>
  new Value(defaultValue, description, schema);
const choice = (values: readonly string[], description: string) => new Value(values[0], description, { enum: values });
const list = (description: string, items: JsonMap = OBJECT, defaultValue: readonly unknown[] = []) =>
  new Value(defaultValue, description, { type: 'array', items });
const strings = (description: string, defaultValue: JsonMap = {}) =>
  new Value(defaultValue, description, { ...OBJECT, additionalProperties: STRING });

export const VALUES: Section = {
  image: {
    repository: text(LOCAL_REPOSITORY, 'Image of the operator, without a tag.', matching('^([^\\s@]+/)?[^\\s:@/]+$')),
    tag: text('', "Tag of the image. Default: the chart's appVersion.", matching('^(\\w[\\w.-]{0,127})?$')),
    digest: text(
      '',
      'Digest of the image, which takes precedence over the tag. A released chart sets it: clear it to use another tag.',
      matching('^(sha256:[0-9a-f]{64})?$'),
    ),
    pullPolicy: choice(
      ['', 'Always', 'IfNotPresent', 'Never'],
      "Pull policy of the image. Default: Kubernetes' default.",
    ),
  },
  imagePullSecrets: list('Secrets for pulling the image, as `{name: NAME}`.', closed({ name: NAME }, ['name'])),
  replicas: new Value(null, 'Number of replicas. Default: 2, or 1 if recovery uses SQLite.', {
    type: ['integer', 'null'],
    minimum: 1,
    maximum: MAX_REPLICAS,
  }),
  crds: { install: flag(true, 'Installs and upgrades the CRDs. `helm uninstall` never deletes them.') },
  releases: { enabled: flag(true, 'Runs the controllers of Releases and Fleets.') },
  ruleSets: choice(
    ['shipped', 'none'],
    '`shipped` lets the operator manage the built-in rule sets; `none` leaves that to you.',
  ),
  aggregatedApi: {
    enabled: flag(true, 'Serves /health, /diff and /sync through the API server, and /metrics over TLS.'),
  },
  defaultServiceAccount: text(DEFAULT_SERVICE_ACCOUNT, 'ServiceAccount that applies a Release that names none.', NAME),
  rbac: {
    impersonate: list(
      'More ServiceAccounts that Releases may use. `["*"]` allows all, which is equivalent to cluster-admin.',
      matching(`^(\\*|${NAME_PATTERN})$`),
    ),
    read: list(
      'More resources that the operator may read, as `RESOURCE.GROUP` or `*.GROUP`.',
      matching(QUALIFIED_RESOURCE.source),
    ),
    namespaces: list(
      'The only namespaces that may have Releases, and whose Secrets and ConfigMaps the operator may read. Default: all.',
      NAMESPACE,
    ),
    aggregateToDefaultRoles: flag(true, "Adds convoy's kinds to the built-in roles `view` and `edit`."),
    clusterAdmin: flag(false, 'Makes the operator, and so everybody who can write a Release, cluster-admin.'),
  },
  admissionPolicy: {
    enabled: flag(
      true,
      "Keeps the operator from writing other Secrets than its own, such as Helm's. Needs Kubernetes 1.30.",
    ),
  },
  networkPolicy: {
    enabled: flag(true, "Admits traffic only to the operator's ports."),
    egress: list(
      'Egress rules, which must allow DNS, the API server, sources and target clusters. Default: no restriction.',
    ),
    from: {
      health: list('Peers that may reach the probes and /metrics on port 8080. Default: all.'),
      api: list('Peers that may reach port 6443; must include the API server. Default: all.'),
      recovery: list('Peers that may reach the recovery API on port 8000. Default: all.'),
    },
  },
  monitoring: {
    podMonitor: {
      enabled: flag(false, 'Creates a PodMonitor, and a token for /metrics. Needs the Prometheus Operator.'),
      labels: strings('Labels by which Prometheus selects the PodMonitor.'),
      interval: text('30s', 'Scrape interval.', matching('^([0-9]+(ms|s|m|h))+$')),
    },
    alerts: {
      enabled: flag(false, 'Creates a PrometheusRule with the alerts. Needs the Prometheus Operator.'),
      labels: strings('Labels by which Prometheus selects the PrometheusRule.'),
      disabled: list('Names of alerts to leave out.', matching('^Convoy[A-Za-z]+$')),
      ruleLabels: strings('Labels of every alert, for routing. They can override `severity`.'),
      runbookUrl: text(
        '',
        "URL of an alert's runbook, with `%s` for the name of its page in docs/runbooks.",
        matching('^(https?://\\S*%s\\S*)?$'),
      ),
    },
    grafanaDashboard: {
      enabled: flag(false, "Creates a ConfigMap with a dashboard, for Grafana's sidecar."),
      labels: strings('Labels by which the sidecar selects the ConfigMap.', { grafana_dashboard: '1' }),
      annotations: strings('Annotations of the ConfigMap, for example the folder.'),
    },
  },
  k0rdent: {
    enabled: flag(false, 'Deploys and verifies k0rdent services. Use it on the management cluster.'),
    namespace: text('kcm-system', "k0rdent's system namespace. Install convoy in another one.", NAMESPACE),
    mode: choice(
      ['own', 'observe'],
      '`own` deploys and verifies services; `observe` verifies those of all adapters without writing.',
    ),
    plan: flag(false, "Also assigns services to clusters. Use it only if k0rdent's controllers don't run."),
    provider: {
      create: flag(true, 'Creates a StateManagementProvider, unless the mode is `observe`. `helm uninstall` keeps it.'),
      name: text('convoy', 'Name of the StateManagementProvider.', NAME),
    },
  },
  recovery: {
    enabled: flag(
      false,
      'Runs the recovery engine. Its settings are the keys of the Secret `convoy-recovery`, which you create.',
    ),
    namespaces: list('Namespaces in which Deployments may be rolled back.', NAMESPACE),
    store: choice(
      ['sqlite', 'redis'],
      '`sqlite` needs a volume and a single replica; `redis` needs REDIS_URL in the Secret.',
    ),
    probeVia: choice(['direct', 'apiserver'], 'How health checks reach pods. `apiserver` adds `get` on `pods/proxy`.'),
    persistence: {
      size: text('1Gi', "Size of SQLite's volume. `helm uninstall` keeps the volume.", matching('^[0-9.]+[KMGT]i?$')),
      storageClass: text('', "Storage class of the volume. Default: the cluster's default."),
    },
  },
  resources: new Value(RESOURCES, 'Resources of the container.', closed({ requests: OBJECT, limits: OBJECT })),
  podSecurityContext: new Value(
    POD_SECURITY_CONTEXT,
    'Security context of the pods. Set a key to null to remove it.',
    OBJECT,
  ),
  nodeSelector: strings('Node selector of the pods.'),
  tolerations: list('Tolerations of the pods.'),
  affinity: new Value(
    {},
    'Affinity of the pods.',
    closed({ nodeAffinity: OBJECT, podAffinity: OBJECT, podAntiAffinity: OBJECT }),
  ),
  topologySpreadConstraints: list('Topology spread constraints of the pods.', OBJECT, SPREAD_OVER_NODES),
  priorityClassName: text('', 'Priority class of the pods.'),
  podDisruptionBudget: { enabled: flag(true, 'Keeps one replica running during node drains, if there are several.') },
  serviceAccount: { annotations: strings("Annotations of the operator's ServiceAccount.") },
  commonLabels: strings('More labels of all objects but the CRDs.'),
  podLabels: strings('More labels of the pods.'),
  podAnnotations: strings('Annotations of the pods.'),
  extraArgs: list('More flags of `convoy operator`, such as `--log-level=debug`.', STRING),
  extraEnv: list('More environment variables, such as HTTPS_PROXY.', NAMED),
  extraVolumes: list('More volumes, for example with a private CA.', NAMED),
  extraVolumeMounts: list('Mounts of these volumes.', NAMED),
};
