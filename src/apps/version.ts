import { readFileSync } from 'node:fs';

/** Defined by the build. A checkout reads package.json instead. */
declare const CONVOY_VERSION: string | undefined;

export function version(): string {
  if (typeof CONVOY_VERSION === 'string') return CONVOY_VERSION;
  const manifest: { version: string } = JSON.parse(readFileSync(`${import.meta.dirname}/../../package.json`, 'utf8'));
  return manifest.version;
}
