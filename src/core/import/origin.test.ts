import { expect, it } from 'vitest';
import { HAND_OVER_TO, IMPORTED_FROM } from '../release/names.ts';
import { isReplaceableFrom, originOf, paused, pauseObstacle, resumed } from './origin.ts';

const ref = { kind: 'Application', namespace: 'argocd', name: 'web' };
const finalizers = [
  'example.com/audit',
  'resources-finalizer.argocd.argoproj.io/background',
  'post-delete-finalizer.argocd.argoproj.io',
];
const application = {
  kind: 'Application',
  metadata: { ...ref, uid: '1', annotations: {}, finalizers },
  spec: { syncPolicy: { automated: {} } },
};
const parent = (automated: unknown) => ({
  kind: 'Application',
  metadata: { name: 'root', uid: '2' },
  spec: { syncPolicy: { automated } },
  status: { resources: [ref] },
});

it.each([
  [{}, false],
  [{ spec: { destination: { namespace: 'other' } } }, false],
  [{ spec: { destination: { namespace: 'shop' } } }, true],
  [{ spec: { targetNamespace: 'shop' } }, true],
  [{ metadata: { namespace: 'shop' } }, true],
  [{ metadata: { annotations: { [HAND_OVER_TO]: 'shop' } } }, true],
])('a Release in shop may replace an origin with %j: %s', (fields, expected) => {
  expect(isReplaceableFrom({ ...application, ...fields }, 'shop')).toBe(expected);
});

it("pauses an Application without removing others' finalizers, and restores it even if paused twice", () => {
  expect(paused(application)).toMatchObject({
    metadata: { finalizers: ['example.com/audit'], annotations: { 'argocd.argoproj.io/skip-reconcile': 'true' } },
    spec: { syncPolicy: { automated: undefined } },
  });
  expect(resumed(paused(paused(application)))).toEqual(application);
});

it('hides a Flux object from its parent, and leaves it suspended if it was before', () => {
  const metadata = { labels: { 'kustomize.toolkit.fluxcd.io/name': 'root' }, annotations: {}, finalizers: [] };
  const origin = { kind: 'HelmRelease', metadata, spec: { suspend: true } };
  expect(paused(origin)).toMatchObject({
    metadata: { annotations: { 'kustomize.toolkit.fluxcd.io/reconcile': 'disabled' } },
  });
  expect(resumed(paused(origin))).toEqual(origin);
});

it.each([
  ['an automated parent', {}, [parent({})], 'Application root would resume Application argocd/web'],
  ['manual parents', {}, [parent(undefined), parent({ enabled: false })], undefined],
  ['a running sync', { operation: {} }, [], 'Application argocd/web is syncing'],
])('decides whether an origin with %s can be paused', (_, fields, parents, reason) => {
  expect(pauseObstacle({ ...application, ...fields }, parents)?.reason).toBe(reason);
});

it.each(['', 'CronJob/a/b', 'constructor/a/b', 'Application/a/..', 'Application/b'])(
  'rejects the origin "%s"',
  (text) => {
    expect(originOf({ [IMPORTED_FROM]: text })).toBe('invalid');
  },
);
