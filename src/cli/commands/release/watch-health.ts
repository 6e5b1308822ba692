import { INVENTORIES } from '../../../core/api/index.ts';
import type { HealthState } from '../../../core/health/verdict.ts';
import { entriesOf } from '../../../core/release/inventory/index.ts';
import { type ReleaseHealth, releaseHealthOf } from '../../../core/release/view/release-health.ts';
import { EXIT } from '../../exit-code.ts';
import { frameOf } from '../../printers/live-screen.ts';
import { healthChanges, healthLines } from '../../printers/release-health.ts';
import { useColour } from '../../terminal.ts';
import type { ClusterSession } from '../with-cluster.ts';
import { type FoundRelease, pagesAmong, parseRelease } from './read-release.ts';
import { RELEASE_TYPE, watchLoop } from './watch-loop.ts';

export interface WatchOptions {
  readonly state: HealthState | undefined;
  readonly json: boolean;
}

/** Watches the health of a Release until interrupted or the Release is deleted. Returns the exit code. */
export async function watchRelease(
  session: ClusterSession,
  { release }: FoundRelease,
  { state, json }: WatchOptions,
): Promise<number> {
  const { io, connection } = session;
  const { namespace, name } = release.metadata;
  const queries = [
    { type: RELEASE_TYPE, namespace, name },
    { type: { ...INVENTORIES, kind: 'ReleaseInventory', namespaced: true }, namespace },
  ];
  const asTable = io.isTerminal && !json;
  const updates = watchLoop(session, { queries, ticks: asTable, signal: connection.interrupted() });
  let before: ReleaseHealth | undefined;
  for await (const { watches, changedAt } of updates) {
    const [[object] = [], pages = []] = watches.map((watch) => watch.objects());
    if (object === undefined) {
      await io.err(`convoy: release ${name} was deleted\n`);
      break;
    }
    const current = parseRelease(object).release;
    const after = releaseHealthOf(current, entriesOf(pagesAmong(current, pages)), state);
    if (asTable) {
      const lines = healthLines(after, io.now(), useColour(io));
      await io.out(frameOf(lines.slice(0, -1), lines.at(-1) ?? '', changedAt, io.terminalSize?.()));
    } else {
      const lines = healthChanges(before, after, io.now(), json);
      if (lines.length > 0) await io.out(`${lines.join('\n')}\n`);
    }
    before = after;
  }
  return EXIT.ok;
}
