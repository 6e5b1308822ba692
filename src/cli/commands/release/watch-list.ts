import { EXIT } from '../../exit-code.ts';
import type { Query } from '../../live/connection.ts';
import { frameOf } from '../../printers/live-screen.ts';
import type { ClusterSession } from '../with-cluster.ts';
import { keyOf, type ListStyle, listLines, rowFingerprint, sortedReleases } from './list-table.ts';
import { conditionOf } from './read-release.ts';
import { RELEASE_TYPE, watchLoop } from './watch-loop.ts';

/** Shows a live table of Releases, or each changed row in a pipe, until interrupted. Returns the exit code. */
export async function watchList(
  session: ClusterSession,
  query: Omit<Query, 'type'>,
  style: ListStyle,
): Promise<number> {
  const { io, connection } = session;
  const queries = [{ ...query, type: RELEASE_TYPE }];
  const updates = watchLoop(session, { queries, ticks: io.isTerminal, signal: connection.interrupted() });
  let before: ReadonlyMap<string, string> | undefined;
  for await (const { watches, changedAt } of updates) {
    const found = sortedReleases(watches.flatMap((watch) => watch.objects()));
    const lines = listLines(found, io.now(), style);
    if (io.isTerminal) {
      const ready = found.filter(({ release }) => conditionOf(release, 'Ready').status === 'True');
      await io.out(frameOf(lines, `${ready.length} of ${found.length} ready`, changedAt, io.terminalSize?.()));
      continue;
    }
    const after = new Map(found.map((one) => [keyOf(one), rowFingerprint(one, style)]));
    const isNew = [before === undefined, ...[...after].map(([key, row]) => before?.get(key) !== row)];
    const gone = [...(before?.keys() ?? [])].filter((key) => !after.has(key));
    const changed = [...lines.filter((_, index) => isNew[index]), ...gone.map((key) => `${key} is no longer listed`)];
    if (changed.length > 0) await io.out(`${changed.join('\n')}\n`);
    before = after;
  }
  return EXIT.ok;
}
