import { stat } from 'node:fs/promises';
import type { BlockList } from 'node:net';
import { join } from 'node:path';
import { assertNever } from '../../core/object/assert-never.ts';
import type { Clock } from '../../ports/clock.ts';
import {
  areSmall,
  MAX_IN_PROCESS_CHARS,
  type Renderer,
  type RenderRequest,
  SourceError,
  type SourceFetcher,
} from '../../ports/renderer.ts';
import type {
  OpenOciRepository,
  ParseManifests,
  ParseYaml,
  Scratch,
  SlotOptions,
  WithSlot,
} from '../../ports/source-tools.ts';
import { withDeadline } from '../../runtime/deadline.ts';
import { unpack } from './archives/unpack.ts';
import { DiskArtifactCache } from './artifact-cache/artifact-cache.ts';
import { scratchIn } from './artifact-cache/scratch.ts';
import { Downloads } from './downloads/download.ts';
import { GitFetcher } from './git/fetch-git.ts';
import type { ResolvedRef } from './git/git-refs.ts';
import { type ChartEntries, readIndexFile } from './helm/chart-index.ts';
import { ChartRepositories, type ChartRepositoryOptions } from './helm/chart-repository.ts';
import { ChartFetcher } from './helm/fetch-chart.ts';
import { ChartInputsFetch } from './helm/fetch-chart-inputs.ts';
import { OciFetcher } from './oci/fetch-oci.ts';
import { openOciRepository } from './oci/oci-repository.ts';
import { RenderProcess } from './process/render-process.ts';
import { withLimits } from './programs/run-program.ts';
import { inProcessRenderer } from './render-in-process.ts';
import { isSmallFolder } from './texts/small-folder.ts';
import { pickVersion } from './versions/pick-version.ts';

export interface SourcesOptions {
  /** Cache directory, created if needed. Several processes can share it. */
  readonly folder: string;
  readonly clock: Clock;
  readonly parseManifests: ParseManifests;
  readonly parseYaml: ParseYaml;
  /** PATH for subprocesses. */
  readonly searchPath: string;
  /** Names or paths; default: git, helm, kubectl. */
  readonly programs?: { readonly git?: string; readonly helm?: string; readonly kubectl?: string };
  /** Addresses that no source may be fetched from. */
  readonly blockList?: BlockList | undefined;
  /** As in the variables HTTP_PROXY, HTTPS_PROXY and NO_PROXY. */
  readonly proxy?: { readonly http?: string; readonly https?: string; readonly no?: string };
  /** Whether to allow `file://` Git repositories, or the only such URL to allow; default false. */
  readonly allowFileSources?: boolean | string;
  /** Size limit of the cache; default 2 GiB. */
  readonly maxCacheBytes?: number;
  /** Size limit of one artifact; default 256 MiB. */
  readonly maxBytes?: number;
  /** File limit of one artifact; default 50,000. */
  readonly maxFiles?: number;
  /** Size limit of one render's output; default 16 MiB. */
  readonly maxRenderBytes?: number;
  /** Timeout (ms) of one fetch; default 60 s. */
  readonly fetchTimeout?: number;
  /** Timeout (ms) of one render; default 60 s. */
  readonly renderTimeout?: number;
  /**
   * Command of a subprocess that calls `runTask`. It renders everything except small manifests. By default, everything
   * is rendered in-process.
   */
  readonly renderCommand?: readonly [string, ...string[]];
  /**
   * Limits concurrent subprocesses that parse chart values and indexes; default unlimited. The caller limits renders.
   */
  readonly withSlot?: WithSlot;
}

export interface Sources {
  readonly fetcher: SourceFetcher;
  readonly renderer: Renderer;
  /** Parses YAML of any size. Throws an Error that describes the problem. */
  readonly parseYaml: (text: string, slot: SlotOptions) => Promise<unknown>;
  /** Closes pooled connections. */
  close(): Promise<void>;
}

const GIB = 1 << 30;
const MIB = 1 << 20;

/** Limits of the render subprocess, which parses about 10 MiB per second. */
const TASK_LIMITS = { maxCpuTime: 20 } as const;
const GIT_LIMITS = { maxMemory: 256 * MIB, maxCpuTime: 60 } as const;

function proxyVariables({ http, https, no }: NonNullable<SourcesOptions['proxy']>): Record<string, string> {
  return {
    ...(http === undefined ? {} : { http_proxy: http, HTTP_PROXY: http }),
    ...(https === undefined ? {} : { https_proxy: https, HTTPS_PROXY: https }),
    ...(no === undefined ? {} : { no_proxy: no, NO_PROXY: no }),
  };
}

/** Runs a fetch or a render with a deadline. After an abort, throws its reason instead of the error that it caused. */
function runStep<Result>(
  step: string,
  { clock, ms, signal }: { readonly clock: Clock; readonly ms: number; readonly signal: AbortSignal },
  work: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const error = (): Error => new SourceError(`${step} timed out after ${ms / 1000} s; retrying`, 'retry');
  return withDeadline({ clock, ms, error, signals: [signal] }, (limited) =>
    work(limited).catch((cause: unknown) => {
      throw limited.aborted ? limited.reason : cause;
    }),
  );
}

type ReadIndex = ChartRepositoryOptions['readIndex'];
type Readers = Pick<Sources, 'renderer' | 'parseYaml'> & { readonly readIndex: ReadIndex };

