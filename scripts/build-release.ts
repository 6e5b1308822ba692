/** Writes the files of a release to dist/release, or to the folder in the first argument (docs/releasing.md). */
import { join } from 'node:path';
import { type Entry, file, writeTar } from './release/archive.ts';
import { packageChart } from './release/chart.ts';
import { cliArchive } from './release/cli-archive.ts';
import { convoyFiles } from './release/convoy-files.ts';
import { sha256 } from './release/files.ts';
import { assembleImage, type Image } from './release/image.ts';
import { manifestFiles } from './release/manifests.ts';
import { ociLayout } from './release/oci-layout.ts';
import { BuildError, ROOT, runScript } from './release/run.ts';
import { imageSbom } from './release/sbom.ts';
import { type Architecture, parseArchitectures, readSettings, type Settings } from './release/settings.ts';
import { replaceFolder } from './release/write-folder.ts';

/** Returns checksums.txt in the format of `sha256sum`. */
function checksums(files: readonly Entry[]): Entry {
  const sorted = files.toSorted((a, b) => (a.path < b.path ? -1 : 1));
  return file('checksums.txt', sorted.map(({ path, content = '' }) => `${sha256(content)}  ${path}\n`).join(''));
}

async function releaseFiles(architectures: readonly Architecture[], settings: Settings): Promise<readonly Entry[]> {
  const { image: repository, version, time } = settings;
  if (repository === undefined) throw new BuildError('IMAGE is not set; run `make release IMAGE=REGISTRY/convoy`');
  const convoy = convoyFiles(settings);
  const files = [await cliArchive(undefined, convoy, settings)];
  const images: Image[] = [];
  for (const architecture of architectures) {
    const image = await assembleImage(architecture, convoy, settings);
    images.push(image);
    files.push(
      await cliArchive(architecture, convoy, settings),
      file(`convoy-${version}-linux-${architecture}.cdx.json`, await imageSbom(image, version)),
    );
  }
  const layout = ociLayout(images, version);
  // The digest makes a signature of these files cover the image too.
  files.push(
    file(`convoy-${version}.tgz`, await packageChart({ repository, digest: layout.digest }, settings)),
    ...manifestFiles(convoy, `${repository}:${version}@${layout.digest}`),
    file(`convoy-${version}-image.tar`, writeTar(layout.files, time)),
    file('image-digest.txt', `${repository}@${layout.digest}\n`),
  );
  return [...files, checksums(files)];
}

await runScript(async () => {
  const files = await releaseFiles(parseArchitectures(process.env['ARCHS'] || 'amd64 arm64'), readSettings());
  const folder = process.argv[2] ?? join(ROOT, 'dist', 'release');
  replaceFolder(folder, files);
  console.log(`wrote ${files.length} files to ${folder}`);
});
