import { lstat, mkdir, stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { plainLine } from '../../../core/errors/index.ts';
import type { LocalSnapshot } from '../../../core/release/preview/source-overrides.ts';
import { terminalError } from '../../../ports/renderer.ts';
import { ProgramError, type RunProgram } from '../../../ports/source-tools.ts';

interface SnapshotOptions {
  readonly run: RunProgram;
  readonly searchPath: string;
  readonly signal: AbortSignal;
}

const LIST = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
const CONFIG = ['user.name=convoy', 'user.email=convoy@localhost', 'core.fsmonitor=false', 'maintenance.auto=false'];

/**
 * Commits a directory's files, except those that Git ignores, to a new repository. Writes nothing to the directory.
 *
 * @throws SourceError
 */
export async function snapshotDirectory(
  directory: string,
  repository: string,
  { run, searchPath, signal }: SnapshotOptions,
): Promise<LocalSnapshot> {
  const cwd = resolve(directory);
  if (!(await stat(cwd).catch(() => undefined))?.isDirectory())
    throw terminalError(`${plainLine(directory)} is not a directory; fix --local`);
  const git = async (args: readonly string[], place: object, input = ''): Promise<string> => {
    const call = {
      cwd,
      env: { PATH: searchPath, GIT_CONFIG_NOSYSTEM: '1', ...place },
      input,
      signal,
      maxOutput: 64 << 20,
    };
    const { code, stdout, stderr } = await run('git', [...CONFIG.flatMap((one) => ['-c', one]), ...args], call).catch(
      (error: unknown) => {
        throw error instanceof ProgramError ? terminalError(`${error.message}; --local needs git`) : error;
      },
    );
    if (code !== 0) throw terminalError(`cannot read ${plainLine(directory)}: ${plainLine(stderr)}; fix --local`);
    return stdout.toString('utf8');
  };
  const snapshot = { GIT_DIR: repository, GIT_WORK_TREE: cwd };
  await mkdir(repository);
  await git(['init', '--bare', '--template=', '--initial-branch=local'], { GIT_DIR: repository });
  // Only the directory's own repository, if any, knows the files that are tracked although they are ignored.
  const files = (await git(LIST, {}).catch(() => '')) || (await git(LIST, snapshot));
  await git(['update-index', '--add', '--remove', '-z', '--stdin'], snapshot, await withoutFolders(cwd, files));
  await git(['commit', '--quiet', '--allow-empty', '--message=snapshot'], snapshot);
  return { url: pathToFileURL(repository).href, isChart: files.split('\0').includes('Chart.yaml') };
}

/** Removes submodules from a NUL-separated list. A fetch leaves them empty, too. */
async function withoutFolders(root: string, list: string): Promise<string> {
  const paths = list.split('\0');
  const found = await Promise.all(paths.map((path) => lstat(resolve(root, path)).catch(() => undefined)));
  return paths.filter((_, index) => found[index]?.isDirectory() === false).join('\0');
}
