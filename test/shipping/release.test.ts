import { existsSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { load, loadAll } from 'js-yaml';
import { describe, expect, inject, it } from 'vitest';
import { buildImage } from '../../scripts/build-image.ts';
import { sha256 } from '../../scripts/release/files.ts';
import { run } from '../../scripts/release/run.ts';
import type { Component } from '../../scripts/release/sbom.ts';
import { hostArchitecture, readSettings } from '../../scripts/release/settings.ts';

const { releases, cache, repository, version, layout, root, scratch } = inject('built');
const [release, rebuilt] = releases;
const platform = `linux-${hostArchitecture()}`;
const read = (name: string): string => readFileSync(join(release, name), 'utf8');
const pinnedImage = (): string => read('image-digest.txt').replace('@', `:${version}@`);

describe('a release', () => {
  it('has the same bytes when built with another cache, umask, locale and time zone', () => {
    expect(readFileSync(join(rebuilt, 'checksums.txt'), 'utf8')).toBe(read('checksums.txt'));
  });

  it.each([0, 1])('has the checksum of every file (build %i)', (index) => {
    const cwd = releases[index]!;
    const others = readdirSync(cwd).filter((name) => name !== 'checksums.txt');
    const verified = String(run('sha256sum', ['--check', 'checksums.txt'], { cwd, env: { LC_ALL: 'C' } }));
    expect(verified.trim().split('\n')).toEqual(others.sort().map((name) => `${name}: OK`));
  });

  it('contains the image that `make image` builds from a warm cache', async () => {
    const folder = await buildImage(join(scratch, 'image'), { ...readSettings(), image: repository, cache });
    const index = readFileSync(join(folder, 'index.json'), 'utf8');
    expect(index).toBe(readFileSync(join(layout, 'index.json'), 'utf8'));
    expect(read('image-digest.txt')).toBe(`${repository}@${JSON.parse(index).manifests[0].digest}\n`);
  });
});

describe('install.yaml', () => {
  it('starts with the objects of crds.yaml, which has every CRD', () => {
    const crds = loadAll(read('crds.yaml'));
    const objects = loadAll(read('install.yaml'));
    expect(objects.slice(0, crds.length)).toEqual(crds);
    const crd = expect.objectContaining({ kind: 'CustomResourceDefinition' });
    expect(crds).toContainEqual(crd);
    expect(objects.slice(crds.length)).not.toContainEqual(crd);
  });

  it('names the released image', () => {
    expect(read('install.yaml')).toContain(`image: ${pinnedImage()}`);
  });
});

describe('the chart', () => {
  const helm = (...args: string[]): string =>
    String(run(join(root, 'usr/local/bin/helm'), [...args, join(release, `convoy-${version}.tgz`)]));

  it('deploys the released image', () => {
    expect(helm('template', 'convoy').replaceAll('"', '')).toContain(`image: ${pinnedImage()}`);
  });

  it('documents the released image as the default', () => {
    expect(helm('show', 'readme')).toContain(`| \`image.repository\` | \`"${repository}"\` |`);
  });

  it('names the version and the image for Artifact Hub', () => {
    expect(load(helm('show', 'chart'))).toMatchObject({
      version,
      appVersion: version,
      annotations: { 'artifacthub.io/images': expect.stringContaining(`image: ${repository}:${version}\n`) },
    });
  });
});

describe('the CLI archives', () => {
  function extract(variant: string): string {
    const folder = mkdtempSync(join(scratch, 'cli-'));
    run('tar', ['-xzf', join(release, `convoy-${version}-${variant}.tar.gz`), '-C', folder]);
    return join(folder, `convoy-${version}`);
  }

  it('run with their own Node, also as a kubectl plugin', () => {
    const folder = extract(platform);
    writeFileSync(join(folder, 'node'), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
    const env = { PATH: `${folder}:/usr/bin:/bin` };
    for (const name of ['convoy', 'kubectl-convoy']) {
      expect(String(run(join(folder, 'bin', name), ['version'], { env }))).toBe(`convoy ${version}\n`);
    }
  });

  it("run with the system's Node, and install the released image by default", () => {
    const folder = extract('without-node');
    expect(existsSync(join(folder, 'node_modules'))).toBe(false);
    // The image contains the CLI, so the CLI can't contain the image's digest.
    const withoutDigest = read('install.yaml').replace(pinnedImage(), `${repository}:${version}\n`);
    expect(String(run(join(folder, 'bin', 'convoy'), ['install']))).toBe(withoutDigest);
  });
});

describe('the SBOM', () => {
  const { components }: { components: Component[] } = JSON.parse(read(`convoy-${version}-${platform}.cdx.json`));
  const listed = (type: string): string[] =>
    components.filter(({ purl }) => purl?.startsWith(`pkg:${type}/`)).map(({ name, version }) => `${name}@${version}`);

  it('lists the Debian packages that dpkg finds in the image', () => {
    const query = [`--admindir=${join(root, 'var/lib/dpkg')}`, '--show', '--showformat=${Package}@${Version}\n'];
    const installed = String(run('dpkg-query', query)).trim().split('\n');
    expect(installed).toContainEqual(expect.stringMatching(/^git@/));
    expect(listed('deb').sort()).toEqual(installed.sort());
  });

  it('lists the production dependencies that npm finds', () => {
    const installed = String(run('npm', ['ls', '--all', '--omit=dev', '--omit=optional', '--parseable', '--long']));
    const names = installed
      .trim()
      .split('\n')
      .slice(1)
      .map((line) => line.split(':')[1]);
    expect(new Set(listed('npm'))).toEqual(new Set(names));
  });

  it('lists the checksum of each other program in the image', () => {
    const folder = join(root, 'usr/local/bin');
    for (const name of readdirSync(folder).filter((program) => program !== 'convoy')) {
      const hashes = [{ alg: 'SHA-256', content: sha256(readFileSync(join(folder, name))) }];
      expect(components).toContainEqual(expect.objectContaining({ name, hashes }));
    }
  });
});
