import { beforeEach, describe, expect, it } from 'vitest';
import { fieldAt, type JsonMap } from '../../core/object/fields.ts';
import { TAKE_OVER } from '../../core/release/names.ts';
import { configMap, job, ReleaseHarness } from './release-harness.fixture.ts';

const HOOKS = [
  job('install', { 'helm.sh/hook': 'pre-install' }),
  job('migrate', { 'helm.sh/hook': 'pre-install,pre-upgrade' }),
];
const LIVE = configMap('a', { x: '1' });

let harness: ReleaseHarness;
beforeEach(() => {
  harness = new ReleaseHarness();
  const tracked = configMap('a', { x: '1' }, { 'meta.helm.sh/release-name': 'web' });
  harness.api.create(harness.resource('v1', 'ConfigMap'), 'shop', tracked, { manager: 'helm' });
});

const live = () => harness.find('v1', 'ConfigMap', 'a');
const hooksRun = () => ['install', 'migrate'].filter((name) => harness.find('batch/v1', 'Job', name));

async function takeOver(mode: string, objects: readonly JsonMap[], spec: JsonMap = {}): Promise<void> {
  harness.release([...objects, ...HOOKS], spec, { annotations: { [TAKE_OVER]: mode } });
  await harness.settle();
}

describe('the take-over annotation', () => {
  it('Check leaves the objects alone, also when the Release is deleted', async () => {
    const before = structuredClone(live());
    await takeOver('Check', [LIVE, job('cleanup', { 'helm.sh/hook': 'pre-delete,post-delete' })]);
    expect(harness.conditions).toEqual(['Ready=Unknown TakeOverReady']);
    harness.deleteRelease();
    await harness.settle();
    expect([harness.stored, live()]).toEqual([undefined, before]);
    expect(harness.transcript.filter((line) => line.includes('jobs'))).toEqual([]);
  });

  it('Unchanged runs no hooks, and the next render runs the upgrade hooks', async () => {
    await takeOver('Unchanged', [LIVE]);
    expect([harness.conditions, hooksRun()]).toEqual([['Ready=True Succeeded'], []]);
    await takeOver('Unchanged', [configMap('a', { y: '2' })]);
    expect([live()?.['data'], hooksRun()]).toEqual([{ y: '2' }, ['migrate']]);
  });

  it.each([
    ['a changed field', [configMap('a', { x: '2' })], 'ConfigMap shop/a would change in .data.x;'],
    ['a removed field', [configMap('a', { y: '1' })], 'ConfigMap shop/a would change in .data.x, .data.y;'],
    ['a missing object', [LIVE, configMap('b')], 'ConfigMap shop/b would be created;'],
  ])('Unchanged is blocked by %s', async (_, objects, message) => {
    const before = structuredClone(live());
    await takeOver('Unchanged', objects);
    expect(harness.conditions).toEqual(['Ready=False TakeOverBlocked']);
    expect(harness.readyMessage).toContain(message);
    expect([live(), hooksRun()]).toEqual([before, []]);
  });

  it('Unchanged keeps ignored fields and those of other controllers', async () => {
    const path = { namespace: 'shop', name: 'a' };
    harness.api.apply(harness.resource('v1', 'ConfigMap'), path, configMap('a', { ca: '1' }), {
      manager: 'injector',
      force: true,
    });
    await takeOver('Unchanged', [configMap('a', { x: 'random' })], {
      syncPolicy: { drift: { ignore: [{ paths: ['/data/x'] }] } },
    });
    expect([harness.conditions, live()?.['data']]).toEqual([['Ready=True Succeeded'], { x: '1', ca: '1' }]);
  });

  it.each([
    ['ssa', 'IfNotPresent'],
    ['ssa', 'Ignore'],
    ['reconcile', 'disabled'],
  ])("Unchanged is blocked by Flux's %s: %s until fields are ignored", async (name, value) => {
    const key = `kustomize.toolkit.fluxcd.io/${name}`;
    const exempt = configMap('b', { x: '1' }, { [key]: value });
    harness.api.create(harness.resource('v1', 'ConfigMap'), 'shop', exempt, { manager: 'kustomize-controller' });
    await takeOver('Unchanged', [exempt]);
    expect(harness.readyMessage).toContain(`ConfigMap shop/b would be overwritten despite ${key}`);
    await takeOver('Unchanged', [exempt], { syncPolicy: { drift: { ignore: [{ name: 'b', paths: ['/data'] }] } } });
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
  });

  it('Upgrade applies changes with the upgrade hooks', async () => {
    await takeOver('Upgrade', [configMap('a', { x: '2' })]);
    expect([fieldAt(live(), 'data', 'x'), hooksRun()]).toEqual(['2', ['migrate']]);
  });

  it.each(['', 'true'])('"%s" stalls the Release', async (mode) => {
    await takeOver(mode, [LIVE]);
    expect(harness.conditions).toContain('Stalled=True TakeOverBlocked');
  });
});

it("doesn't prune an object that Flux wouldn't prune", async () => {
  await takeOver('Upgrade', [LIVE, configMap('b', {}, { 'kustomize.toolkit.fluxcd.io/prune': 'disabled' })]);
  await takeOver('Upgrade', [configMap('c')]);
  expect(['a', 'b'].filter((name) => harness.find('v1', 'ConfigMap', name))).toEqual(['b']);
});
