import { isMap, type JsonMap } from '../object/fields.ts';
import { helmValues, type ParseYaml } from './argo-values.ts';
import { compact, type Input } from './input.ts';
import { checkNulls, ociChart, patchesOf, qualifiedRef, sourcePath } from './release-parts.ts';

export interface SourceOptions {
  /** Source types from the Application's status, such as `Helm`; empty if it has none. */
  readonly types: readonly unknown[];
  readonly parseYaml: ParseYaml;
}

const RANGE = /^[~^<>=]|\*|\|\||^v?\d+(\.\d+)?\.x$/;
/** Matches the URL schemes of the helm-secrets plugin, such as `secrets+age-import://`. */
const HELM_SECRETS = /^secrets(\+[\w-]+)?:\/\//;

/** Converts a repository URL and a revision, which Argo CD resolves as a branch, tag, commit or range. */
export function gitRepository(repoUrl: Input, revision: Input): JsonMap {
  const url = repoUrl.requiredText().replace(/^([\w.-]+@[\w.-]+):\/?/, 'ssh://$1/');
  if (url.startsWith('ssh://')) repoUrl.check('add a secretRef to a Secret with identity and known_hosts');
  return { url, ...compact({ ref: gitRef(revision) }) };
}

function gitRef(revision: Input): JsonMap | undefined {
  const text = revision.isSet ? revision.requiredText() : 'HEAD';
  if (text === 'HEAD') return undefined;
  if (/^[0-9a-f]{40}([0-9a-f]{24})?$/.test(text)) return { commit: text };
  if (text.startsWith('refs/')) return qualifiedRef(revision);
  if (RANGE.test(text)) return { semver: text };
  const kind = /^v?\d+\.\d+/.test(text) ? 'tag' : 'branch';
  if (text !== 'main' && text !== 'master') revision.check(`taken for a ${kind}; otherwise correct ref`);
  return { [kind]: text };
}

/** Converts the sources of an Application to the `source` and `kustomize` of a Release. */
export function argoSource(spec: Input, options: SourceOptions): JsonMap {
  const all = spec.at('sources').isSet ? spec.at('sources').items() : [spec.at('source')];
  const rendering = all.filter((one) => !one.at('ref').isSet || one.at('path').isSet || one.at('chart').isSet);
  const [source] = rendering;
  if (source === undefined || rendering.length > 1) {
    return spec.at('sources').fail('a Release has one source besides its values; write one Release for each');
  }
  if (source.at('plugin').isSet || options.types.includes('Plugin')) {
    source.at('plugin').fail('convoy runs no plugins; commit their output, or push it as an OCI artifact');
  }
  if (source.at('chart').isSet || source.at('helm').isSet || options.types.includes('Helm')) {
    return { source: { helm: { ...chartOf(source), ...helmOptions(source.at('helm'), all, options) } } };
  }
  checkDirectory(source, options.types);
  return { source: folderOf(source), kustomize: kustomizeOf(source.at('kustomize')) };
}

function folderOf(source: Input): JsonMap {
  const url = source.at('repoURL').requiredText();
  const path = sourcePath(source.at('path').text());
  const revision = source.at('targetRevision');
  if (!url.startsWith('oci://')) return { git: compact({ ...gitRepository(source.at('repoURL'), revision), path }) };
  const version = revision.text() ?? 'latest';
  const kind = RANGE.test(version) ? 'semver' : 'tag';
  return { oci: compact({ url, [version.startsWith('sha256:') ? 'digest' : kind]: version, path }) };
}

function checkDirectory(source: Input, types: readonly unknown[]): void {
  const directory = source.at('directory');
  const jsonnet = directory.at('jsonnet');
  if (isMap(jsonnet.raw) && compact(jsonnet.raw) === undefined) jsonnet.map();
  for (const name of ['include', 'exclude']) directory.at(name).drop('list the files in a kustomization.yaml');
  if (directory.at('recurse').flag() || source.at('kustomize').isSet || types.includes('Kustomize')) return;
  const chart =
    types.length === 0 && !directory.isSet ? '; if this is a chart, add `helm: {}` and import it again' : '';
  source.at('path').check(`without a kustomization.yaml, subdirectories are read too${chart}`);
}

