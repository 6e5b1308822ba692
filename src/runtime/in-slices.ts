import { setImmediate, setTimeout } from 'node:timers/promises';
import type { Steps } from '../core/object/steps.ts';

/** Time (ms) that a computation may run before it yields to the event loop. */
const SLICE = 10;

/** Resolves when all computations queued earlier have run their slice. */
let turn: Promise<void> = Promise.resolve();

/** Resolves in an event loop iteration in which no other computation runs a slice. */
function nextTurn(): Promise<void> {
  turn = turn.then(() => setImmediate());
  return turn;
}

/** Runs a long computation, yielding to the event loop between time slices, and returns its result. */
export async function inSlices<Result>(steps: Steps<Result>): Promise<Result> {
  for (;;) {
    const step = runSlice(steps);
    if (step.done) return step.value;
    await nextTurn();
  }
}

/** Resolves when all throttled slices queued earlier, and their pauses, have ended. */
let throttled: Promise<unknown> = Promise.resolve();

/**
 * Like `inSlices`, but pauses after each slice for as long as it ran, so all such computations together take at most
 * half of the time. Use it if a tenant can make a step long: without a pause, every I/O of others waits for one step.
 */
export async function inThrottledSlices<Result>(steps: Steps<Result>): Promise<Result> {
  for (;;) {
    let start = 0;
    const slice = throttled.then(() => {
      start = performance.now();
      return runSlice(steps);
    });
    const rest = (): Promise<void> | undefined => {
      const elapsed = performance.now() - start;
      return elapsed < SLICE ? undefined : setTimeout(elapsed);
    };
    throttled = slice.then(rest, rest);
    const step = await slice;
    if (step.done) return step.value;
  }
}

/** Runs steps until the computation or the time slice ends, and returns the last one. */
function runSlice<Result>(steps: Steps<Result>): ReturnType<Steps<Result>['next']> {
  const start = performance.now();
  for (;;) {
    const step = steps.next();
    if (step.done || performance.now() - start >= SLICE) return step;
  }
}

/** Like `Array.map`, but yields to the event loop between time slices. */
export function mapInSlices<Item, Value>(items: Iterable<Item>, map: (item: Item) => Value): Promise<Value[]> {
  return inSlices(mapSteps(items, map));
}

/** Returns the steps of `Array.map`, one for each item. */
export function* mapSteps<Item, Value>(items: Iterable<Item>, map: (item: Item) => Value): Steps<Value[]> {
  const values: Value[] = [];
  for (const item of items) {
    values.push(map(item));
    yield;
  }
  return values;
}
