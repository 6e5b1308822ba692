import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { configMap, job, ReleaseHarness } from './release-harness.fixture.ts';

let harness: ReleaseHarness;
beforeEach(() => {
  harness = new ReleaseHarness();
});
afterEach(() => {
  expect(harness.violations).toEqual([]);
});

const HEALTH = { healthAssessment: { globalRuleSetSelector: {} } };
const ROLLBACK = 'convoy.kumodo.io/rollback-to';
const version = (v: string) =>
  harness.release([configMap('a', { v }), ...(v === '1' ? [configMap('only-1')] : [])], HEALTH);
const running = () => harness.find('v1', 'ConfigMap', 'a')?.['data'];
const renders = () => harness.renders.map(({ metadata }) => metadata.annotations?.['convoy.kumodo.io/render-ref']);

async function twoVersions(): Promise<{ first: string; second: string }> {
  version('1');
  await harness.settle();
  const first = harness.status.lastHealthy?.renderRef ?? '';
  version('2');
  await harness.run();
  harness.observe('Progressing', { a: { reason: 'Failed' } });
  await harness.run();
  return { first, second: harness.status.lastAttempted?.renderRef ?? '' };
}

describe('a rollback', () => {
  it('applies and holds the stored render, and reports Ready=False', async () => {
    const { first, second } = await twoVersions();
    const renderings = harness.renderer.renders;
    harness.annotate({ [ROLLBACK]: first });
    await harness.settle();
    expect(running()).toEqual({ v: '1' });
    expect(harness.renderer.renders).toBe(renderings);
    expect(harness.status).toMatchObject({
      held: { renderRef: first, from: second },
      lastAttempted: { renderRef: first, outcome: 'Succeeded' },
    });
    expect(harness.conditions).toEqual(['Ready=False RolledBack']);
    harness.restart();
    const before = harness.api.store.revision;
    await harness.run();
    expect(harness.api.store.revision).toBe(before);
  });

  it('records in its own history row when the render became healthy again', async () => {
    const { first } = await twoVersions();
    harness.annotate({ [ROLLBACK]: first });
    await harness.run();
    expect(harness.status.history?.map((row) => 'healthyAt' in row)).toEqual([false, false, true]);
    await harness.settle();
    expect(harness.status.history?.map((row) => 'healthyAt' in row)).toEqual([true, false, true]);
  });

  it('ends when the source produces a new render', async () => {
    const { first } = await twoVersions();
    harness.annotate({ [ROLLBACK]: first });
    await harness.settle();
    version('3');
    await harness.settle();
    expect(running()).toEqual({ v: '3' });
    expect(harness.stored?.metadata.annotations[ROLLBACK]).toBeUndefined();
    expect(harness.status.held).toBeUndefined();
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
  });

  it('retries a failed source, and ends when that produces a new render', async () => {
    const { first } = await twoVersions();
    harness.annotate({ [ROLLBACK]: first });
    await harness.settle();
    harness.releaseOf({ source: { configMap: { name: 'manifests' } }, ...HEALTH });
    expect(await harness.run()).toMatchObject({ kind: 'after', ms: 30_000 });
    expect(harness.conditions).toEqual(['Ready=False RolledBack']);
    harness.create({
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'manifests', namespace: 'shop' },
      data: { 'a.json': JSON.stringify(configMap('a', { v: '3' })) },
    });
    await harness.clock.advance(30_000);
    await harness.settle();
    expect(running()).toEqual({ v: '3' });
  });

  it('ends when a user removes the annotation, and the rolled-back render is attempted again', async () => {
    const { first, second } = await twoVersions();
    harness.annotate({ [ROLLBACK]: first });
    await harness.settle();
    harness.annotate({ [ROLLBACK]: undefined });
    await harness.settle();
    expect(harness.status.held).toBeUndefined();
    expect(harness.status.lastAttempted).toMatchObject({ renderRef: second, outcome: 'Succeeded' });
    expect(running()).toEqual({ v: '2' });
  });

  it('to a missing render stalls and lists the stored renders', async () => {
    const { first } = await twoVersions();
    harness.annotate({ [ROLLBACK]: 'sha256:none' });
    await harness.run();
    expect(harness.conditions).toContain('Stalled=True RenderFailed');
    expect(harness.readyMessage).toContain(first);
    expect(running()).toEqual({ v: '2' });
  });

  it('to the current render of the source only removes the annotation', async () => {
    version('1');
    await harness.settle();
    harness.annotate({ [ROLLBACK]: harness.status.lastHealthy?.renderRef });
    await harness.settle();
    expect(harness.stored?.metadata.annotations[ROLLBACK]).toBeUndefined();
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
  });

  it('runs only the hooks that are annotated for it', async () => {
    const hooks = [job('always', { hook: 'preSync', 'hook-on-rollback': 'true' }), job('forward', { hook: 'preSync' })];
    harness.release([...hooks, configMap('a', { v: '1' })], HEALTH);
    await harness.settle();
    const first = harness.status.lastHealthy?.renderRef;
    harness.release([...hooks, configMap('a', { v: '2' })], HEALTH);
    await harness.settle();
    harness.transcript = [];
    harness.annotate({ [ROLLBACK]: first });
    await harness.settle();
    expect(harness.transcript.filter((line) => line.startsWith('create'))).toEqual(['create jobs always']);
    expect(running()).toEqual({ v: '1' });
  });

  it('does not wait for dependencies', async () => {
    const { first } = await twoVersions();
    harness.release([configMap('a', { v: '2' })], { ...HEALTH, dependsOn: [{ name: 'db' }] });
    harness.annotate({ [ROLLBACK]: first });
    await harness.settle();
    expect(running()).toEqual({ v: '1' });
  });

  it('works while the source is failing', async () => {
    const { first } = await twoVersions();
    harness.releaseOf({ source: { configMap: { name: 'none' } }, ...HEALTH });
    harness.annotate({ [ROLLBACK]: first });
    await harness.settle();
    expect(running()).toEqual({ v: '1' });
    expect(harness.conditions).toEqual(['Ready=False RolledBack']);
  });
});

describe('stored renders', () => {
  it('are kept only while in use or needed for a rollback', async () => {
    const refs: string[] = [];
    for (const v of ['1', '2', '3', '4']) {
      version(v);
      await harness.settle();
      refs.push(harness.status.lastHealthy?.renderRef ?? '');
    }
    expect(new Set(renders())).toEqual(new Set(refs.slice(2)));
  });

  it('are rendered again when lost', async () => {
    version('1');
    await harness.run();
    for (const { metadata } of harness.renders) harness.remove('v1', 'Secret', metadata.name, metadata.namespace);
    harness.restart();
    await harness.settle();
    expect(renders()).toHaveLength(1);
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
  });
});
