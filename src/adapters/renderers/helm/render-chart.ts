import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { isMap } from '../../../core/object/fields.ts';
import { secretStrings } from '../../../core/source/index.ts';
import { type RenderedObject, type RenderRequest, SecretNeeded, SourceError } from '../../../ports/renderer.ts';
import {
  type Decrypt,
  type ParseManifests,
  ProgramError,
  type RunProgram,
  type Scratch,
  type UnpackInto,
} from '../../../ports/source-tools.ts';
import { helmFailure, QuotingError, redactedError, templateIn } from './helm-failure.ts';
import { inspectChart } from './inspect-chart.ts';
import { neededSecret } from './lookup-template.ts';
import { Overlay, withSubcharts } from './overlay.ts';
import { splitOutput } from './split-output.ts';
import { unpackSubcharts } from './unpack-subcharts.ts';
import { withLookups } from './with-lookups.ts';
import { valuesFailure, writeValues } from './write-values.ts';

type ChartRequest = Extract<RenderRequest, { kind: 'chart' }>;

export interface ChartRendererOptions {
  readonly run: RunProgram;
  /** Path of the binary, or a name to look up in `searchPath`. */
  readonly program: string;
  readonly searchPath: string;
  readonly scratch: Scratch;
  readonly parseManifests: ParseManifests;
  readonly decrypt: Decrypt;
  readonly unpackInto: UnpackInto;
  /** Size limit of the rendered output. */
  readonly maxBytes: number;
}

/** A chart that has passed inspection. */
interface CheckedChart {
  /** Chart directory. */
  readonly chart: string;
  /** Template paths such as `templates/a.yaml` and `crds/b.yaml`, including those of subcharts. */
  readonly templates: ReadonlySet<string>;
  /** Scratch directory of this render. */
  readonly folder: string;
}

/** An unreachable proxy, so that any network access by Helm (such as a schema URL) fails immediately. */
const NO_NETWORK = 'http://127.0.0.1:9';

/** Renders charts with `helm template`, without access to a cluster, the network or the operator's environment. */
export class ChartRenderer {
  readonly #options: ChartRendererOptions;

  constructor(options: ChartRendererOptions) {
    this.#options = options;
  }

  async render(request: ChartRequest, signal: AbortSignal): Promise<RenderedObject[]> {
    if (!isMap(request.values))
      throw new SourceError('the values of the chart are not a map; use key: value pairs', 'terminal');
    const { scratch, unpackInto } = this.#options;
    return scratch(async (folder) => {
      const overlay = new Overlay(folder);
      const complete = await withSubcharts(
        { path: request.artifact.path, subcharts: request.subcharts ?? [] },
        overlay,
      );
      const unpacked = await unpackSubcharts(complete, join(folder, 'chart'), unpackInto, signal);
      const templates = await inspectChart(unpacked, signal);
      const chart = request.secrets === undefined ? unpacked : await withLookups(unpacked, overlay, request.secrets);
      return this.#render(request, { chart, templates, folder }, signal);
    });
  }

  async #render(request: ChartRequest, checked: CheckedChart, signal: AbortSignal): Promise<RenderedObject[]> {
    const { templates } = checked;
    try {
      const output = await this.#template(request, checked, signal);
      const objects = await this.#objects(output, signal);
      if (!request.secretValues) return objects;
      // A template can forge the `# Source:` comment, so accept only known template names.
      return objects.map((one) => ({ ...one, source: templateIn(one.source, templates) ?? 'the chart' }));
    } catch (error) {
      throw request.secretValues && error instanceof QuotingError ? redactedError(error, templates) : error;
    }
  }

  async #template(request: ChartRequest, { chart, folder }: CheckedChart, signal: AbortSignal): Promise<string> {
    const { program, run, searchPath, maxBytes, decrypt } = this.#options;
    const values = await writeValues(request, folder, decrypt);
    await mkdir(join(folder, 'plugins'));
    const env = {
      PATH: searchPath,
      HOME: folder,
      TMPDIR: folder,
      HELM_CACHE_HOME: join(folder, 'cache'),
      HELM_CONFIG_HOME: join(folder, 'config'),
      HELM_DATA_HOME: join(folder, 'data'),
      HELM_PLUGINS: join(folder, 'plugins'),
      KUBECONFIG: '/dev/null',
      HTTP_PROXY: NO_NETWORK,
      HTTPS_PROXY: NO_NETWORK,
    };
    const args = [
      'template',
      ...(request.skipCrds ? [] : ['--include-crds']),
      '--no-hooks=false',
      '--skip-tests',
      `--namespace=${request.namespace}`,
      ...[...values.keys()].map((path) => `--values=${path}`),
      ...(request.kubeVersion === '' ? [] : [`--kube-version=${request.kubeVersion}`]),
      ...request.apiVersions.map((version) => `--api-versions=${version}`),
      ...(request.upgrade ? ['--is-upgrade'] : []),
      '--',
      request.releaseName,
      chart,
    ];
    try {
      const { code, stdout, stderr } = await run(program, args, { cwd: folder, env, signal, maxOutput: maxBytes });
      const needed = code === 0 ? undefined : neededSecret(stderr);
      if (needed !== undefined) throw new SecretNeeded(needed);
      if (code !== 0)
        throw (
          valuesFailure(stderr, values) ??
          helmFailure(stderr, [...secretStrings(request.values), folder, chart, request.artifact.path])
        );
      return stdout.toString('utf8');
    } catch (error) {
      if (!(error instanceof ProgramError)) throw error;
      const message =
        error.fault === 'missing'
          ? `helm was not found (${program}); put Helm 3.14 or newer on the PATH of convoy (https://helm.sh/docs/intro/install)`
          : error.fault === 'output'
            ? `the chart renders to more than the ${maxBytes} bytes that are allowed`
            : `the chart cannot be rendered: ${error.message}`;
      throw new SourceError(message, error.fault === 'missing' ? 'retry' : 'terminal', { cause: error });
    }
  }

  async #objects(output: string, signal: AbortSignal): Promise<RenderedObject[]> {
    const found: RenderedObject[] = [];
    const documents = new Map<string, number>();
    for (const { source, text } of splitOutput(output)) {
      signal.throwIfAborted();
      const { objects, problems } = await this.#options.parseManifests(`${source} as rendered`, text);
      const [problem] = problems;
      if (problem !== undefined) throw new QuotingError(problem, problem);
      const document = (documents.get(source) ?? 0) + 1;
      documents.set(source, document);
      for (const { object } of objects) found.push({ object, source, document, line: 0 });
    }
    return found;
  }
}
