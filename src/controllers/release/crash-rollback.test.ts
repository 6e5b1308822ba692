import { expect, it } from 'vitest';
import { survivesEveryKill } from './crash.fixture.ts';
import { configMap } from './release-harness.fixture.ts';

const HEALTH = { healthAssessment: { globalRuleSetSelector: {} } };

it('a rollback and its removal resume after a crash at any write', async () => {
  const writes = await survivesEveryKill([
    (harness) => harness.release([configMap('a', { v: '1' }), configMap('b')], HEALTH),
    (harness) => harness.release([configMap('a', { v: '2' }), configMap('b')], HEALTH),
    (harness) => harness.annotate({ 'convoy.kumodo.io/rollback-to': harness.status.history?.[1]?.renderRef }),
    (harness) => harness.release([configMap('a', { v: '3' }), configMap('b')], HEALTH),
  ]);
  expect(writes).toBeGreaterThan(25);
});
