import type { ReleaseSpec } from '../api/index.ts';
import { asList, field } from '../object/fields.ts';

type Source = ReleaseSpec['source'];

/** The spec of each source kind, by its field name in `spec.source`. */
export type SourceSpecs = { readonly [Kind in keyof Source]-?: NonNullable<Source[Kind]> };
export type SourceKind = keyof SourceSpecs;

/** `spec.source` as a discriminated union, such as `{ kind: 'git', git: … }`. */
export type TaggedSource = { [Kind in SourceKind]: { readonly kind: Kind } & Pick<SourceSpecs, Kind> }[SourceKind];

/** The properties of a source that callers need regardless of its kind. */
export interface SourceInfo {
  /** Argument of the fetch. */
  readonly source: TaggedSource;
  /** One-line description for the CLI. */
  readonly summary: string;
  /** URL to fetch from; undefined if the source is in the cluster. */
  readonly url?: string | undefined;
  /** Name of the Secret with the credentials for `url`. */
  readonly secretName?: string | undefined;
  /** Directory of the manifests within the artifact. */
  readonly path?: string | undefined;
  /** Git repository that holds the manifests or the chart. */
  readonly git?: SourceSpecs['git'] | undefined;
}

type Reference = readonly [kind: unknown, name: unknown];

interface SourceKindEntry<Spec> {
  info(spec: Spec): SourceInfo;
  /** Returns the Secrets and ConfigMaps that the source reads. Indexers call it with unvalidated input. */
  references(spec: unknown): readonly Reference[];
}

/** A new field of `spec.source` doesn't compile until it has an entry here and a fetcher in `adapters/renderers`. */
const SOURCE_KINDS: { readonly [Kind in SourceKind]: SourceKindEntry<SourceSpecs[Kind]> } = {
  inline: {
    info: (inline) => ({ source: { kind: 'inline', inline }, summary: 'inline' }),
    references: () => [],
  },
  configMap: {
    info: (configMap) => ({
      source: { kind: 'configMap', configMap },
      summary: words('configMap', configMap.name, configMap.key),
    }),
    references: (configMap) => [['ConfigMap', field(configMap, 'name')]],
  },
  git: {
    info: (git) => {
      const { branch, tag, semver, commit } = git.ref ?? {};
      return {
        source: { kind: 'git', git },
        summary: words('git', git.url, branch ?? tag ?? semver ?? commit ?? 'default branch', git.path),
        url: git.url,
        secretName: git.secretRef?.name,
        path: git.path,
        git,
      };
    },
    references: (git) => [secretReference(git)],
  },
  oci: {
    info: (oci) => ({
      source: { kind: 'oci', oci },
      summary: words('oci', oci.url, oci.tag ?? oci.semver ?? oci.digest),
      url: oci.url,
      secretName: oci.secretRef?.name,
      path: oci.path,
    }),
    references: (oci) => [secretReference(oci)],
  },
  helm: {
    info: (helm) => {
      const { git, url = git?.url, secretRef = git?.secretRef } = helm.repo;
      return {
        source: { kind: 'helm', helm },
        summary: words('helm', helm.chart, helm.version ?? '', 'of', url),
        url,
        secretName: secretRef?.name,
        git,
      };
    },
    references: (helm) => [
      secretReference(field(helm, 'repo')),
      secretReference(field(field(helm, 'repo'), 'git')),
      secretReference(field(helm, 'valuesRepo')),
      ...asList(field(helm, 'dependencyRepos')).map(secretReference),
      ...asList(field(helm, 'valuesFrom')).map((from): Reference => [field(from, 'kind'), field(from, 'name')]),
    ],
  },
};

export const SOURCE_KIND_NAMES = Object.keys(SOURCE_KINDS) as readonly SourceKind[];

/** Returns the properties of `spec.source`, or undefined if none of its fields is set. */
export function sourceInfo(source: Source): SourceInfo | undefined {
  for (const kind of SOURCE_KIND_NAMES) {
    const spec = source[kind];
    if (spec !== undefined) return infoOfKind(kind, spec);
  }
  return undefined;
}

/** Returns the server that a source is fetched from, or undefined if the source is in the cluster. */
export function serverOf(source: Source): string | undefined {
  const url = sourceInfo(source)?.url;
  if (url === undefined) return undefined;
  return /^[a-z0-9+.-]+:\/\/(?:[^@/]*@)?(?<server>[^/]+)/i.exec(url)?.groups?.['server']?.toLowerCase() ?? url;
}

/** Returns the Secrets and ConfigMaps that unvalidated `spec.source` and `spec.decryption` read, as `Kind/name`. */
export function sourceReferences(source: unknown, decryption?: unknown): readonly string[] {
  return SOURCE_KIND_NAMES.flatMap((kind) => SOURCE_KINDS[kind].references(field(source, kind)))
    .concat([secretReference(decryption)])
    .filter(([, name]) => typeof name === 'string')
    .map(([kind, name]) => `${kind}/${name}`);
}

/** The type parameter lets the compiler pair an entry with its spec. */
function infoOfKind<Kind extends SourceKind>(kind: Kind, spec: SourceSpecs[Kind]): SourceInfo {
  return SOURCE_KINDS[kind].info(spec);
}

function secretReference(spec: unknown): Reference {
  return ['Secret', field(field(spec, 'secretRef'), 'name')];
}

function words(...parts: readonly (string | undefined)[]): string {
  return parts.filter((part) => part !== undefined).join(' ');
}
