import { describe, expect, it } from 'vitest';
import { NAMESPACES, SECRETS } from '../core/object/resource-types.ts';
import { ApiError, TransportError } from '../ports/errors.ts';
import type { DirectCall } from '../sandbox/direct-cluster.fixture.ts';
import { testCluster } from '../sandbox/test-cluster.fixture.ts';
import { CONFIG_MAPS, configMap } from '../testing/builders.ts';
import { FakeClock, settled } from '../testing/fake-clock.ts';
import { History, running, versionsOf } from './history.fixture.ts';
import { Informer, type InformerOptions } from './informer.ts';
import { keyOf, metadataOf } from './object-key.ts';

const ALL = { type: CONFIG_MAPS, namespace: '' };
const HERE = { type: CONFIG_MAPS, namespace: 'default' };
const named = (name: string) => ({ ...HERE, name });

class Harness {
  readonly clock = new FakeClock();
  readonly cluster = testCluster({ clock: this.clock });
  readonly errors: string[] = [];
  /** Verbs of the list and watch requests so far. */
  readonly calls: string[] = [];
  readonly history = new History();
  readonly informer: Informer;
  readonly stop: () => Promise<void>;

  constructor(options: Partial<InformerOptions> = {}, prepare: (harness: Harness) => void = () => {}) {
    this.cluster.fault = (call) => this.fault(call);
    this.informer = new Informer({
      cluster: this.cluster,
      clock: this.clock,
      path: ALL,
      onError: (error) => this.errors.push(error.message),
      ...options,
    });
    this.informer.addHandler(this.history);
    prepare(this);
    this.stop = running(this.informer).stop;
  }

  refuse: (call: DirectCall) => Error | undefined = () => undefined;

  fault(call: DirectCall): void {
    if (call.verb === 'list' || call.verb === 'watch') this.calls.push(call.verb);
    const error = this.refuse(call);
    if (error) throw error;
  }

  create(name: string, metadata = {}): Promise<unknown> {
    return this.cluster.create(HERE, configMap(name, {}, metadata));
  }

  async expectInSync(): Promise<void> {
    const { items } = await this.cluster.list(ALL);
    expect(versionsOf(this.informer.store.list())).toEqual(versionsOf(items));
    expect(this.history.versions()).toEqual(versionsOf(items));
    expect(this.history.violations).toEqual([]);
  }

  async expectCleanStop(): Promise<void> {
    await this.stop();
    await settled();
    expect([this.cluster.openWatches, this.clock.sleeping]).toEqual([0, 0]);
  }
}

