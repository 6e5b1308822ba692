import { canonicalJson } from '../object/canonical-json.ts';
import { asList, asMap, asString, type JsonMap } from '../object/fields.ts';
import { type ApplicationOptions, convertApplication, isHomeCluster, kubeConfigName } from './application.ts';
import { gitRepository } from './argo-source.ts';
import { compact, type Input } from './input.ts';
import { type Draft, portableKeys, sourcePath } from './release-parts.ts';
import { FALLBACK, flattened, reference } from './template-variables.ts';

/** Keeps a selector from matching other Secrets, such as Argo CD's cluster Secrets, which aren't kubeconfigs. */
const CLUSTER_LABELS = { 'convoy.kumodo.io/cluster': 'true' };

/** Converts an ApplicationSet whose template already has the variables of a Fleet. Throws NotConvertible. */
export function convertApplicationSet(set: Input, options: ApplicationOptions): Draft {
  const spec = set.at('spec');
  const template = spec.at('template');
  if (spec.at('templatePatch').isSet) spec.at('templatePatch').fail(`no counterpart; ${FALLBACK}`);
  if (new Set(options.types.map((type) => type === 'Helm')).size > 1)
    template.fail(`only some sources are charts; ${FALLBACK}`);
  spec.at('goTemplate').flag();
  for (const option of spec.at('goTemplateOptions').items()) option.accept('missingkey=error');
  const { generators, ...destination } = withTargets(
    spec.at('generators').items().map(generatorOf),
    template.at('spec').at('destination'),
  );
  const policy = spec.at('syncPolicy');
  const cascades = policy.at('preserveResourcesOnDeletion').flag() !== true;
  const waves = wavesOf(spec.at('strategy'));
  const release = convertApplication(template, { ...options, cascades, rollingSync: waves.length > 0, ...destination });
  const { namespace, ...metadata } = release.metadata;
  const { suspend, ...releaseSpec } = release.spec;
  if (suspend === true) template.check('a Fleet cannot create suspended Releases; suspend them after the hand-over');
  if (!policy.at('applicationsSync').accept('create-update')) {
    policy.at('applicationsSync').accept('sync');
    policy.check('Releases that are no longer generated stay until you set prune');
  }
  const own = set.at('metadata');
  return {
    metadata: {
      name: own.at('name').requiredText(),
      namespace,
      ...compact({ labels: portableKeys(own.at('labels')), annotations: portableKeys(own.at('annotations')) }),
    },
    spec: {
      generators,
      template: { metadata, spec: releaseSpec },
      ...compact({ waves }),
    },
  };
}

function generatorOf(generator: Input): JsonMap {
  const parts = partsOf(generator);
  const merged = Object.fromEntries(parts.flatMap(Object.entries));
  if (Object.keys(merged).length < parts.length) generator.fail(`it combines two generators of one type; ${FALLBACK}`);
  if (canonicalJson(merged).includes('{{')) generator.fail(`it is templated; ${FALLBACK}`);
  return merged;
}

/** Returns the fields of a Fleet's generator, one in each map. */
function partsOf(generator: Input): readonly JsonMap[] {
  const [type = '', ...others] = Object.keys(asMap(generator.raw));
  const body = generator.at(type);
  // Any of these changes which Applications exist, or what they deploy.
  const unsupported = [
    ...[type, ...others]
      .filter((one, index) => index > 0 || !['matrix', 'list', 'git', 'clusters'].includes(one))
      .map((one) => generator.at(one)),
    ...['files', 'elementsYaml', 'flatList', 'template'].map((one) => body.at(one)).filter(hasContent),
  ];
  unsupported[0]?.fail(`no counterpart; ${FALLBACK}`);
  body.at('template').map();
  if (type === 'matrix') return body.at('generators').items().flatMap(partsOf);
  if (type === 'list')
    return [
      {
        list: body
          .at('elements')
          .items()
          .map((one) => flattened(one.map() ?? {})),
      },
    ];
  const values = body.at('values').map();
  return [
    type === 'git' ? { folders: foldersOf(body) } : { clusters: clustersOf(body) },
    ...(values === undefined ? [] : [{ list: [flattened({ values })] }]),
  ];
}

/** Reports whether a field holds more than the empty values that Argo CD's controller writes back. */
function hasContent({ raw }: Pick<Input, 'raw'>): boolean {
  return typeof raw === 'object' && raw !== null
    ? Object.values(raw).some((one) => hasContent({ raw: one }))
    : Boolean(raw);
}

function foldersOf(git: Input): JsonMap | undefined {
  const paths = (excluded: boolean) =>
    git
      .at('directories')
      .items()
      .filter((one) => (one.at('exclude').flag() ?? false) === excluded)
      .map((one) => {
        const path = one.at('path');
        return /[?[]|\*\*/.test(path.requiredText()) ? path.fail('use only * in patterns') : sourcePath(path.text());
      });
  git.at('requeueAfterSeconds').drop("set the Fleet's interval");
  return compact({
    ...gitRepository(git.at('repoURL'), git.at('revision')),
    include: paths(false),
    exclude: paths(true),
  });
}

function clustersOf(clusters: Input): JsonMap {
  const selector = clusters.at('selector').map();
  clusters.check(
    "for each cluster, create a kubeconfig Secret that has the cluster's name and matches the Fleet's selector",
  );
  const { 'argocd.argoproj.io/secret-type': _, ...labels } = asMap(selector?.['matchLabels']);
  return { selector: { ...selector, matchLabels: { ...labels, ...CLUSTER_LABELS } } };
}

/** Resolves a destination that comes from list elements: adds the name of each one's Secret unless all are local. */
function withTargets(
  generators: readonly JsonMap[],
  destination: Input,
): { readonly generators: readonly JsonMap[]; readonly cluster?: string } {
  const cluster = destination.at('server').text() ?? destination.at('name').requiredText();
  if (!cluster.includes('{{') || cluster === reference('cluster.name') || /^\$\{\{ folder\.\S+ \}\}$/.test(cluster))
    return { generators };
  const clusterOf = (element: unknown): string =>
    asString(Object.entries(asMap(element)).find(([name]) => reference(name) === cluster)?.[1]) ||
    destination.fail(`the cluster is computed; ${FALLBACK}`);
  const elementsOf = ({ list = [{}] }: JsonMap) => asList(list);
  if (generators.flatMap(elementsOf).map(clusterOf).every(isHomeCluster)) return { generators, cluster: 'in-cluster' };
  return {
    generators: generators.map((one) => ({
      ...one,
      list: elementsOf(one).map((element) => ({ ...asMap(element), kubeconfig: kubeConfigName(clusterOf(element)) })),
    })),
    cluster: reference('kubeconfig'),
  };
}

function wavesOf(strategy: Input): readonly unknown[] {
  strategy.at('deletionOrder').accept('AllAtOnce');
  strategy
    .at('deletionOrder')
    .drop('remove it before you delete the ApplicationSet, or Argo CD may delete the workloads');
  if (strategy.at('type').accept('AllAtOnce') || !strategy.at('type').accept('RollingSync')) return [];
  return strategy
    .at('rollingSync')
    .at('steps')
    .items()
    .map((step, index) => {
      const limit = step.at('maxUpdate');
      limit.accept('100%');
      const maxParallel = Number(limit.raw) > 0 ? limit.number() : undefined;
      limit.drop('set maxParallel to a positive number');
      const matchExpressions = step
        .at('matchExpressions')
        .items()
        .flatMap((one) => one.map() ?? []);
      return compact({ name: `step-${index + 1}`, selector: { matchExpressions }, maxParallel });
    });
}
