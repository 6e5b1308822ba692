import { parseJsonMap } from './fields.ts';

/** Parses a stored record that only convoy writes. Text that is no JSON object counts as missing, so the next write repairs the key. */
export function parseRecord<Record>(text: string | undefined): Record | undefined {
  const record = parseJsonMap(text);
  return Object.keys(record).length === 0 ? undefined : (record as Record);
}