describe('an informer', () => {
  it('uses one stream for the initial list and the watch', async () => {
    const harness = new Harness({}, ({ cluster }) => {
      void cluster.create(HERE, configMap('a'));
    });
    await settled();
    expect(harness.informer.hasSynced).toBe(true);
    await harness.create('b');
    await harness.cluster.update(named('a'), configMap('a', { x: '1' }));
    await harness.cluster.delete(named('b'));
    await settled();
    expect(harness.history.lines).toEqual([
      'default/a added initially',
      'default/b added',
      'default/a updated',
      'default/b deleted',
    ]);
    expect(harness.calls).toEqual(['watch']);
    await harness.expectInSync();
    await harness.expectCleanStop();
  });

  it.each([400, 403, 422])('lists in pages when the stream is refused with %i', async (code) => {
    const harness = new Harness({}, (self) => {
      let first = true;
      self.refuse = ({ verb }) => {
        const refused = verb === 'watch' && first;
        first = false;
        return refused ? new ApiError('no sendInitialEvents', code, 'Invalid') : undefined;
      };
    });
    for (let i = 0; i < 3; i++) await harness.create(`c${i}`);
    await settled();
    expect(harness.calls).toEqual(['watch', 'list', 'watch']);
    expect(harness.errors).toEqual([]);
    await harness.expectInSync();
  });

  it('falls back to LIST if the server ignores sendInitialEvents', async () => {
    const harness = new Harness({}, ({ cluster }) => {
      cluster.watchFaults.streamingLists = false;
    });
    await harness.create('a');
    expect(await harness.clock.advanceUntil(() => harness.informer.hasSynced, 11_000)).toBe(true);
    expect(harness.calls).toEqual(['watch', 'list', 'watch']);
    await harness.expectInSync();
  });

  it('falls back to LIST even if that server keeps sending events', async () => {
    const harness = new Harness({}, ({ cluster }) => {
      cluster.watchFaults.streamingLists = false;
    });
    for (let i = 0; i < 61; i++) {
      await harness.create(`c${i}`);
      await harness.clock.advance(1000);
    }
    expect(harness.informer.hasSynced).toBe(true);
    await harness.expectInSync();
  });

  it('lists 1,200 objects in pages, and without paging if the continue token expires', async () => {
    const harness = new Harness({}, (self) => {
      self.cluster.watchFaults.streamingLists = false;
      let pages = 0;
      self.refuse = ({ verb }) =>
        verb === 'list' && ++pages === 3 ? new ApiError('the continue token is too old', 410, 'Expired') : undefined;
    });
    for (let i = 0; i < 1200; i++) await harness.create(`c${i}`);
    await harness.clock.advanceUntil(() => harness.informer.hasSynced, 80_000);
    expect(harness.calls).toEqual(['watch', 'list', 'list', 'list', 'list', 'watch']);
    expect(harness.informer.store.size).toBe(1200);
    await harness.expectInSync();
  });

  it('yields while it caches a long list, and can be stopped meanwhile', async () => {
    const harness = new Harness({}, (self) => {
      self.refuse = ({ verb }) =>
        verb === 'watch' && self.calls.length === 1 ? new TransportError('unreachable', 'no route') : undefined;
    });
    for (let i = 0; i < 1200; i++) await harness.create(`c${i}`);
    await harness.clock.advanceUntil(() => harness.informer.store.size > 0, 10_000);
    const seen = [harness.informer.store.size, harness.informer.hasSynced];
    await harness.expectCleanStop();
    expect(seen).toEqual([500, false]);
    expect(harness.informer.store.size).toBe(500);
    expect(harness.history.violations).toEqual([]);
  });

  it('watches each of several namespaces, and syncs although one is forbidden', async () => {
    const harness = new Harness({ namespaces: ['default', 'shop', 'closed'] }, (self) => {
      self.refuse = ({ namespace }) =>
        namespace === 'closed' ? new ApiError('forbidden', 403, 'Forbidden') : undefined;
    });
    for (const name of ['shop', 'other']) {
      await harness.cluster.create(
        { type: NAMESPACES, namespace: '' },
        { apiVersion: 'v1', kind: 'Namespace', metadata: { name } },
      );
    }
    for (const namespace of ['default', 'shop', 'other']) {
      await harness.cluster.create({ type: CONFIG_MAPS, namespace }, configMap('a', {}, { namespace }));
    }
    await harness.clock.advance(5000);
    const { informer } = harness;
    expect(informer.hasSynced).toBe(true);
    expect(['default', 'shop', 'other', 'closed'].map((one) => informer.covers(one))).toEqual([
      true,
      true,
      false,
      false,
    ]);
    // A namespace that is listed later leaves the objects of the others in the cache.
    harness.refuse = () => undefined;
    await harness.clock.advanceUntil(() => informer.covers('closed'), 120_000);
    expect(informer.store.list().map(keyOf).sort()).toEqual(['default/a', 'shop/a']);
    await harness.stop();
  });

  it('resumes a closed watch without relisting', async () => {
    const harness = new Harness();
    await harness.create('a');
    await harness.clock.advance(5000);
    harness.cluster.cut();
    await harness.create('b');
    await settled();
    harness.cluster.cut(new TransportError('unreachable', 'reset'));
    await harness.create('c');
    await harness.clock.advance(2000);
    expect(harness.calls).toEqual(['watch', 'watch', 'watch']);
    expect(harness.errors).toEqual(['reset']);
    expect(harness.informer.problem).toBeUndefined();
    await harness.expectInSync();
  });

  it('clears its error once a watch stays open, even without events', async () => {
    const harness = new Harness();
    await harness.clock.advance(5000);
    harness.cluster.cut(new TransportError('unreachable', 'reset'));
    await settled();
    expect(harness.informer.problem).toMatchObject({ fault: 'unreachable' });
    await harness.clock.advance(3000);
    expect(harness.calls).toEqual(['watch', 'watch']);
    expect(harness.informer.problem).toBeUndefined();
  });

  it('resumes from a bookmark after a compaction', async () => {
    const harness = new Harness();
    await harness.clock.advance(1000);
    await harness.cluster.create({ type: SECRETS, namespace: 'default' }, { metadata: { name: 'x' } });
    await harness.clock.advance(60_000);
    harness.cluster.compact();
    harness.cluster.cut();
    await settled();
    expect(harness.errors).toEqual([]);
    expect(harness.calls).toEqual(['watch', 'watch']);
  });

  it('relists after 410 and reports missed deletions with finalStateUnknown', async () => {
    const harness = new Harness();
    for (const name of ['a', 'b', 'c']) await harness.create(name);
    await settled();
    void harness.cluster.restart(100);
    await harness.clock.advance(100);
    await harness.cluster.delete(named('a'));
    await harness.cluster.update(named('b'), configMap('b', { x: '1' }));
    await harness.create('d');
    harness.cluster.compact();
    harness.history.lines.length = 0;
    await harness.clock.advance(10_000);
    expect(harness.history.lines).toEqual([
      'default/a deleted, final state unknown',
      'default/b updated',
      'default/d added',
    ]);
    await harness.expectInSync();
  });

  it('replaces a silent watch', async () => {
    const harness = new Harness();
    await harness.create('a');
    await settled();
    harness.cluster.silenceWatches();
    await harness.create('b');
    await harness.clock.advance(149_000);
    expect(harness.informer.store.size).toBe(1);
    await harness.clock.advance(1_000);
    expect(harness.calls).toEqual(['watch', 'watch']);
    await harness.expectInSync();
    await harness.expectCleanStop();
  });

  it('catches up within 5 s after a long outage', async () => {
    const harness = new Harness();
    await harness.create('a');
    await settled();
    void harness.cluster.restart(600_000);
    await harness.clock.advance(600_000);
    expect(harness.informer.problem).toMatchObject({ fault: 'unreachable' });
    expect(harness.informer.store.size).toBe(1);
    await harness.create('b');
    expect(await harness.clock.advanceUntil(() => harness.informer.store.size === 2, 5000)).toBe(true);
  });

  it('respects Retry-After', async () => {
    const harness = new Harness({}, (self) => {
      self.refuse = () =>
        self.calls.length === 1 ? new ApiError('slow down', 429, 'TooManyRequests', { retryAfter: 40 }) : undefined;
    });
    await harness.clock.advance(39_999);
    expect(harness.calls).toHaveLength(1);
    await harness.clock.advance(1);
    expect(harness.informer.hasSynced).toBe(true);
  });

  it('keeps retrying while it is forbidden, and reports the error', async () => {
    let forbidden = true;
    const harness = new Harness({}, (self) => {
      self.refuse = () => (forbidden ? new ApiError('configmaps is forbidden', 403, 'Forbidden') : undefined);
    });
    await harness.clock.advance(120_000);
    expect(harness.informer.hasSynced).toBe(false);
    expect(harness.informer.problem).toMatchObject({ code: 403 });
    expect(harness.calls.length).toBeLessThan(20);
    forbidden = false;
    expect(await harness.clock.advanceUntil(() => harness.informer.hasSynced, 30_000)).toBe(true);
    expect(harness.informer.problem).toBeUndefined();
  });

  it('relists after the server is restored from a backup', async () => {
    const harness = new Harness();
    await settled();
    const ahead = new ApiError('too large', 504, 'Timeout', {
      causes: [{ reason: 'ResourceVersionTooLarge', message: '', field: '' }],
    });
    harness.refuse = () => (harness.calls.length === 2 ? ahead : undefined);
    await harness.clock.advance(5000);
    harness.cluster.cut();
    await harness.clock.advance(5000);
    await harness.create('a');
    await settled();
    expect(harness.calls).toEqual(['watch', 'watch', 'watch']);
    await harness.expectInSync();
  });

  it('backs off if the server closes every watch immediately', async () => {
    const harness = new Harness();
    await settled();
    harness.refuse = () => {
      void Promise.resolve().then(() => harness.cluster.cut());
      return undefined;
    };
    harness.cluster.cut();
    await harness.clock.advance(60_000);
    expect(harness.calls.length).toBeLessThan(12);
  });
});

