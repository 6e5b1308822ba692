import { setTimeout as sleep } from 'node:timers/promises';
import { QUEUES } from '../../src/controllers/recovery/keys.ts';
import { SECOND } from '../../src/core/object/time-units.ts';
import type { RecoveryStore } from '../../src/ports/recovery-store.ts';
import { drainTimers, fillTimers } from '../../src/testing/timer-load.ts';
import { atMost, exactly, type Figure } from '../cluster/figure.ts';
import { newEvent, runLoad, secondsSince, waitFor } from './load.ts';
import { type Operator, TIMER_LAG } from './operator.ts';
import { type StoreName, Testbed } from './testbed.ts';

const TIMERS = 100_000;
/** The operator has one worker for each queue. */
const FOUR_QUEUES = [QUEUES.Deciding, QUEUES.RetryWaiting, QUEUES.Patching, QUEUES.VerifyingHealth];

/** Fires timers that are all due: first on the bare store, then in the operator. */
export async function* measureTimers(store: StoreName): AsyncIterable<Figure> {
  await using bed = await Testbed.start(store);
  yield* await bed.withStore(drainStore);
  yield* drainInOperator(bed);
}

/** Lets four workers compete for one queue. */
async function drainStore(store: RecoveryStore): Promise<Figure[]> {
  await fillTimers(store, 'bench', TIMERS);
  const start = performance.now();
  const fired = await drainTimers(store, 'bench');
  const seconds = secondsSince(start);
  const distinct = new Set(fired).size;
  return [
    atMost('100,000 due timers, bare store', 10, seconds, 's', 1),
    exactly('of these, lost or fired twice', 0, TIMERS - distinct + (fired.length - distinct)),
  ];
}

/** The timers have no recovery, so the engine claims each, looks for its record and deletes it. */
async function* drainInOperator(bed: Testbed): AsyncIterable<Figure> {
  await bed.withStore(async (store) => {
    for (const queue of FOUR_QUEUES) await fillTimers(store, queue, TIMERS / FOUR_QUEUES.length);
  });
  const operator = await bed.startOperator();
  const [start, cpuBefore] = [performance.now(), await bed.cpu(operator)];
  const drained = new AbortController();
  const [busy] = await Promise.all([
    intakeP99(operator, drained.signal),
    waitForTimers(operator, TIMERS).finally(() => drained.abort()),
  ]);
  const [seconds, { loopDelay }] = [secondsSince(start), await operator.usage()];
  const cpu = ((await bed.cpu(operator)) - cpuBefore) / SECOND;
  const idle = await intakeP99(operator, AbortSignal.timeout(3 * SECOND));
  const fired = await operator.timersFired();
  await operator.stop();
  const counts = await bed.withStore((store) => Promise.all(FOUR_QUEUES.map((queue) => store.countTimers(queue))));
  const left = counts.reduce((sum, { all }) => sum + all, 0);
  yield atMost('100,000 due timers, operator', 10, seconds, 's', 1, ` (${cpu.toFixed(1)} s of CPU)`);
  yield exactly('of these, left over or fired twice', 0, left + fired - TIMERS);
  yield atMost('event-loop delay meanwhile, p99', 50, loopDelay, 'ms');
  yield atMost('intake meanwhile, p99', 3 * idle, busy, 'ms', 1, ` (idle: ${idle.toFixed(1)} ms)`);
}

async function intakeP99(operator: Operator, signal: AbortSignal): Promise<number> {
  return (await runLoad({ pause: 20, signal }, () => operator.report(newEvent()))).p99;
}

function waitForTimers(operator: Operator, total: number): Promise<void> {
  return waitFor(`${total} timers to fire`, async () => (await operator.timersFired()) >= total, 500);
}

/** Measures how late timers fire when one is due every 10 ms. */
export async function* measureLag(store: StoreName): AsyncIterable<Figure> {
  await using bed = await Testbed.start(store);
  const startUp = 4 * SECOND;
  const first = Date.now() + startUp;
  const timers = Array.from({ length: 500 }, (_, index) => ({
    queue: QUEUES.RetryWaiting,
    id: `timer-${index}`,
    dueAt: first + index * 10,
  }));
  await bed.withStore((opened) => opened.commit({ timers }));
  const [operator] = await Promise.all([bed.startOperator(), sleep(startUp)]);
  await waitForTimers(operator, timers.length);
  yield atMost('lag of 100 timers a second, bucket of p99', SECOND, await operator.p99Bucket(TIMER_LAG), 'ms');
}
