import { describe, expect, it, vi } from 'vitest';
import { API_VERSION } from '../../core/api/index.ts';
import { MINUTE } from '../../core/object/time-units.ts';
import { ROLLBACK_TO } from '../../core/release/names.ts';
import { ApiError } from '../../ports/errors.ts';
import { FLEET, FleetHarness, GIT, listOf, releasePath, variable, WAVES } from './fleet-harness.fixture.ts';

const CHANGE = { template: { spec: { historyLimit: 5 } } };
const DEGRADED = { Healthy: { status: 'False', reason: 'Degraded', message: 'web crashes' } };
const rolledOut = async (waves: readonly unknown[] = WAVES) => (await FleetHarness.create({ waves })).settle();

describe('a Fleet without waves', () => {
  it('creates all Releases at once, lets them follow the branch, and makes no request at rest', async () => {
    const h = await FleetHarness.create();
    expect(await h.step()).toEqual(['create a', 'create b', 'create c']);
    expect(await h.release('b', 'spec', 'source')).toEqual({ git: GIT });
    for (const name of 'abc') await h.report(name);
    await h.step();
    expect(await h.ready()).toBe('Succeeded: 3 of 3 Releases ready');
    await h.syncCaches();
    const request = vi.fn();
    h.onWrite = request;
    h.cluster.read = request;
    await h.clock.advance(10 * MINUTE);
    await h.reconcile();
    expect([request.mock.calls, h.resolved]).toEqual([[], []]);
  });

  it('resumes after a crash at every write without repeating one', async () => {
    const h = await FleetHarness.create();
    h.onWrite = () => {
      throw new Error('killed');
    };
    for (const _ of ['a', 'b', 'c', 'status']) {
      await expect(h.step()).rejects.toThrow('killed');
      h.restart();
    }
    expect(await h.step()).toEqual([]);
    expect(await h.ready()).toMatch(/^Progressing: 0 of 3/);
  });

  it('reports a Release that the API server rejects, and creates the others', async () => {
    const generators = [
      {
        list: [
          { env: 'a', every: 'often' },
          { env: 'b', every: '1m' },
        ],
      },
    ];
    const h = await FleetHarness.create({
      generators,
      template: { spec: { syncPolicy: { interval: variable('every') } } },
    });
    expect(await h.step()).toEqual(['create b']);
    expect(await h.ready()).toMatch(/^ReleaseFailed: .*a: .*spec.syncPolicy.interval/);
    expect([h.events, h.requeue]).toEqual([['ReleaseCreated', 'ReleaseFailed'], 30_000]);
  });
});

describe('waves', () => {
  it.each(['template change', 'commit'])(
    'hold back a %s until the canary has been healthy at that version',
    async (what) => {
      const h = await rolledOut();
      if (what === 'commit') h.commit = 'b'.repeat(40);
      else await h.change(CHANGE);
      expect(await h.step(5 * MINUTE)).toEqual(['update a']);
      // The canary still reports the health of the previous version.
      h.restart();
      expect(await h.step(MINUTE)).toEqual([]);
      expect(await h.release('b', 'spec')).toMatchObject({
        historyLimit: 10,
        source: { git: { ref: { commit: 'a'.repeat(40) } } },
      });
      await h.report('a', DEGRADED);
      expect(await h.step(MINUTE)).toEqual([]);
      expect(await h.ready()).toBe('ReleaseFailed: 0 of 3 Releases ready; a in wave canary: web crashes');
      await h.report('a');
      expect([await h.step(9_000), h.requeue]).toEqual([[], 1_000]);
      expect(await h.step(1_000)).toEqual(['update b', 'update c']);
      expect(await h.release('b', 'spec')).toEqual(await h.release('a', 'spec'));
    },
  );

  it('start over for a commit that arrives during a rollout', async () => {
    const h = await rolledOut();
    h.commit = 'b'.repeat(40);
    await h.step(5 * MINUTE);
    await h.report('a');
    h.commit = 'c'.repeat(40);
    expect(await h.step(5 * MINUTE)).toEqual(['update a']);
  });

  it('respect maxParallel, also with a stale cache, and move past a skipped Release', async () => {
    const h = await rolledOut([{ name: 'all', selector: {}, maxParallel: 1 }]);
    await h.change(CHANGE);
    expect([await h.step(), await h.reconcile()]).toEqual([['update a'], []]);
    await h.report('a', DEGRADED);
    expect(await h.step(MINUTE)).toEqual([]);
    await h.edit('a', { metadata: { annotations: { 'convoy.kumodo.io/fleet-skip': 'true' } } });
    expect(await h.step()).toEqual(['update b']);
  });

  it('move past a skipped Release whose update is rejected', async () => {
    const h = await rolledOut([{ name: 'all', selector: {}, maxParallel: 1 }]);
    await h.edit('a', { metadata: { annotations: { 'convoy.kumodo.io/fleet-skip': 'true' } } });
    await h.change(CHANGE);
    vi.spyOn(h.cluster, 'update').mockRejectedValueOnce(new ApiError('denied by a policy', 403, 'Forbidden'));
    expect(await h.step()).toEqual(['update b']);
  });

  it('stop at a wave that selects nothing', async () => {
    const h = await FleetHarness.create({ waves: WAVES, ...listOf('b') });
    expect(await h.step()).toEqual([]);
    expect(await h.ready()).toMatch(/^WaveEmpty: wave canary selects no Release/);
  });

  it('require a health assessment', async () => {
    await expect(FleetHarness.create({ waves: WAVES, template: { spec: { healthAssessment: null } } })).rejects.toThrow(
      'waves wait for health',
    );
  });

  it('stop if the Fleet is suspended during a fetch', async () => {
    const h = await FleetHarness.create({ waves: WAVES });
    h.onResolve = () => h.change({ suspend: true }).then(() => h.syncCaches());
    expect([await h.step(), await h.step()]).toEqual([[], []]);
    expect(await h.ready()).toMatch(/^Suspended/);
  });
});

