import { expect, it } from 'vitest';
import { identityOnly, OVERSIZED, secretMetadata } from './cached-metadata.ts';

const identity = { namespace: 'shop', name: 'eu', uid: '1', resourceVersion: '2' };
const LARGE = 'x'.repeat(250_000);
const secret = (annotations: object) => ({
  metadata: { ...identity, labels: { tier: 'edge' }, annotations },
  data: { a: 'b' },
});

it('caches neither data nor annotations that nothing reads', () => {
  const annotations = { 'vars.convoy.kumodo.io/zone': 'z1' };
  expect(identityOnly(secret({ note: LARGE }))).toEqual({ metadata: identity });
  expect(secretMetadata(secret({ ...annotations, note: LARGE }))).toEqual({
    metadata: { ...identity, labels: { tier: 'edge' }, annotations },
  });
});

it('marks a Secret whose variables are too large to cache', () => {
  expect(secretMetadata(secret({ 'vars.convoy.kumodo.io/zone': LARGE }))).toEqual({
    metadata: { ...identity, annotations: { [OVERSIZED]: 'true' } },
  });
});
