import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ApiError } from '../../ports/errors.ts';
import { configMap, deployment, job, ReleaseHarness } from './release-harness.fixture.ts';

let harness: ReleaseHarness;
beforeEach(() => {
  harness = new ReleaseHarness();
});
afterEach(() => {
  expect(harness.violations).toEqual([]);
});

const HEALTH = { healthAssessment: { globalRuleSetSelector: {} } };

describe('a Release without health assessment', () => {
  it('applies all waves without waiting and becomes ready', async () => {
    harness.release([
      configMap('b', {}, { 'sync-wave': '2' }),
      configMap('a'),
      deployment('c', {}, { 'sync-wave': '1' }),
    ]);
    await harness.run();
    expect(harness.transcript).toEqual(['apply configmaps a', 'apply deployments c', 'apply configmaps b']);
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
    expect(harness.status).toMatchObject({
      observedGeneration: 1,
      lastAttempted: { attempt: 1, total: 3, phase: 'Done', outcome: 'Succeeded', revision: 'inline@1' },
      history: [{ outcome: 'Succeeded' }],
    });
    expect(harness.status.lastHealthy).toBeUndefined();
    expect(harness.status.lastApplied?.renderRef).toBe(harness.status.lastAttempted?.renderRef);
  });

  it('writes nothing when nothing has changed, even after a restart', async () => {
    harness.release([configMap('a')]);
    await harness.run();
    const before = harness.api.store.revision;
    await harness.run();
    harness.restart();
    await harness.run();
    await harness.clock.advance(300_000);
    await harness.run();
    expect(harness.api.store.revision).toBe(before);
  });

  it('only updates observedGeneration when a new generation has the same render', async () => {
    harness.release([configMap('a')]);
    await harness.run();
    harness.release([configMap('a')], { syncPolicy: { interval: '1m' } });
    harness.transcript = [];
    await harness.run();
    expect(harness.transcript).toEqual([]);
    expect(harness.status).toMatchObject({ observedGeneration: 2, lastAttempted: { attempt: 1 } });
  });
});

describe('the inventory', () => {
  it('lists all waves before the first apply, with renderRef only on applied entries', async () => {
    harness.release([configMap('a'), configMap('b', {}, { 'sync-wave': '1' })], HEALTH);
    await harness.run();
    expect(harness.transcript).toEqual(['apply configmaps a']);
    const renderRef = harness.status.lastAttempted?.renderRef;
    expect(harness.entries).toMatchObject([
      { name: 'a', wave: 0, renderRef },
      { name: 'b', wave: 1 },
    ]);
    expect(harness.entry('b')?.renderRef).toBeUndefined();
    expect(harness.entry('a')?.uid).toBe(harness.find('v1', 'ConfigMap', 'a')?.metadata.uid);
    const pages = harness.writes.findIndex(
      ({ verb, resource }) => verb === 'create' && resource === 'releaseinventories',
    );
    const applied = harness.writes.findIndex(({ resource }) => resource === 'configmaps');
    expect(pages).toBeLessThan(applied);
  });

  it('is recreated with its entries when it is deleted', async () => {
    harness.release([configMap('a')], HEALTH);
    await harness.settle();
    const before = harness.entries;
    harness.remove('convoy.kumodo.io/v1alpha1', 'ReleaseInventory', 'web');
    await harness.run();
    expect(harness.entries).toEqual(before);
    expect(harness.conditions).toContain('Ready=True Succeeded');
  });

  it('is rebuilt from labelled objects when lost, and prunes nothing until an attempt succeeds', async () => {
    let pruned = '';
    harness.release([configMap('a'), configMap('b')]);
    await harness.run();
    harness.change('convoy.kumodo.io/v1alpha1', 'ReleaseInventory', 'shop', 'web', (draft) => {
      draft.metadata.finalizers = [];
    });
    harness.remove('convoy.kumodo.io/v1alpha1', 'ReleaseInventory', 'web');
    await harness.run();
    expect(harness.entries.map(({ name }) => name)).toEqual(['a', 'b']);
    harness.cluster.around = ({ verb, name }) => {
      if (verb === 'delete' && name === 'b') pruned = harness.status.lastAttempted?.outcome ?? 'while it ran';
    };
    harness.release([configMap('a')]);
    await harness.run();
    expect([pruned, harness.find('v1', 'ConfigMap', 'b')]).toEqual(['Succeeded', undefined]);
  });
});

