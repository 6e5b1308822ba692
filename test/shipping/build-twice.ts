/** Global setup: builds a release for this machine's architecture twice, each time with an empty cache. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { TestProject } from 'vitest/node';
import { unpackImage } from '../../scripts/build-image.ts';
import type { ImageConfig } from '../../scripts/release/image.ts';
import { ROOT, run } from '../../scripts/release/run.ts';
import { hostArchitecture, readSettings } from '../../scripts/release/settings.ts';

export interface Built {
  /** The folder of each build's files. */
  readonly releases: readonly [string, string];
  /** The first build's cache. */
  readonly cache: string;
  readonly repository: string;
  readonly version: string;
  readonly layout: string;
  /** The image's root file system. */
  readonly root: string;
  readonly config: ImageConfig;
  /** An empty folder for the tests. */
  readonly scratch: string;
}

declare module 'vitest' {
  interface ProvidedContext {
    built: Built;
  }
}

const REPOSITORY = 'registry.example.com/team/convoy';

async function buildRelease(folder: string, umask: string, environment: NodeJS.ProcessEnv): Promise<string> {
  const env = {
    ...process.env,
    ...environment,
    IMAGE: REPOSITORY,
    ARCHS: hostArchitecture(),
    IMAGE_CACHE: `${folder}-cache`,
  };
  const command = [process.execPath, 'scripts/build-release.ts', folder];
  await promisify(execFile)('sh', ['-c', `umask ${umask} && exec "$@"`, 'sh', ...command], { cwd: ROOT, env });
  return folder;
}

export async function setup(project: TestProject): Promise<() => void> {
  const folder = mkdtempSync(join(tmpdir(), 'convoy-shipping-'));
  const remove = (): void => rmSync(folder, { recursive: true, force: true });
  try {
    // Both builds would otherwise install them at once.
    if (hostArchitecture() === 'amd64') run('sh', ['scripts/cluster-tools.sh']);
    const releases = await Promise.all([
      buildRelease(join(folder, 'first'), '022', { TZ: 'UTC', LC_ALL: 'C' }),
      buildRelease(join(folder, 'second'), '077', { TZ: 'Asia/Tokyo', LC_ALL: 'C.UTF-8' }),
    ]);
    const { version } = readSettings();
    const layout = mkdtempSync(join(folder, 'layout-'));
    run('tar', ['-xf', join(releases[0], `convoy-${version}-image.tar`), '-C', layout]);
    const root = join(folder, 'root');
    const config = unpackImage(layout, root);
    const scratch = mkdtempSync(join(folder, 'scratch-'));
    project.provide('built', {
      releases,
      cache: `${releases[0]}-cache`,
      repository: REPOSITORY,
      version,
      layout,
      root,
      config,
      scratch,
    });
    return remove;
  } catch (error) {
    remove();
    throw error;
  }
}
