/** Builds the image for this machine's architecture, without a base image or a container engine (docs/adr/0052). */
import { join, relative } from 'node:path';
import { file, filesIn } from './release/archive.ts';
import { convoyFiles } from './release/convoy-files.ts';
import { assembleImage } from './release/image.ts';
import { ociLayout } from './release/oci-layout.ts';
import { ROOT, runScript } from './release/run.ts';
import { hostArchitecture, readSettings } from './release/settings.ts';
import { replaceFolder } from './release/write-folder.ts';

export { unpackImage } from './release/unpack-image.ts';

/**
 * Writes an OCI layout whose tag is the package's version, and returns its folder.
 *
 * @throws BuildError if a program is missing or a download fails
 */
export async function buildImage(folder = join(ROOT, 'dist', 'image'), settings = readSettings()): Promise<string> {
  const image = await assembleImage(hostArchitecture(), convoyFiles(settings), settings);
  // deploy/image/Dockerfile needs the layers under fixed names.
  const layers = [file('debian.tar.gz', image.debian.gzip), file('convoy.tar.gz', image.convoy.gzip)];
  replaceFolder(folder, [...layers, ...ociLayout([image], settings.version).files]);
  return folder;
}

if (import.meta.main) {
  await runScript(async () => {
    const layout = await buildImage();
    const bytes = filesIn(join(layout, 'blobs')).reduce((sum, { content }) => sum + (content?.length ?? 0), 0);
    console.log(`wrote oci:${relative(ROOT, layout)}:${readSettings().version} (${Math.round(bytes / 1e6)} MB)`);
  });
}
