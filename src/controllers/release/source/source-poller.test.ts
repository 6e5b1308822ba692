import { expect, it } from 'vitest';
import { FETCH_REQUESTED, SYNC_REQUESTED } from '../../../core/release/names.ts';
import { type RemoteSource, SourceError } from '../../../ports/renderer.ts';
import { FakeClock } from '../../../testing/fake-clock.ts';
import { FakeFetcher } from '../../../testing/fake-renderer.ts';
import { type PollRequest, SourcePoller } from './source-poller.ts';

const url = 'https://git.example/all';
const metadata = { uid: '1', generation: 1, annotations: {} };
const KEYS = ['shop/a', 'shop/b', 'bank/c'];

function setUp() {
  const [clock, fetcher] = [new FakeClock(), new FakeFetcher()];
  const woken: string[] = [];
  const poller = new SourcePoller({ clock, fetcher, wake: (key) => void woken.push(key) });
  for (const key of KEYS) poller.observe(key, metadata);
  const resolve = async (key: string, more: Partial<PollRequest> = {}, { signal } = new AbortController()) => {
    const source = { kind: 'git', git: { url, path: key } } as const;
    const request = { metadata, source, server: 'git.example', credentials: {}, interval: 60_000, ...more };
    return (await poller.resolve(key, request, signal)).revision;
  };
  const push = (revision: string): void => {
    fetcher.content = { digest: revision, revision };
  };
  push('one');
  return { clock, fetcher, poller, woken, resolve, push };
}

it('polls at the shortest interval, whatever the phases, and wakes all Releases only for a change', async () => {
  const { clock, fetcher, woken, resolve, push } = setUp();
  for (const key of KEYS) {
    await resolve(key, key === 'shop/a' ? { interval: 600_000 } : {});
    await clock.advance(20_000);
  }
  await clock.advance(120_000);
  expect([fetcher.polled.length, woken]).toEqual([4, []]);
  push('two');
  await clock.advance(60_000);
  expect(woken).toEqual(KEYS);
  for (const key of KEYS) expect(await resolve(key)).toBe('two');
  expect(fetcher.polled).toHaveLength(5);
});

it.each([
  ['a manual sync', { annotations: { [SYNC_REQUESTED]: 'now' } }],
  ['a push', { annotations: { [FETCH_REQUESTED]: 'now' } }],
  ['a new spec', { generation: 2 }],
  ['a recreation', { uid: '2' }],
])('after %s, Releases share the next poll and not the running one', async (_, change) => {
  const { clock, fetcher, resolve, push } = setUp();
  const ask = fetcher.resolve;
  fetcher.resolve = (...call) => ask(...call).finally(() => clock.sleep(1000));
  const early = resolve('shop/early');
  push('two');
  const late = KEYS.map((key) => resolve(key, { metadata: { ...metadata, ...change } }));
  await clock.advance(2000);
  expect(await Promise.all([early, ...late])).toEqual(['one', 'two', 'two', 'two']);
  expect(fetcher.polled).toHaveLength(2);
});

it('goes on with a poll if the Release that began it is deleted', async () => {
  const { clock, fetcher, poller, resolve } = setUp();
  const ask = fetcher.resolve;
  fetcher.resolve = (...call) => ask(...call).finally(() => clock.sleep(1000, call[2]));
  const stop = new AbortController();
  const [first, second] = [resolve('shop/a', {}, stop), resolve('shop/b')];
  stop.abort(new Error('deleted'));
  poller.forget('shop/a');
  await expect(first).rejects.toThrow('deleted');
  await clock.advance(1000);
  expect(await second).toBe('one');
});

it('shares nothing between different credentials or refs', async () => {
  const { fetcher, resolve } = setUp();
  await resolve('bank/c', { credentials: { password: 'right' } });
  fetcher.content = new SourceError('denied', 'retry');
  await expect(resolve('shop/a', { credentials: { password: 'wrong' } })).rejects.toThrow('denied');
  const source = { kind: 'git', git: { url, ref: { tag: 'v1' } } } as const;
  await expect(resolve('shop/b', { source, credentials: { password: 'right' } })).rejects.toThrow('denied');
});

it.each<[string, (name: string) => RemoteSource]>([
  ['an OCI artifact', (path) => ({ kind: 'oci', oci: { url, tag: '1', path } })],
  ['a chart', (releaseName) => ({ kind: 'helm', namespace: 'shop', helm: { chart: 'a', repo: { url }, releaseName } })],
  ['charts in Git', (chart) => ({ kind: 'helm', namespace: 'shop', helm: { chart, repo: { git: { url } } } })],
])('shares the poll of %s', async (_, sourceOf) => {
  const { fetcher, resolve } = setUp();
  for (const key of KEYS) await resolve(key, { source: sourceOf(key) });
  expect(fetcher.polled).toHaveLength(1);
});

it('shares failures and retries, and wakes the Releases when the server is back', async () => {
  const { fetcher, woken, resolve, push } = setUp();
  fetcher.content = new SourceError('down', 'retry');
  for (const key of [...KEYS, ...KEYS]) await expect(resolve(key)).rejects.toThrow('down');
  expect([fetcher.polled.length, woken]).toEqual([2, []]);
  push('one');
  await resolve('shop/a');
  expect(woken).toEqual(['shop/b', 'bank/c']);
});

it('is not delayed by a namespace whose other polls hang', async () => {
  const { clock, fetcher, woken, resolve, push } = setUp();
  for (const password of 'abcdefgh') await resolve(`shop/x${password}`, { credentials: { password }, interval: 1000 });
  for (const key of KEYS) await resolve(key);
  const ask = fetcher.resolve;
  let hanging = 0;
  fetcher.resolve = (...call) => (call[1].password ? new Promise(() => void hanging++) : ask(...call));
  push('two');
  await clock.advance(60_000);
  expect([hanging, woken]).toEqual([4, KEYS]);
});
