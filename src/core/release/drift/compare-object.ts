import { canonicalJson } from '../../object/canonical-json.ts';
import { asMap, asString, field, type JsonMap } from '../../object/fields.ts';
import type { KubernetesObject } from '../../object/kubernetes-object.ts';
import { isTerminating } from '../../object/metadata.ts';
import { collidingPorts } from '../attempt/colliding-ports.ts';
import { dropsReplicas, REPLICAS, replicasDiffer, withLiveValues } from '../attempt/live-values.ts';
import {
  containsPath,
  type FieldTree,
  type ForeignField,
  fieldsOfValue,
  fieldText,
  lastOtherWriter,
  otherManagers,
  ownFields,
  pointerOf,
  union,
  valueAt,
} from '../managed-fields.ts';
import { MANAGED_BY_LABEL, RELEASE_ID, RELEASE_LABEL } from '../names.ts';
import { type Owner, withOwner } from '../ownership.ts';
import { addedFields } from './added-fields.ts';
import { type Difference, differencesIn } from './compare-fields.ts';

/** A field that another manager owns with a different value, as reported by a 409. */
export interface FieldConflict {
  readonly manager: string;
  /** `.spec.replicas` */
  readonly field: string;
}

/** Cluster access for one object. Its errors propagate to the caller of `compareObject`. */
export interface DriftReader {
  /** Returns the live object, or undefined if it is not found. */
  read(): Promise<KubernetesObject | undefined>;
  /** Dry-runs a server-side apply as convoy-controller. A forced apply has no conflicts. */
  dryRun(
    object: KubernetesObject,
    force: boolean,
  ): Promise<{ readonly object: KubernetesObject } | { readonly conflicts: readonly FieldConflict[] }>;
  /** Dry-runs a JSON patch. Returns undefined if the server rejects it. */
  dryRunPatch(patch: readonly JsonMap[]): Promise<KubernetesObject | undefined>;
  /** Reports whether an autoscaler sets the object's replicas. Called only if they differ. */
  isScaled(live: KubernetesObject): Promise<boolean>;
}

/** A field that differs from the render. */
export interface PathDrift {
  /** `.spec.replicas` */
  readonly path: string;
  /** The other field manager that owns it, or ''. */
  readonly manager: string;
  /** The value as JSON; undefined if absent. Values of Secrets are masked. */
  readonly live: string | undefined;
  readonly wanted: string | undefined;
  /** Set if the field was added by hand where the render is silent. An apply doesn't remove it. */
  readonly added?: true;
}

/** The result of comparing one object. */
export type Comparison =
  | { readonly kind: 'same' }
  /** The object is not found. */
  | { readonly kind: 'missing' }
  | {
      readonly kind: 'drifted';
      readonly paths: readonly PathDrift[];
      /**
       * Whether convoy itself owns every differing field. The server then mutates what convoy applies (a non-idempotent
       * admission webhook), so applying again doesn't help.
       */
      readonly mutatedOnApply: boolean;
      /** The last other manager that wrote the object, or ''. */
      readonly lastWriter: string;
    };

export interface CompareOptions {
  /** If undefined, ownership labels and annotations are copied from the live object. */
  readonly owner: Owner | undefined;
  /** JSON pointers. */
  readonly ignored: readonly string[];
}

/** Compares a live object with the result of a dry-run apply of the rendered one. */
export async function compareObject(
  reader: DriftReader,
  rendered: KubernetesObject,
  { owner, ignored }: CompareOptions,
): Promise<Comparison> {
  const live = await reader.read();
  if (live === undefined) return { kind: 'missing' };
  // Applying to a terminating object is pointless. It is reported as missing once it is deleted.
  if (isTerminating(live)) return { kind: 'same' };
  const { differences, conflicts, fields } = await dryRunChanges(reader, rendered, live, { owner, ignored });
  const added = await withoutDefaults(reader, live, addedFields(live, rendered, fields, ignored));
  return comparisonOf(live, differences, conflicts, added);
}

/** Returns what an apply would change in a live object, the conflicts that it would force, and the compared fields. */
export async function dryRunChanges(
  reader: DriftReader,
  rendered: KubernetesObject,
  live: KubernetesObject,
  { owner, ignored }: CompareOptions,
): Promise<{ differences: readonly Difference[]; conflicts: readonly FieldConflict[]; fields: FieldTree }> {
  const scaled = replicasDiffer(rendered, live) && !ignored.includes(REPLICAS) && (await reader.isScaled(live));
  const desired = withLiveValues(
    rendered,
    live,
    scaled || dropsReplicas(rendered, live) ? [...ignored, REPLICAS] : ignored,
  );
  // The server would reject a dry run with colliding ports, so it gets their live lists.
  const ports = distinct(collidingPorts(live, desired));
  const wanted = withLiveValues(
    desired,
    live,
    ports.map(({ path }) => pointerOf(desired, path.slice(0, -1))),
  );
  const applied = owner === undefined ? withOwnershipOf(wanted, live) : withOwner(wanted, owner);
  const first = await reader.dryRun(applied, false);
  const conflicts = 'conflicts' in first ? first.conflicts : [];
  // A forced dry run reveals the desired values, and the differences that aren't conflicts.
  const second = 'object' in first ? first : await reader.dryRun(applied, true);
  const result = 'object' in second ? second.object : live;
  const fields = comparedFields(rendered, live, result);
  const differences = [...ports.map((port) => surplus(live, port)), ...differencesIn(fields, live, result)];
  return { differences, conflicts, fields };
}

