import { expect, it } from 'vitest';
import { readMetadata } from '../../core/object/metadata.ts';
import { HOUR, MINUTE } from '../../core/object/time-units.ts';
import { SourceError } from '../../ports/renderer.ts';
import { FLEET, FleetHarness, GIT, listOf, releasePath } from './fleet-harness.fixture.ts';

const pruning = async () => (await FleetHarness.create({ prune: {} })).settle();
const { generators } = listOf('a', 'b');

it('deletes an obsolete Release after the delay, which survives a restart and ends if the Release returns', async () => {
  const h = await pruning();
  for (const spec of [{ generators }, listOf('a', 'b', 'c'), { generators }]) {
    await h.change(spec);
    expect([await h.step(), await h.step(4 * MINUTE)]).toEqual([[], []]);
  }
  h.restart();
  expect(await h.step(MINUTE)).toEqual(['delete c']);
});

it.each([
  ['prune is unset', { generators, prune: null }, /^Succeeded: 2 of 2 Releases ready, 1 obsolete/],
  ['too many are obsolete', listOf('a'), /^PruneLimitExceeded: 2 Releases/],
  ['there is no generator', { generators: [], prune: { limit: 9 } }, /^GeneratorEmpty/],
  ['one generator is empty', { generators: [...generators, { list: [] }] }, /^GeneratorEmpty: spec.generators\[1\]/],
  [
    'one generator fails',
    { generators: [...generators, { folders: { ...GIT, include: ['*'] } }] },
    /^GenerationFailed: spec.generators\[1\]: server is down/,
  ],
  ['its replacement is not ready', listOf('a', 'b', 'd'), /^Progressing/],
])('deletes nothing if %s', async (_, spec, ready) => {
  const h = await pruning();
  h.onResolve = () => Promise.reject(new SourceError('server is down', 'retry'));
  await h.change(spec);
  expect([await h.step(), await h.step(HOUR)].join()).not.toContain('delete');
  expect(await h.ready()).toMatch(ready);
});

it('keeps a suspended Release, even if the cache lags', async () => {
  const h = await pruning();
  await h.change({ generators });
  await h.step();
  await h.syncCaches();
  await h.clock.advance(HOUR);
  await h.edit('c', { spec: { suspend: true } });
  expect([await h.reconcile(), await h.step()]).toEqual([[], []]);
});

it('keeps a Release that is generated again, even if the cache lags', async () => {
  const h = await pruning();
  await h.change({ generators });
  await h.step();
  await h.syncCaches();
  await h.change(listOf('a', 'b', 'c'));
  await h.clock.advance(HOUR);
  expect(await h.reconcile()).toEqual([]);
});

it('keeps a copy that someone made of a Release', async () => {
  const h = await pruning();
  const original = await h.cluster.get(releasePath('a'));
  const { labels, annotations } = readMetadata(original);
  await h.cluster.create(releasePath('copy'), { ...original, metadata: { name: 'copy', labels, annotations } });
  expect([await h.step(), await h.step(HOUR)]).toEqual([[], []]);
});

it('a deleted Fleet leaves its Releases, and continues with them when it is recreated', async () => {
  const h = await pruning();
  const fleet = await h.cluster.get(FLEET);
  await h.cluster.delete(FLEET);
  expect([await h.step(), await h.release('a', 'metadata', 'ownerReferences')]).toEqual([[], undefined]);
  await h.cluster.create(FLEET, { ...fleet, metadata: { name: 'shop' }, status: {} });
  expect([await h.step(), await h.ready()]).toEqual([[], 'Succeeded: 3 of 3 Releases ready']);
});
