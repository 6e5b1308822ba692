import { expect, it } from 'vitest';
import { addCheck, type HealthCheck, type HealthResult } from './health.ts';

/** Applies one check per time unit, until the verification ends. */
function verify(checks: readonly Omit<HealthCheck, 'detail'>[], settle: number): HealthResult {
  return checks.reduce<HealthResult>(
    (last, check, now) => (last.state === 'pending' ? addCheck(last.progress, { ...check, detail: '' }, now) : last),
    { state: 'pending', progress: { since: 0, deadline: 5, settle } },
  );
}

it.each<[HealthCheck['result'][], number, string]>([
  [['unhealthy', 'unhealthy', 'healthy'], 0, 'healthy'],
  [['unhealthy', 'unreachable', 'unhealthy', 'healthy'], 0, 'unhealthy'],
  [['unhealthy', 'unhealthy', 'pending', 'unhealthy', 'unhealthy'], 0, 'pending'],
  [['degraded'], 0, 'unhealthy'],
  [Array(6).fill('pending'), 0, 'unhealthy'],
  [Array(6).fill('unknown'), 0, 'unverified'],
  [['healthy', 'healthy', 'pending', 'healthy', 'healthy'], 2, 'pending'],
  [['healthy', 'healthy', 'healthy'], 2, 'healthy'],
])('the checks %j, which must hold for %i, give %s', (results, settle, state) => {
  expect(
    verify(
      results.map((result) => ({ result })),
      settle,
    ).state,
  ).toBe(state);
});

it('a restart between two healthy checks delays the verdict', () => {
  expect(
    verify(
      [3, 4, 4].map((restarts) => ({ result: 'healthy', restarts })),
      2,
    ).state,
  ).toBe('pending');
});
