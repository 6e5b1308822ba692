import type { ReleaseSpec } from '../core/api/index.ts';
import type { JsonMap } from '../core/object/fields.ts';
import type { KubernetesObject } from '../core/object/kubernetes-object.ts';
import type { SourceSpecs, TaggedSource } from '../core/source/source-kinds.ts';

/** Credentials of a source. Never logged or included in a message. */
export interface SourceCredentials {
  readonly username?: string;
  readonly password?: string;
  readonly bearerToken?: string;
  /** PEM. */
  readonly certificateAuthority?: string;
  /** An SSH private key, PEM. */
  readonly identity?: string;
  /** Lines of a known_hosts file. */
  readonly knownHosts?: string;
  /** `.dockerconfigjson`. */
  readonly dockerConfig?: string;
}

/** A source that must be fetched. The controller reads inline and configMap sources itself. */
export type RemoteSource =
  | Exclude<TaggedSource, { kind: 'inline' | 'configMap' | 'helm' }>
  | {
      readonly kind: 'helm';
      readonly helm: SourceSpecs['helm'];
      /** The Release's namespace. Parsing of chart indexes is queued fairly across namespaces. */
      readonly namespace: string;
    };

/** Fetched files in the fetcher's cache. */
export interface Artifact {
  /** `sha256:…` of the download, or the Git tree ID. Equal digests mean equal files. */
  readonly digest: string;
  /** Human-readable revision: `main@sha1:4f2c…`, `1.4.2`, `2.0.0@sha256:…`. */
  readonly revision: string;
  /**
   * Directory on disk, with the source's `path` applied; for a chart, the one with Chart.yaml. Valid until `release` is
   * called.
   */
  readonly path: string;
  /** Root of the fetched files: `path` or an ancestor. Kustomize bases and symlinks can't escape it. */
  readonly root: string;
  /** Allows the cache to evict the files. */
  release(): void;
}

/** A chart's directory, and the fetched dependencies to add to its `charts`. */
export interface Subchart {
  readonly path: string;
  readonly subcharts: readonly Subchart[];
}

export interface ChartInputsRequest extends Omit<Extract<RemoteSource, { kind: 'helm' }>, 'kind'> {
  readonly chart: Artifact;
  readonly credentials: {
    readonly chart: SourceCredentials;
    readonly values: SourceCredentials;
    readonly dependencies: readonly { readonly url: string; readonly credentials: SourceCredentials }[];
  };
}

/** The files that a chart needs besides its own. */
export interface ChartInputs {
  /** The `valueFiles` that exist, in order. They may be encrypted. */
  readonly valueFiles: readonly { readonly name: string; readonly text: string }[];
  /** Revision of `valuesRepo`, if set. */
  readonly valuesRevision?: string | undefined;
  /** Valid until `release` is called. */
  readonly subcharts: readonly Subchart[];
  /** Digests of all fetched dependencies. */
  readonly digests: readonly string[];
  release(): void;
}

/** A source could not be fetched or rendered. The message is one line with the problem, its location and a hint. */
export class SourceError extends Error {
  override readonly name = 'SourceError';
  /**
   * - `retry`: a retry may succeed (network error, registry down)
   * - `terminal`: the source or the spec must change (unknown tag, template error)
   */
  readonly retry: 'retry' | 'terminal';

  constructor(message: string, retry: 'retry' | 'terminal', options?: ErrorOptions) {
    super(message, options);
    this.retry = retry;
  }
}

/** A Git repository doesn't have the requested branch or tag. */
export class RefNotFound extends SourceError {}

/** A chart looks up a Secret that isn't in the request's `secrets`. The caller adds it and renders again. */
export class SecretNeeded extends SourceError {
  /** `namespace/name`, as the chart gave it. It may be invalid, or derived from Secret values. */
  readonly key: string;

  constructor(key: string) {
    super('the chart looks up a Secret that has not been read', 'terminal');
    this.key = key;
  }
}

/** Returns a SourceError that a retry can't fix. */
export function terminalError(message: string): SourceError {
  return new SourceError(message, 'terminal');
}

