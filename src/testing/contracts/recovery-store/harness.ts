import { onTestFinished } from 'vitest';
import { HOUR, MINUTE } from '../../../core/object/time-units.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { Commit, RecoveryStore, TimerLease } from '../../../ports/recovery-store.ts';
import { FakeClock } from '../../fake-clock.ts';

/** Returns a new file or server for the running test. */
export type CreateStorage = () => Promise<{
  open(clock: Clock): Promise<RecoveryStore>;
  /** Called when the clock advances, for storage that expires data by a clock of its own. */
  elapse?(ms: number): Promise<void>;
}>;

export type SetUp = () => ReturnType<typeof setUpWith>;

export async function setUpWith(createStorage: CreateStorage) {
  const storage = await createStorage();
  const clock = new FakeClock();
  let store = await storage.open(clock);
  onTestFinished(() => store.close());
  return {
    store,
    start: clock.now(),
    advance: async (ms: number) => {
      await clock.advance(ms);
      if (ms > 0) await storage.elapse?.(ms);
    },
    reopen: async () => {
      await store.close();
      store = await storage.open(clock);
      return store;
    },
  };
}

export const CLAIM = { limit: 100, duration: MINUTE };
export const PAGE = { offset: 0, limit: 100 };

/** One change of each kind. */
export const CHANGES = {
  writes: [{ key: 'changed', value: 'v' }],
  timers: [{ queue: 'changed', id: 'a', dueAt: 1 }],
  logs: [{ log: 'changed', value: 'v', ttl: HOUR }],
  indexes: [{ index: 'changed', member: 'a', ttl: HOUR }],
} satisfies Commit;

/** Returns how many of the four CHANGES the store holds. */
export async function countChanges(store: RecoveryStore): Promise<number> {
  const keys = (await store.read(['changed'])).values.filter((value) => value !== undefined);
  const timers = await store.countTimers('changed');
  const entries = await store.readLog('changed', PAGE);
  return keys.length + timers.all + entries.length + (await store.countIndex('changed'));
}

/** Returns the commit that sets a timer of the queue `q`. */
export function timer(id: string, dueAt: number | undefined): Commit {
  return { timers: [{ queue: 'q', id, dueAt }] };
}

/** Makes the timer `a` due and claims it. */
export async function leaseTimer(store: RecoveryStore): Promise<TimerLease> {
  await store.commit(timer('a', 1));
  const [lease] = await store.claim('q', CLAIM);
  if (!lease) throw new Error('the timer could not be claimed');
  return lease;
}

export function names(count: number): string[] {
  return Array.from({ length: count }, (_, index) => `n${index}`);
}
