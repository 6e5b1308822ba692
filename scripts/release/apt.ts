/** Downloads Debian packages for any architecture, without root. apt uses this machine's proxy settings. */
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Entry, readArchive } from './archive.ts';
import { inTemporaryFolder } from './files.ts';
import { BuildError, run } from './run.ts';
import type { Architecture } from './settings.ts';

const SUITE = 'bookworm';
const KEYRING = '/usr/share/keyrings/debian-archive-keyring.gpg';

export interface PackageRequest {
  readonly architecture: Architecture;
  readonly snapshot: string | undefined;
  readonly names: readonly string[];
  /** Dependencies to leave out, with everything that only they need. */
  readonly omitted: readonly string[];
}

export interface DebianPackage {
  readonly control: string;
  readonly entries: readonly Entry[];
}

/**
 * Returns the lines of sources.list. Without a snapshot, each suite comes from this machine's mirror if it has one.
 *
 * @param mirrors lines of `SUITE URI`
 */
export function sourcesList(snapshot: string | undefined, mirrors: readonly string[]): readonly string[] {
  return [SUITE, `${SUITE}-updates`, `${SUITE}-security`].map((suite) => {
    const archive = suite.endsWith('-security') ? 'debian-security' : 'debian';
    const options = `signed-by=${KEYRING} target=Packages`;
    if (snapshot !== undefined) {
      return `deb [${options} check-valid-until=no] https://snapshot.debian.org/archive/${archive}/${snapshot}/ ${suite} main`;
    }
    const mirror = mirrors.find((line) => line.startsWith(`${suite} `))?.slice(suite.length + 1);
    return `deb [${options}] ${mirror ?? `http://deb.debian.org/${archive}`} ${suite} main`;
  });
}

/** Returns a dpkg status in which the omitted packages are installed, in a version that satisfies every dependency. */
function installedStatus({ omitted }: PackageRequest): string {
  const fields = 'Status: install ok installed\nArchitecture: all\nMulti-Arch: allowed\nVersion: 99:0\n';
  return omitted.map((name) => `Package: ${name}\n${fields}`).join('\n');
}

/** Writes a configuration that keeps apt's state in `folder`, and returns its path. */
function configureApt(folder: string, request: PackageRequest): string {
  const mirrors = String(run('apt-get', ['indextargets', '--format', '$(CODENAME) $(REPO_URI)', 'Origin: Debian']));
  for (const name of ['lists', 'archives']) mkdirSync(join(folder, name, 'partial'), { recursive: true });
  writeFileSync(join(folder, 'sources.list'), sourcesList(request.snapshot, mirrors.split('\n')).join('\n'));
  writeFileSync(join(folder, 'status'), installedStatus(request));
  const settings = {
    'APT::Architecture': request.architecture,
    'APT::Architectures::': request.architecture,
    'APT::Default-Release': '',
    'APT::Install-Recommends': 'false',
    'APT::Install-Suggests': 'false',
    'APT::Update::Error-Mode': 'any',
    'Acquire::Retries': '3',
    'Dir::Cache': folder,
    'Dir::Cache::archives': join(folder, 'archives'),
    'Dir::State': folder,
    'Dir::State::lists': join(folder, 'lists'),
    'Dir::State::status': join(folder, 'status'),
    'Dir::Etc::SourceList': join(folder, 'sources.list'),
    'Dir::Etc::SourceParts': '/dev/null',
    'Dir::Etc::Preferences': '/dev/null',
    'Dir::Etc::PreferencesParts': '/dev/null',
  };
  // APT::Update holds hooks that act on this machine's own packages.
  const lines = Object.entries(settings).map(([name, value]) => `${name} "${value}";`);
  const path = join(folder, 'apt.conf');
  writeFileSync(path, ['#clear APT::Architectures;', '#clear APT::Update;', ...lines, ''].join('\n'));
  return path;
}

/**
 * Returns the packages and their dependencies, sorted by name. apt verifies them with Debian's keys.
 *
 * @throws BuildError if apt is missing or fails
 */
export function downloadPackages(request: PackageRequest): readonly DebianPackage[] {
  if (!existsSync(KEYRING)) {
    throw new BuildError(
      "the image needs apt and Debian's keys; on Debian or Ubuntu, run `apt-get install debian-archive-keyring`",
    );
  }
  return inTemporaryFolder((folder) => {
    const options = ['-qq', '--config-file', configureApt(folder, request)];
    run('apt-get', [...options, 'update']);
    run('apt-get', [...options, '--download-only', 'install', ...request.names]);
    const archives = join(folder, 'archives');
    return readdirSync(archives)
      .filter((name) => name.endsWith('.deb'))
      .sort()
      .map((name) => ({
        control: String(run('dpkg-deb', ['--field', join(archives, name)])),
        entries: readArchive(run('dpkg-deb', ['--fsys-tarfile', join(archives, name)])),
      }));
  });
}
