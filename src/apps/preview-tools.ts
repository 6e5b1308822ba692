import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { snapshotDirectory } from '../adapters/renderers/git/snapshot-directory.ts';
import { runProgram } from '../adapters/renderers/programs/run-program.ts';
import type { WithPreviewTools } from '../cli/preview-tools.ts';
import { asMap } from '../core/object/fields.ts';
import { terminalError } from '../ports/renderer.ts';
import { openProcessSources } from './open-sources.ts';

const SIGNALS = ['SIGINT', 'SIGTERM'] as const;

/** Works in a private temporary directory, which holds credentials and is therefore also deleted after Ctrl-C. */
export const withPreviewTools: WithPreviewTools = async (local, work) => {
  const folder = await mkdtemp(join(tmpdir(), 'convoy-preview-'));
  const stop = new AbortController();
  const interrupt = (): void => stop.abort(terminalError('interrupted; run the command again'));
  for (const name of SIGNALS) process.once(name, interrupt);
  try {
    const git = { run: runProgram, searchPath: process.env['PATH'] ?? '', signal: stop.signal };
    const snapshot = local === undefined ? undefined : await snapshotDirectory(local, join(folder, 'local'), git);
    const { fetcher, renderer, parseYaml, close } = await openProcessSources({
      folder: join(folder, 'cache'),
      allowFileSources: snapshot?.url ?? false,
    });
    return await work(
      { fetcher, renderer, readValues: async (text, slot) => asMap(await parseYaml(text, slot)) },
      snapshot,
      stop.signal,
    ).finally(close);
  } finally {
    await rm(folder, { recursive: true, force: true, maxRetries: 3 });
    for (const name of SIGNALS) process.off(name, interrupt);
  }
};
