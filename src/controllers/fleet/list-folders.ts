import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { FleetGenerator } from '../../core/fleet/elements.ts';
import { covers, matchesSegment, patternSegments } from '../../core/fleet/folder-pattern.ts';
import { mapInSlices } from '../../runtime/in-slices.ts';
import type { FleetSources } from './fleet-sources.ts';

type Segments = readonly string[];

/** Returns the sorted paths of the matching folders. Throws FleetError, or an error of `sources`. */
export async function listFolders(
  { include, exclude = [], ...repository }: NonNullable<FleetGenerator['folders']>,
  sources: FleetSources,
): Promise<readonly string[]> {
  const excluded = exclude.map(patternSegments);
  const found = new Set<string>();
  for (const pattern of include.map(patternSegments)) {
    // Fetches only the folder above the first wildcard, because a whole repository may exceed the size limit.
    const wildcard = pattern.findIndex((segment) => segment.includes('*'));
    const base = pattern.slice(0, wildcard < 0 ? pattern.length - 1 : wildcard);
    const artifact = await sources.fetch({ ...repository, path: base.join('/') });
    try {
      for await (const folder of walk(artifact.path, base, pattern, excluded)) found.add(folder);
    } finally {
      artifact.release();
    }
  }
  return [...found].sort();
}

/** Yields the matches at or below `folder`, which is on disk at `directory`. Doesn't follow symlinks. */
async function* walk(
  directory: string,
  folder: Segments,
  pattern: Segments,
  excluded: readonly Segments[],
): AsyncGenerator<string> {
  const segment = pattern[folder.length];
  if (segment === undefined) {
    yield folder.join('/');
    return;
  }
  const isMatch = (name: string): boolean =>
    matchesSegment(segment, name) && !excluded.some((one) => covers(one, [...folder, name]));
  const entries = await readdir(directory, { withFileTypes: true });
  const names = await mapInSlices(entries, (entry) => (entry.isDirectory() && isMatch(entry.name) ? [entry.name] : []));
  for (const name of names.flat()) yield* walk(join(directory, name), [...folder, name], pattern, excluded);
}
