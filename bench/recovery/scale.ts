import { setTimeout as sleep } from 'node:timers/promises';
import { SECOND } from '../../src/core/object/time-units.ts';
import { atMost, count, type Figure, plain } from '../cluster/figure.ts';
import { newEvent, RETRIED, runLoad } from './load.ts';
import type { Usage } from './operator.ts';
import { type StoreName, Testbed } from './testbed.ts';

interface Boot extends Usage {
  readonly seconds: number;
}

/** Measures memory and start-up with 100,000 deployments, a tenth of which wait for a retry. */
export async function* measureScale(store: StoreName): AsyncIterable<Figure> {
  await using bed = await Testbed.start(store);
  // The first start creates the store and fills Node's compile cache.
  await boot(bed);
  const empty = await boot(bed);
  const tenth = await fill(bed, 10_000);
  const small = await boot(bed);
  const busy = await fill(bed, 90_000);
  const full = await boot(bed);

  const memory = (what: string, { rss }: Usage, more: string) => atMost(what, empty.rss + 64, rss, 'MiB', 0, more);
  yield memory('RSS with 100,000 deployments, restarted', full, ` (empty: ${count(empty.rss)} MiB)`);
  yield atMost('its difference from 10,000 deployments', 10, Math.abs(full.rss / small.rss - 1) * 100, '%', 1);
  yield memory('RSS while receiving them at full speed', busy, ` (at 10,000: ${count(tenth.rss)} MiB)`);
  const floor = ` (empty: ${empty.seconds.toFixed(1)} s)`;
  yield atMost('ready with 100,000 deployments and 10,000 timers', 3, full.seconds, 's', 1, floor);
  yield atMost('data read at that start, beyond an empty one', 1, full.read - empty.read, 'MiB', 2);
  yield plain('size of that store', `${count((await bed.storeBytes()) / 2 ** 20)} MiB`);
}

/** Starts an operator, and returns its usage after the first sweep and the first polls. */
async function boot(bed: Testbed): Promise<Boot> {
  const operator = await bed.startOperator();
  await sleep(SECOND);
  const usage = await operator.usage();
  await operator.stop();
  return { ...usage, seconds: operator.secondsUntilReady };
}

/** Reports new deployments to an operator, and returns its usage after the last. */
async function fill(bed: Testbed, total: number): Promise<Usage> {
  const operator = await bed.startOperator();
  await runLoad({ senders: 64, total }, (index) =>
    index % 10 === 0 ? operator.report(newEvent(RETRIED), 'retry') : operator.report(newEvent()),
  );
  return operator.usage().finally(() => operator.stop());
}
