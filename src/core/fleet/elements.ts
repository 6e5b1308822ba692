import { type FleetSpec, MAX_FLEET_RELEASES } from '../api/fleet.ts';
import { VARIABLE_ANNOTATION } from '../object/cached-metadata.ts';
import type { JsonMap } from '../object/fields.ts';
import { type LabelMatcher, type LabelSelector, readLabelSelector, selectorText } from '../object/label-selector.ts';
import type { ResourceMetadata } from '../object/metadata.ts';
import { FleetError } from './fleet-error.ts';
import type { Variables } from './variables.ts';

export type FleetGenerator = FleetSpec['generators'][number];
export type ClusterSecret = Pick<ResourceMetadata, 'name' | 'labels' | 'annotations'>;

/** The input of one Release. */
export interface Element {
  /** Where it comes from, for messages: `list[0]`, `folder envs/prod`, `cluster eu-1`. */
  readonly origin: readonly string[];
  readonly variables: Variables;
  /** Name of its kubeconfig Secret. */
  readonly cluster?: string;
}

/** Returns every combination of a generator's list elements, folders and clusters. Throws FleetError. */
export function elementsOf(
  generator: FleetGenerator,
  folders: readonly string[] | undefined,
  secrets: readonly ClusterSecret[],
): readonly Element[] {
  const factors = [
    generator.list?.map((variables, index): Element => ({ origin: [`list[${index}]`], variables: [variables] })),
    folders?.map(folderElement),
    generator.clusters && selectClusters(generator.clusters.selector, secrets).map(clusterElement),
  ].filter((factor) => factor !== undefined);
  if (factors.length === 0) throw new FleetError('set at least one of list, folders and clusters');
  const count = factors.reduce((product, { length }) => product * length, 1);
  if (count === 0) return [];
  checkCount(count);
  return factors.reduce((left, right) => left.flatMap((a) => right.map((b) => combined(a, b))));
}

/** Throws FleetError if a Fleet can't have this many Releases. */
export function checkCount(count: number): void {
  if (count <= MAX_FLEET_RELEASES) return;
  throw new FleetError(`${count} Releases exceed the limit of ${MAX_FLEET_RELEASES}; split the Fleet`);
}

/** Returns the matcher of the selector at `path`. Throws FleetError if it is invalid. */
export function matcherOf(selector: LabelSelector, path: string): LabelMatcher {
  const matcher = readLabelSelector(selector);
  if ('problem' in matcher) throw new FleetError(`${path}: ${matcher.problem}`);
  return matcher;
}

function combined(a: Element, b: Element): Element {
  return { ...a, ...b, origin: [...a.origin, ...b.origin], variables: [...b.variables, ...a.variables] };
}

function selectClusters(selector: LabelSelector, secrets: readonly ClusterSecret[]): readonly ClusterSecret[] {
  if (selectorText(selector) === '') {
    throw new FleetError(
      'clusters.selector is empty and would match every Secret; select a label of the kubeconfig Secrets',
    );
  }
  const matches = matcherOf(selector, 'clusters.selector');
  return secrets.filter(({ labels }) => matches(labels));
}

function folderElement(path: string): Element {
  const segments = path.split('/');
  const variables = { 'folder.path': path, 'folder.name': segments.at(-1) };
  return { origin: [`folder ${path}`], variables: [variables, prefixed('folder.segments', Object.entries(segments))] };
}

function clusterElement({ name, labels, annotations }: ClusterSecret): Element {
  const annotated = Object.entries(annotations)
    .filter(([key]) => key.startsWith(VARIABLE_ANNOTATION))
    .map(([key, value]) => [key.slice(VARIABLE_ANNOTATION.length), value] as const);
  const variables = [
    { 'cluster.name': name },
    prefixed('cluster.labels', Object.entries(labels)),
    prefixed('cluster.vars', annotated),
  ];
  return { origin: [`cluster ${name}`], variables, cluster: name };
}

function prefixed(prefix: string, entries: readonly (readonly [string, string])[]): JsonMap {
  return Object.fromEntries(entries.map(([key, value]) => [`${prefix}.${key}`, value]));
}
