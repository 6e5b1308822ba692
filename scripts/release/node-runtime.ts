import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { readArchive } from './archive.ts';
import { cached, inTemporaryFolder } from './files.ts';
import { type LockedPackage, lockedPackages } from './npm-packages.ts';
import { BuildError, ROOT, run } from './run.ts';
import { type Architecture, NODE_ARCHITECTURES } from './settings.ts';

export interface NodeRuntime {
  readonly version: string;
  readonly program: Buffer;
  readonly license: Buffer;
}

/** Returns the archive of a package that npm doesn't install here, verified with the lock file. */
function download({ name, version, integrity }: LockedPackage): Buffer {
  const archive = inTemporaryFolder((folder) => {
    run('npm', ['pack', '--loglevel=error', '--pack-destination', folder, `${name}@${version}`]);
    return readFileSync(join(folder, readdirSync(folder)[0]!));
  });
  if (`sha512-${createHash('sha512').update(archive).digest('base64')}` === integrity) return archive;
  throw new BuildError(`${name}@${version} doesn't match its checksum in package-lock.json; check your npm registry`);
}

/** Returns the Node that package-lock.json pins for an architecture. */
export async function nodeRuntime(architecture: Architecture): Promise<NodeRuntime> {
  const locked = lockedPackages().find(({ name }) => name === `node-linux-${NODE_ARCHITECTURES[architecture]}`)!;
  const { name, version, path } = locked;
  if (existsSync(join(ROOT, path))) {
    const read = (file: string): Buffer => readFileSync(join(ROOT, path, file));
    return { version, program: read('bin/node'), license: read('LICENSE') };
  }
  const archive = await cached(join(ROOT, '.cache', 'programs', `${name}-${version}.tgz`), () => download(locked));
  const entries = readArchive(gunzipSync(archive));
  const read = (file: string): Buffer => entries.find((entry) => entry.path.replace(/^[^/]+\//, '') === file)!.content!;
  return { version, program: read('bin/node'), license: read('LICENSE') };
}