function createFetcher(
  options: SourcesOptions,
  downloads: Downloads,
  scratch: Scratch,
  { readIndex, parseYaml: parseAnyYaml }: Readers,
): SourceFetcher {
  const { clock, folder, parseYaml, programs = {}, searchPath, proxy = {} } = options;
  const limits = { bytes: options.maxBytes ?? 256 * MIB, files: options.maxFiles ?? 50_000 };
  const cache = new DiskArtifactCache({ folder, maxBytes: options.maxCacheBytes ?? 2 * GIB, limits });
  const { download } = downloads;
  const maxBytes = limits.bytes;
  const open: OpenOciRepository = (url, field, credentials, signal) =>
    openOciRepository({ url, field, credentials }, { download, maxBytes }, signal);
  const git = new GitFetcher({
    run: withLimits(GIT_LIMITS),
    program: programs.git ?? 'git',
    env: { PATH: searchPath, ...proxyVariables(proxy) },
    blockList: options.blockList,
    cache,
    scratch,
    pickVersion,
    allowFiles: options.allowFileSources ?? false,
  });
  const oci = new OciFetcher({ cache, open, unpack, pickVersion });
  const repositories = new ChartRepositories({ download, scratch, readIndex, maxBytes });
  const chartsAt = (resolved: ResolvedRef | undefined) =>
    new ChartFetcher({
      cache,
      repositories,
      openOci: open,
      fetchGit: (source, field, credentials, signal) => git.fetch({ ...source, resolved }, field, credentials, signal),
      unpack,
      pickVersion,
      parseYaml,
    });
  const fetch: SourceFetcher['fetch'] = (source, credentials, signal, version) => {
    const resolved = version && { commit: version.id, revision: version.revision };
    switch (source.kind) {
      case 'git':
        return git.fetch({ ...source.git, resolved }, 'source.git', credentials, signal);
      case 'oci':
        return oci.fetch(source.oci, credentials, signal);
      case 'helm':
        return chartsAt(resolved).fetch(source.helm, credentials, { group: source.namespace, signal });
      default:
        return assertNever(source);
    }
  };
  const resolve: SourceFetcher['resolve'] = async (source, credentials, signal) => {
    if (source.kind === 'git') {
      const { commit, revision } = await git.resolve(source.git, 'source.git', credentials, signal);
      return { id: commit, revision };
    }
    const artifact = await fetch(source, credentials, signal);
    artifact.release();
    return { id: artifact.digest, revision: artifact.revision };
  };
  const ms = options.fetchTimeout ?? 60_000;
  return {
    resolve: (source, credentials, signal) =>
      runStep(`fetching source.${source.kind}`, { clock, ms, signal }, (stop) => resolve(source, credentials, stop)),
    fetch: (source, credentials, signal, version) =>
      runStep(`fetching source.${source.kind}`, { clock, ms, signal }, (stop) =>
        fetch(source, credentials, stop, version),
      ),
    fetchChartInputs: (request, signal) =>
      runStep('fetching value files and dependencies', { clock, ms, signal }, (stop) => {
        const charts = chartsAt(undefined);
        const tools = { charts, fetchGit: git.fetch.bind(git), pickVersion, parseYaml: parseAnyYaml, maxBytes };
        return new ChartInputsFetch(tools, request, stop).run();
      }),
  };
}

async function isSmall(request: RenderRequest): Promise<boolean> {
  // Even a small SOPS file can list enough recipients to block the event loop.
  if (request.identities !== undefined) return false;
  if (request.kind === 'texts') return areSmall(request.files);
  const isPlain = request.kind === 'folder' && request.kustomize === undefined && request.path === '';
  // The render reports a directory that can't be read.
  return isPlain && isSmallFolder(request.artifact.path).catch(() => false);
}

/** Creates the renderer and parsers for tenant input. Small inputs are handled in-process, others in a subprocess. */
function createReaders(options: SourcesOptions): Readers {
  const { clock, folder, programs = {}, searchPath, renderCommand, parseYaml, withSlot = (work) => work() } = options;
  const settings = { folder, programs, searchPath, maxRenderBytes: options.maxRenderBytes ?? 16 * MIB };
  const inProcess = inProcessRenderer(options, settings);
  const subprocess =
    renderCommand && new RenderProcess({ run: withLimits(TASK_LIMITS), command: renderCommand, settings, withSlot });
  const render: Renderer['render'] = async (request, signal) =>
    subprocess === undefined || (await isSmall(request))
      ? inProcess(request, signal)
      : subprocess.render(request, signal);
  return {
    renderer: {
      isSmall,
      render: (request, signal) =>
        runStep('rendering', { clock, ms: options.renderTimeout ?? 60_000, signal }, (stop) => render(request, stop)),
    },
    parseYaml: async (text, slot) =>
      subprocess === undefined || text.length <= MAX_IN_PROCESS_CHARS
        ? parseYaml(text)
        : subprocess.parseYaml(text, slot),
    readIndex: async (path, chart, shown, slot) => {
      const isInProcess = subprocess === undefined || (await stat(path)).size <= MAX_IN_PROCESS_CHARS;
      if (isInProcess) return readIndexFile(path, chart, shown, parseYaml);
      // The subprocess returns the result of readIndexFile.
      return (await subprocess.chartIndex(path, chart, shown, slot)) as ChartEntries;
    },
  };
}

/** Creates the source fetcher and the renderer. A missing binary is reported only on the Releases that need it. */
export async function openSources(options: SourcesOptions): Promise<Sources> {
  const { folder, proxy, blockList } = options;
  const scratch = scratchIn(join(folder, 'scratch'));
  const downloads = new Downloads({ ...(proxy === undefined ? {} : { proxy }), blockList });
  const readers = createReaders(options);
  return {
    fetcher: createFetcher(options, downloads, scratch, readers),
    renderer: readers.renderer,
    parseYaml: readers.parseYaml,
    close: () => downloads.close(),
  };
}
