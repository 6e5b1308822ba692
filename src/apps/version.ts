import { readFileSync } from 'node:fs';

/** Defined by the build. A checkout reads package.json instead. */
declare const CONVOY_VERSION: string | undefined;

export function version(): string {
  if (typeof CONVOY_VERSION === 'string') return CONVOY_VERSION;
  const manifest: { version: string } = JSON.parse(readFileSync(`${import.meta.dirname}/../../package.json`, 'utf8'));
  return manifest.version;
}

/** Defined by the build of a release. */
declare const CONVOY_IMAGE: string | undefined;

/** Returns the repository that this version's image is published in, if it is. */
export function imageRepository(): string | undefined {
  return typeof CONVOY_IMAGE === 'string' ? CONVOY_IMAGE : undefined;
}