describe('the end of a soak', () => {
  async function soaking(): Promise<FleetHarness> {
    const h = await rolledOut();
    await h.change(CHANGE);
    await h.step();
    await h.report('a');
    await h.step();
    await h.syncCaches();
    return h;
  }

  it.each<[string, (h: FleetHarness) => Promise<unknown>]>([
    ['the canary has failed', (h) => h.report('a', DEGRADED)],
    ['the canary has another spec', (h) => h.edit('a', { spec: { historyLimit: 7 } })],
    ['the canary is deleted', (h) => h.cluster.delete(releasePath('a'))],
    ['the Fleet is suspended', (h) => h.change({ suspend: true })],
    ['the Fleet is deleted', (h) => h.cluster.delete(FLEET)],
  ])('opens no wave if the cache has missed that %s', async (_, change) => {
    const h = await soaking();
    await change(h);
    await h.clock.advance(MINUTE);
    expect([await h.reconcile(), h.requeue]).toEqual([[], 1000]);
  });

  it('waits for the observer after a restart', async () => {
    const h = await soaking();
    h.restart();
    expect([await h.step(MINUTE), h.requeue]).toEqual([[], 30_000]);
    expect(await h.step(30_000)).toEqual(['update b', 'update c']);
  });
});

describe('manual changes', () => {
  it('a suspended Release is left alone and holds back later waves, even if the cache lags', async () => {
    const h = await rolledOut();
    await h.change(CHANGE);
    await h.syncCaches();
    await h.edit('a', { spec: { suspend: true } });
    await h.report('a');
    expect([await h.reconcile(), await h.step(MINUTE)]).toEqual([[], []]);
    await h.edit('a', { spec: { suspend: false } });
    expect(await h.step()).toEqual(['update a']);
  });

  it('a rollback stays and holds back later waves', async () => {
    const h = await rolledOut();
    await h.edit('a', { metadata: { annotations: { [ROLLBACK_TO]: 'sha256:0' } } });
    await h.change(CHANGE);
    expect(await h.step()).toEqual(['update a']);
    await h.report('a', { Ready: { status: 'False', reason: 'RolledBack' } });
    expect(await h.step(MINUTE)).toEqual([]);
    expect(await h.release('a', 'metadata', 'annotations', ROLLBACK_TO)).toBe('sha256:0');
  });

  it('a canary that was edited back to the old version does not open the next wave', async () => {
    const h = await rolledOut();
    await h.change(CHANGE);
    await h.step();
    await h.edit('a', { spec: { historyLimit: 10 } });
    await h.report('a');
    expect(await h.step(MINUTE)).toEqual(['update a']);
  });

  it('labels of others stay, and those dropped from the template go', async () => {
    const h = await rolledOut([]);
    await h.edit('a', { metadata: { labels: { team: 'x' } } });
    await h.change({ template: { metadata: { labels: null } } });
    await h.step();
    expect(await h.release('a', 'metadata', 'labels')).toEqual({ team: 'x', 'convoy.kumodo.io/fleet': 'shop' });
  });

  it('an existing Release is taken over only once it has the label', async () => {
    const h = await FleetHarness.create({ waves: WAVES });
    await h.cluster.create(releasePath('a'), {
      apiVersion: API_VERSION,
      kind: 'Release',
      metadata: { name: 'a' },
      spec: { source: { git: GIT } },
    });
    expect(await h.step()).toEqual([]);
    expect(await h.ready()).toContain('already exists; to take it over, label it convoy.kumodo.io/fleet=shop');
    await h.edit('a', { metadata: { labels: { 'convoy.kumodo.io/fleet': 'shop' } } });
    await h.step();
    expect(await h.release('a', 'spec', 'source', 'git', 'ref')).toEqual({ commit: h.commit });
  });
});
