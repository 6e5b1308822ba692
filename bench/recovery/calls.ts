import { setTimeout as sleep } from 'node:timers/promises';
import { SECOND } from '../../src/core/object/time-units.ts';
import { atMost, count, exactly, type Figure, plain } from '../cluster/figure.ts';
import { newEvent, RETRIED, ROLLED_BACK, runLoad, waitFor } from './load.ts';
import type { Operator } from './operator.ts';
import { Testbed } from './testbed.ts';

/** A tenth of the default times, which keeps the number of polls. */
const SHORT_WAITS = {
  INITIAL_BACKOFF: '1',
  RECOVERY_ROLLOUT_POLL_INTERVAL: '0.5',
  RECOVERY_HEALTH_INTERVAL: '1',
  RECOVERY_HEALTH_SETTLE: '3',
  RECOVERY_STAY_WINDOW: '12',
};

/** Counts the requests that reach GitHub and the API server. */
export async function* measureCalls(): AsyncIterable<Figure> {
  await using bed = await Testbed.start('sqlite');
  await bed.deploy('web', 'v1', 'v2');
  const operator = await bed.startOperator(SHORT_WAITS);
  const failure = newEvent({ ...ROLLED_BACK, app_name: 'web', version: 'v2' });
  const rollback = await countCalls(bed, () =>
    operator.report(failure, 'rollback').then(() => waitForRollback(operator)),
  );
  // The first timer sends the patch.
  const polls = (await operator.timersFired()) - 1;
  yield atMost(`a rollback with ${polls} polls`, 8 + polls, rollback, 'requests');

  const retry = await countCalls(bed, async () => {
    await operator.report(bed.failRun(), 'retry');
    await waitFor('the re-run', () => reruns(bed) === 1);
  });
  yield atMost('a retry of a completed run', 3, retry, 'requests');
  yield exactly('requests for a duplicate', 0, await countCalls(bed, () => operator.report(failure)));

  const [older, newer] = [newEvent({ app_name: 'api' }), newEvent({ app_name: 'api' })];
  for (const event of [older, newer]) await operator.report(event);
  const skip = await countCalls(bed, () => operator.report({ ...older, ...RETRIED }, 'skip'));
  yield exactly('requests for a skipped retry', 0, skip);
}

async function waitForRollback(operator: Operator): Promise<void> {
  await waitFor('the rollback', async () => (await operator.metric('rollbacks_total')) === 1);
  await waitFor('the end of the recovery', async () => (await operator.metric('recovery_in_flight')) === 0);
}

/** Counts the requests during the work and the second after it. */
async function countCalls({ sandbox, github }: Testbed, work: () => Promise<void>): Promise<number> {
  const before = github.requests.length;
  let calls = 0;
  sandbox.setFault(() => {
    calls += 1;
    return undefined;
  });
  await work();
  await sleep(SECOND);
  return calls + github.requests.length - before;
}

function reruns({ github }: Testbed): number {
  return github.requests.filter(({ operation }) => operation === 'rerun').length;
}

/** Measures what due retries cost while they wait for the CI lock, which admits one re-run a second. */
export async function* measureBacklog(): AsyncIterable<Figure> {
  await using bed = await Testbed.start('sqlite');
  const operator = await bed.startOperator({ INITIAL_BACKOFF: '1' });
  await runLoad({ senders: 64, total: 500 }, () => operator.report(bed.failRun(), 'retry'));
  await sleep(3 * SECOND);
  const before = { cpu: await bed.cpu(operator), polls: await operator.timersFired(), reruns: reruns(bed) };
  await sleep(5 * SECOND);
  const cpu = (await bed.cpu(operator)) - before.cpu;
  const polls = (await operator.timersFired()) - before.polls;
  const measured = `${reruns(bed) - before.reruns} re-runs, ${count(polls)} polls of the lock, ${count(cpu)} ms of CPU`;
  yield plain('5 s with 500 due retries', measured);
}
