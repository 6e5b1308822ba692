import { openSources, type Sources, type SourcesOptions } from '../adapters/renderers/index.ts';
import { loadYamlParser } from '../manifests/index.ts';
import { childProcessCommand, RENDER_PROCESS } from './child-process-command.ts';
import { nodeClock } from './node-clock.ts';
import { parseManifests } from './parse-manifests.ts';

/** Returns the proxy settings of the environment. */
export function httpProxy() {
  const { HTTP_PROXY, HTTPS_PROXY, NO_PROXY } = process.env;
  return {
    ...(HTTP_PROXY === undefined ? {} : { http: HTTP_PROXY }),
    ...(HTTPS_PROXY === undefined ? {} : { https: HTTPS_PROXY }),
    ...(NO_PROXY === undefined ? {} : { no: NO_PROXY }),
  };
}

/** Creates the fetcher and renderer of the operator and of previews, with this process's PATH and proxy. */
export async function openProcessSources(
  options: Pick<SourcesOptions, 'folder' | 'withSlot' | 'blockList' | 'allowFileSources'>,
): Promise<Sources> {
  return openSources({
    ...options,
    clock: nodeClock,
    parseManifests,
    parseYaml: await loadYamlParser(),
    renderCommand: childProcessCommand(RENDER_PROCESS),
    searchPath: process.env['PATH'] ?? '',
    proxy: httpProxy(),
  });
}
