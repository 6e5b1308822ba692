import type { Release } from '../../../core/api/index.ts';
import { ConvoyError, plainLine } from '../../../core/errors/index.ts';
import type { HistoryRow } from '../../../core/release/history.ts';
import { changeNote, isNamedBy } from '../../../core/release/view/history.ts';
import type { CommandContext } from '../../command-context.ts';
import { EXIT } from '../../exit-code.ts';
import type { ClusterFlags } from '../../options/cluster-flags.ts';
import { ageOf } from '../../printers/age.ts';
import { parseValueOutput, printValue } from '../../printers/print-value.ts';
import { layOut } from '../../printers/table.ts';
import { withCluster } from '../with-cluster.ts';
import { findRelease, shortRender } from './read-release.ts';

/** Raw flags of `release history`. */
export interface HistoryFlags extends ClusterFlags {
  readonly revision?: string;
  readonly output: string;
}

/** Returns the NOTES column. Only the newest row of a render shows its current roles. */
function notesOf(release: Release, row: HistoryRow): string {
  const { status } = release;
  const isNewest = status.history?.find(({ renderRef }) => renderRef === row.renderRef) === row;
  const notes = [
    [status.lastApplied?.renderRef, 'applied'],
    [status.lastHealthy?.renderRef, 'last healthy'],
    [status.held?.renderRef, 'held'],
    [status.held?.from, 'blocked'],
  ];
  const roles = notes.flatMap(([ref, note]) => (isNewest && ref === row.renderRef ? [note] : []));
  return [changeNote(release, row), ...roles].filter((note) => note !== '').join(', ');
}

/** Prints the renders that were attempted, newest first. Returns the exit code. */
export async function runHistory(name: string, flags: HistoryFlags, context: CommandContext): Promise<number> {
  const format = parseValueOutput(flags.output, ['table']);
  return withCluster('release history', flags, context, async (session) => {
    const { release } = await findRelease(session, name);
    const { revision } = flags;
    const history = (release.status.history ?? []).filter((row) => revision === undefined || isNamedBy(row, revision));
    if (revision !== undefined && history.length === 0) {
      throw new ConvoyError('RenderUnknown', { name, render: revision, hint: 'omit --revision to list all renders' });
    }
    if (format.kind !== 'table') {
      await session.io.out(await printValue(history, format));
      return EXIT.ok;
    }
    if (history.length === 0) {
      await session.io.err(`release ${name} has not been attempted yet\n`);
      return EXIT.ok;
    }
    const now = session.io.now();
    const rows = history.map((row) => [
      shortRender(row.renderRef),
      plainLine(row.revision),
      ageOf(row.appliedAt, now),
      ageOf(row.healthyAt, now) || '-',
      row.outcome ?? 'Running',
      notesOf(release, row),
    ]);
    await session.io.out(
      `${layOut([['RENDER', 'REVISION', 'APPLIED', 'HEALTHY', 'OUTCOME', 'NOTES'], ...rows]).join('\n')}\n`,
    );
    return EXIT.ok;
  });
}
