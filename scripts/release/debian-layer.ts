/** The image's first layer: git, ssh and the libraries that they and Node need. No maintainer script runs. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { type DebianPackage, downloadPackages } from './apt.ts';
import { type Archive, directory, type Entry, file, readArchive, writeArchive } from './archive.ts';
import { cached, sha256 } from './files.ts';
import type { Architecture, Settings } from './settings.ts';

/** The uid and gid of `nonroot` in distroless images. */
export const NONROOT_ID = 65532;

const PACKAGES = [
  // Scanners identify the distribution by its os-release.
  'base-files',
  'ca-certificates',
  // Git starts ssh through /bin/sh, and the operator sets resource limits with it.
  'dash',
  'git',
  // ssh refuses to run as a uid without a name. This names every uid, for clusters that assign their own.
  'libnss-unknown',
  'libstdc++6',
  'openssh-client',
  'tini',
];

/** Dependencies that only maintainer scripts and Git's Perl commands use. */
const OMITTED = ['adduser', 'awk', 'debconf', 'debianutils', 'dpkg', 'liberror-perl', 'openssl', 'passwd', 'perl'];

const CERTIFICATES = 'usr/share/ca-certificates/';
const STATUS = 'var/lib/dpkg/status';
const UNUSED_FOLDERS = /^usr\/share\/(?:bash-completion|ca-certificates|doc|gitweb|info|lintian|locale|man|perl5)\//;

function isNeeded({ path, type, content }: Entry): boolean {
  // Licences stay. Some packages link their folder to that of another package.
  if (/^usr\/share\/doc\/[^/]+\/copyright$/.test(path)) return true;
  if (/^usr\/share\/doc\/[^/]+$/.test(path) && type === 'SymbolicLink') return true;
  return !UNUSED_FOLDERS.test(path) && !content?.subarray(0, 15).equals(Buffer.from('#!/usr/bin/perl'));
}

/** Returns the files that maintainer scripts and dpkg would have written. */
function configuration(packages: readonly DebianPackage[]): readonly Entry[] {
  const certificates = packages
    .flatMap(({ entries }) => entries)
    .filter(({ path }) => path.startsWith(CERTIFICATES) && path.endsWith('.crt'))
    .map(({ content }) => `${String(content).trim()}\n`);
  const status = packages.map(({ control }) => control.replace('\n', '\nStatus: install ok installed\n'));
  const id = NONROOT_ID;
  return [
    file('etc/ssl/certs/ca-certificates.crt', certificates.join('')),
    file('etc/passwd', `root:x:0:0:root:/root:/sbin/nologin\nnonroot:x:${id}:${id}:nonroot:/tmp:/sbin/nologin\n`),
    file('etc/group', `root:x:0:\nnonroot:x:${id}:\n`),
    file('etc/nsswitch.conf', 'passwd: files unknown\ngroup: files\nhosts: files dns\n'),
    file(STATUS, status.join('\n')),
  ];
}

/** Mount points must exist in the image, because a read-only root can't gain them. */
const MOUNT_POINTS: readonly Entry[] = [
  ...['dev', 'proc', 'sys', 'var/run/secrets/kubernetes.io/serviceaccount'].map((path) => directory(path)),
  ...['cache', 'data'].map((path) => ({ ...directory(path), owner: NONROOT_ID })),
  ...['etc/hostname', 'etc/hosts', 'etc/resolv.conf'].map((path) => file(path, '')),
  directory('tmp', 0o1777),
];

/** Returns the layer's entries for the packages. */
export function debianEntries(packages: readonly DebianPackage[]): readonly Entry[] {
  return [...packages.flatMap(({ entries }) => entries).filter(isNeeded), ...configuration(packages), ...MOUNT_POINTS];
}

/**
 * Returns the layer, from the cache unless these scripts or the snapshot have changed. Its files are dated 1970, so its
 * digest changes only with the packages, and nodes don't pull it again for each release.
 */
export async function debianLayer(architecture: Architecture, { debianSnapshot, cache }: Settings): Promise<Archive> {
  const scripts = ['apt.ts', 'archive.ts', 'debian-layer.ts'].map((name) =>
    readFileSync(join(import.meta.dirname, name)),
  );
  const key = sha256(...scripts, process.versions.zlib).slice(0, 16);
  const gzip = await cached(
    join(cache, `debian-${architecture}-${debianSnapshot ?? 'current'}-${key}.tar.gz`),
    async () => {
      const packages = downloadPackages({ architecture, snapshot: debianSnapshot, names: PACKAGES, omitted: OMITTED });
      return (await writeArchive(debianEntries(packages), { time: 0, cache })).gzip;
    },
  );
  return { gzip, tarSha256: sha256(gunzipSync(gzip)) };
}

/** Returns the layer's dpkg status, which lists its packages. */
export function dpkgStatus({ gzip }: Archive): string {
  return String(readArchive(gunzipSync(gzip)).find(({ path }) => path === STATUS)?.content);
}
