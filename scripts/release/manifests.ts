import { join } from 'node:path';
import { type Entry, file } from './archive.ts';
import { inTemporaryFolder } from './files.ts';
import { run } from './run.ts';
import { replaceFolder } from './write-folder.ts';

/**
 * Returns install.yaml and crds.yaml, as the released CLI prints them.
 *
 * @param convoy the result of convoyFiles()
 */
export function manifestFiles(convoy: readonly Entry[], image: string): readonly Entry[] {
  return inTemporaryFolder((folder) => {
    replaceFolder(folder, convoy);
    const install = (...flags: string[]): Buffer =>
      run(process.execPath, [join(folder, 'dist', 'convoy.cjs'), 'install', ...flags]);
    return [file('install.yaml', install('--image', image)), file('crds.yaml', install('--only', 'crds'))];
  });
}
