import { describe, expect, it } from 'vitest';
import { DAY, MINUTE, SECOND } from '../../src/core/object/time-units.ts';
import { IN_RUN, RUN, STORES, startAtV2, startWorld } from './world.ts';

describe.each(STORES)('on %s, after the clock is set back a day', (store) => {
  it('the next retry is sent after its back-off', async () => {
    const world = await startWorld({}, store);
    await world.fail('v2', IN_RUN);
    await world.pass(15 * SECOND);
    world.github.complete(RUN, 'failure');
    await world.clock.advance(-DAY);
    await world.fail('v2', IN_RUN);
    await world.pass(30 * SECOND);
    expect(world.rerunRequests).toBe(2);
  });

  it('a new failure is rolled back, but the rollback is not', async () => {
    const world = await startAtV2({}, {}, store);
    const stamp = { metadata: { timestamp: new Date(world.clock.now()).toISOString() } };
    await world.report('success', 'v2', stamp);
    await world.deploy('v3');
    // The simulated cluster shares the clock, so it must be idle at the step.
    await world.pass(MINUTE);
    await world.clock.advance(-DAY);
    await world.fail('v3', stamp);
    await world.pass(MINUTE);
    expect(await world.status('v3')).toBe('rolled_back');
    expect(await world.fail('v2', { deployment_id: 'again' })).toMatchObject({ reason: 'rollback_of_rollback' });
  });

  it('neither an unfinished rollback nor its cooldown blocks the service', async () => {
    const world = await startAtV2({}, {}, store);
    await world.fail('v2');
    await world.drain();
    await world.clock.advance(-DAY);
    await world.deploy('v2');
    expect(await world.fail('v2', { deployment_id: 'again' })).toMatchObject({ action: 'rollback' });
  });

  it.each([
    ['about to open', ['a', 'b'], 'retries_exhausted'],
    ['open', ['a', 'b', 'c'], 'circuit_open'],
  ])('a circuit that was %s is closed', async (_, names, reason) => {
    const world = await startAtV2({ circuitThreshold: 2 }, {}, store);
    for (const name of names) {
      await world.deploy('v1', { name });
      await world.deploy(name, { name });
      await world.fail(name, { app_name: name });
    }
    expect(await world.engine.recoveries({ limit: 1 })).toMatchObject([{ reason }]);
    await world.clock.advance(-DAY);
    expect(await world.fail('v2')).toMatchObject({ action: 'rollback' });
  });
});
