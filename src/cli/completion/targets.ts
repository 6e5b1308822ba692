import type { Candidate, Lookup } from './lookup.ts';

/** Looks up candidates, using the connection flags typed so far. */
export type FindCandidates = (lookup: Lookup) => Promise<readonly Candidate[]>;

/** Completes `TYPE/NAME`: first the type with its slash, then the name. */
export async function completeTypeAndName(typed: string, find: FindCandidates): Promise<readonly string[]> {
  const [type = '', name] = typed.split('/');
  if (name === undefined) return (await find({ of: 'types' })).map(({ value }) => `${value}/`);
  return (await find({ of: 'objects', type })).map(({ value }) => `${type}/${value}`);
}

/** Completes an argument of `convoy health`. The first argument selects `TYPE/NAME…`, `TYPE NAME…` or `TYPE,TYPE`. */
export async function completeTarget(
  typed: string,
  first: string | undefined,
  find: FindCandidates,
): Promise<readonly string[]> {
  if ((first ?? typed).includes('/')) return completeTypeAndName(typed, find);
  if (first !== undefined) return (await find({ of: 'objects', type: first })).map(({ value }) => value);
  const earlierTypes = typed.slice(0, typed.lastIndexOf(',') + 1);
  return (await find({ of: 'types' })).map(({ value }) => earlierTypes + value);
}
