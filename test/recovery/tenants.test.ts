import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { readMetadata } from '../../src/core/object/metadata.ts';
import { StoreError } from '../../src/ports/recovery-store.ts';
import { aborted } from '../../src/runtime/pause.ts';
import { startAtV2, startWorld } from './world.ts';

describe('a tenant', () => {
  it.each([
    ['never-deployed', 'v1'],
    ['v2', 'v2'],
  ])('that claims the success of %s is rolled back to %s', async (claimed, target) => {
    const world = await startAtV2();
    await world.deploy('v3');
    await world.report('success', claimed);
    expect(await world.fail('v3', {}, { isTenant: true })).toMatchObject({ previous_version: target });
  });

  it('whose pods hang leaves workers for the others', async () => {
    const world = await startWorld();
    for (const name of ['slow', 'web']) await world.deploy('v1', { name });
    for (let index = 0; index < 100; index += 1)
      await world.report('success', 'v1', { app_name: 'slow', deployment_id: `${index}` }, { sender: 'noisy' });
    await world.clock.advance(1);
    await world.report('success', 'v1');
    const probed = new Set<unknown>();
    world.probe = async (pod, signal) => {
      probed.add(readMetadata(pod).labels['app']);
      await aborted(signal);
      return 'unreachable';
    };
    const stop = new AbortController();
    const running = world.engine.run(stop.signal);
    onTestFinished(() => {
      stop.abort();
      return running;
    });
    await expect.poll(() => [...probed], { timeout: 30_000 }).toEqual(['slow', 'web']);
  });
});

it('a store that is full counts as unreachable until it can be written again', async () => {
  const world = await startWorld();
  const full = vi.spyOn(world.store, 'commit').mockRejectedValue(new StoreError('the disk is full'));
  await expect(world.report('success', 'v1')).rejects.toThrow(StoreError);
  expect(await world.engine.isStoreReachable()).toBe(false);
  full.mockRestore();
  expect(await world.engine.isStoreReachable()).toBe(true);
});
