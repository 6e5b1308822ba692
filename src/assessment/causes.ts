import type { SharedCluster } from '../clusters/cluster-cache.ts';
import type { ClusterLimiter } from '../clusters/cluster-limiter.ts';
import { findCause } from '../core/health/index.ts';
import { asList, asMap, asString, field, isMap, refOf } from '../core/object/fields.ts';
import type { KubernetesObject, ResourceKind } from '../core/object/kubernetes-object.ts';
import { type LabelSelector, selectorText } from '../core/object/label-selector.ts';
import { readMetadata } from '../core/object/metadata.ts';
import { ObjectIndex } from '../core/object/object-index.ts';
import type { Clock } from '../ports/clock.ts';
import type { Cluster } from '../ports/cluster.ts';
import { metadataOf } from '../runtime/object-key.ts';
import { withTimeout } from '../runtime/with-timeout.ts';
import { EVENTS, ownedKinds } from './owned-kinds.ts';
import { WarningEvents } from './warning-events.ts';

/** Finds out why objects are unhealthy. */
export interface CauseReader {
  /** Returns the cause of each object that has a known one, at most 200 bytes. */
  causesOf(objects: readonly KubernetesObject[], signal: AbortSignal): Promise<ReadonlyMap<KubernetesObject, string>>;
}

/** Maximum number of unhealthy objects explained in one call. */
const MAX_OBJECTS = 20;
/** Limit of one list request: one failing Pod is enough for a cause. */
const MAX_LISTED = 500;
/** Maximum number of owned objects per workload whose Events are read. */
const MAX_WITH_EVENTS = 3;
/** Timeout (ms) of the search for one cause. */
const TIMEOUT = 5_000;
/** Time to live (ms) of a cached cause. */
const MAX_AGE = 2_000;
const MAX_CACHE_ENTRIES = 5_000;

interface CachedCause {
  readonly at: number;
  readonly failed: boolean;
  readonly cause: string | undefined;
}

/**
 * Finds the causes of unhealthy workloads on one cluster: first in the objects that each owns, listed by its selector,
 * then in Warning Events. If these can't be read, returns the last known cause.
 */
export class Causes implements CauseReader {
  readonly #clock: Clock;
  readonly #cluster: Pick<Cluster, 'list'>;
  readonly #limiter: Pick<ClusterLimiter, 'read'>;
  readonly #warnings: WarningEvents;
  /** By uid of the unhealthy object. */
  readonly #entries = new Map<string, CachedCause>();

  constructor(clock: Clock, { reader, limiter, signal }: SharedCluster) {
    this.#clock = clock;
    this.#cluster = reader;
    this.#warnings = new WarningEvents(clock, reader, signal);
    this.#limiter = limiter;
  }

  async causesOf(
    objects: readonly KubernetesObject[],
    signal: AbortSignal,
  ): Promise<ReadonlyMap<KubernetesObject, string>> {
    const causes = new Map<KubernetesObject, string>();
    await Promise.all(
      objects.slice(0, MAX_OBJECTS).map(async (object) => {
        const cause = await this.#causeOf(object, signal);
        if (cause !== undefined) causes.set(object, cause);
      }),
    );
    return causes;
  }

  async #causeOf(object: KubernetesObject, signal: AbortSignal): Promise<string | undefined> {
    const uid = asString(metadataOf(object)['uid']);
    const known = this.#entries.get(uid);
    const now = this.#clock.now();
    // A failed hook is assessed only once, so a result from before the failure isn't reused.
    const failed = hasFailed(object);
    if (known?.failed === failed && now - known.at < MAX_AGE) return known.cause;
    const cause = await this.#find(object, signal).catch(() => known?.cause);
    if (this.#entries.size >= MAX_CACHE_ENTRIES) this.#entries.clear();
    this.#entries.set(uid, { at: now, failed, cause });
    return cause;
  }

  #find(object: KubernetesObject, signal: AbortSignal): Promise<string | undefined> {
    return withTimeout(this.#clock, TIMEOUT, signal, async (limited) => {
      const owned = await this.#owned(object, limited);
      const cause = findCause(object, new ObjectIndex([object, ...owned]));
      if (cause !== undefined) return cause;
      const events = await this.#events([object, ...owned.slice(0, MAX_WITH_EVENTS)], limited);
      return events.length === 0 ? undefined : findCause(object, new ObjectIndex([object, ...owned, ...events]));
    });
  }

  /** Returns candidates; `findCause` follows owner references among them. */
  async #owned(object: KubernetesObject, signal: AbortSignal): Promise<readonly KubernetesObject[]> {
    const { namespace } = refOf(object);
    const labelSelector = selectorOf(object);
    if (labelSelector === undefined || namespace === '') return [];
    const lists = ownedKinds(refOf(object)).map((kind) => this.#list(kind, namespace, { labelSelector }, signal));
    return (await Promise.all(lists)).flat();
  }

  async #events(objects: readonly KubernetesObject[], signal: AbortSignal): Promise<readonly KubernetesObject[]> {
    const lists = objects.map((object) => {
      const metadata = readMetadata(object);
      const namespace = metadata.namespace || 'default';
      const fieldSelector = `type=Warning,involvedObject.uid=${metadata.uid}`;
      return this.#warnings.about(namespace, metadata.uid) ?? this.#list(EVENTS, namespace, { fieldSelector }, signal);
    });
    return (await Promise.all(lists)).flat();
  }

  async #list(
    type: ResourceKind,
    namespace: string,
    selectors: { readonly labelSelector?: string; readonly fieldSelector?: string },
    signal: AbortSignal,
  ): Promise<readonly KubernetesObject[]> {
    const { items } = await this.#limiter.read(() =>
      this.#cluster.list({ type, namespace }, { ...selectors, limit: MAX_LISTED, signal, timeout: TIMEOUT }),
    );
    // The items of a list have no kind of their own.
    return items.map((item) => (item['kind'] === undefined ? { ...item, kind: type.kind } : item));
  }
}

/** Reports whether a Pod or Job has failed. */
function hasFailed({ status }: KubernetesObject): boolean {
  const { phase, conditions } = asMap(status);
  return phase === 'Failed' || asList(conditions).some((one) => field(one, 'type') === 'Failed');
}

/** Kinds with a `spec.selector` that finds their pods. */
const WITH_SELECTOR: readonly unknown[] = ['Deployment', 'ReplicaSet', 'StatefulSet', 'DaemonSet', 'Job'];

function selectorOf(object: KubernetesObject): string | undefined {
  const selector = field(object['spec'], 'selector');
  if (!isMap(selector)) return undefined;
  // A ReplicationController has plain labels.
  if (object['kind'] === 'ReplicationController') return selectorText({ matchLabels: stringMapOf(selector) });
  if (!WITH_SELECTOR.includes(object['kind'])) return undefined;
  const { matchLabels, matchExpressions } = selector;
  const text = selectorText({
    matchLabels: stringMapOf(matchLabels),
    // As the API server stored it.
    matchExpressions: (matchExpressions ?? []) as NonNullable<LabelSelector['matchExpressions']>,
  });
  return text === '' ? undefined : text;
}

function stringMapOf(value: unknown): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(asMap(value)).map(([key, text]) => [key, asString(text)]));
}
