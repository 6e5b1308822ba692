import type { RuleSetCache } from '../../assessment/rule-set-cache.ts';
import type { OwnerBaselines } from '../../clusters/baselines.ts';
import type { ConnectedCluster } from '../../clusters/cluster-cache.ts';
import type { ObjectCache, ObjectSubscriber } from '../../clusters/object-cache.ts';
import { isServed, notServed, type ObjectRead, READ_TIMEOUT, readObject } from '../../clusters/read-object.ts';
import type { WatchedKind } from '../../clusters/watched-kind.ts';
import type { InventoryEntry } from '../../core/api/index.ts';
import { type CompiledRules, rulesOf } from '../../core/health/index.ts';
import { asInteger, asString } from '../../core/object/fields.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { needsRead } from '../../core/release/health/index.ts';
import { entryKey } from '../../core/release/inventory/index.ts';
import { isExpiringJob } from '../../core/release/jobs.ts';
import { releaseLabelOf } from '../../core/release/ownership.ts';
import type { Clock } from '../../ports/clock.ts';
import { metadataOf } from '../../runtime/object-key.ts';
import { withTimeout } from '../../runtime/with-timeout.ts';

/**
 * The resourceVersions that a GET returned and the cache hasn't seen yet, by entry key; '' if the GET failed. Until the
 * cache has that version, it may still hold the object from before the apply.
 */
export type UnconfirmedReads = Map<string, string>;

/** Idle timeout (ms) of a watch for HealthRuleSets. Short, because each rule change starts a new watch. */
const MAX_IDLE_LOCAL = 10_000;

export interface EntryReaderOptions {
  readonly clock: Clock;
  readonly cluster: ConnectedCluster;
  readonly objects: ObjectCache;
  readonly ruleSets: RuleSetCache;
  readonly subscriber: ObjectSubscriber;
  /** Value of the label that marks the objects of the Release. */
  readonly label: string;
  readonly unconfirmed: UnconfirmedReads;
  readonly baselines: Pick<OwnerBaselines, 'confirmedAt'>;
}

/**
 * Reads the objects of a Release's inventory from the cache or, if that is stale, with GETs as the Release's
 * ServiceAccount. A user who can write an inventory can name any object in it, so a cached object is used only if it
 * has this Release's label.
 */
export class EntryReader {
  readonly #options: EntryReaderOptions;

  constructor(options: EntryReaderOptions) {
    this.#options = options;
  }