describe('an inventory that has lost entries', () => {
  const lose = (name: string): void => {
    harness.change('convoy.kumodo.io/v1alpha1', 'ReleaseInventory', 'shop', name, (draft) => {
      draft.metadata.finalizers = [];
    });
    harness.remove('convoy.kumodo.io/v1alpha1', 'ReleaseInventory', name);
  };

  it('recovers from a total loss, including health, without a new attempt', async () => {
    harness.release([configMap('a'), configMap('b'), job('pre', { hook: 'preSync' })], HEALTH);
    await harness.settle();
    const { attempt, renderRef } = harness.status.lastAttempted ?? {};
    lose('web');
    await harness.settle();
    expect(harness.entries.filter(({ hook }) => hook === undefined)).toMatchObject([
      { name: 'a', renderRef, assessedRenderRef: renderRef },
      { name: 'b', renderRef, assessedRenderRef: renderRef },
    ]);
    expect(harness.status.lastAttempted?.attempt).toBe(attempt);
  });

  it('restores the entries of a lost page from the render', async () => {
    const many = Array.from({ length: 101 }, (_, index) => configMap(`c${index}`));
    harness.release(many, HEALTH);
    await harness.settle();
    const [, second] = harness.pages.map(({ metadata }) => metadata.name);
    lose(second ?? '');
    await harness.settle();
    const { renderRef } = harness.status.lastAttempted ?? {};
    expect(harness.entries.filter((entry) => entry.assessedRenderRef === renderRef)).toHaveLength(101);
  });
});

describe('a wave', () => {
  const waves = [configMap('a'), configMap('b', {}, { 'sync-wave': '1' }), configMap('c', {}, { 'sync-wave': '2' })];

  it('waits until the previous wave is healthy for this render', async () => {
    harness.release(waves, HEALTH);
    await harness.run();
    expect(harness.transcript).toEqual(['apply configmaps a']);
    expect(harness.conditions).toEqual(['Ready=Unknown Progressing', 'Reconciling=True Progressing']);
    expect(harness.readyMessage).toBe('applying inline@1');
    await harness.clock.advance(2_000);
    await harness.run();
    expect(harness.readyMessage).toBe('waiting for wave 0 to become healthy');
    harness.observe('Progressing');
    await harness.run();
    expect(harness.transcript).toHaveLength(1);
    harness.observe();
    await harness.run();
    expect(harness.transcript).toEqual(['apply configmaps a', 'apply configmaps b']);
    await harness.settle();
    expect(harness.transcript).toEqual(['apply configmaps a', 'apply configmaps b', 'apply configmaps c']);
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
    expect(harness.status.lastHealthy?.renderRef).toBe(harness.status.lastAttempted?.renderRef);
    expect(harness.status.history?.[0]?.healthyAt).toBeDefined();
  });

  it('ignores the health of the previous render', async () => {
    harness.release(waves, HEALTH);
    await harness.settle();
    harness.release([configMap('a', { x: '1' }), ...waves.slice(1)], HEALTH);
    harness.transcript = [];
    await harness.run();
    expect(harness.transcript).toEqual(['apply configmaps a']);
    expect(harness.entry('b')?.state).toBe('Healthy');
  });

  it('ignores the health from an earlier apply of the same render', async () => {
    const second = [configMap('a', { x: '1' }), ...waves.slice(1)];
    harness.release(waves, HEALTH);
    await harness.settle();
    harness.release(second, HEALTH);
    await harness.run();
    // The first render is desired again before the second has been assessed.
    harness.release(waves, HEALTH);
    harness.transcript = [];
    await harness.run();
    expect(harness.transcript).toEqual(['apply configmaps a']);
    expect(harness.entry('a')).toMatchObject({ renderRef: harness.status.lastAttempted?.renderRef, state: 'Healthy' });
    expect(harness.entry('a')?.assessedRenderRef).toBeUndefined();
    await harness.settle();
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
  });

  it('ignores the old health of an object whose drift the apply corrects', async () => {
    harness.release([configMap('a', { x: '1' }), ...waves.slice(1)], HEALTH);
    await harness.settle();
    harness.change('v1', 'ConfigMap', 'shop', 'a', (draft) => {
      draft['data'] = { x: 'by hand' };
    });
    harness.remove('v1', 'ConfigMap', 'b');
    harness.request('Manual');
    harness.transcript = [];
    await harness.run();
    // The apply doesn't change c, so its assessment remains valid.
    expect(harness.transcript).toEqual(['apply configmaps a']);
    harness.observe();
    await harness.run();
    expect(harness.transcript).toEqual(['apply configmaps a', 'apply configmaps b']);
    harness.observe();
    await harness.run();
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
  });

  it('does not wait for an object with ignore-health', async () => {
    harness.release([configMap('a', {}, { 'ignore-health': 'true' }), ...waves.slice(1)], HEALTH);
    await harness.run();
    expect(harness.transcript).toEqual(['apply configmaps a', 'apply configmaps b']);
  });

  it('fails immediately when a rule reports Failed', async () => {
    harness.release(waves, HEALTH);
    await harness.run();
    harness.observe('Progressing', { a: { reason: 'Failed', message: 'bad image' } });
    await harness.run();
    expect(harness.conditions).toEqual(['Ready=False WaveDegraded']);
    expect(harness.readyMessage).toBe('wave 0: ConfigMap shop/a: bad image');
    expect(harness.status.lastAttempted).toMatchObject({ outcome: 'WaveDegraded', failures: 1 });
    expect(harness.events.at(-1)).toBe('Warning WaveDegraded: wave 0: ConfigMap shop/a: bad image');
  });

  it('gets its full deadline from the apply if it was already Degraded', async () => {
    harness.release(waves, { healthAssessment: { deadline: '1m' } });
    await harness.run();
    harness.observe('Degraded', { a: { state: 'Degraded', reason: 'DeadlineExceeded' } });
    await harness.clock.advance(10_000);
    const result = await harness.run();
    expect(harness.conditions[0]).toBe('Ready=Unknown Progressing');
    expect(result).toMatchObject({ kind: 'after', ms: 50_000 });
    await harness.clock.advance(50_000);
    await harness.run();
    expect(harness.conditions).toEqual(['Ready=False WaveDegraded']);
  });

  it('fails the attempt if it is not healthy within the timeout', async () => {
    harness.release(waves, { ...HEALTH, syncPolicy: { timeout: '2m' } });
    await harness.run();
    harness.observe('Progressing', { a: { message: 'still starting' } });
    await harness.clock.advance(120_000);
    await harness.run();
    expect(harness.conditions).toEqual(['Ready=False WaveTimedOut']);
    expect(harness.readyMessage).toBe('wave 0 did not become healthy within 2m: ConfigMap shop/a: still starting');
  });
});

