import { beforeEach, expect, it } from 'vitest';
import { API_VERSION } from '../../core/api/index.ts';
import { asMap } from '../../core/object/fields.ts';
import type { ApiObject } from '../../sandbox/objects/api-object.ts';
import { releaseOf } from './loaded-release.ts';
import { configMap, ReleaseHarness } from './release-harness.fixture.ts';
import { statusPrecondition } from './status-precondition.ts';

let stored: ApiObject | undefined;

beforeEach(async () => {
  const harness = new ReleaseHarness();
  harness.release([configMap('a')]);
  await harness.run();
  stored = harness.find(API_VERSION, 'Release', 'web');
});

function version(resourceVersion: string, metadata = {}, status = {}) {
  return {
    ...stored,
    metadata: { ...stored?.metadata, ...metadata, resourceVersion },
    status: { ...asMap(stored?.['status']), ...status },
  };
}

it("moves to the newest version that differs only in the observer's fields", () => {
  const healthSummary = { total: 1, healthy: 1, progressing: 0, degraded: 0, unknown: 0 };
  const others = [version('100', {}, { healthSummary }), undefined, version('99'), version('7')];
  expect(statusPrecondition(releaseOf(version('98')), others)).toBe('100');
});

it.each([
  ['spec', { generation: 9 }, {}],
  ['uid', { uid: 'recreated' }, {}],
  ['annotations', { annotations: { 'convoy.kumodo.io/rollback-to': 'x' } }, {}],
  ['own status', {}, { lastSyncRequest: 'of another replica' }],
  ['own conditions', {}, { conditions: [] }],
])('stays at the version of the decision after a change of the %s', (_, metadata, status) => {
  expect(statusPrecondition(releaseOf(version('98')), [version('99', metadata, status)])).toBe('98');
});