  /** Reads the objects that rules or hooks need, and subscribes to changes of their kinds. */
  async read(
    entries: readonly InventoryEntry[],
    rules: CompiledRules,
    signal: AbortSignal,
  ): Promise<ReadonlyMap<InventoryEntry, ObjectRead>> {
    const { objects, subscriber } = this.#options;
    const needed = entries.filter((entry) => needsRead(entry, rules));
    const kinds = await this.#watch(needed, rules, signal);
    const targets = needed.flatMap((entry) => {
      const kind = kinds.get(kindOf(entry));
      return kind === undefined ? [] : [{ kind, namespace: entry.namespace }];
    });
    objects.subscribe(subscriber, targets);
    const reads = new Map<InventoryEntry, ObjectRead>();
    await Promise.all(
      needed.map(async (entry) => {
        const kind = kinds.get(kindOf(entry));
        reads.set(entry, kind === undefined ? { result: notServed(entry) } : await this.#readOne(entry, kind, signal));
      }),
    );
    return reads;
  }

  /**
   * Watches the kinds of the entries, except those that the cluster doesn't serve: an inventory can name any number of
   * them.
   */
  async #watch(
    entries: readonly InventoryEntry[],
    rules: CompiledRules,
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, WatchedKind>> {
    const { access } = this.#options.cluster;
    const kinds = new Map(entries.map((entry) => [kindOf(entry), entry]));
    const watched = new Map<string, WatchedKind>();
    await Promise.all(
      [...kinds].map(async ([key, kind]) => {
        if (await isServed(access.reader, kind)) watched.set(key, await this.#watchKind(kind, rules, signal));
      }),
    );
    return watched;
  }

  /**
   * If a HealthRuleSet applies, watches as the Release's ServiceAccount, so tenants can't force the shared cache to
   * relist.
   */
  async #watchKind(kind: InventoryEntry, rules: CompiledRules, signal: AbortSignal): Promise<WatchedKind> {
    const { cluster, objects, ruleSets } = this.#options;
    const selected = rulesOf(rules, kind);
    if (!selected.some(({ set }) => set.namespace !== '')) {
      return objects.watch(cluster.access, kind, ruleSets.projectionOf(kind));
    }
    const projection = await ruleSets.localProjection(kind, selected, signal);
    return objects.watchAs(cluster.access, kind, projection, MAX_IDLE_LOCAL);
  }

  async #readOne(entry: InventoryEntry, kind: WatchedKind, signal: AbortSignal): Promise<ObjectRead> {
    const { clock, cluster, label, unconfirmed } = this.#options;
    const { namespace, name } = entry;
    if (kind.cached(namespace, name) === undefined) {
      // Fall back to a GET if the initial list takes too long.
      const wait = (limited: AbortSignal): Promise<boolean> => kind.synced(namespace, label, limited);
      await withTimeout(clock, READ_TIMEOUT, signal, wait).catch(() => false);
    }
    const cached = this.#cached(entry, kind);
    if (cached !== undefined && this.#isNewEnough(cached, entry, kind)) return { result: { object: cached } };
    const { limiter } = cluster.shared;
    const read = await readObject(
      { clock, cluster: cluster.access.cluster, limiter, kind: entry, namespace, name },
      signal,
    );
    const { result } = read;
    if ('object' in result) {
      this.#remember(result.object, entry, kind);
      return { ...read, result: { object: kind.project(result.object) } };
    }
    unconfirmed.set(entryKey(entry), '');
    const last = result.fault === 'NotFound' ? this.#deleted(entry, kind) : undefined;
    return last === undefined ? read : { result: { object: last } };
  }

  /** Returns the object in the cache, if it belongs to the Release. */
  #cached({ namespace, name }: InventoryEntry, kind: WatchedKind): KubernetesObject | undefined {
    return this.#ifOurs(kind.cached(namespace, name)?.object);
  }

  /** Returns the last state of a deleted object, if it is a finished hook or a complete Job with a TTL. */
  #deleted(entry: InventoryEntry, kind: WatchedKind): KubernetesObject | undefined {
    const last = entry.uid === undefined ? undefined : this.#ifOurs(kind.deleted(entry.uid));
    return last !== undefined && (entry.hook !== undefined || isExpiringJob(entry, last)) ? last : undefined;
  }

  #ifOurs(object: KubernetesObject | undefined): KubernetesObject | undefined {
    return object !== undefined && releaseLabelOf(object) === this.#options.label ? object : undefined;
  }

  /**
   * Reports whether a cached object is at least as new as the entry's last apply. Compares generations if the kind has
   * them, and otherwise the content with the baseline. Without one, the first read after an apply is a GET, and the
   * cache is trusted once it has that version.
   */
  #isNewEnough(cached: KubernetesObject, entry: InventoryEntry, kind: WatchedKind): boolean {
    const { unconfirmed, baselines } = this.#options;
    const key = entryKey(entry);
    const { uid, generation, resourceVersion } = metadataOf(cached);
    const applied = entry.generation ?? 0;
    if (uid === entry.uid && applied > 0 && Number(asInteger(generation) ?? 0n) >= applied) {
      unconfirmed.delete(key);
      return true;
    }
    const isAtBaseline = baselines.confirmedAt(key, entry.renderRef, kind.digestOf(cached)) !== undefined;
    if (entry.assessedRenderRef !== entry.renderRef && !(applied === 0 && isAtBaseline)) return false;
    // Another object with the same name doesn't show this hook's result.
    if (entry.hook !== undefined && uid !== entry.uid) return false;
    const expected = unconfirmed.get(key);
    if (expected !== undefined && expected !== resourceVersion) return false;
    unconfirmed.delete(key);
    return true;
  }

  #remember(object: KubernetesObject, entry: InventoryEntry, kind: WatchedKind): void {
    const { unconfirmed } = this.#options;
    const cached = this.#cached(entry, kind);
    const version = asString(metadataOf(object)['resourceVersion']);
    if (cached !== undefined && metadataOf(cached)['resourceVersion'] === version) unconfirmed.delete(entryKey(entry));
    else unconfirmed.set(entryKey(entry), version);
  }
}

function kindOf({ group, version, resource }: InventoryEntry): string {
  return `${group}/${version}/${resource}`;
}
