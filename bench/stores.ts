// Measures both recovery stores beside the cost of one fsync: the time for a load, and how long it delays the event loop.
import { randomUUID } from 'node:crypto';
import { appendFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { openRedisStore } from '../src/adapters/stores/redis/index.ts';
import { openSqliteStore } from '../src/adapters/stores/sqlite/index.ts';
import { nodeClock } from '../src/apps/node-clock.ts';
import { SecretText } from '../src/core/object/secret-text.ts';
import { DAY } from '../src/core/object/time-units.ts';
import { NO_LOG } from '../src/ports/logger.ts';
import type { RecoveryStore } from '../src/ports/recovery-store.ts';
import { startRedis } from '../src/testing/redis-server.ts';
import { drainTimers, fillTimers } from '../src/testing/timer-load.ts';

const VALUE = 'x'.repeat(500);

async function measure(title: string, work: () => Promise<unknown>): Promise<void> {
  const delay = monitorEventLoopDelay({ resolution: 1 });
  delay.enable();
  const start = performance.now();
  await work();
  delay.disable();
  const seconds = ((performance.now() - start) / 1000).toFixed(1);
  const [p50, p99, max] = [50, 99, 100].map((percentile) => Math.round(delay.percentile(percentile) / 1e6));
  const rss = Math.round(process.memoryUsage.rss() / 2 ** 20);
  console.log(`${title}: ${seconds} s; event-loop delay p50 ${p50}, p99 ${p99}, max ${max} ms; RSS ${rss} MiB`);
}

async function send(store: RecoveryStore): Promise<void> {
  for (let sent = 0; sent < 500; sent++) {
    const key = randomUUID();
    await store.commit({
      expect: [{ key, value: undefined }],
      writes: [{ key, value: VALUE, ttl: DAY }],
      logs: [{ log: key, value: VALUE, ttl: DAY }],
      indexes: [{ index: 'recent', member: key, ttl: DAY }],
    });
  }
}

async function measureStore(store: RecoveryStore): Promise<void> {
  await measure(`${store.name}, 32,000 commits by 64 senders`, () =>
    Promise.all(Array.from({ length: 64 }, () => send(store))),
  );
  await fillTimers(store, 'bench', 100_000);
  await measure(`${store.name}, 100,000 due timers`, () => drainTimers(store, 'bench'));
  await store.close();
}

const redis = await startRedis({ appendfsync: 'everysec' });
const folder = mkdtempSync(join(tmpdir(), 'convoy-bench-'));
try {
  await measure('1,000 appends with fsync', async () => {
    for (let count = 0; count < 1000; count++) {
      appendFileSync(join(folder, 'probe'), VALUE, { flush: true });
      await nextTurn();
    }
  });
  await measureStore(await openSqliteStore({ path: join(folder, 'store.db'), clock: nodeClock }));
  await measureStore(await openRedisStore({ url: new SecretText(redis.url), durability: 'default', log: NO_LOG }));
} finally {
  await redis.close();
  rmSync(folder, { recursive: true });
}
