import { plainLine } from '../../../core/errors/index.ts';
import { layOut } from '../../printers/table.ts';

/** Returns a table without the columns that are empty in every row; '' if there are no rows. */
export function fleetTable(header: readonly string[], rows: readonly (readonly (string | undefined)[])[]): string {
  if (rows.length === 0) return '';
  const columns = [...header.keys()].filter((column) => rows.some((row) => row[column]));
  const cells = [header, ...rows].map((row) => columns.map((column) => plainLine(row[column] || '-')));
  return `${layOut(cells).join('\n')}\n`;
}
