import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { below, type Entry, file, filesIn } from './archive.ts';
import { inTemporaryFolder } from './files.ts';
import { thirdPartyNotices } from './npm-packages.ts';
import { ROOT, run } from './run.ts';
import type { Settings } from './settings.ts';

/** Returns a new bundle in `dist`, and its licences. The checkout's own bundle may be stale, or name another image. */
export function convoyFiles({ image = '' }: Settings): readonly Entry[] {
  const bundle = inTemporaryFolder((folder) => {
    run(process.execPath, ['scripts/build.ts', folder], { env: { IMAGE: image } });
    return filesIn(folder);
  });
  return [
    ...below('dist', bundle),
    file('LICENSE', readFileSync(join(ROOT, 'LICENSE'))),
    file('THIRD-PARTY-NOTICES', thirdPartyNotices()),
  ];
}
