import { describe, expect, it } from 'vitest';
import { FakeClock } from '../testing/fake-clock.ts';
import { AdaptiveLimiter } from './adaptive-limiter.ts';

/** Runs 60 tasks of 10 requests each, and returns the highest number that ran at once. */
async function peakConcurrency(latencyAt: (running: number) => number): Promise<number> {
  const clock = new FakeClock();
  const limiter = new AdaptiveLimiter(clock);
  let [running, peak, left] = [0, 0, 60];
  const task = async (): Promise<void> => {
    const slot = await limiter.acquire('shop');
    running += 1;
    peak = Math.max(peak, running);
    for (let sent = 0; sent < 10; sent += 1) await slot.measure('apply', () => clock.sleep(latencyAt(running)));
    running -= 1;
    left -= 1;
    slot.free();
  };
  const tasks = Array.from({ length: left }, task);
  while (left > 0) await clock.advance(10);
  await Promise.all(tasks);
  return peak;
}

describe('the limit', () => {
  it('stays low if the latency grows with the load', async () => {
    expect(await peakConcurrency((running) => 10 * running)).toBeLessThanOrEqual(5);
  });

  it('grows if the server is slow but not busy', async () => {
    expect(await peakConcurrency(() => 100)).toBeGreaterThanOrEqual(16);
  });
});

it('hanging tasks delay their own group by 2 s, and no other group', async () => {
  const clock = new FakeClock();
  const limiter = new AdaptiveLimiter(clock);
  const started: string[] = [];
  for (const group of ['a', 'a', 'a', 'b']) void limiter.acquire(group).then(() => started.push(group));
  await clock.advance(0);
  expect(started).toEqual(['a', 'a', 'b']);
  await clock.advance(2_000);
  expect(started).toEqual(['a', 'a', 'b', 'a']);
});
