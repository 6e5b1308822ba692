import { plainLine } from '../../../core/errors/index.ts';
import type { KubernetesObject } from '../../../core/object/kubernetes-object.ts';
import { ageOf } from '../../printers/age.ts';
import { shortHashes } from '../../printers/short-hashes.ts';
import { layOut } from '../../printers/table.ts';
import { conditionOf, type FoundRelease, parseRelease } from './read-release.ts';

export interface ListStyle {
  readonly wide: boolean;
  readonly allNamespaces: boolean;
}

function rowOf({ release }: FoundRelease, now: number, wide: boolean): readonly string[] {
  const { metadata, status } = release;
  const [ready, healthy] = [conditionOf(release, 'Ready'), conditionOf(release, 'Healthy')];
  const shorten = (text: string) => (wide ? text : shortHashes(text));
  return [
    metadata.namespace,
    metadata.name,
    ready.status,
    healthy.reason === 'NotConfigured' ? '-' : healthy.status,
    shorten(status.lastApplied?.revision ?? '-'),
    ageOf(metadata.creationTimestamp, now),
    shorten(
      release.spec.suspend && !ready.message.startsWith('suspended') ? `suspended; ${ready.message}` : ready.message,
    ),
    ...(wide ? [healthy.message] : []),
  ].map(plainLine);
}

const HEADER = ['NAMESPACE', 'NAME', 'READY', 'HEALTHY', 'REVISION', 'AGE', 'STATUS'];

/** Formats the header, and a line for each Release. */
export function listLines(
  found: readonly FoundRelease[],
  now: number,
  { wide, allNamespaces }: ListStyle,
): readonly string[] {
  const rows = [[...HEADER, ...(wide ? ['HEALTH'] : [])], ...found.map((one) => rowOf(one, now, wide))];
  return layOut(allNamespaces ? rows : rows.map(([, ...row]) => row));
}

/** Returns a text that changes whenever a Release's row does, except for its age. */
export function rowFingerprint(found: FoundRelease, { wide }: ListStyle): string {
  return rowOf(found, 0, wide).join('\n');
}

/** Parses Releases and sorts them by namespace and name. */
export function sortedReleases(objects: readonly KubernetesObject[]): readonly FoundRelease[] {
  return objects.map(parseRelease).sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
}

export function keyOf({ release }: FoundRelease): string {
  return `${release.metadata.namespace}/${release.metadata.name}`;
}
