import { lstat, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { plainLine } from '../../../core/errors/index.ts';
import { insidePathFrom, readSourceAddress } from '../../../core/source/index.ts';
import {
  type Artifact,
  type ChartInputs,
  type ChartInputsRequest,
  type SourceCredentials,
  SourceError,
  type Subchart,
  terminalError,
} from '../../../ports/renderer.ts';
import type { SlotOptions } from '../../../ports/source-tools.ts';
import { type ChartFetcher, type ChartFetcherOptions, chartPathOf, type HelmSource } from './fetch-chart.ts';
import {
  type Dependency,
  MAX_DEPENDENCIES,
  missingDependencies,
  repositoryKey,
  TOO_MANY_DEPENDENCIES,
} from './missing-dependencies.ts';
import { readValueFiles } from './value-files.ts';

interface Tools extends Pick<ChartFetcherOptions, 'fetchGit' | 'pickVersion'> {
  readonly charts: Pick<ChartFetcher, 'fetch'>;
  readonly parseYaml: (text: string, slot: SlotOptions) => Promise<unknown>;
  /** Combined size limit of the dependencies, which the cache can't evict while they are in use. */
  readonly maxBytes: number;
}

type GitSource = NonNullable<HelmSource['repo']['git']>;

/** Disk space that even the smallest file takes. */
const BLOCK_BYTES = 4096;

/** Fetches the value files and dependencies of one chart. */
export class ChartInputsFetch {
  readonly #tools: Tools;
  readonly #request: ChartInputsRequest;
  readonly #slot: SlotOptions;
  readonly #held: Artifact[] = [];
  readonly #digests: string[] = [];
  #bytes = 0;

  constructor(tools: Tools, request: ChartInputsRequest, signal: AbortSignal) {
    this.#tools = tools;
    this.#request = request;
    this.#slot = { group: request.namespace, signal };
  }

  /** Returns the inputs. Holds no artifact if it throws. */
  async run(): Promise<ChartInputs> {
    const { chart, helm, credentials } = this.#request;
    const release = (): void => {
      for (const artifact of this.#held.splice(0)) artifact.release();
    };
    try {
      const { fetchGit } = this.#tools;
      const { signal } = this.#slot;
      // The branch may have moved since the chart was fetched. A Git revision ends in the commit.
      const commit = chart.revision.slice(chart.revision.lastIndexOf(':') + 1);
      const git = helm.repo.git && { url: helm.repo.git.url, ref: { commit } };
      const repository = git && (() => this.#hold(fetchGit(git, 'source.helm.repo.git', credentials.chart, signal)));
      const values =
        helm.valuesRepo &&
        (await this.#hold(fetchGit(helm.valuesRepo, 'source.helm.valuesRepo', credentials.values, signal)));
      const valueFiles = await readValueFiles(helm, { chart, values, repository });
      // A packaged chart includes its dependencies.
      const subcharts = git === undefined ? [] : await this.#subcharts(chart, git, [chartPathOf(helm)]);
      return { valueFiles, valuesRevision: values?.revision, subcharts, digests: this.#digests, release };
    } catch (error) {
      release();
      throw error;
    }
  }

  async #hold(fetching: Promise<Artifact>): Promise<Artifact> {
    const artifact = await fetching;
    this.#held.push(artifact);
    return artifact;
  }

  /** @param lineage directories of the chart and of the charts that need it, nearest first */
  async #subcharts(chart: Artifact, git: GitSource, lineage: readonly string[]): Promise<readonly Subchart[]> {
    const { pickVersion } = this.#tools;
    const parseYaml = (text: string) => this.#tools.parseYaml(text, this.#slot);
    const subcharts: Subchart[] = [];
    for (const dependency of await missingDependencies(chart.path, { parseYaml, pickVersion })) {
      if (this.#digests.length >= MAX_DEPENDENCIES) throw terminalError(TOO_MANY_DEPENDENCIES);
      try {
        const isLocal = dependency.repository.startsWith('file://');
        subcharts.push(await (isLocal ? this.#local(dependency, git, lineage) : this.#remote(dependency)));
      } catch (error) {
        if (!(error instanceof SourceError)) throw error;
        // The fetchers' hints name the fields of the Release's own chart.
        const message = error.message
          .replace(/\bin secretRef\b/, 'in spec.source.helm.dependencyRepos')
          .replace(/; (check repo\.url|check path|fix version|fix chart)$/, '; fix it in Chart.yaml');
        throw new SourceError(`dependency ${plainLine(dependency.name)}: ${message}`, error.retry, { cause: error });
      }
    }
    return subcharts;
  }

  async #local({ repository, version }: Dependency, git: GitSource, lineage: readonly string[]): Promise<Subchart> {
    const chart = insidePathFrom(lineage[0] ?? '', repository.slice('file://'.length));
    if (chart === undefined) {
      throw terminalError(`${plainLine(repository)} points outside the repository; use a path relative to the chart`);
    }
    if (lineage.includes(chart)) throw terminalError('the chart depends on itself; remove the dependency');
    const artifact = await this.#fetch({ chart, version, repo: { git } }, this.#request.credentials.chart);
    return { path: artifact.path, subcharts: await this.#subcharts(artifact, git, [chart, ...lineage]) };
  }

  async #remote({ name, version, repository }: Dependency): Promise<Subchart> {
    const address = readSourceAddress(repository, 'its repository', ['https', 'http', 'oci']);
    if ('problem' in address) throw terminalError(address.problem);
    // The chart's author chooses the address, so it gets only credentials that the Release lists for it.
    const listed = this.#request.credentials.dependencies.find(({ url }) => repositoryKey(url) === repository);
    const { path } = await this.#fetch({ chart: name, version, repo: { url: repository } }, listed?.credentials ?? {});
    return { path, subcharts: [] };
  }

  async #fetch(source: HelmSource, credentials: SourceCredentials): Promise<Artifact> {
    const { charts, maxBytes } = this.#tools;
    const artifact = await this.#hold(charts.fetch(source, credentials, this.#slot));
    this.#digests.push(artifact.digest);
    for (const { parentPath, name } of await readdir(artifact.root, { recursive: true, withFileTypes: true })) {
      this.#bytes += Math.max((await lstat(join(parentPath, name))).size, BLOCK_BYTES);
    }
    if (this.#bytes <= maxBytes) return artifact;
    throw terminalError(`the dependencies exceed ${maxBytes} bytes; split the chart into several Releases`);
  }
}
