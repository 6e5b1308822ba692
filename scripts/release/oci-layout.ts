/** Writes images in the layout of https://github.com/opencontainers/image-spec/blob/v1.1.0/image-layout.md. */
import { type Entry, file } from './archive.ts';
import { sha256 } from './files.ts';
import type { Image } from './image.ts';

export interface Descriptor {
  readonly mediaType: string;
  readonly digest: string;
  readonly size: number;
}

export interface Layout {
  /** Digest of the manifest, or of the index if there are several architectures. */
  readonly digest: string;
  /** Each file comes after those that it refers to. */
  readonly files: readonly Entry[];
}

const INDEX = 'application/vnd.oci.image.index.v1+json';
const MANIFEST = 'application/vnd.oci.image.manifest.v1+json';
const CONFIG = 'application/vnd.oci.image.config.v1+json';
const LAYER = 'application/vnd.oci.image.layer.v1.tar+gzip';

export function blobPath({ digest }: Descriptor): string {
  return `blobs/${digest.replace(':', '/')}`;
}

/** Returns a layout in which `tag` names the only image, or an index of the images. */
export function ociLayout(images: readonly Image[], tag: string): Layout {
  const files: Entry[] = [];
  const blob = (mediaType: string, content: Buffer): Descriptor => {
    const descriptor = { mediaType, digest: `sha256:${sha256(content)}`, size: content.length };
    files.push(file(blobPath(descriptor), content));
    return descriptor;
  };
  const json = (mediaType: string, value: object): Descriptor => blob(mediaType, Buffer.from(JSON.stringify(value)));
  const manifests = images.map(({ architecture, created, config, debian, convoy }) => {
    const platform = { architecture, os: 'linux' };
    const rootfs = { type: 'layers', diff_ids: [debian, convoy].map(({ tarSha256 }) => `sha256:${tarSha256}`) };
    const history = ['debian', 'convoy'].map((name) => ({ created, created_by: `ADD ${name}.tar.gz /` }));
    const manifest = json(MANIFEST, {
      schemaVersion: 2,
      mediaType: MANIFEST,
      config: json(CONFIG, { created, ...platform, config, rootfs, history }),
      layers: [debian, convoy].map(({ gzip }) => blob(LAYER, gzip)),
      annotations: config.Labels,
    });
    return { ...manifest, platform };
  });
  const index = { schemaVersion: 2, mediaType: INDEX };
  const top =
    manifests.length === 1
      ? manifests[0]!
      : json(INDEX, { ...index, manifests, annotations: images[0]?.config.Labels });
  const tagged = { ...top, annotations: { 'org.opencontainers.image.ref.name': tag } };
  files.push(
    file('oci-layout', JSON.stringify({ imageLayoutVersion: '1.0.0' })),
    file('index.json', JSON.stringify({ ...index, manifests: [tagged] })),
  );
  return { digest: top.digest, files };
}