/** Returns each field once, however many managers share it. */
function distinct(fields: readonly ForeignField[]): readonly ForeignField[] {
  return [...new Map(fields.map((one) => [fieldText(one.path), one])).values()];
}

/** Returns the fields that convoy sets or used to set. */
function comparedFields(rendered: KubernetesObject, live: KubernetesObject, result: KubernetesObject): FieldTree {
  const sets = ownFields(result);
  return Object.keys(sets).length === 0 ? fieldsOfValue(rendered) : union([sets, ownFields(live)]);
}

/** Returns the difference for a live field that the render doesn't have. */
function surplus(live: KubernetesObject, { path }: ForeignField): Difference {
  return { path, live: valueAt(live, path), wanted: undefined };
}

/** Drops the fields that have their default value: a user who reverts such a field remains its manager. */
async function withoutDefaults(
  reader: DriftReader,
  live: KubernetesObject,
  added: readonly ForeignField[],
): Promise<readonly ForeignField[]> {
  const scalars = added.filter(({ path }) => path.at(-1)?.startsWith('f:') && typeof valueAt(live, path) !== 'object');
  if (scalars.length === 0) return added;
  const defaulted = await reader.dryRunPatch(
    scalars.map(({ path }) => ({ op: 'remove', path: pointerOf(live, path) })),
  );
  const defaults = new Set(scalars.filter(({ path }) => valueAt(defaulted ?? {}, path) === valueAt(live, path)));
  return added.filter((one) => !defaults.has(one));
}

function comparisonOf(
  live: KubernetesObject,
  differences: readonly Difference[],
  conflicts: readonly FieldConflict[],
  added: readonly ForeignField[],
): Comparison {
  if (differences.length + conflicts.length + added.length === 0) return { kind: 'same' };
  const own = ownFields(live);
  const managersOf = otherManagers(live);
  const conflicting = conflictManagers(conflicts);
  const paths = differences.map((difference) => {
    const drift = pathDrift(difference, live, managersOf(difference.path));
    return { ...drift, manager: conflicting.get(drift.path) ?? drift.manager };
  });
  const reported = new Set(paths.map(({ path }) => path));
  for (const { manager, field: path } of conflicts) {
    if (!reported.has(path)) paths.push({ path, manager, live: undefined, wanted: undefined });
  }
  for (const one of added) paths.push({ ...pathDrift(surplus(live, one), live, managersOf(one.path)), added: true });
  return {
    kind: 'drifted',
    paths,
    mutatedOnApply:
      conflicts.length === 0 && differences.length > 0 && differences.every(({ path }) => containsPath(own, path)),
    lastWriter: lastOtherWriter(live),
  };
}

/** Maximum number of ancestors indexed per conflict. A map key may contain any number of dots. */
const MAX_ANCESTORS = 32;

/** Returns the manager of the first conflict at or below each field. */
function conflictManagers(conflicts: readonly FieldConflict[]): ReadonlyMap<string, string> {
  const managers = new Map<string, string>();
  for (const { manager, field: path } of conflicts.toReversed()) {
    managers.set(path, manager);
    const separators = [...path.matchAll(/[.[]/g)].slice(0, MAX_ANCESTORS);
    for (const { index } of separators) managers.set(path.slice(0, index), manager);
  }
  return managers;
}

/** Formats a difference, masking the values of a Secret. */
export function pathDrift(
  { path, live, wanted }: Difference,
  object: KubernetesObject,
  managers: readonly string[],
): PathDrift {
  const secret = isSecretValue(object, path);
  return {
    path: fieldText(path),
    manager: managers.join(', '),
    live: formatValue(live, secret),
    wanted: formatValue(wanted, secret),
  };
}

/** The JSON that replaces a secret value. */
export const MASK = '"***"';

function formatValue(value: unknown, secret: boolean): string | undefined {
  if (value === undefined) return undefined;
  return secret ? MASK : canonicalJson(value);
}

/** Reports whether to mask a field: all of a Secret except type, immutable, labels and owner references. */
function isSecretValue(object: KubernetesObject, [first, second]: readonly string[]): boolean {
  if (object['kind'] !== 'Secret' || object['apiVersion'] !== 'v1') return false;
  if (first === 'f:type' || first === 'f:immutable') return false;
  return first !== 'f:metadata' || (second !== 'f:labels' && second !== 'f:ownerReferences');
}

/** Copies the ownership labels and annotation from the live object, for callers that don't know the installation. */
function withOwnershipOf(object: KubernetesObject, live: KubernetesObject): KubernetesObject {
  const metadata = asMap(object['metadata']);
  return {
    ...object,
    metadata: {
      ...metadata,
      ...copyMetadata(metadata, live, 'labels', [MANAGED_BY_LABEL, RELEASE_LABEL]),
      ...copyMetadata(metadata, live, 'annotations', [RELEASE_ID]),
    },
  };
}

function copyMetadata(
  metadata: KubernetesObject,
  live: KubernetesObject,
  kind: 'labels' | 'annotations',
  names: readonly string[],
): KubernetesObject {
  const liveValues = asMap(field(live['metadata'], kind));
  const marks = names
    .filter((name) => asString(liveValues[name]) !== '')
    .map((name) => [name, liveValues[name]] as const);
  return marks.length === 0 ? {} : { [kind]: { ...asMap(metadata[kind]), ...Object.fromEntries(marks) } };
}
