import { join } from 'node:path';
import { assertNever } from '../../core/object/assert-never.ts';
import type { Renderer } from '../../ports/renderer.ts';
import type { ParseManifests, ParseYaml } from '../../ports/source-tools.ts';
import { unpack } from './archives/unpack.ts';
import { unpackingInto } from './artifact-cache/folder-writer.ts';
import { scratchIn } from './artifact-cache/scratch.ts';
import { readIndexFile } from './helm/chart-index.ts';
import { ChartRenderer } from './helm/render-chart.ts';
import { KustomizationBuilder } from './kustomize/build-kustomization.ts';
import type { RenderSettings } from './process/messages.ts';
import { runTask } from './process/run-task.ts';
import { withLimits } from './programs/run-program.ts';
import { decryptingParser, decryptorOf } from './sops/decryptor.ts';
import { checkedPath, manifestsBelow, renderFolder } from './texts/render-folder.ts';
import { renderTexts } from './texts/render-texts.ts';

export interface Parsers {
  readonly parseManifests: ParseManifests;
  readonly parseYaml: ParseYaml;
}

/** Limits of helm and kubectl, which need 200 MiB and two seconds for 10 MiB of manifests. */
const LIMITS = { maxMemory: 320 << 20, maxCpuTime: 20 } as const;

/** Returns a render function that runs in this process, apart from helm and kubectl. */
export function inProcessRenderer(
  { parseManifests, parseYaml }: Parsers,
  settings: RenderSettings,
): Renderer['render'] {
  const { programs, searchPath, maxRenderBytes: maxBytes, folder } = settings;
  const { helm = 'helm', kubectl = 'kubectl' } = programs;
  const run = withLimits({ ...LIMITS, sharesProcessGroup: true });
  const scratch = scratchIn(join(folder, 'scratch'));
  return async (request, signal) => {
    const decrypt = decryptorOf(request.identities, request.placeholders);
    const parse = decryptingParser(parseManifests, decrypt);
    const secretValues = request.identities !== undefined || (request.kind === 'chart' && request.secretValues);
    const shared = { run, searchPath, scratch, parseManifests, decrypt, maxBytes };
    const kustomizations = new KustomizationBuilder({
      ...shared,
      program: kubectl,
      parseYaml,
      manifestsBelow,
      secretValues,
    });
    switch (request.kind) {
      case 'texts':
        return renderTexts(request.files, parse, signal);
      case 'folder': {
        const { path: below } = request.artifact;
        const path = await checkedPath(below, request.path);
        if (await kustomizations.handles(request, path)) return kustomizations.build(request, path, signal);
        return renderFolder({ folder: below, path, parse, maxBytes, signal });
      }
      case 'chart': {
        const charts = new ChartRenderer({ ...shared, program: helm, unpackInto: unpackingInto(unpack) });
        const objects = await charts.render({ ...request, secretValues }, signal);
        return request.kustomize === undefined
          ? objects
          : kustomizations.postRender(objects, request.kustomize, signal);
      }
      default:
        return assertNever(request);
    }
  };
}

/** Runs the task in `input` and passes the results to `write`. This is the entry point of the render subprocess. */
export function serveRenderProcess(
  input: string,
  parsers: Parsers,
  write: (text: string) => Promise<void>,
): Promise<void> {
  const rendererOf = (settings: RenderSettings) => ({ render: inProcessRenderer(parsers, settings) });
  const { parseYaml } = parsers;
  const readIndex = (path: string, chart: string, shown: string) => readIndexFile(path, chart, shown, parseYaml);
  return runTask(input, { parseYaml, readIndexFile: readIndex, rendererOf }, write);
}