describe('the cache of an informer', () => {
  it('holds transformed objects without managed fields', async () => {
    const harness = new Harness({
      transform: (object) => ({ ...object, data: {} }),
      indexes: { label: (object) => Object.keys((metadataOf(object)['labels'] as object | undefined) ?? {}) },
    });
    await harness.cluster.create(HERE, configMap('a', { big: 'x' }, { managedFields: [{}], labels: { app: 'web' } }));
    await settled();
    const [object] = harness.informer.store.indexed('label', 'app');
    expect(object).toMatchObject({ metadata: { name: 'a' }, data: {} });
    expect(object?.['metadata']).not.toHaveProperty('managedFields');
  });

  it('holds the untransformed object if the transform throws', async () => {
    const harness = new Harness({
      transform: () => {
        throw new Error('bad transform');
      },
    });
    await harness.create('a');
    await settled();
    expect(harness.errors).toContain('bad transform');
    await harness.expectInSync();
  });

  it('holds only objects that match the selector', async () => {
    const harness = new Harness({ labelSelector: 'app' });
    await harness.create('a', { labels: { app: 'web' } });
    await harness.create('b');
    await harness.cluster.update(named('a'), configMap('a'));
    await settled();
    expect(harness.history.lines).toEqual(['default/a added', 'default/a deleted']);
  });
});

