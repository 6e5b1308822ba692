import { type Archive, below, type Entry, file, symlink, writeArchive } from './archive.ts';
import { CLUSTER_TOOLS, clusterTool } from './cluster-tools.ts';
import { debianLayer, NONROOT_ID } from './debian-layer.ts';
import { nodeRuntime } from './node-runtime.ts';
import type { Architecture, Settings } from './settings.ts';

/** The runtime settings of an image, in the field names of the OCI image specification. */
export interface ImageConfig {
  readonly User: string;
  readonly Env: readonly string[];
  readonly Entrypoint: readonly string[];
  readonly WorkingDir: string;
  readonly Labels: Readonly<Record<string, string>>;
}

export interface Image {
  readonly architecture: Architecture;
  readonly created: string;
  readonly config: ImageConfig;
  readonly debian: Archive;
  readonly convoy: Archive;
}

/** deploy/image/Dockerfile repeats these. */
export const RUNTIME = {
  User: `${NONROOT_ID}:${NONROOT_ID}`,
  // The bundle's code cache is below HOME.
  Env: ['PATH=/usr/local/bin:/usr/bin:/bin', 'HOME=/tmp'],
  // tini forwards signals, and reaps the helpers of a killed git. As process 1, Node would leave them as zombies.
  Entrypoint: ['/usr/bin/tini', '-s', '--', '/usr/local/bin/convoy'],
  WorkingDir: '/',
} as const;

const LAUNCHER = '#!/bin/sh\nexec /usr/local/bin/node /opt/convoy/dist/convoy.cjs "$@"\n';

async function convoyLayer(architecture: Architecture, convoy: readonly Entry[], settings: Settings): Promise<Archive> {
  const node = await nodeRuntime(architecture);
  const entries = [
    ...below('opt/convoy', convoy),
    file('usr/local/bin/convoy', LAUNCHER, 0o755),
    file('usr/local/bin/node', node.program, 0o755),
    file('usr/share/doc/node/copyright', node.license),
    symlink('usr/share/doc/convoy/copyright', '../../../../opt/convoy/LICENSE'),
  ];
  for (const tool of CLUSTER_TOOLS) {
    entries.push(
      file(`usr/local/bin/${tool.name}`, await clusterTool(tool, architecture), 0o755),
      symlink(`usr/share/doc/${tool.name}/copyright`, '../../common-licenses/Apache-2.0'),
    );
  }
  return writeArchive(entries, settings);
}

/**
 * Returns the image for an architecture.
 *
 * @param convoy the result of convoyFiles()
 */
export async function assembleImage(
  architecture: Architecture,
  convoy: readonly Entry[],
  settings: Settings,
): Promise<Image> {
  const created = new Date(settings.time * 1000).toISOString().replace('.000Z', 'Z');
  const labels = {
    title: 'convoy',
    description: settings.description,
    version: settings.version,
    revision: settings.commit,
    created,
    licenses: 'Apache-2.0',
    ...(settings.sourceUrl && { source: settings.sourceUrl }),
  };
  const Labels = Object.fromEntries(
    Object.entries(labels).map(([name, value]) => [`org.opencontainers.image.${name}`, value]),
  );
  return {
    architecture,
    created,
    config: { ...RUNTIME, Labels },
    debian: await debianLayer(architecture, settings),
    convoy: await convoyLayer(architecture, convoy, settings),
  };
}
