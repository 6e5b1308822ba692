import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { SourceError } from '../../ports/renderer.ts';
import { configMap, job, ReleaseHarness } from './release-harness.fixture.ts';

let harness: ReleaseHarness;
beforeEach(() => {
  harness = new ReleaseHarness();
});
afterEach(() => {
  expect(harness.violations).toEqual([]);
});

describe('a source', () => {
  it('in a ConfigMap is read key by key, and again when it changes', async () => {
    const text = (value: string) => JSON.stringify(configMap('a', { value }));
    harness.create({
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'manifests', namespace: 'shop' },
      data: { 'a.yaml': text('1'), 'notes.txt': 'not this' },
    });
    harness.releaseOf({ source: { configMap: { name: 'manifests' } } });
    await harness.run();
    expect(harness.find('v1', 'ConfigMap', 'a')?.['data']).toEqual({ value: '1' });
    harness.change('v1', 'ConfigMap', 'shop', 'manifests', (draft) => {
      draft['data'] = { 'a.yaml': text('2') };
    });
    harness.sourceChanged();
    await harness.run();
    expect(harness.find('v1', 'ConfigMap', 'a')?.['data']).toEqual({ value: '2' });
    expect(harness.status.lastApplied?.revision).toMatch(/^manifests@\d+$/);
  });

  it('that does not exist is reported with a hint and retried', async () => {
    harness.releaseOf({ source: { configMap: { name: 'none' } } });
    const result = await harness.run();
    expect(harness.conditions).toEqual(['Ready=False SourceFailed']);
    expect(harness.readyMessage).toBe('ConfigMap shop/none not found; create it, or fix spec.source.configMap');
    expect(result).toMatchObject({ kind: 'after', ms: 30_000 });
  });

  it('on a server is polled once per interval and rendered only on change, and its files are released', async () => {
    harness.renderer.chart = () => [configMap('a', { value: String(harness.renderer.renders) })];
    harness.releaseOf({ source: { git: { url: 'https://git.example/web' } } });
    await harness.run();
    await harness.run();
    expect([harness.fetcher.fetched.length, harness.renderer.renders]).toEqual([1, 1]);
    await harness.clock.advance(300_000);
    await harness.run();
    harness.restart();
    await harness.run();
    // The stored render is reused, although the chart would render differently each time.
    expect([harness.fetcher.polled.length, harness.renderer.renders, harness.fetcher.held]).toEqual([3, 1, 0]);
    expect(harness.fetcher.fetched).toHaveLength(2);
    harness.fetcher.content = { digest: 'sha256:1', revision: 'main@sha1:1' };
    await harness.clock.advance(300_000);
    await harness.run();
    expect(harness.renderer.renders).toBe(2);
    expect(harness.status.lastApplied?.revision).toBe('main@sha1:1');
    expect(harness.fetcher.held).toBe(0);
  });

  it('on a server waits for a fetch slot and keeps its last result meanwhile', async () => {
    harness.renderer.chart = () => [configMap('a')];
    harness.releaseOf({ source: { git: { url: 'https://git.example/web' } } });
    harness.fetchesAreFull = true;
    expect(await harness.run()).toEqual({ kind: 'after', ms: 30_000 });
    expect(harness.readyMessage).toBe('waiting for other sources to be fetched from git.example');
    harness.fetchesAreFull = false;
    await harness.run();
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
    harness.fetchesAreFull = true;
    await harness.clock.advance(3_600_000);
    await harness.run();
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
    harness.fetchesAreFull = false;
    await harness.clock.advance(30_000);
    await harness.run();
    expect(harness.fetcher.fetched).toHaveLength(2);
    harness.fetcher.content = new SourceError('fetching timed out after 60 s', 'retry');
    await harness.clock.advance(300_000);
    await harness.run();
    harness.fetchesAreFull = true;
    await harness.clock.advance(30_000);
    expect(await harness.run()).toEqual({ kind: 'after', ms: 30_000 });
    expect(harness.readyMessage).toContain('timed out after 60 s');
  });

  it('that needs a subprocess waits for a render slot without occupying a worker', async () => {
    harness.renderer.chart = () => [configMap('a')];
    harness.releaseOf({ source: { git: { url: 'https://git.example/web' } } });
    harness.rendersAreFull = true;
    expect(await harness.run()).toEqual({ kind: 'after', ms: 30_000 });
    expect(harness.readyMessage).toBe('waiting for other Releases to be rendered');
    expect(harness.renderer.renders).toBe(0);
    expect(harness.fetcher.held).toBe(0);
    harness.rendersAreFull = false;
    await harness.run();
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
    expect(harness.renderer.renders).toBe(1);
    expect(harness.fetcher.held).toBe(0);
  });

  it('that changes while waiting for a render slot is applied in its newer version', async () => {
    harness.renderer.chart = () => [configMap('a')];
    harness.releaseOf({ source: { git: { url: 'https://git.example/web' } } });
    harness.rendersAreFull = true;
    await harness.run();
    harness.fetcher.content = { digest: 'sha256:1', revision: 'main@sha1:1' };
    harness.rendersAreFull = false;
    await harness.run();
    expect(harness.status.lastApplied?.revision).toBe('main@sha1:1');
    expect(harness.renderer.renders).toBe(1);
  });

  it('that is small is rendered without waiting for a slot', async () => {
    harness.rendersAreFull = true;
    harness.releaseOf({ source: { inline: { manifests: JSON.stringify(configMap('a')) } } });
    await harness.run();
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
    harness.releaseOf({ source: { inline: { manifests: JSON.stringify(configMap('b', { a: 'x'.repeat(20_000) })) } } });
    await harness.run();
    expect(harness.renderer.renders).toBe(1);
    harness.rendersAreFull = false;
    await harness.clock.advance(30_000);
    await harness.run();
    expect(harness.renderer.renders).toBe(2);
  });

  it('that is a small directory is rendered without waiting for a slot', async () => {
    harness.rendersAreFull = true;
    harness.renderer.isSmall = async () => true;
    harness.renderer.chart = () => [configMap('a')];
    harness.releaseOf({ source: { git: { url: 'https://git.example/web' } } });
    await harness.run();
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
  });

  it('that changes during its fetch is fetched again', async () => {
    const { fetch } = harness.fetcher;
    harness.fetcher.fetch = async (...call) => {
      harness.fetcher.fetch = fetch;
      const artifact = await fetch(...call);
      harness.fetcher.content = { digest: 'sha256:1', revision: 'main@sha1:1' };
      await harness.clock.advance(300_000);
      return artifact;
    };
    harness.renderer.chart = () => [configMap('a')];
    harness.releaseOf({ source: { git: { url: 'https://git.example/web' } } });
    await harness.run();
    expect(harness.status.lastApplied?.revision).toBe('main@sha1:1');
  });

  it('is no longer polled once its Secret is deleted', async () => {
    harness.create({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'login', namespace: 'shop' } });
    harness.releaseOf({ source: { git: { url: 'https://git.example/web', secretRef: { name: 'login' } } } });
    await harness.run();
    harness.remove('v1', 'Secret', 'login');
    harness.sourceChanged();
    await harness.run();
    await harness.clock.advance(600_000);
    expect(harness.fetcher.polled).toHaveLength(1);
  });

  it('that hangs is aborted when the Release is deleted', async () => {
    harness.releaseOf({ source: { git: { url: 'https://git.example/web' } } });
    const fetchStarted = Promise.withResolvers<void>();
    harness.fetcher.fetch = (_source, _credentials, signal) => {
      fetchStarted.resolve();
      return new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
    };
    const reconciled = harness.run();
    await fetchStarted.promise;
    harness.deleteRelease();
    harness.releaseChanged();
    expect(await reconciled).toEqual({ kind: 'done' });
    await harness.run();
    expect(harness.stored).toBeUndefined();
  });

  it('with a terminal error stalls until it changes, and applied objects remain', async () => {
    harness.releaseOf({ source: { git: { url: 'https://git.example/web' } } });
    harness.renderer.chart = () => [configMap('a')];
    await harness.run();
    harness.fetcher.content = new SourceError('no such tag; name one', 'terminal');
    await harness.clock.advance(300_000);
    await harness.run();
    expect(harness.conditions).toEqual(['Ready=False SourceFailed', 'Stalled=True SourceFailed']);
    harness.fetcher.content = { digest: 'sha256:0', revision: 'main@sha1:0' };
    await harness.clock.advance(300_000);
    await harness.run();
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
  });

  it('with a large render is applied in a separate reconcile', async () => {
    harness.renderer.chart = () => [1, 2, 3].map((one) => configMap(`a${one}`, { text: 'x'.repeat(500_000) }));
    harness.releaseOf({ source: { git: { url: 'https://git.example/web' } } });
    expect(await harness.reconcile()).toEqual({ kind: 'after', ms: 0 });
    expect(harness.transcript).toEqual([]);
    await harness.run();
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
    expect(harness.renderer.renders).toBe(1);
  });

  it.each([
    ['an object', []],
    ['an object apart from hooks', [job('check', { hook: 'preSync' })]],
  ])('without %s prunes nothing', async (_, objects) => {
    harness.release([configMap('a')]);
    await harness.run();
    harness.release(objects);
    await harness.run();
    expect(harness.conditions[0]).toBe('Ready=False RenderFailed');
    expect(harness.find('v1', 'ConfigMap', 'a')).toBeDefined();
    harness.release([], { syncPolicy: { allowEmpty: true } });
    await harness.run();
    expect(harness.find('v1', 'ConfigMap', 'a')).toBeUndefined();
  });

  it('with a kind that is not served fails to render', async () => {
    harness.release([{ apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name: 'w' } }]);
    await harness.run();
    expect(harness.conditions[0]).toBe('Ready=False RenderFailed');
    expect(harness.readyMessage).toContain('serves no Widget of example.com/v1');
  });

  it('of a chart is rendered again only if its value files or dependencies change, and holds no files', async () => {
    const { fetcher, renderer } = harness;
    renderer.chart = () => [configMap('a')];
    harness.releaseOf({ source: { helm: { chart: 'web', repo: { url: 'https://charts.example' } } } });
    const rendersAfter = async (inputs: typeof fetcher.chartInputs) => {
      fetcher.chartInputs = inputs;
      await harness.run();
      harness.sourceChanged();
      expect(fetcher.held).toBe(0);
      return renderer.renders;
    };
    const valueFiles = [{ name: 'a.yaml', text: 'a: 1' }];
    expect(await rendersAfter({ valuesRevision: '1' })).toBe(1);
    expect(await rendersAfter({ valuesRevision: '2' })).toBe(1);
    expect(await rendersAfter({ valueFiles })).toBe(2);
    expect(await rendersAfter({ valueFiles, digests: ['a'] })).toBe(3);
    await rendersAfter(new SourceError('dependency db is gone', 'retry'));
    expect(harness.readyMessage).toBe('dependency db is gone');
  });

  it('of a chart merges valuesFrom and values, and reads Secrets without showing them', async () => {
    const secret = { password: 'correct-horse' };
    harness.create({
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'values', namespace: 'shop' },
      data: { 'values.yaml': Buffer.from(JSON.stringify({ db: secret, replicas: 1 })).toString('base64') },
    });
    let seen: unknown;
    harness.renderer.chart = (request) => {
      seen = request.kind === 'chart' ? request.values : undefined;
      return [configMap('a')];
    };
    const helm = {
      chart: 'web',
      repo: { url: 'https://charts.example' },
      values: { replicas: 2 },
      valuesFrom: [
        { kind: 'Secret', name: 'values' },
        { kind: 'ConfigMap', name: 'none', optional: true },
      ],
    };
    harness.releaseOf({ source: { helm } });
    await harness.run();
    expect(seen).toEqual({ db: secret, replicas: 2 });
    expect(JSON.stringify([harness.status, harness.events])).not.toContain('correct-horse');
  });
});