describe('a handler', () => {
  it('added late receives existing objects, then changes until it is removed', async () => {
    const harness = new Harness();
    await harness.create('a');
    await settled();
    const late = new History();
    const leave = harness.informer.addHandler(late);
    await harness.create('b');
    await settled();
    leave();
    await harness.create('c');
    await settled();
    expect(late.lines).toEqual(['default/a added initially', 'default/b added']);
  });

  it('that throws does not affect other handlers', async () => {
    const harness = new Harness();
    harness.informer.addHandler({
      added: () => {
        throw new Error('bad handler');
      },
    });
    const second = new History();
    harness.informer.addHandler(second);
    await harness.create('a');
    await settled();
    expect(second.lines).toEqual(['default/a added']);
    expect(harness.errors).toEqual(['bad handler']);
  });
});

describe('cache sync', () => {
  it('is awaited until the first list completes or the signal aborts', async () => {
    const harness = new Harness({}, (self) => {
      self.cluster.down = true;
    });
    const stop = new AbortController();
    const given = harness.informer.synced(stop.signal);
    const patient = harness.informer.synced(new AbortController().signal);
    stop.abort();
    expect(await given).toBe(false);
    harness.cluster.down = false;
    await harness.clock.advance(5000);
    expect(await patient).toBe(true);
  });

  it('cannot be restarted on a stopped informer', async () => {
    const harness = new Harness();
    await harness.expectCleanStop();
    await expect(harness.informer.run(new AbortController().signal)).rejects.toThrow('already started');
  });
});