/** What a branch, tag or range points to. */
export interface SourceVersion {
  /** As in `Artifact`. */
  readonly revision: string;
  /** The Git commit, or the digest of the artifact. */
  readonly id: string;
}

/** Fetches the source of a Release. Calls are bounded in size and time, can be aborted, and throw SourceError. */
export interface SourceFetcher {
  /** Asks the server for the current version. */
  resolve(source: RemoteSource, credentials: SourceCredentials, signal: AbortSignal): Promise<SourceVersion>;
  /**
   * Downloads only content that isn't cached. Fetches a Git repository at `version`, if set; otherwise resolves the
   * branch, tag or range again.
   */
  fetch(
    source: RemoteSource,
    credentials: SourceCredentials,
    signal: AbortSignal,
    version?: SourceVersion,
  ): Promise<Artifact>;
  /** Fetches the value files and the missing dependencies of a fetched chart. */
  fetchChartInputs(request: ChartInputsRequest, signal: AbortSignal): Promise<ChartInputs>;
}

/** An object and its location in the source, for messages. */
export interface RenderedObject {
  readonly object: KubernetesObject;
  /** File (or `inline`, or a template's name). */
  readonly source: string;
  /** 1-based index of the document in the file. */
  readonly document: number;
  /** 1-based line; 0 if unknown (charts and kustomizations). */
  readonly line: number;
}

export type RenderRequest = RenderInput & {
  /** The age identities that decrypt SOPS files. If unset, such files are rejected. */
  readonly identities?: readonly string[] | undefined;
  /** Replaces each decrypted value with a placeholder. */
  readonly placeholders?: boolean | undefined;
};

type RenderInput =
  /** Plain manifests from an inline or configMap source. */
  | { readonly kind: 'texts'; readonly files: readonly { readonly name: string; readonly text: string }[] }
  /** A directory with manifests or a kustomization, with an optional overlay. */
  | {
      readonly kind: 'folder';
      readonly artifact: Artifact;
      /**
       * `spec.kustomize.path` or '', relative to and within `artifact.path`. A kustomization there is built even if
       * `kustomize` is not set.
       */
      readonly path: string;
      readonly kustomize?: NonNullable<ReleaseSpec['kustomize']>;
    }
  | {
      readonly kind: 'chart';
      readonly artifact: Artifact;
      readonly releaseName: string;
      readonly namespace: string;
      readonly subcharts?: ChartInputs['subcharts'];
      readonly valueFiles?: ChartInputs['valueFiles'];
      readonly skipCrds?: boolean | undefined;
      /** Overlay for the chart's output. */
      readonly kustomize?: ReleaseSpec['kustomize'];
      /** Result of merging `valuesFrom` and `values`. Overrides `valueFiles`. */
      readonly values: JsonMap;
      /** Whether any values come from Secrets. Errors then give only the template and line. */
      readonly secretValues: boolean;
      /** Results of `lookup` by `namespace/name`; `{}` for a missing Secret. If unset, `lookup` returns nothing. */
      readonly secrets?: Readonly<Record<string, KubernetesObject>>;
      /** `.Capabilities`: the version (`v1.36.3`), and each served `group/version` and `group/version/Kind`. */
      readonly kubeVersion: string;
      readonly apiVersions: readonly string[];
      /** `.Release.IsUpgrade`. */
      readonly upgrade: boolean;
    };

/** Maximum characters of YAML to parse in-process. That takes up to about 50 ms, as long as starting a subprocess. */
export const MAX_IN_PROCESS_CHARS = 16_384;

/** Reports whether the files are small enough to render in-process. */
export function areSmall(files: readonly { readonly text: string }[]): boolean {
  return files.reduce((sum, { text }) => sum + text.length, 0) <= MAX_IN_PROCESS_CHARS;
}

/** Renders a source to objects, in source order. Throws a SourceError. */
export interface Renderer {
  /** Reports whether the request is for plain manifests that are rendered without a subprocess. */
  isSmall(request: RenderRequest): Promise<boolean>;
  render(request: RenderRequest, signal: AbortSignal): Promise<readonly RenderedObject[]>;
}
