import { FleetError } from './fleet-error.ts';

/** Splits a pattern into folder names. Throws FleetError for syntax that would silently match nothing. */
export function patternSegments(pattern: string): readonly string[] {
  const segments = pattern.split('/').filter((segment) => segment !== '' && segment !== '.');
  if (segments.length > 0 && !segments.includes('..') && !/\*\*|[?[{]/.test(pattern)) return segments;
  throw new FleetError(`pattern "${pattern}" is not supported; use folder names and *, e.g. envs/*`);
}

/** Reports whether a folder name matches one segment of a pattern. As in a shell, `*` doesn't match a leading dot. */
export function matchesSegment(pattern: string, name: string): boolean {
  const [first = '', ...middle] = pattern.split('*');
  const last = middle.pop();
  if (last === undefined) return name === pattern;
  if (!name.startsWith(first) || (first === '' && name.startsWith('.'))) return false;
  // Not a regular expression, which a tenant could make backtrack.
  let position = first.length;
  for (const part of middle) {
    const found = name.indexOf(part, position);
    if (found < 0) return false;
    position = found + part.length;
  }
  return name.slice(position).endsWith(last);
}

/** Reports whether a pattern matches a folder or one of its parents. */
export function covers(pattern: readonly string[], folder: readonly string[]): boolean {
  return pattern.length <= folder.length && pattern.every((one, index) => matchesSegment(one, folder[index] ?? ''));
}