describe('a large render', () => {
  it('is not loaded after a restart until the Release has a slot', async () => {
    const text = 'x'.repeat(600_000);
    harness.release(
      [configMap('a', { text }), configMap('b', { text }), configMap('c', {}, { 'sync-wave': '1' })],
      HEALTH,
    );
    await harness.run();
    harness.restart();
    harness.states = [];
    expect(await harness.reconcile()).toEqual({ kind: 'after', ms: 0 });
    expect(harness.states).toEqual([]);
    await harness.settle();
    expect(harness.conditions).toContain('Ready=True Succeeded');
  });
});

describe('a new render', () => {
  it('supersedes a waiting attempt', async () => {
    harness.release([configMap('a'), configMap('b', {}, { 'sync-wave': '1' })], HEALTH);
    await harness.run();
    harness.release([configMap('a', { fixed: 'yes' }), configMap('b', {}, { 'sync-wave': '1' })], HEALTH);
    await harness.settle();
    expect(harness.transcript).toEqual(['apply configmaps a', 'apply configmaps a', 'apply configmaps b']);
    expect(harness.status.history?.map(({ outcome }) => outcome)).toEqual(['Succeeded', 'Superseded']);
  });

  it('interrupts a wave that is being applied', async () => {
    const objects = (data: Record<string, string>) => [configMap('a', data), configMap('b', data)];
    harness.release(objects({ version: '1' }), HEALTH);
    const { around } = harness.cluster;
    harness.cluster.around = (effect, moment) => {
      around?.(effect, moment);
      if (moment !== 'after' || harness.transcript.length !== 1) return;
      harness.cluster.around = around;
      harness.release(objects({ version: '2' }), HEALTH);
    };
    await harness.settle();
    expect(harness.transcript).toEqual(['apply configmaps a', 'apply configmaps a', 'apply configmaps b']);
    expect(harness.find('v1', 'ConfigMap', 'b')?.['data']).toEqual({ version: '2' });
    expect(harness.status.history?.map(({ outcome }) => outcome)).toEqual(['Succeeded', 'Superseded']);
  });

  it('waits for a running hook', async () => {
    harness.release([job('migrate', { hook: 'preSync' }), configMap('a')], HEALTH);
    await harness.run();
    harness.release([job('migrate', { hook: 'preSync' }), configMap('a', { x: '1' })], HEALTH);
    await harness.run();
    expect(harness.states.at(-1)).toBe('Waiting');
    expect(harness.readyMessage).toBe('the new render is waiting for hook Job shop/migrate to finish');
    expect(harness.transcript).toEqual(['create jobs migrate']);
    harness.observe();
    await harness.run();
    expect(harness.transcript).toEqual(['create jobs migrate', 'delete jobs migrate', 'create jobs migrate']);
  });
});

