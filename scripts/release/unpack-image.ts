import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ImageConfig } from './image.ts';
import { blobPath, type Descriptor } from './oci-layout.ts';
import { run } from './run.ts';

/**
 * Extracts the root file system of a layout with one architecture into `folder`, and returns the image's config.
 * The entrypoint starts Node in a process group of its own: stop it with SIGTERM, or run it in a PID namespace.
 */
export function unpackImage(layout: string, folder: string): ImageConfig {
  const read = <T>(path: string): T => JSON.parse(readFileSync(join(layout, path), 'utf8'));
  const { manifests } = read<{ manifests: [Descriptor] }>('index.json');
  const { config, layers } = read<{ config: Descriptor; layers: Descriptor[] }>(blobPath(manifests[0]));
  mkdirSync(folder, { recursive: true });
  for (const layer of layers) run('tar', ['--numeric-owner', '-xpzf', join(layout, blobPath(layer)), '-C', folder]);
  return read<{ config: ImageConfig }>(blobPath(config)).config;
}
