import { RELEASES } from '../../../core/api/index.ts';
import { isAccessDenied } from '../../../ports/errors.ts';
import { ChangeSignal, ResettableTimer } from '../../live/change-signal.ts';
import type { Query, QueryWatch } from '../../live/connection.ts';
import type { ClusterSession } from '../with-cluster.ts';

export const RELEASE_TYPE = { ...RELEASES, kind: 'Release', namespaced: true } as const;

/** Minimum interval (ms) between updates. */
const MIN_INTERVAL = 100;
/** Interval (ms) at which a live table is redrawn, so that its ages advance. */
const TICK = 1_000;

interface WatchLoop {
  readonly queries: readonly Query[];
  /** Whether to yield every second even if nothing changes. */
  readonly ticks: boolean;
  readonly signal: AbortSignal;
}

interface Update {
  /** In the order of the queries. */
  readonly watches: readonly QueryWatch[];
  /** Time (Unix ms) of the last change. */
  readonly changedAt: number;
}

/**
 * Yields once all queries have synced and after each change, until the signal aborts. Throws ApiError if access is
 * denied; reports other errors and retries.
 */
export async function* watchLoop(
  { io, connection, call }: ClusterSession,
  { queries, ticks, signal }: WatchLoop,
): AsyncGenerator<Update> {
  const done = new AbortController();
  const stop = AbortSignal.any([signal, done.signal]);
  const changes = new ChangeSignal();
  const tick = new ResettableTimer(connection.clock, () => changes.mark(), stop);
  let changedAt = io.now();
  const changed = (): void => {
    changedAt = io.now();
    changes.mark();
  };
  const watches = queries.map((query) => connection.watch(query, changed, stop, call.timeout));
  let reported: string | undefined;
  try {
    for (await changes.next(stop); !stop.aborted; await changes.next(stop)) {
      const problem = watches.find((one) => one.problem !== undefined)?.problem;
      if (isAccessDenied(problem)) throw problem;
      if (problem !== undefined && problem.message !== reported)
        await io.err(`convoy: ${problem.message} (retrying)\n`);
      reported = problem?.message;
      if (!watches.every(({ synced }) => synced)) continue;
      yield { watches, changedAt };
      if (ticks) tick.set(TICK);
      await connection.clock.sleep(MIN_INTERVAL, stop).catch(() => undefined);
    }
  } finally {
    done.abort();
  }
}
