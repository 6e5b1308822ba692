import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { below, type Entry, file, symlink, writeArchive } from './archive.ts';
import { nodeRuntime } from './node-runtime.ts';
import { ROOT } from './run.ts';
import type { Architecture, Settings } from './settings.ts';

async function nodeFiles(architecture: Architecture): Promise<readonly Entry[]> {
  const { program, license } = await nodeRuntime(architecture);
  // bin/convoy looks here first.
  return [file('node_modules/.bin/node', program, 0o755), file('LICENSE-NODE', license)];
}

/**
 * Returns an archive of the CLI: for Linux with Node inside, or without Node if there is no architecture.
 *
 * @param convoy the result of convoyFiles()
 */
export async function cliArchive(
  architecture: Architecture | undefined,
  convoy: readonly Entry[],
  settings: Settings,
): Promise<Entry> {
  const folder = `convoy-${settings.version}`;
  const entries = [
    ...convoy,
    ...['bin/convoy', 'bin/kubectl_complete-convoy'].map((path) => file(path, readFileSync(join(ROOT, path)), 0o755)),
    symlink('bin/kubectl-convoy', 'convoy'),
    ...(architecture ? await nodeFiles(architecture) : []),
  ];
  const { gzip } = await writeArchive(below(folder, entries), settings);
  return file(`${folder}-${architecture ? `linux-${architecture}` : 'without-node'}.tar.gz`, gzip);
}
