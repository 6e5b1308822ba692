import { parseDeadline } from '../health/deadline.ts';
import { asList, asMap, field, type JsonMap } from '../object/fields.ts';
import type { FluxSources } from './flux-source.ts';
import { compact, type Input } from './input.ts';

export interface FluxOptions {
  readonly namespace: string;
  readonly sources: FluxSources;
  /** Returns the name of the Release for an object of the kind that is being converted. */
  readonly releaseName: (namespace: string, name: string) => string;
}

/** Converts the fields that Kustomizations and HelmReleases share. The sources must have been resolved. */
export function commonFields(spec: Input, { namespace, sources, releaseName }: FluxOptions): JsonMap {
  const kubeConfig = spec.at('kubeConfig');
  const secretRef = compact(kubeConfig.at('secretRef').pick('name', 'key'));
  if (kubeConfig.isSet && secretRef === undefined) kubeConfig.fail('put a kubeconfig in a Secret, and set secretRef');
  const account = spec.at('serviceAccountName');
  if (account.isSet && account.raw !== 'deployer' && !kubeConfig.isSet)
    account.check('add it to `convoy install --service-accounts`');
  spec.at('healthCheckExprs').drop('write a HealthRuleSet');
  const dependsOn = spec
    .at('dependsOn')
    .items()
    .map((one) => {
      const other = one.at('namespace').text();
      return compact({ name: releaseName(other ?? namespace, one.at('name').requiredText()), namespace: other });
    });
  return {
    target: compact({ kubeConfig: secretRef && { secretRef }, namespace: spec.at('targetNamespace').text() }),
    serviceAccountName: account.text(),
    suspend: [spec, ...sources.specs].map((one) => one.at('suspend').flag()).includes(true) || undefined,
    dependsOn,
  };
}

/** Returns the shortest `interval` of the specs, because a Release has one for both fetching and reconciling. */
export function shortestInterval(specs: readonly Input[]): string | undefined {
  const intervals = specs.flatMap((one) => one.at('interval').text() ?? []);
  const valid = intervals.filter((text) => typeof parseDeadline(text) === 'number');
  return valid.sort((a, b) => Number(parseDeadline(a)) - Number(parseDeadline(b)))[0] ?? intervals[0];
}

export function imagesOf(images: Input): readonly JsonMap[] {
  return images.items().map((one) => one.pick('name', 'newName', 'newTag', 'digest'));
}

/** Converts `commonMetadata` to a patch of every object. Like the original, it leaves pod templates alone. */
export function metadataPatches(common: Input): readonly JsonMap[] {
  const metadata = compact({ labels: common.at('labels').map(), annotations: common.at('annotations').map() });
  const patch = JSON.stringify({ apiVersion: 'v1', kind: 'Any', metadata: { name: 'any', ...metadata } });
  return metadata === undefined ? [] : [{ target: { name: '.*' }, patch }];
}

/** Converts drift exclusions. Drops a rule whose target can't be expressed, because it would ignore too much. */
export function ignoreRules(rules: Input): readonly JsonMap[] {
  const names = ['group', 'kind', 'namespace', 'name'];
  return rules.items().flatMap((rule) => {
    const isLiteral = Object.entries(asMap(field(rule.raw, 'target'))).every(
      ([name, value]) => [...names, 'version'].includes(name) && /^[\w.-]*$/.test(String(value)),
    );
    if (isLiteral && !asList(field(rule.raw, 'paths')).includes('')) {
      return [{ ...rule.at('target').pick(...names), paths: rule.at('paths').texts() }];
    }
    rule.drop('name the fields, and select objects by their exact group, kind, namespace or name');
    return [];
  });
}
