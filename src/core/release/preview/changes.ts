import type { InventoryEntry, Release } from '../../api/index.ts';
import type { KubernetesObject, ObjectRef } from '../../object/kubernetes-object.ts';
import { pruneDecision } from '../attempt/prune-decision.ts';
import { type DriftReader, dryRunChanges, type PathDrift, pathDrift } from '../drift/compare-object.ts';
import { ignoredPaths } from '../ignored-paths.ts';
import { hasReleaseId, releaseIdOf } from '../ownership.ts';
import { maskedDifference, type PreviewObject } from './masking.ts';

/** What an attempt would do to an object. It contains no secret values. */
export interface Change {
  /** `orphan` leaves an object on the cluster and stops managing it. */
  readonly action: 'none' | 'create' | 'update' | 'recreate' | 'delete' | 'orphan' | 'hook' | 'error';
  readonly paths?: readonly PathDrift[];
  /** The object to create. */
  readonly object?: KubernetesObject;
  readonly message?: string;
}

export type ObjectChange = ObjectRef & Change;

/** Reports whether the live objects of a Release may contain secret values outside of Secrets. */
export function appliedSecretValues({ spec, status: { history = [] } }: Release): boolean {
  const complete = history.findIndex(({ outcome }) => outcome === 'Succeeded');
  const rows = complete < 0 ? history : history.slice(0, complete + 1);
  // Older operators recorded neither field, and any chart may have looked up a Secret.
  const isRecorded = complete >= 0 && rows.every(({ generation }) => generation !== undefined);
  return rows.some((row) => row.secretValues) || (!isRecorded && (spec.source.helm ?? spec.decryption) !== undefined);
}

interface UpdateOptions {
  readonly release: Release;
  /** Whether to mask live values. */
  readonly liveSecrets: boolean;
}

/** Returns what applying an object would do to the live one. Throws the reader's errors. */
export async function updateChange(
  reader: DriftReader,
  rendered: PreviewObject,
  live: KubernetesObject,
  { release, liveSecrets }: UpdateOptions,
): Promise<Change> {
  const { ref, object, publicObject, directives } = rendered;
  const { syncPolicy } = release.spec;
  const adopts = !hasReleaseId(live, release.metadata);
  if (adopts && releaseIdOf(live) !== '' && !directives.adopt) {
    return { action: 'error', message: `it belongs to the Release ${releaseIdOf(live)}` };
  }
  const options = { owner: undefined, ignored: ignoredPaths(syncPolicy.drift, ref) };
  const { differences, conflicts } = await dryRunChanges(reader, object, live, options);
  // An object that is taken from another Release may contain the secret values of that one.
  const isSecret = liveSecrets || publicObject !== undefined || (adopts && releaseIdOf(live) !== '');
  const paths = differences.map((one) =>
    pathDrift(isSecret ? maskedDifference(one, publicObject ?? object) : one, live, []),
  );
  if (conflicts.length > 0 && syncPolicy.conflicts === 'Abort') {
    const managers = [...new Set(conflicts.map(({ manager }) => manager))].join(', ');
    return { action: 'error', paths, message: `it conflicts with ${managers}, and spec.syncPolicy.conflicts is Abort` };
  }
  if (adopts) return { action: 'update', paths, message: 'it exists and would be adopted' };
  return paths.length === 0 ? { action: 'none' } : { action: 'update', paths };
}

/** Returns what pruning would do to an object that is no longer rendered. */
export function pruneChange(entry: InventoryEntry, live: KubernetesObject | undefined, release: Release): Change {
  if (live === undefined || !hasReleaseId(live, release.metadata)) return { action: 'none' };
  const owner = { id: releaseIdOf(live), label: '' };
  const decision = pruneDecision(entry, live, owner, { prune: release.spec.syncPolicy.prune, deletion: false });
  if (decision.kind === 'keep') return { action: 'orphan', message: decision.reason };
  return { action: decision.kind === 'delete' ? 'delete' : 'none' };
}
