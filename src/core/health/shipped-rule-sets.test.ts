import { expect, it } from 'vitest';
import { asMap, type JsonMap } from '../object/fields.ts';
import type { KubernetesObject } from '../object/kubernetes-object.ts';
import { readMetadata } from '../object/metadata.ts';
import { DEFAULT_LABEL, ruleSetChanges } from './shipped-rule-sets.ts';

const set = (name: string, healthy: string): KubernetesObject => ({
  metadata: { name, labels: { [DEFAULT_LABEL]: 'true' } },
  spec: { preamble: 'Standard', rules: [{ healthy }] },
});
const [OLD, NEW] = [set('apps', 'old'), set('apps', 'new')];
const changes = (shipped: readonly KubernetesObject[], live: readonly KubernetesObject[]) =>
  ruleSetChanges(shipped, live, (text) => text);
const actions = (...sets: Parameters<typeof changes>) => changes(...sets).map(({ action }) => action);

/** Returns a set as the API server stores it after the operator has created it. */
function created(shipped: KubernetesObject, metadata: JsonMap = {}): KubernetesObject {
  const object = changes([shipped], [])[0]?.object ?? {};
  return {
    metadata: { ...asMap(object['metadata']), ...metadata },
    spec: { generic: false, ...asMap(object['spec']) },
  };
}

it('creates a missing set, and then leaves it alone', () => {
  expect([actions([OLD], []), actions([OLD], [created(OLD)])]).toEqual([['create'], []]);
});

it('upgrades and downgrades its own set, and keeps labels that others added', () => {
  const labels = { ...readMetadata(created(OLD)).labels, team: 'platform' };
  const [{ action, object } = expect.unreachable()] = changes([NEW], [created(OLD, { labels, resourceVersion: '7' })]);
  expect([action, object]).toMatchObject(['update', { metadata: { labels, resourceVersion: '7' }, spec: NEW['spec'] }]);
  expect([actions([NEW], [object]), actions([OLD], [object])]).toEqual([[], ['update']]);
});

it.each([
  ['an edited rule', { ...created(OLD), spec: set('apps', 'mine')['spec'] }],
  ['a removed rule', { ...created(OLD), spec: { preamble: 'Standard', rules: [] } }],
  ['a removed default label', created(OLD, { labels: { 'convoy.kumodo.io/shipped': 'true' } })],
  ['another creator', OLD],
])('neither updates nor deletes a set with %s', (_, live) => {
  expect([actions([NEW], [live]), actions([], [live])]).toEqual([['keep'], []]);
});

it('deletes a set that is no longer shipped, but not a copy of it', () => {
  const deleted = changes([], [created(OLD), created(OLD, { name: 'my-apps' })]);
  expect(deleted).toMatchObject([{ action: 'delete', object: { metadata: { name: 'apps' } } }]);
});
