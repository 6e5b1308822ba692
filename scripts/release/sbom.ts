/** The image's bill of materials in CycloneDX 1.5. It has no timestamp or serial number, so it's reproducible. */
import { CLUSTER_TOOLS } from './cluster-tools.ts';
import { dpkgStatus } from './debian-layer.ts';
import { sha256 } from './files.ts';
import type { Image } from './image.ts';
import { nodeRuntime } from './node-runtime.ts';
import { type LockedPackage, productionPackages } from './npm-packages.ts';

export interface Component {
  readonly type: 'application' | 'library' | 'operating-system';
  readonly name: string;
  readonly version: string;
  readonly purl?: string;
  readonly cpe?: string;
  readonly licenses?: readonly [{ readonly expression: string }];
  readonly hashes?: readonly [{ readonly alg: 'SHA-256' | 'SHA-512'; readonly content: string }];
}

/** The release of the suite in apt.ts. */
const DEBIAN_VERSION = '12';

/** Returns the packages of a dpkg status. Advisories name the source package, which is the qualifier `upstream`. */
export function debianComponents(status: string): readonly Component[] {
  return status
    .trim()
    .split('\n\n')
    .map((paragraph) => {
      const field = (name: string): string => paragraph.match(new RegExp(`^${name}: (\\S+)`, 'm'))?.[1] ?? '';
      const [name, version, source] = [field('Package'), field('Version'), field('Source')];
      const upstream = source && `&upstream=${encodeURIComponent(source)}`;
      const qualifiers = `arch=${field('Architecture')}&distro=debian-${DEBIAN_VERSION}${upstream}`;
      const purl = `pkg:deb/debian/${encodeURIComponent(name)}@${encodeURIComponent(version)}?${qualifiers}`;
      return { type: 'library', name, version, purl };
    });
}

/** Returns each version of a package once, although npm may install it in several folders. */
export function npmComponents(packages: readonly LockedPackage[]): readonly Component[] {
  const components = packages.map(
    ({ name, version, license, integrity }): Component => ({
      type: 'library',
      name,
      version,
      purl: `pkg:npm/${name.replace('@', '%40')}@${version}`,
      licenses: [{ expression: license }],
      hashes: [{ alg: 'SHA-512', content: Buffer.from(integrity.replace('sha512-', ''), 'base64').toString('hex') }],
    }),
  );
  return [...new Map(components.map((component) => [component.purl, component])).values()];
}

async function programComponents({ architecture }: Image): Promise<readonly Component[]> {
  const node = await nodeRuntime(architecture);
  return [
    {
      type: 'application',
      name: 'node',
      version: node.version,
      purl: `pkg:generic/node@${node.version}`,
      cpe: `cpe:2.3:a:nodejs:node.js:${node.version}:*:*:*:*:*:*:*`,
      licenses: [{ expression: 'MIT' }],
      hashes: [{ alg: 'SHA-256', content: sha256(node.program) }],
    },
    ...CLUSTER_TOOLS.map(
      ({ name, version, module, checksums }): Component => ({
        type: 'application',
        name,
        version,
        purl: `pkg:golang/${module}@${version}`,
        licenses: [{ expression: 'Apache-2.0' }],
        hashes: [{ alg: 'SHA-256', content: checksums[architecture] }],
      }),
    ),
  ];
}

/** Returns the image's SBOM as JSON. */
export async function imageSbom(image: Image, version: string): Promise<string> {
  const components: readonly Component[] = [
    ...(await programComponents(image)),
    ...npmComponents(productionPackages()),
    { type: 'operating-system', name: 'debian', version: DEBIAN_VERSION },
    ...debianComponents(dpkgStatus(image.debian)),
  ];
  const component = { type: 'container', name: 'convoy', version, licenses: [{ expression: 'Apache-2.0' }] };
  const sbom = { bomFormat: 'CycloneDX', specVersion: '1.5', version: 1, metadata: { component }, components };
  return `${JSON.stringify(sbom, undefined, 2)}\n`;
}
