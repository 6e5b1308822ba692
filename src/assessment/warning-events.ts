import { asMap, asString, field } from '../core/object/fields.ts';
import type { KubernetesObject } from '../core/object/kubernetes-object.ts';
import { eventTime } from '../core/object/object-index.ts';
import { truncate } from '../core/object/text.ts';
import type { Clock } from '../ports/clock.ts';
import type { Cluster } from '../ports/cluster.ts';
import { Informer } from '../runtime/informer.ts';
import { metadataOf } from '../runtime/object-key.ts';
import { Watchdog } from '../runtime/watchdog.ts';
import { EVENTS } from './owned-kinds.ts';

/** Time (ms) without a lookup after which a watch stops. Longer than the 32 s between assessments of a failure. */
const MAX_IDLE = 60_000;
/** Number of lookups in a namespace that starts its watch. Most rollouts need fewer. */
const MIN_LOOKUPS = 8;
/** Number of Events at which a watch is given up, because a tenant can create any number of them. */
const MAX_EVENTS = 10_000;
const MAX_TEXT_LENGTH = 1024;
const BY_UID = 'uid';

interface WatchedNamespace {
  readonly informer: Informer;
  readonly idle: Watchdog;
  /** Aborted when the watch has stopped. */
  readonly signal: AbortSignal;
  lookups: number;
}

/**
 * Caches the Warning Events of the namespaces in which causes are often searched. The API server has no index of
 * Events, so each list by field selector reads all Events of the namespace from etcd.
 */
export class WarningEvents {
  readonly #clock: Clock;
  readonly #cluster: Pick<Cluster, 'list' | 'watch'>;
  readonly #signal: AbortSignal;
  readonly #namespaces = new Map<string, WatchedNamespace>();

  constructor(clock: Clock, cluster: Pick<Cluster, 'list' | 'watch'>, signal: AbortSignal) {
    this.#clock = clock;
    this.#cluster = cluster;
    this.#signal = signal;
  }

  /** Returns the Warning Events about an object, or undefined if they aren't cached and must be listed. */
  about(namespace: string, uid: string): readonly KubernetesObject[] | undefined {
    const watched = this.#namespaces.get(namespace) ?? this.#add(namespace);
    const { informer, idle, signal } = watched;
    if (signal.aborted) return undefined;
    idle.reset();
    watched.lookups += 1;
    if (watched.lookups === MIN_LOOKUPS) void informer.run(signal);
    return informer.hasSynced ? informer.store.indexed(BY_UID, uid) : undefined;
  }

  /** Adds a namespace. A watch that fails or overflows stops, and can start again after MAX_IDLE. */
  #add(namespace: string): WatchedNamespace {
    const stop = new AbortController();
    let received = 0;
    const informer = new Informer({
      clock: this.#clock,
      cluster: this.#cluster,
      path: { type: EVENTS, namespace },
      fieldSelector: 'type=Warning',
      indexes: { [BY_UID]: (event) => [asString(field(event['involvedObject'], 'uid'))] },
      transform: (event) => {
        received += 1;
        if (received > MAX_EVENTS) stop.abort();
        return essentials(event);
      },
      onError: () => stop.abort(),
    });
    const idle = new Watchdog(this.#clock, MAX_IDLE);
    void idle.run(this.#signal, () => this.#namespaces.delete(namespace)).then(() => stop.abort());
    const watched = { informer, idle, signal: stop.signal, lookups: 0 };
    this.#namespaces.set(namespace, watched);
    return watched;
  }
}

/** Returns the fields of an Event that a cause needs. The API server doesn't limit their lengths. */
function essentials(event: KubernetesObject): KubernetesObject {
  const { namespace, name, uid, resourceVersion } = metadataOf(event);
  // The copy frees the long string, which a slice would keep alive.
  const text = (value: unknown): string => structuredClone(truncate(asString(value), MAX_TEXT_LENGTH));
  return {
    kind: 'Event',
    type: 'Warning',
    metadata: { namespace, name, uid, resourceVersion },
    involvedObject: { uid: text(asMap(event['involvedObject'])['uid']) },
    reason: text(event['reason']),
    message: text(event['message']),
    lastTimestamp: eventTime(event),
  };
}
