import { chmodSync, cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { dump, load } from 'js-yaml';
import { readArchive, writeArchive } from './archive.ts';
import { CLUSTER_TOOLS, clusterTool } from './cluster-tools.ts';
import { inTemporaryFolder } from './files.ts';
import { BuildError, ROOT, run } from './run.ts';
import { hostArchitecture, type Settings } from './settings.ts';

/**
 * Returns values.yaml with another value of `image.KEY`. It edits the text, because `helm show values` prints the comments.
 *
 * @throws BuildError if there is no such value
 */
export function withImageValue(values: string, key: string, value: string): string {
  const pattern = new RegExp(`^(image:.*\\n(?:(?:[ #].*)?\\n)*? {2}${key}:).*`, 'm');
  if (!pattern.test(values)) throw new BuildError(`deploy/chart/values.yaml has no line for image.${key}; add one`);
  return values.replace(pattern, (_, before: string) => `${before} ${JSON.stringify(value)}`);
}

/** Returns Chart.yaml with the image that Artifact Hub lists and scans, and with links to the source repository. */
export function withAddresses(text: string, image: string, sourceUrl: string | undefined): string {
  // helm validates the file afterwards.
  const chart = load(text) as { annotations?: Record<string, string> };
  const links = [
    { name: 'source', url: sourceUrl },
    { name: 'support', url: `${sourceUrl}/issues` },
  ];
  const annotations = {
    ...chart.annotations,
    'artifacthub.io/images': dump([{ name: 'convoy', image }]),
    ...(sourceUrl && { 'artifacthub.io/links': dump(links) }),
  };
  return dump({ ...chart, ...(sourceUrl && { home: sourceUrl, sources: [sourceUrl] }), annotations });
}

/** Returns the packaged chart. `helm package` stores the files' modification times, so its archive is written again. */
export async function packageChart(
  image: Readonly<Record<'repository' | 'digest', string>>,
  settings: Settings,
): Promise<Buffer> {
  const { version } = settings;
  const program = await clusterTool(CLUSTER_TOOLS[0], hostArchitecture());
  const packaged = inTemporaryFolder((folder) => {
    const helm = join(folder, 'helm');
    writeFileSync(helm, program);
    chmodSync(helm, 0o755);
    const chart = join(folder, 'convoy');
    cpSync(join(ROOT, 'deploy', 'chart'), chart, { recursive: true, dereference: true });
    const edit = (name: string, change: (text: string) => string): void =>
      writeFileSync(join(chart, name), change(readFileSync(join(chart, name), 'utf8')));
    for (const [key, value] of Object.entries(image)) {
      edit('values.yaml', (text) => withImageValue(text, key, value));
      edit('README.md', (text) =>
        text.replace(new RegExp(`(?<=^\\| \`image\\.${key}\` \\| \`)[^\`]*`, 'm'), JSON.stringify(value)),
      );
    }
    edit('Chart.yaml', (text) => withAddresses(text, `${image.repository}:${version}`, settings.sourceUrl));
    run(helm, ['package', chart, '--version', version, '--app-version', version, '--destination', folder]);
    return readFileSync(join(folder, `convoy-${version}.tgz`));
  });
  return (await writeArchive(readArchive(gunzipSync(packaged)), settings)).gzip;
}
