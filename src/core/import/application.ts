import { asList, field, type JsonMap } from '../object/fields.ts';
import { argoSource, type SourceOptions } from './argo-source.ts';
import { compact, type Input } from './input.ts';
import { bounded, DEFAULT_HEALTH, type Draft, NAMESPACE_NOTE, orphaning, releaseMetadata } from './release-parts.ts';

export interface ApplicationOptions extends SourceOptions {
  /** Namespace of the Application. */
  readonly namespace: string;
  /** Replaces the URL or name of the destination. */
  readonly cluster?: string;
  /** Whether its ApplicationSet adds the finalizer that deletes the objects. */
  readonly cascades?: boolean;
  /** Whether its ApplicationSet starts the syncs, even without `automated`. */
  readonly rollingSync?: boolean;
}

/** Sync options that describe what convoy always does. */
const IMPLIED_OPTIONS = [
  'ServerSideApply=true',
  'PruneLast=true',
  'RespectIgnoreDifferences=true',
  'FailOnSharedResource=true',
  'Validate=true',
  'CreateNamespace=false',
  'Replace=false',
  'PrunePropagationPolicy=background',
];

/** Converts an Application, or the template of an ApplicationSet. Throws NotConvertible. */
export function convertApplication(application: Input, options: ApplicationOptions): Draft {
  const metadata = application.at('metadata');
  const spec = application.at('spec');
  const name = metadata.at('name').requiredText();
  const target = spec.at('destination').at('namespace').text();
  const kubeConfig = kubeConfigOf(spec.at('destination'), options.cluster);
  // The destination of a remote or templated Application needn't exist on this cluster.
  const namespace =
    kubeConfig === undefined && target !== undefined && !target.includes('{{') ? target : options.namespace;
  spec.at('project').accept('default');
  spec.at('project').drop("limit the Release with its ServiceAccount's RBAC");
  const automated = spec.at('syncPolicy').at('automated');
  const isManual = (automated.at('enabled').flag() === false || !automated.isSet) && !options.rollingSync;
  if (isManual) automated.check('sync is manual, but a Release applies every change unless it is suspended');
  const converted = {
    ...argoSource(spec, options),
    target: compact({ kubeConfig, namespace: target }),
    suspend: isManual || undefined,
    syncPolicy: syncPolicyOf(spec),
    healthAssessment: DEFAULT_HEALTH,
    historyLimit: bounded(spec.at('revisionHistoryLimit'), 1, 50),
  };
  const cascades = metadata
    .at('finalizers')
    .texts()
    .some((one) => one.startsWith('resources-finalizer.'));
  const own = releaseMetadata(metadata, { name, namespace }, `Application/${options.namespace}/${name}`);
  return { metadata: cascades || options.cascades ? own : orphaning(own), spec: { ...compact(converted) } };
}

/** Reports whether the URL or name of a destination is that of Argo CD's own cluster. */
export function isHomeCluster(cluster: string): boolean {
  return /^(in-cluster|https:\/\/kubernetes\.default\.svc(\.cluster\.local)?(:443)?\/?)$/.test(cluster);
}

/** Returns a name for the kubeconfig Secret of a destination. */
export function kubeConfigName(cluster: string): string {
  return `${cluster
    .toLowerCase()
    .replace(/^https?:/, '')
    .match(/[a-z0-9]+/g)
    ?.join('-')}-kubeconfig`;
}

function kubeConfigOf(destination: Input, override: string | undefined): JsonMap | undefined {
  const cluster = override ?? destination.at('server').text() ?? destination.at('name').requiredText();
  if (isHomeCluster(cluster)) return undefined;
  const name = cluster.includes('{{') ? cluster : kubeConfigName(cluster);
  destination.check(`create the Secret ${name} with this cluster's kubeconfig in the key value`);
  return { secretRef: { name } };
}

function syncPolicyOf(spec: Input): JsonMap | undefined {
  const policy = spec.at('syncPolicy');
  const automated = policy.at('automated');
  const options = policy.at('syncOptions').items();
  for (const option of options) {
    option.accept(...IMPLIED_OPTIONS);
    if (option.accept('CreateNamespace=true')) option.check(NAMESPACE_NOTE);
  }
  const keeps = options.some((one) => one.accept('Prune=false'));
  const force = options.some((one) => one.accept('Force=true'));
  for (const option of options) option.drop(`${String(option.raw)} has no effect`);
  policy.at('managedNamespaceMetadata').drop('add the Namespace to the source');
  const retry = policy.at('retry');
  retry.at('limit').accept(-1);
  retry.at('limit').drop('failed attempts are retried until they succeed, unless remediation is set');
  retry.at('backoff').at('factor').accept(2);
  retry.at('backoff').at('maxDuration').replace('the delay doubles up to 10m');
  return compact({
    interval: '3m',
    retryInterval: retry.at('backoff').at('duration').text()?.replace(/^\d+$/, '$&s'),
    prune: automated.at('prune').flag() === true && !keeps,
    allowEmpty: automated.at('allowEmpty').flag(),
    force: force || undefined,
    drift: compact({
      mode: automated.at('selfHeal').flag() ? 'Correct' : 'Warn',
      ignore: spec.at('ignoreDifferences').items().flatMap(ignoreRule),
    }),
  });
}

function ignoreRule(rule: Input): readonly JsonMap[] {
  const selector = Object.entries({ group: '', ...rule.pick('group', 'kind', 'namespace', 'name') });
  const paths = [...rule.at('jsonPointers').texts()];
  for (const expression of rule.at('jqPathExpressions').items()) {
    if (/^(\.\w+)+$/.test(String(expression.raw))) paths.push(expression.requiredText().replaceAll('.', '/'));
    expression.drop('write it as JSON pointers');
  }
  rule.at('managedFieldsManagers').drop('list their fields as JSON pointers if the source sets them too');
  return paths.length === 0 ? [] : [{ ...Object.fromEntries(selector.filter(([, value]) => value !== '*')), paths }];
}

/** Returns the source types that Argo CD has detected. */
export function sourceTypes(status: unknown): readonly unknown[] {
  return [field(status, 'sourceType'), ...asList(field(status, 'sourceTypes'))].filter(Boolean);
}
