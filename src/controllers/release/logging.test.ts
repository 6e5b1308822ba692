import { expect, it } from 'vitest';
import { configMap, ReleaseHarness } from './release-harness.fixture.ts';

const HEALTH = { healthAssessment: {} };

it('logs one info line for each start, success, correction, failure and rollback', async () => {
  const harness = new ReleaseHarness();
  harness.release([configMap('a', { v: '1' })], HEALTH);
  await harness.settle();
  harness.remove('v1', 'ConfigMap', 'a');
  harness.request('Drift');
  await harness.settle();
  harness.verdicts = { a: { state: 'Degraded', reason: 'Failed', message: 'no such image' } };
  harness.release([configMap('a', { v: '2' })], HEALTH);
  await harness.settle();
  harness.verdicts = {};
  harness.annotate({ 'convoy.kumodo.io/rollback-to': harness.status.lastHealthy?.renderRef });
  await harness.settle();
  harness.restart();
  await harness.settle();
  expect(harness.logged).toMatchObject([
    { message: 'attempt started', revision: 'inline@1', attempt: 1, trigger: 'NewRender' },
    { message: 'attempt succeeded', revision: 'inline@1', objects: 1 },
    { message: 'drift corrected', object: 'v1 ConfigMap shop/a' },
    { message: 'attempt started', revision: 'inline@2' },
    { message: 'attempt failed', reason: 'WaveDegraded', cause: expect.stringContaining('no such image') },
    { message: 'attempt started', revision: 'inline@1', trigger: 'Rollback' },
    { message: 'rolled back', revision: 'inline@1' },
  ]);
});
