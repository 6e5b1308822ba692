import { once } from 'node:events';
import { expect, it, onTestFinished, vi } from 'vitest';
import { INVENTORIES, RELEASES } from '../../core/api/index.ts';
import { INVENTORY_INDEXES } from '../../core/release/inventory/inventory-index.ts';
import { Informer } from '../../runtime/informer.ts';
import { OWNS_ALL } from '../../runtime/ownership.ts';
import { DirectCluster } from '../../sandbox/direct-cluster.fixture.ts';
import { controllerContext } from '../../testing/controller-context.ts';
import { RELEASE_INDEXES, releaseController } from './index.ts';
import { configMap, ReleaseHarness } from './release-harness.fixture.ts';

function informersOf({ api, clock }: ReleaseHarness) {
  const cluster = new DirectCluster(api, clock);
  return {
    releases: new Informer({ cluster, clock, path: { type: RELEASES, namespace: '' }, indexes: RELEASE_INDEXES }),
    inventories: new Informer({
      cluster,
      clock,
      path: { type: INVENTORIES, namespace: '' },
      indexes: INVENTORY_INDEXES,
    }),
  };
}

function runUntilTestEnds(
  { clock }: ReleaseHarness,
  parts: readonly Pick<Informer, 'run'>[],
  stop = new AbortController(),
): void {
  const running = parts.map((one) => one.run(stop.signal));
  onTestFinished(async () => {
    stop.abort();
    await clock.advance(10);
    await Promise.all(running);
  });
}

it('requestSync succeeds only while the controller is running and its lease is valid', async () => {
  const harness = new ReleaseHarness();
  const { clock } = harness;
  const informers = informersOf(harness);
  let mayWrite = true;
  const ownership = { ...OWNS_ALL, mayWrite: () => mayWrite };
  const controller = releaseController(controllerContext(clock, { ownership }), { ...harness.services, informers });
  harness.release([configMap('a')]);
  const stop = new AbortController();
  const running = [informers.releases.run(stop.signal), informers.inventories.run(stop.signal)];
  await clock.advance(10);
  expect(controller.requestSync('shop/web', 'Manual')).toBe(false);
  running.push(controller.run(stop.signal));
  await clock.advance(10);
  expect(controller.requestSync('shop/web', 'Manual')).toBe(true);
  mayWrite = false;
  expect(controller.requestSync('shop/web', 'Manual')).toBe(false);
  stop.abort();
  await clock.advance(10);
  await Promise.all(running);
});

it('a cluster that never responds leaves workers for the other Releases of the namespace', async () => {
  const harness = new ReleaseHarness();
  const { clock } = harness;
  const stop = new AbortController();
  const home = await harness.target();
  harness.target = async (ref) => {
    if (ref?.kubeConfig !== undefined) await once(stop.signal, 'abort');
    return home;
  };
  const informers = informersOf(harness);
  const controller = releaseController(controllerContext(clock), { ...harness.services, informers });
  const target = { kubeConfig: { secretRef: { name: 'silent' } } };
  for (let index = 0; index < 20; index += 1) harness.release([configMap('far')], { target }, { name: `far-${index}` });
  runUntilTestEnds(harness, [informers.releases, informers.inventories, controller], stop);
  await clock.advance(10);
  harness.release([configMap('near')]);
  await vi.waitFor(async () => {
    await clock.advance(10);
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
  }, 10_000);
});

it('Releases of one repository share a poll, and are reconciled only if it finds a change', async () => {
  const harness = new ReleaseHarness();
  const { clock, fetcher } = harness;
  const informers = informersOf(harness);
  const controller = releaseController(controllerContext(clock), { ...harness.services, informers });
  const names = [...'abcdefgh'];
  const specOf = (path: string) => ({ source: { git: { url: 'https://git.example/all', path } } });
  harness.renderer.isSmall = async () => true;
  harness.renderer.chart = () => [configMap(`render-${harness.renderer.renders}`)];
  for (const name of names) harness.releaseOf(specOf(name), { name });
  runUntilTestEnds(harness, [informers.releases, informers.inventories, controller]);
  const allReach = (revision: string) =>
    vi.waitFor(async () => {
      await clock.advance(100);
      expect(informers.releases.store.list()).toMatchObject(
        names.map(() => ({ status: { lastApplied: { revision } } })),
      );
    }, 10_000);
  await allReach('main@sha1:0');
  await clock.advance(60_000);
  const get = vi.spyOn(harness.cluster, 'get');
  await clock.advance(600_000);
  expect([fetcher.polled.length, fetcher.fetched.length, get.mock.calls]).toEqual([3, names.length, []]);

  fetcher.content = { digest: 'sha256:1', revision: 'main@sha1:1' };
  controller.requestSync('shop/a', 'Manual');
  await allReach('main@sha1:1');
  for (const name of names) harness.releaseOf({ ...specOf(name), suspend: true }, { name });
  await clock.advance(600_000);
  expect(fetcher.polled).toHaveLength(4);
});
