import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './run.ts';

export interface LockedPackage {
  readonly name: string;
  /** Folder in the checkout, such as node_modules/tar. */
  readonly path: string;
  readonly version: string;
  readonly license: string;
  /** Subresource integrity of the package's archive, such as sha512-…. */
  readonly integrity: string;
  readonly dev?: boolean;
  readonly optional?: boolean;
}

/** Returns the packages of package-lock.json, in its order. */
export function lockedPackages(): readonly LockedPackage[] {
  const lock: { packages: Record<string, LockedPackage> } = JSON.parse(
    readFileSync(join(ROOT, 'package-lock.json'), 'utf8'),
  );
  return Object.entries(lock.packages)
    .filter(([path]) => path !== '')
    .map(([path, locked]) => ({ ...locked, path, name: path.replace(/^.*node_modules\//, '') }));
}

/** Returns the packages that the bundle may contain. The optional ones are Node itself. */
export function productionPackages(): readonly LockedPackage[] {
  return lockedPackages().filter(({ dev, optional }) => !dev && !optional);
}

/** Returns the licences and notices of the production packages, which the bundler strips from their code. */
export function thirdPartyNotices(): string {
  const notices = productionPackages().map(({ name, version, license, path }) => {
    const texts = readdirSync(join(ROOT, path), { withFileTypes: true })
      .filter((entry) => entry.isFile() && /^(?:licen[cs]e|copying|notice)/i.test(entry.name))
      .map((entry) => entry.name)
      .sort()
      .map((text) => readFileSync(join(ROOT, path, text), 'utf8').trim());
    return [`${name} ${version} (${license})`, ...texts].join('\n\n');
  });
  return `${notices.join(`\n\n${'-'.repeat(80)}\n\n`)}\n`;
}
