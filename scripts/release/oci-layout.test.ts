import { describe, expect, it } from 'vitest';
import { type Image, RUNTIME } from './image.ts';
import { blobPath, type Descriptor, ociLayout } from './oci-layout.ts';

describe('an OCI layout of two architectures', () => {
  const images = (['amd64', 'arm64'] as const).map((architecture): Image => {
    const layer = { gzip: Buffer.from(architecture), tarSha256: architecture };
    return {
      architecture,
      created: '2026-03-02T10:00:00Z',
      config: { ...RUNTIME, Labels: {} },
      debian: layer,
      convoy: layer,
    };
  });

  it('tags an index that leads to the layers of each platform', () => {
    const { files, digest } = ociLayout(images, '1.2.3');
    const text = (name: string): string => String(files.find(({ path }) => path === name)?.content);
    const { manifests: tagged } = JSON.parse(text('index.json'));
    expect(tagged).toMatchObject([{ digest, annotations: { 'org.opencontainers.image.ref.name': '1.2.3' } }]);
    const index: { manifests: (Descriptor & { platform: object })[] } = JSON.parse(text(blobPath(tagged[0])));
    const platforms = index.manifests.map((manifest) => {
      const { layers } = JSON.parse(text(blobPath(manifest)));
      return { ...manifest.platform, layer: text(blobPath(layers[0])) };
    });
    expect(platforms).toEqual([
      { os: 'linux', architecture: 'amd64', layer: 'amd64' },
      { os: 'linux', architecture: 'arm64', layer: 'arm64' },
    ]);
  });
});
