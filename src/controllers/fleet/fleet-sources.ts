import { credentialsOf } from '../../clusters/source-credentials.ts';
import type { ReleaseSpec } from '../../core/api/index.ts';
import { assertNever } from '../../core/object/assert-never.ts';
import { canonicalJson } from '../../core/object/canonical-json.ts';
import { SECRETS } from '../../core/object/resource-types.ts';
import { isServiceAccountToken } from '../../core/object/service-account-token.ts';
import { type SourceSpecs, sourceInfo } from '../../core/source/source-kinds.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { ignoreNotFound } from '../../ports/errors.ts';
import {
  type Artifact,
  type RemoteSource,
  type SourceCredentials,
  SourceError,
  type SourceFetcher,
  type SourceVersion,
  terminalError,
} from '../../ports/renderer.ts';
import { versionQueryOf } from '../../ports/version-query.ts';

export interface FleetSourcesOptions {
  readonly cluster: Pick<Cluster, 'get'>;
  readonly fetcher: Pick<SourceFetcher, 'resolve' | 'fetch'>;
  /** The Fleet's namespace, which is the only one that credentials come from. */
  readonly namespace: string;
  readonly signal: AbortSignal;
}

type Source = ReleaseSpec['source'];
type Git = SourceSpecs['git'];

const EXACT_VERSION = /^v?\d+\.\d+\.\d+([-+][\w.+-]+)?$/;

/**
 * A snapshot of the repositories that a Fleet uses. It resolves each branch, tag or range once, so that folders and all
 * Releases get the same version. Methods throw SourceError, ApiError or TransportError.
 */
export class FleetSources {
  readonly #options: FleetSourcesOptions;
  readonly #versions = new Map<string, SourceVersion>();
  readonly #credentials = new Map<string, SourceCredentials>();

  constructor(options: FleetSourcesOptions) {
    this.#options = options;
  }

  /** Fetches a folder of a Git repository. The caller releases the artifact. */
  async fetch(git: Git): Promise<Artifact> {
    const { fetcher, signal } = this.#options;
    const credentials = await this.#credentialsIn(git.secretRef?.name);
    return fetcher.fetch({ kind: 'git', git: await this.#pinGit(git) }, credentials, signal);
  }

  /** Returns the source with a commit, digest or exact version in place of everything that can move. */
  async pin(spec: Source): Promise<Source> {
    const source = sourceInfo(spec)?.source;
    if (source === undefined) return spec;
    switch (source.kind) {
      case 'inline':
      case 'configMap':
        return spec;
      case 'git':
        return { git: await this.#pinGit(source.git) };
      case 'oci':
        return { oci: await this.#pinOci(source.oci) };
      case 'helm': {
        const { valuesRepo } = source.helm;
        return {
          helm: {
            ...(await this.#pinChart(source.helm)),
            ...(valuesRepo && { valuesRepo: await this.#pinGit(valuesRepo) }),
          },
        };
      }
      default:
        return assertNever(source);
    }
  }

  async #pinGit(git: Git, secret = git.secretRef?.name): Promise<Git> {
    if (git.ref?.commit !== undefined) return git;
    const { id } = await this.#resolve({ kind: 'git', git: { ref: {}, ...git } }, secret);
    return { ...git, ref: { commit: id } };
  }

  async #pinOci(oci: SourceSpecs['oci']): Promise<SourceSpecs['oci']> {
    if (oci.digest !== undefined) return oci;
    const { revision } = await this.#resolve({ kind: 'oci', oci }, oci.secretRef?.name);
    const { tag: _, semver: __, ...rest } = oci;
    return { ...rest, digest: revision.slice(revision.indexOf('@') + 1) };
  }

  async #pinChart(helm: SourceSpecs['helm']): Promise<SourceSpecs['helm']> {
    const { repo, version } = helm;
    const secret = repo.secretRef?.name;
    if (repo.git !== undefined) return { ...helm, repo: { ...repo, git: await this.#pinGit(repo.git, secret) } };
    if (EXACT_VERSION.test(version ?? '')) return helm;
    const { revision } = await this.#resolve({ kind: 'helm', helm, namespace: this.#options.namespace }, secret);
    return { ...helm, version: revision.replace(/@.*/, '') };
  }

  async #resolve(source: RemoteSource, secret: string | undefined): Promise<SourceVersion> {
    const { fetcher, signal } = this.#options;
    // The query leaves out the Secret: waves with different credentials must not get different versions.
    const query = versionQueryOf(source);
    const key = canonicalJson(query);
    const version =
      this.#versions.get(key) ?? (await fetcher.resolve(query, await this.#credentialsIn(secret), signal));
    this.#versions.set(key, version);
    return version;
  }

  async #credentialsIn(name: string | undefined): Promise<SourceCredentials> {
    if (name === undefined) return {};
    const credentials = this.#credentials.get(name) ?? (await this.#readCredentials(name));
    this.#credentials.set(name, credentials);
    return credentials;
  }

  async #readCredentials(name: string): Promise<SourceCredentials> {
    const { cluster, namespace, signal } = this.#options;
    const secret = await ignoreNotFound(cluster.get({ type: SECRETS, namespace, name }, { signal }));
    if (secret === undefined)
      throw new SourceError(`Secret ${namespace}/${name} not found; create it, or fix secretRef`, 'retry');
    if (!isServiceAccountToken({ kind: 'Secret', ...secret })) return credentialsOf(secret);
    throw terminalError(
      `Secret ${namespace}/${name} is a ServiceAccount token, which Fleets are forbidden to read; use another Secret`,
    );
  }
}
