import type { DesiredObject } from '../../clusters/baselines.ts';
import type { InventoryEntry, Release } from '../../core/api/index.ts';
import { refOf } from '../../core/object/fields.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { changesReplicas, REPLICAS } from '../../core/release/attempt/live-values.ts';
import { compareObject, type DriftFinding, type DriftReader } from '../../core/release/drift/index.ts';
import { ignoredPaths } from '../../core/release/ignored-paths.ts';
import { entryKey } from '../../core/release/inventory/index.ts';
import { mayHaveExpired } from '../../core/release/jobs.ts';
import type { Owner } from '../../core/release/ownership.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { ApiError } from '../../ports/errors.ts';
import { ClusterDriftReaders } from './cluster-drift-reader.ts';

export interface CompareInput {
  /** The target cluster, impersonating the Release's ServiceAccount. Nothing is written. */
  readonly cluster: Pick<Cluster, 'get' | 'list' | 'apply' | 'patch' | 'discovery'>;
  readonly release: Pick<Release, 'spec'>;
  /** Entries whose objects are compared. */
  readonly entries: readonly InventoryEntry[];
  /** The objects of the render that the entries were applied from. */
  readonly rendered: readonly KubernetesObject[];
  /** If undefined, ownership labels and annotations are not compared. */
  readonly owner: Owner | undefined;
  readonly signal: AbortSignal;
  /** Called for each object that matches the render, unless it does so only because it is autoscaled. */
  readonly onMatch?: (key: string, desired: DesiredObject, live: KubernetesObject) => void;
}

/** An entry and the result of its comparison. */
export interface ComparedEntry {
  readonly entry: InventoryEntry;
  readonly finding: DriftFinding;
}

/** Maximum concurrent comparisons per Release. */
const MAX_CONCURRENCY = 8;

/**
 * Compares the live objects of a Release with its render, in entry order. Skips entries that the render doesn't
 * contain. An ApiError becomes a `failed` result.
 * @throws TransportError if the cluster is unreachable
 */
export async function compareRelease(input: CompareInput): Promise<readonly ComparedEntry[]> {
  const { cluster, entries, rendered, signal } = input;
  const byKey = new Map(rendered.map((object) => [entryKey(refOf(object)), object]));
  const readers = new ClusterDriftReaders(cluster, signal);
  const work = entries.flatMap((entry) => {
    const object = byKey.get(entryKey(entry));
    return object === undefined ? [] : [{ entry, object }];
  });
  const results: ComparedEntry[] = [];
  let next = 0;
  const worker = async (): Promise<void> => {
    for (let index = next++; index < work.length; index = next++) {
      const one = work[index];
      if (one === undefined) return;
      results[index] = { entry: one.entry, finding: await compareEntry(input, readers.of(one.entry), one) };
    }
  };
  await Promise.all(Array.from({ length: Math.min(MAX_CONCURRENCY, work.length) }, worker));
  return results;
}

async function compareEntry(
  { release, owner, onMatch }: CompareInput,
  reader: DriftReader,
  { entry, object }: { readonly entry: InventoryEntry; readonly object: KubernetesObject },
): Promise<DriftFinding> {
  const ignored = ignoredPaths(release.spec.syncPolicy.drift, entry);
  const read = reader.read();
  const finding = await findingOf(compareObject({ ...reader, read: () => read }, object, { owner, ignored }));
  const live = finding.kind === 'same' ? await read : undefined;
  if (live !== undefined && (ignored.includes(REPLICAS) || !changesReplicas(object, live))) {
    onMatch?.(entryKey(entry), { renderRef: entry.renderRef ?? '', object, ignored }, live);
  }
  return finding.kind === 'missing' && mayHaveExpired(entry, object) ? { kind: 'same' } : finding;
}

async function findingOf(comparison: Promise<DriftFinding>): Promise<DriftFinding> {
  try {
    return await comparison;
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    return { kind: 'failed', message: safeMessage(error) };
  }
}

/** Returns a safe message. Quotes only 404 and RBAC errors: others may contain field values that come from Secrets. */
function safeMessage({ code, reason, message }: ApiError): string {
  const isAboutObject = code !== 404 && !/ cannot \S+ resource /.test(message);
  return isAboutObject ? `the server refused the dry run (${reason})` : message;
}