describe('a failed attempt', () => {
  const broken = [configMap('a', {}, { 'sync-wave': '0' })];

  it('is retried after retryInterval, doubling up to ten minutes', async () => {
    harness.release(broken, { ...HEALTH, syncPolicy: { retryInterval: '4m', interval: '1h' } });
    const waits: number[] = [];
    for (let failures = 0; failures < 3; failures += 1) {
      await harness.run();
      harness.observe('Progressing', { a: { reason: 'Failed' } });
      const result = await harness.run();
      waits.push(result.kind === 'after' ? result.ms : 0);
      await harness.clock.advance(result.kind === 'after' ? result.ms : 0);
      harness.observe('Progressing');
    }
    expect(waits).toEqual([240_000, 480_000, 600_000]);
    await harness.run();
    expect(harness.status.lastAttempted).toMatchObject({ attempt: 4, failures: 3 });
  });

  it('is retried immediately on request, even if remediation allows no retry', async () => {
    harness.release(broken, { ...HEALTH, remediation: {} });
    await harness.run();
    harness.observe('Progressing', { a: { reason: 'Failed' } });
    await harness.run();
    await harness.clock.advance(600_000);
    await harness.run();
    expect(harness.status.lastAttempted?.attempt).toBe(1);
    harness.observe('Progressing');
    harness.request('Retry');
    await harness.run();
    expect(harness.status.lastAttempted?.attempt).toBe(2);
  });

  it('resets its back-off with a new render', async () => {
    harness.release(broken, HEALTH);
    await harness.run();
    harness.observe('Progressing', { a: { reason: 'Failed' } });
    await harness.run();
    harness.release([configMap('a', { x: '1' })], HEALTH);
    await harness.run();
    expect(harness.status.lastAttempted).toMatchObject({ attempt: 1 });
    expect(harness.status.lastAttempted?.failures).toBeUndefined();
  });

  it('is retried immediately when the clock was set back', async () => {
    harness.release(broken, HEALTH);
    await harness.run();
    harness.observe('Progressing', { a: { reason: 'Failed' } });
    await harness.run();
    const status = { ...harness.status.lastAttempted, endedAt: '2030-01-01T00:00:00Z' };
    harness.api.change(
      harness.resource('convoy.kumodo.io/v1alpha1', 'Release'),
      { namespace: 'shop', name: 'web' },
      (draft) => ({ ...draft, status: { ...(draft['status'] as object), lastAttempted: status } }),
      { manager: 'test', subresource: 'status' },
    );
    harness.observe('Progressing');
    await harness.run();
    expect(harness.status.lastAttempted?.attempt).toBe(2);
  });
});

describe('a sync request', () => {
  it('in the annotation starts exactly one attempt', async () => {
    harness.release([configMap('a')]);
    await harness.run();
    harness.annotate({ 'convoy.kumodo.io/sync-requested': '2026-01-01T00:00:00Z Manual' });
    await harness.run();
    await harness.run();
    expect(harness.status).toMatchObject({
      lastAttempted: { attempt: 2, outcome: 'Succeeded' },
      lastSyncRequest: '2026-01-01T00:00:00Z Manual',
    });
  });

  it('to retry a successful attempt is only marked as handled', async () => {
    harness.release([configMap('a')]);
    await harness.run();
    harness.annotate({ 'convoy.kumodo.io/sync-requested': '2026-01-01T00:00:00Z Retry' });
    await harness.run();
    expect(harness.status.lastAttempted?.attempt).toBe(1);
    expect(harness.status.lastSyncRequest).toBe('2026-01-01T00:00:00Z Retry');
  });
});

