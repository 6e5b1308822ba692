import { plainLine } from '../../../core/errors/index.ts';
import { layOut } from '../../printers/table.ts';

/** Returns a table without the columns that are empty in every row; '' if there are no rows. */
export function fleetTable(header: readonly string[], rows: readonly (readonly (string | undefined)[])[]): string {
  if (rows.length === 0) return '';
  const columns = [...header.keys()].filter((column) => rows.some((row) => row[column]));
  const cells = [header, ...rows].map((row) => columns.map((column) => plainLine(row[column] || '-')));
  return `${layOut(cells).join('\n')}\n`;
}

/** Shortens commits and digests to 12 digits. */
export function shortHashes(text: string): string {
  return text.replace(/\b([0-9a-f]{12})[0-9a-f]{28,52}\b/g, '$1');
}
