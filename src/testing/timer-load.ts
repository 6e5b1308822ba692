import { MINUTE } from '../core/object/time-units.ts';
import type { RecoveryStore, TimerLease } from '../ports/recovery-store.ts';

const TIMERS_PER_COMMIT = 1000;
const WORKERS = 4;
const CLAIM = { limit: 64, duration: MINUTE };

/** Adds timers that are all due. */
export async function fillTimers(store: RecoveryStore, queue: string, count: number): Promise<void> {
  const timers = Array.from({ length: count }, (_, index) => ({ queue, id: `timer-${index}`, dueAt: 1 }));
  while (timers.length > 0) await store.commit({ timers: timers.splice(0, TIMERS_PER_COMMIT) });
}

/** Claims, deletes and releases due timers with four workers. Returns the id of each claim. */
export async function drainTimers(store: RecoveryStore, queue: string): Promise<string[]> {
  const fired: string[] = [];
  const fire = async (lease: TimerLease) => {
    fired.push(lease.id);
    await store.commit({ lease, timers: [{ queue, id: lease.id, dueAt: undefined }] });
    await store.release(lease);
  };
  const work = async () => {
    for (;;) {
      const leases = await store.claim(queue, CLAIM);
      if (leases.length === 0) return;
      await Promise.all(leases.map(fire));
    }
  };
  await Promise.all(Array.from({ length: WORKERS }, work));
  return fired;
}
