import type { JsonMap } from '../object/fields.ts';
import {
  commonFields,
  type FluxOptions,
  ignoreRules,
  imagesOf,
  metadataPatches,
  shortestInterval,
} from './flux-common.ts';
import { compact, type Input } from './input.ts';
import {
  bounded,
  checkNulls,
  DEFAULT_HEALTH,
  type Draft,
  NAMESPACE_NOTE,
  patchesOf,
  releaseMetadata,
} from './release-parts.ts';

/** Helm's limit. Flux shortens longer names with a hash. */
const MAX_RELEASE_NAME_LENGTH = 53;
/** Matches the hash that a Kustomize generator appends to a name. */
const GENERATED_NAME = /-[24-9bcdfghkmt]{10}$/;
/** Paths of the label in which charts record their version: on objects, and in pod templates. */
const CHART_LABEL_PATHS = ['', '/spec/template', '/spec/jobTemplate/spec/template'].map(
  (parent) => `${parent}/metadata/labels/helm.sh~1chart`,
);

/** Converts a Flux HelmRelease. Throws NotConvertible. */
export function convertHelmRelease(helmRelease: Input, options: FluxOptions): Draft {
  const { namespace, sources } = options;
  const spec = helmRelease.at('spec');
  const name = helmRelease.at('metadata').at('name').requiredText();
  const chart = spec.at('chart').at('spec');
  const renderers = spec
    .at('postRenderers')
    .items()
    .map((one) => one.at('kustomize'));
  const drift = spec.at('driftDetection');
  spec.at('storageNamespace').replace("convoy doesn't use Helm's release Secrets");
  spec.at('test').at('enable').accept(false);
  spec.at('test').at('enable').drop('turn the tests into postSync hooks');
  if (spec.at('install').at('createNamespace').flag()) spec.at('install').at('createNamespace').check(NAMESPACE_NOTE);
  const helm = {
    ...(spec.at('chartRef').isSet ? sources.referencedChart(spec.at('chartRef')) : sources.chart(chart)),
    releaseName: releaseNameOf(spec, name),
    skipCrds: skipsCrds(spec) || undefined,
    valuesFrom: spec.at('valuesFrom').items().map(valuesReference),
    values: checkNulls(spec.at('values'), spec.at('values').map()),
  };
  const converted = {
    source: { helm: compact(helm) },
    kustomize: compact({
      images: renderers.flatMap((one) => imagesOf(one.at('images'))),
      patches: [
        ...renderers.flatMap((one) => patchesOf(one.at('patches'))),
        ...metadataPatches(spec.at('commonMetadata')),
      ],
    }),
    ...commonFields(spec, options),
    syncPolicy: compact({
      interval: shortestInterval([spec, chart, ...sources.specs]),
      retryInterval: spec.at('upgrade').at('strategy').at('retryInterval').text(),
      timeout: spec.at('upgrade').at('timeout').text() ?? spec.at('timeout').text(),
      drift: compact({
        mode: driftMode(drift.at('mode')),
        ignore: [...ignoreRules(drift.at('ignore')), ...chartLabelRules(sources.versionSuffixCause)],
      }),
    }),
    healthAssessment: DEFAULT_HEALTH,
    remediation: remediationOf(spec),
    historyLimit: spec.at('maxHistory').raw === 0 ? undefined : bounded(spec.at('maxHistory'), 1, 50),
  };
  const identity = { name: options.releaseName(namespace, name), namespace };
  return {
    metadata: releaseMetadata(helmRelease.at('metadata'), identity, `HelmRelease/${namespace}/${name}`),
    spec: { ...compact(converted) },
  };
}

/** Returns a drift exclusion that keeps the chart version that Flux has set, because a new label restarts pods. */
function chartLabelRules(cause: Input | undefined): readonly JsonMap[] {
  if (cause === undefined) return [];
  cause.check(
    'Flux adds a suffix to the chart version, so drift.ignore keeps the label helm.sh/chart; remove that rule with your next upgrade',
  );
  return [{ paths: CHART_LABEL_PATHS }];
}

function releaseNameOf(spec: Input, name: string): string {
  const target = spec.at('targetNamespace').text();
  const full = spec.at('releaseName').text() ?? (target === undefined ? name : `${target}-${name}`);
  if (full.length <= MAX_RELEASE_NAME_LENGTH) return full;
  return spec.at('releaseName').fail('set it to the shortened name that `helm list` shows');
}

function skipsCrds(spec: Input): boolean {
  const skips = spec.at('install').at('skipCRDs').flag() === true || spec.at('install').at('crds').text() === 'Skip';
  spec
    .at('upgrade')
    .at('crds')
    .accept(skips ? 'Skip' : 'CreateReplace');
  spec.at('upgrade').at('crds').drop('CRDs are applied with every render, unless skipCrds is set');
  return skips;
}

function valuesReference(reference: Input): JsonMap | undefined {
  if (GENERATED_NAME.test(reference.at('name').text() ?? '')) {
    reference
      .at('name')
      .check(
        "in Git, omit the hash, and add the Release's spec/source/helm/valuesFrom/name to Kustomize's nameReference",
      );
  }
  return compact({
    ...reference.pick('kind', 'name', 'targetPath'),
    key: reference.at('valuesKey').text(),
    optional: reference.at('optional').flag(),
  });
}

function driftMode(mode: Input): string {
  if (mode.accept('enabled')) return 'Correct';
  mode.accept('warn');
  return mode.accept('disabled') ? 'Off' : 'Warn';
}

/** Converts the remediation of upgrades. Without one, a Release retries like Flux's RetryOnFailure. */
function remediationOf(spec: Input): JsonMap | undefined {
  for (const name of ['remediation', 'strategy']) {
    spec.at('install').at(name).replace('a failed install is retried like an upgrade, and never uninstalled');
  }
  if (spec.at('upgrade').at('strategy').at('name').text() === 'RetryOnFailure') return undefined;
  const remediation = spec.at('upgrade').at('remediation');
  remediation.at('strategy').accept('rollback');
  const retries = bounded(remediation.at('retries'), 0, 10) ?? 0;
  return { retries, rollback: remediation.at('remediateLastFailure').flag() ?? retries > 0 };
}
