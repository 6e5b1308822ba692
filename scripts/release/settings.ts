import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { BuildError, ROOT, run } from './run.ts';

export type Architecture = 'amd64' | 'arm64';

/** Node's name for each architecture. */
export const NODE_ARCHITECTURES = { amd64: 'x64', arm64: 'arm64' } as const;

/** The inputs of a build, besides the checkout. Equal settings give equal bytes. */
export interface Settings {
  readonly version: string;
  readonly description: string;
  readonly commit: string;
  /** Modification time of the files, in seconds since 1970. */
  readonly time: number;
  /** The image's address, without a tag. */
  readonly image: string | undefined;
  /** Address of the source repository. Registries use it to link the image. */
  readonly sourceUrl: string | undefined;
  /** Time of a snapshot of Debian's archive, such as 20260301T000000Z. Undefined means the current packages. */
  readonly debianSnapshot: string | undefined;
  /** Folder for the Debian layer and the compressed programs. */
  readonly cache: string;
}

const REPOSITORY = /^[a-z0-9][a-z0-9.-]*(?::\d+)?(?:\/[a-z0-9][a-z0-9._-]*)+$/;

/**
 * Returns the settings from the checkout and the environment. Empty variables count as unset.
 *
 * @throws BuildError if a variable is invalid
 */
export function readSettings(environment: NodeJS.ProcessEnv = process.env): Settings {
  const variable = (name: string, pattern: RegExp, expected: string): string | undefined => {
    const value = environment[name] || undefined;
    if (value === undefined || pattern.test(value)) return value;
    throw new BuildError(`${name} is ${JSON.stringify(value)}; set it to ${expected}`);
  };
  const { version, description }: Settings = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const head = String(run('git', ['log', '-1', '--no-show-signature', '--format=%H %ct']));
  const [commit = '', commitTime] = head.split(' ');
  return {
    version,
    description,
    commit,
    time: Number(variable('SOURCE_DATE_EPOCH', /^\d+$/, 'seconds since 1970') ?? commitTime),
    image: variable('IMAGE', REPOSITORY, 'a lowercase address without a tag, such as localhost:5000/convoy'),
    sourceUrl: variable('SOURCE_URL', /^https:\/\/\S+$/, 'the https address of the repository'),
    debianSnapshot: variable('DEBIAN_SNAPSHOT', /^\d{8}T\d{6}Z$/, 'a time such as 20260301T000000Z'),
    cache: environment['IMAGE_CACHE'] || join(ROOT, '.cache', 'image'),
  };
}

/**
 * Returns the architectures in a list such as `amd64,arm64`, sorted.
 *
 * @throws BuildError if one is unsupported
 */
export function parseArchitectures(list: string): readonly Architecture[] {
  return [...new Set(list.trim().split(/[\s,]+/))].sort().map((name) => {
    if (name === 'amd64' || name === 'arm64') return name;
    throw new BuildError(`cannot build for ${JSON.stringify(name)}; set ARCHS to amd64, arm64 or both`);
  });
}

export function hostArchitecture(): Architecture {
  return process.arch === 'arm64' ? 'arm64' : 'amd64';
}
