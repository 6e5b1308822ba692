import type { Release } from '../../../core/api/index.ts';
import { ConvoyError, plainLine } from '../../../core/errors/index.ts';
import { syncProgress } from '../../../core/release/view/sync-progress.ts';
import { EXIT } from '../../exit-code.ts';
import { ResettableTimer } from '../../live/change-signal.ts';
import type { WaitLimit } from '../../options/time.ts';
import type { ClusterSession } from '../with-cluster.ts';
import { readBlockers } from './read-blockers.ts';
import { parseRelease } from './read-release.ts';
import { RELEASE_TYPE, watchLoop } from './watch-loop.ts';

interface Result {
  readonly kind: 'waiting' | 'succeeded' | 'failed';
  readonly line: string;
}

/** Waits for the requested attempts, and prints the failures last. Returns the exit code. Throws WaitTimeout. */
export async function waitForSyncs(
  session: ClusterSession,
  requested: readonly Release[],
  limit: WaitLimit,
): Promise<number> {
  const { io, connection } = session;
  const stop = new AbortController();
  new ResettableTimer(connection.clock, () => stop.abort(), stop.signal).set(limit.timeout);
  const results = await Promise.all(requested.map((one) => waitForSync(session, one, stop.signal))).finally(() =>
    stop.abort(),
  );
  const lines = (kind: Result['kind']) => results.filter((one) => one.kind === kind).map(({ line }) => plainLine(line));
  for (const line of lines('succeeded')) await io.out(`${line}\n`);
  for (const line of lines('failed')) await io.err(`convoy: ${line}\n`);
  const what = lines('waiting').join('; ');
  if (what !== '') throw new ConvoyError('WaitTimeout', { where: 'sync', timeout: limit.text, what });
  return lines('failed').length > 0 ? EXIT.notHealthy : EXIT.ok;
}

async function waitForSync(session: ClusterSession, requested: Release, signal: AbortSignal): Promise<Result> {
  const { namespace, name } = requested.metadata;
  const queries = [{ type: RELEASE_TYPE, namespace, name }];
  let current: Release | undefined;
  let last = `release ${name}: waiting for the operator`;
  for await (const { watches } of watchLoop(session, { queries, ticks: false, signal })) {
    const [object] = watches.flatMap((watch) => watch.objects());
    current = object && parseRelease(object).release;
    const { kind, message } = syncProgress(requested, current);
    const line = `release ${name}: ${message}`;
    if (kind !== 'waiting') return { kind, line };
    if (line !== last) await session.io.err(`${plainLine(line)}\n`);
    last = line;
  }
  // The timeout is the result, even if the cluster has become unreachable.
  const blockers = await readBlockers({ ...session, call: { timeout: 5_000 } }, current ?? requested).catch(() => []);
  return { kind: 'waiting', line: blockers.length === 0 ? last : `${last}: ${blockers.join('; ')}` };
}
