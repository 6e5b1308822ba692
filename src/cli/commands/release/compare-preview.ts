import { ClusterDriftReaders } from '../../../controllers/drift/cluster-drift-reader.ts';
import { shouldRecreate } from '../../../controllers/release/actions/apply-object.ts';
import { errorMessage } from '../../../controllers/release/api-errors.ts';
import type { InventoryEntry, Release } from '../../../core/api/index.ts';
import { asString, field } from '../../../core/object/fields.ts';
import type { ObjectRef } from '../../../core/object/kubernetes-object.ts';
import { mapInBatches } from '../../../core/object/map-in-batches.ts';
import { entryKey } from '../../../core/release/inventory/index.ts';
import { mayHaveExpired } from '../../../core/release/jobs.ts';
import {
  appliedSecretValues,
  type Change,
  type ObjectChange,
  pruneChange,
  updateChange,
} from '../../../core/release/preview/changes.ts';
import { maskedObject, type PreviewObject } from '../../../core/release/preview/masking.ts';
import type { Cluster } from '../../../ports/cluster.ts';
import { ApiError, ignoreNotFound } from '../../../ports/errors.ts';
import type { Subject } from './read-subject.ts';
import type { RenderedSubject } from './render-subject.ts';

/** Number of objects that are compared at once. */
const BATCH_SIZE = 8;

interface Comparison {
  readonly readers: ClusterDriftReaders;
  readonly release: Release;
  readonly liveSecrets: boolean;
  /** Reports whether the render contains the Namespace or the CRD of an object. */
  readonly hasPrerequisite: (ref: ObjectRef) => boolean;
}

/** Returns what an attempt would do to each object, using reads and dry runs only. Throws TransportError. */
export async function comparePreview(
  target: Cluster,
  { release, live }: Subject,
  { objects, hooks, entries, isNewRender }: RenderedSubject,
): Promise<readonly ObjectChange[]> {
  const comparison: Comparison = {
    readers: new ClusterDriftReaders(target, new AbortController().signal, 'Strict'),
    release,
    liveSecrets: live !== undefined && appliedSecretValues(live),
    hasPrerequisite: ({ namespace, group }) =>
      objects.some(({ ref: { kind, name } }) =>
        kind === 'Namespace' ? name === namespace : kind === 'CustomResourceDefinition' && name.endsWith(`.${group}`),
      ),
  };
  const known = new Map(entries.map((entry) => [entryKey(entry), entry]));
  const rendered = new Set(objects.map(({ ref }) => entryKey(ref)));
  const applied = objects.filter(({ directives }) => directives.hooks.length === 0);
  const leftovers = entries.filter((entry) => entry.hook === undefined && !rendered.has(entryKey(entry)));
  const changes = [
    ...(await mapInBatches(applied, BATCH_SIZE, async (one) => ({
      ...one.publicRef,
      ...(await applyChange(comparison, one, known.get(entryKey(one.ref)))),
    }))),
    ...(await mapInBatches(leftovers, BATCH_SIZE, (entry) => leftoverChange(comparison, entry))),
  ];
  const startsAttempt = isNewRender || changes.some(({ action }) => action !== 'none');
  return startsAttempt ? [...changes, ...hooks.map(hookChange)] : changes;
}

function hookChange({ phase, object }: RenderedSubject['hooks'][number]): ObjectChange {
  const name = object.publicRef.name || asString(field(maskedObject(object)['metadata'], 'generateName'));
  return { ...object.publicRef, name, action: 'hook', message: phase };
}

async function applyChange(
  comparison: Comparison,
  one: PreviewObject,
  entry: InventoryEntry | undefined,
): Promise<Change> {
  const reader = comparison.readers.of({ ...one.ref, resource: one.resource });
  try {
    const live = await ignoreNotFound(reader.read());
    if (live !== undefined) return await updateChange(reader, one, live, comparison);
    if (entry !== undefined && mayHaveExpired(entry, one.object)) return { action: 'none' };
    const dryRun = reader.dryRun(one.object, true);
    await (comparison.hasPrerequisite(one.ref) ? ignoreNotFound(dryRun) : dryRun);
    return { action: 'create', object: maskedObject(one) };
  } catch (error) {
    if (shouldRecreate(comparison, one, error))
      return { action: 'recreate', object: maskedObject(one), message: 'an immutable field changes' };
    return errorChange(one.ref, error, comparison.liveSecrets || one.publicObject !== undefined);
  }
}

async function leftoverChange({ readers, release }: Comparison, entry: InventoryEntry): Promise<ObjectChange> {
  const { group, version, kind, namespace, name } = entry;
  const change = await ignoreNotFound(readers.of(entry).read()).then(
    (live) => pruneChange(entry, live, release),
    (error: unknown) => errorChange(entry, error, false),
  );
  return { group, version, kind, namespace, name, ...change };
}

function errorChange(ref: ObjectRef, error: unknown, secretValues: boolean): Change {
  if (!(error instanceof ApiError)) throw error;
  if (error.code === 404)
    return { action: 'error', message: 'its namespace does not exist; create it, or add it to the source' };
  const [, verb] = / cannot (get|create|patch) resource /.exec(error.detail) ?? [];
  const message =
    verb === undefined ? errorMessage(ref, error, secretValues) : `you may not ${verb} it, which a diff requires`;
  return { action: 'error', message };
}