describe('a suspended Release', () => {
  it('neither fetches nor applies, but still records lastHealthy', async () => {
    harness.release([configMap('a')], HEALTH);
    await harness.run();
    harness.release([configMap('a', { x: '1' })], { ...HEALTH, suspend: true });
    harness.observe();
    harness.transcript = [];
    await harness.run();
    expect(harness.transcript).toEqual([]);
    expect(harness.status.lastHealthy?.renderRef).toBe(harness.status.lastAttempted?.renderRef);
    harness.release([configMap('a', { x: '1' })], HEALTH);
    await harness.settle();
    expect(harness.transcript).toEqual(['apply configmaps a']);
  });
});

describe('dependsOn', () => {
  it('blocks the first attempt until the dependency is ready, and reports a cycle', async () => {
    harness.release([configMap('a')], { dependsOn: [{ name: 'db' }] });
    await harness.run();
    expect(harness.conditions).toEqual(['Ready=False DependencyNotReady']);
    expect(harness.readyMessage).toBe('waiting: Release shop/db does not exist');
    harness.release([configMap('d')], { dependsOn: [{ name: 'web' }] }, { name: 'db' });
    await harness.run();
    expect(harness.conditions).toEqual(['Ready=False DependencyNotReady', 'Stalled=True DependencyNotReady']);
    expect(harness.readyMessage).toContain('shop/web → shop/db → shop/web');
    harness.release([configMap('d')], {}, { name: 'db' });
    await harness.run('shop/db');
    await harness.run();
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
  });
});

describe('two replicas', () => {
  it('a replica stops writing when it loses ownership', async () => {
    harness.release([configMap('a'), configMap('b')]);
    harness.cluster.around = ((before) => (effect, moment) => {
      before(effect, moment);
      if (effect.resource === 'configmaps') harness.mayAct = false;
    })(harness.cluster.around);
    await harness.reconcile();
    expect(harness.transcript).toEqual(['apply configmaps a']);
  });

  it('a replica ignores a recreated Release that it does not own', async () => {
    harness.release([configMap('a')]);
    harness.foreign = harness.stored?.metadata.uid ?? '';
    // The Release is requeued until the cache shows its new owner.
    expect(await harness.reconcile()).toEqual({ kind: 'after', ms: 500 });
    expect(harness.writes).toEqual([]);
  });
});

describe('a cluster that returns errors', () => {
  function busy(code: number, reason: string, retryAfter?: number): void {
    const apply = harness.cluster.apply.bind(harness.cluster);
    harness.cluster.apply = (path, object, options) => {
      if (path.type.resource !== 'configmaps') return apply(path, object, options);
      throw new ApiError('failed calling webhook "check.example.com"', code, reason, { retryAfter });
    };
  }

  it('is retried after Retry-After', async () => {
    busy(429, 'TooManyRequests', 7);
    harness.release([configMap('a')]);
    expect(await harness.run()).toEqual({ kind: 'after', ms: 7000 });
  });

  it('is retried until the attempt times out with the last error', async () => {
    busy(500, 'InternalError');
    harness.release([configMap('a')]);
    await expect(harness.run()).rejects.toThrow('failed calling webhook');
    await harness.clock.advance(600_000);
    await harness.run();
    expect(harness.conditions).toEqual(['Ready=False ApplyFailed']);
    expect(harness.readyMessage).toBe(
      'wave 0 was not applied within 10m: v1 ConfigMap shop/a: failed calling webhook "check.example.com"',
    );
  });

  it('has a rejection unrelated to an object reported once and retried at retryInterval', async () => {
    const get = harness.cluster.get.bind(harness.cluster);
    harness.cluster.get = (path) => {
      if (path.type.resource !== 'configmaps') return get(path);
      throw new ApiError('name "../x" is not a valid path segment', 400, 'BadRequest');
    };
    harness.releaseOf({ source: { configMap: { name: '../x' } } });
    expect(await harness.run()).toEqual({ kind: 'after', ms: 30_000 });
    expect(harness.conditions).toEqual(['Ready=False ApplyFailed']);
    expect(harness.readyMessage).toBe('name "../x" is not a valid path segment');
    const before = harness.api.store.revision;
    await harness.clock.advance(30_000);
    await harness.run();
    expect(harness.api.store.revision).toBe(before);
  });
});
