import { expect, it } from 'vitest';
import { MINUTE } from '../../core/object/time-units.ts';
import { FakeClock } from '../../testing/fake-clock.ts';
import { RequestOutcomes } from './request-outcomes.ts';

it('reports a cluster as unreachable across the longest back-off, until it responds or is no longer used', async () => {
  const clock = new FakeClock();
  const outcomes = new RequestOutcomes(clock);
  for (const cluster of ['recovers', 'unused']) outcomes.record(cluster, false);
  await clock.advance(5 * MINUTE);
  expect(Object.fromEntries(outcomes.reachability())).toEqual({ recovers: false, unused: false });
  outcomes.record('recovers', true);
  await clock.advance(2 * MINUTE);
  expect(Object.fromEntries(outcomes.reachability())).toEqual({ recovers: true });
});
