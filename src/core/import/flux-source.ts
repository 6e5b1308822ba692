import { displayName } from '../object/display-name.ts';
import { type JsonMap, refOf } from '../object/fields.ts';
import type { KubernetesObject } from '../object/kubernetes-object.ts';
import { compact, Input } from './input.ts';
import { ociChart, qualifiedRef, sourcePath } from './release-parts.ts';

export const SOURCE_GROUP = 'source.toolkit.fluxcd.io';
export const SOURCE_KINDS: readonly string[] = ['GitRepository', 'OCIRepository', 'HelmRepository', 'HelmChart'];

interface Source {
  readonly kind: string;
  readonly namespace: string;
  readonly spec: Input;
}

/** Resolves and converts the source objects of one Kustomization or HelmRelease. Methods throw NotConvertible. */
export class FluxSources {
  /** The specs that have been resolved. */
  readonly specs: Input[] = [];
  /** The field, if any, that makes Flux append build metadata to the version of the chart. */
  versionSuffixCause: Input | undefined;
  readonly #objects: readonly KubernetesObject[];
  readonly #namespace: string;

  constructor(objects: readonly KubernetesObject[], namespace: string) {
    this.#objects = objects;
    this.#namespace = namespace;
  }

  /** Returns the `source` of a Release for a directory. */
  folder(ref: Input, path: string | undefined): JsonMap {
    const source = this.#resolve(ref, ['GitRepository', 'OCIRepository']);
    if (source.kind === 'GitRepository') return { git: compact({ ...this.#git(source), path }) };
    const version = firstOf(source.spec.at('ref'), ['digest', 'semver', 'tag']) ?? { tag: 'latest' };
    return { oci: compact({ ...this.#address(source), ...version, path }) };
  }

  /** Returns the chart fields of a Release for the `chartRef` of a HelmRelease. */
  referencedChart(ref: Input): JsonMap {
    const source = this.#resolve(ref, ['OCIRepository', 'HelmChart']);
    const { spec } = source;
    if (source.kind === 'HelmChart') return this.chart(spec, source.namespace);
    this.versionSuffixCause = ref;
    spec.at('layerSelector').at('mediaType').accept('application/vnd.cncf.helm.chart.content.v1.tar+gzip');
    spec.at('layerSelector').at('operation').accept('copy');
    const { url, chart } = ociChart(spec.at('url').requiredText());
    const version = firstOf(spec.at('ref'), ['semver', 'tag']) ?? spec.at('ref').fail('set a tag or a semver range');
    return { chart, version: Object.values(version)[0], repo: { ...this.#address(source), url } };
  }

  /** Returns the chart fields of a Release for the spec of a HelmChart. */
  chart(spec: Input, namespace = this.#namespace): JsonMap {
    const source = this.#resolve(spec.at('sourceRef'), ['HelmRepository', 'GitRepository'], namespace);
    const inGit = source.kind === 'GitRepository';
    const strategy = spec.at('reconcileStrategy');
    if (strategy.text() !== 'Revision' && inGit)
      strategy.check('every change of the chart is applied, even without a new version');
    const version = spec.at('version');
    const files = spec
      .at('valuesFiles')
      .texts()
      .map((file) => `${inGit ? '/' : ''}${sourcePath(file)}`);
    if (files.length > 0) spec.at('valuesFiles').check("they override the chart's values.yaml instead of replacing it");
    if (inGit && strategy.raw === 'Revision') this.versionSuffixCause = strategy;
    else if (files.length > 0) this.versionSuffixCause = spec.at('valuesFiles');
    source.spec.at('type').accept('default', 'oci');
    return {
      chart: sourcePath(spec.at('chart').requiredText()) ?? '.',
      version: version.accept('*') || inGit || !version.isSet ? undefined : version.requiredText(),
      repo: inGit ? { git: this.#git(source) } : this.#address(source),
      valueFiles: files,
      ignoreMissingValueFiles: spec.at('ignoreMissingValuesFiles').flag(),
    };
  }

  #resolve(ref: Input, kinds: readonly string[], defaultNamespace = this.#namespace): Source {
    if (!ref.isSet) ref.fail('it is missing; if this is a patch, import the output of `kubectl kustomize`');
    ref.at('apiVersion').text();
    const kind = ref.at('kind').requiredText();
    const namespace = ref.at('namespace').text() ?? defaultNamespace;
    const name = displayName({ kind, namespace, name: ref.at('name').requiredText() });
    if (!kinds.includes(kind)) ref.fail(`${kind} has no counterpart; use ${kinds.join(' or ')}`);
    const found = this.#objects.filter((one) => refOf(one).group === SOURCE_GROUP && displayName(refOf(one)) === name);
    if (found.length === 0) ref.fail(`${name} was not found; create it, or pass its file with -f`);
    if (found.length > 1) ref.fail(`${name} is defined more than once; pass the files of one cluster`);
    const spec = new Input(found[0]?.['spec'], `${name}: spec`);
    spec.at('provider').accept('generic');
    spec.at('provider').drop('put static credentials in a Secret, and set secretRef');
    spec.at('timeout').accept('60s', '1m', '1m0s');
    spec.at('verify').drop('signatures are not verified');
    spec.at('certSecretRef').drop('add ca.crt to the Secret in secretRef');
    for (const flag of ['recurseSubmodules', 'insecure', 'passCredentials']) spec.at(flag).accept(false);
    this.specs.push(spec);
    return { kind, namespace, spec };
  }

  #git(source: Source): JsonMap {
    const ref = source.spec.at('ref');
    // Flux defaults to master, not to the repository's default branch.
    const first = firstOf(ref, ['commit', 'name', 'semver', 'tag', 'branch']) ?? { branch: 'master' };
    return { ...this.#address(source), ref: 'name' in first ? qualifiedRef(ref.at('name')) : first };
  }

  #address({ spec, namespace }: Source): JsonMap | undefined {
    const name = spec.at('secretRef').at('name').text();
    if (name !== undefined && namespace !== this.#namespace) {
      spec.at('secretRef').check(`copy the Secret ${name} to the namespace ${this.#namespace}`);
    }
    return compact({ url: spec.at('url').requiredText(), secretRef: name && { name } });
  }
}

/** Returns the first field of a reference that is set. Flux ignores the others too. */
function firstOf(ref: Input, names: readonly string[]): JsonMap | undefined {
  return compact(Object.fromEntries(Object.entries(ref.pick(...names)).slice(0, 1)));
}
