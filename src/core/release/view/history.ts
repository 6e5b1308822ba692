import type { Release } from '../../api/index.ts';
import type { HistoryRow } from '../history.ts';

/** Returns the commit of a Git revision such as `main@sha1:4f2c…`, or the digest of an OCI revision; otherwise ''. */
export function commitOf(revision: string): string {
  return /(?:^|@)sha(?:1|256):([0-9a-f]+)/.exec(revision)?.[1] ?? '';
}

/** Reports whether the text is a render's revision, or at least four leading digits of its digest or commit. */
export function isNamedBy({ renderRef, revision }: Pick<HistoryRow, 'renderRef' | 'revision'>, text: string): boolean {
  const digits = commitOf(text) || text;
  return (
    revision === text || (digits.length >= 4 && [renderRef, revision].some((one) => commitOf(one).startsWith(digits)))
  );
}

/** Explains a row of the history whose revision doesn't show what has changed; otherwise returns ''. */
export function changeNote({ spec, status: { history = [] } }: Release, row: HistoryRow): string {
  const older = history.slice(history.indexOf(row) + 1);
  if (older.some(({ renderRef }) => renderRef === row.renderRef)) return 'restored';
  if (older[0]?.revision !== row.revision) return '';
  const what = spec.source.helm === undefined ? 'options changed' : 'values changed';
  if (row.generation === undefined) return what;
  return row.generation === older[0].generation
    ? `${what} outside the spec`
    : `${what} in generation ${row.generation}`;
}