function chartOf(source: Input): JsonMap {
  const url = source.at('repoURL').requiredText();
  const chart = source.at('chart').text();
  const revision = source.at('targetRevision');
  if (chart === undefined && !url.startsWith('oci://')) {
    return {
      chart: sourcePath(source.at('path').text()) ?? '.',
      repo: { git: gitRepository(source.at('repoURL'), revision) },
    };
  }
  source.at('path').accept('.');
  const version = revision.requiredText();
  // With the scheme, the URL includes the chart. Without any, it names a registry.
  if (url.startsWith('oci://')) {
    const parts = ociChart(url);
    if ((chart ?? parts.chart) === parts.chart) return { chart: parts.chart, version, repo: { url: parts.url } };
  }
  return { chart, version, repo: { url: url.includes('://') ? url : `oci://${url}` } };
}

function helmOptions(helm: Input, sources: readonly Input[], { parseYaml }: SourceOptions): JsonMap | undefined {
  helm.at('version').accept('v3');
  helm.at('skipTests').flag();
  for (const name of ['passCredentials', 'skipSchemaValidation']) helm.at(name).accept(false);
  for (const name of ['kubeVersion', 'apiVersions']) helm.at(name).drop("charts see the target cluster's");
  helm.at('fileParameters').drop('use valuesFrom with targetPath');
  return compact({
    releaseName: helm.at('releaseName').text(),
    ...valueFiles(helm.at('valueFiles'), sources),
    ignoreMissingValueFiles: helm.at('ignoreMissingValueFiles').flag(),
    skipCrds: helm.at('skipCrds').flag(),
    values: checkNulls(helm, helmValues(helm, parseYaml)),
  });
}

function valueFiles(files: Input, sources: readonly Input[]): JsonMap {
  const prefixOf = (source: Input): string => `$${String(source.at('ref').raw)}/`;
  const repo = sources.find((one) => files.items().some(({ raw }) => String(raw).startsWith(prefixOf(one))));
  repo?.at('ref').text();
  const paths = files.items().flatMap((file) => {
    const inRepo = repo !== undefined && String(file.raw).startsWith(prefixOf(repo));
    const path = String(file.raw).slice(inRepo ? prefixOf(repo).length : 0);
    if (HELM_SECRETS.test(path)) {
      file.drop('list the file without the helm-secrets prefix, and set spec.decryption');
      return [];
    }
    if (/:\/\/|\*|\$(?!\{\{)/.test(path)) {
      file.drop('name a file beside the chart or in one other repository, without variables or wildcards');
      return [];
    }
    return file.text() === undefined ? [] : [inRepo ? `$values/${path}` : path];
  });
  return { valuesRepo: repo && gitRepository(repo.at('repoURL'), repo.at('targetRevision')), valueFiles: paths };
}

function kustomizeOf(kustomize: Input): JsonMap | undefined {
  for (const name of ['commonLabels', 'commonAnnotations', 'components']) {
    kustomize.at(name).drop('move it into the kustomization.yaml');
  }
  if (kustomize.at('images').isSet) {
    kustomize.at('images').check('if the kustomization.yaml gives an image a newName, use that as the name here');
  }
  return compact({
    ...kustomize.pick('namePrefix', 'nameSuffix', 'namespace'),
    images: kustomize.at('images').texts().map(imageOf),
    patches: [...patchesOf(kustomize.at('patches')), ...kustomize.at('replicas').items().map(replicasPatch)],
  });
}

/** Parses `[OLD=]NAME[:TAG][@DIGEST]`. */
function imageOf(text: string): JsonMap | undefined {
  const [, old, name, newTag, digest] = /^(?:([^=]+)=)?(.*?)(?::([^/:@]+))?(?:@(.+))?$/s.exec(text) ?? [];
  return compact({ name: old ?? name, newName: old && name, newTag, digest });
}

function replicasPatch(replicas: Input): JsonMap {
  const count = replicas.at('count').number() ?? replicas.at('count').requiredText();
  return {
    target: { kind: 'Deployment|StatefulSet|ReplicaSet', name: replicas.at('name').requiredText() },
    patch: `- op: add\n  path: /spec/replicas\n  value: ${count}\n`,
  };
}
