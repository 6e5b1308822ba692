import { expect, it, vi } from 'vitest';
import { readFleet } from '../../core/api/index.ts';
import { Indexer } from '../../runtime/indexer.ts';
import { FLEET, FleetHarness, listOf } from './fleet-harness.fixture.ts';
import { GeneratorCache } from './generator-cache.ts';

it('limits the size of the cached Releases of each namespace', async () => {
  const { clock, cluster } = await FleetHarness.create({
    ...listOf(...Array.from({ length: 70 }, (_, index) => `e${index}`)),
    template: { spec: { source: { git: null, inline: { manifests: 'x'.repeat(100_000) } } } },
  });
  const object = await cluster.get(FLEET);
  const fetcher = { resolve: vi.fn(), fetch: vi.fn() };
  const cache = new GeneratorCache({ clock, cluster, fetcher, secrets: { store: new Indexer(), covers: () => true } });
  const isCached = async (namespace: string, name: string) => {
    const read = readFleet({ ...object, metadata: { namespace, name } });
    if ('problem' in read) throw new Error(read.problem);
    const get = () => cache.get(`${namespace}/${name}`, read.value, new AbortController().signal);
    const first = await get();
    return first === (await get());
  };
  expect(await isCached('shop', 'a')).toBe(true);
  expect(await isCached('shop', 'b')).toBe(true);
  expect(await isCached('shop', 'c')).toBe(false);
  expect(await isCached('other', 'c')).toBe(true);
  cache.delete('shop/a');
  expect(await isCached('shop', 'c')).toBe(true);
});
