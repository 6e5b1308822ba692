import { RELEASES, type Release } from '../../../core/api/index.ts';
import { ConvoyError } from '../../../core/errors/index.ts';
import { isReplaceableFrom, type Origin, originOf } from '../../../core/import/origin.ts';
import { asMap, type JsonMap } from '../../../core/object/fields.ts';
import type { KubernetesObject } from '../../../core/object/kubernetes-object.ts';
import { mergePatchBetween } from '../../../core/object/merge-patch.ts';
import { readMetadata } from '../../../core/object/metadata.ts';
import { HAND_OVER_TO, IMPORTED_FROM } from '../../../core/release/names.ts';
import { ignoreNotFound, isConflict } from '../../../ports/errors.ts';
import { ResettableTimer } from '../../live/change-signal.ts';
import type { WaitLimit } from '../../options/time.ts';
import { CLI_MANAGER, conditionOf, parseRelease } from '../release/read-release.ts';
import { RELEASE_TYPE, watchLoop } from '../release/watch-loop.ts';
import type { ClusterSession } from '../with-cluster.ts';

const MAX_WRITE_TRIES = 5;

/** Repeats a read and write while the write conflicts with another client's. */
export async function retryOnConflict<Result>(work: () => Promise<Result>): Promise<Result> {
  for (let tries = 1; ; tries += 1) {
    try {
      return await work();
    } catch (error) {
      if (!isConflict(error) || tries === MAX_WRITE_TRIES) throw error;
    }
  }
}

/** A Release whose objects are being handed over or back, and its origin. */
export class MovingRelease {
  /** The Release as last read or written. */
  release: Release;
  readonly origin: Origin | undefined;
  readonly #session: ClusterSession;
  readonly #limit: WaitLimit;

  constructor(session: ClusterSession, release: Release, limit: WaitLimit) {
    this.#session = session;
    this.release = release;
    this.#limit = limit;
    const origin = originOf(release.metadata.annotations);
    if (origin === 'invalid')
      throw this.refusal(`its annotation ${IMPORTED_FROM} is invalid`, 'write KIND/NAMESPACE/NAME');
    this.origin = origin;
  }

  refusal(reason: string, hint: string): ConvoyError {
    return new ConvoyError('MoveRefused', { name: this.release.metadata.name, reason, hint });
  }

  async patch(annotations: JsonMap, spec: JsonMap = {}): Promise<void> {
    const { connection, call } = this.#session;
    const { namespace, name, uid } = this.release.metadata;
    const patch = { metadata: { uid, annotations }, spec };
    const patched = await connection.cluster.patch({ type: RELEASES, namespace, name }, 'merge', patch, {
      fieldManager: CLI_MANAGER,
      ...call,
    });
    this.release = parseRelease(patched).release;
  }

  /** Waits until Ready describes the current spec and `isDone` holds. Throws WaitTimeout. */
  async waitUntil(isDone: (release: Release) => boolean): Promise<void> {
    const { namespace, name, uid, generation } = this.release.metadata;
    const stop = new AbortController();
    const { signal } = stop;
    new ResettableTimer(this.#session.connection.clock, () => stop.abort(), signal).set(this.#limit.timeout);
    try {
      for await (const { watches } of watchLoop(this.#session, {
        queries: [{ type: RELEASE_TYPE, namespace, name }],
        ticks: false,
        signal,
      })) {
        const [current] = watches.flatMap((watch) => watch.objects()).map((one) => parseRelease(one).release);
        if (current?.metadata.uid !== uid) throw this.refusal('it was deleted', 'apply it, and run the command again');
        this.release = current;
        const observed = current.status.conditions?.find(({ type }) => type === 'Ready')?.observedGeneration ?? 0;
        if (observed >= Math.max(generation, current.metadata.generation) && isDone(current)) return;
      }
    } finally {
      stop.abort();
    }
    const what = conditionOf(this.release, 'Ready').message || 'the operator has not reconciled it';
    throw new ConvoyError('WaitTimeout', { where: `release ${name}`, timeout: this.#limit.text, what });
  }

  /** Changes the origin in one write. Returns false if it doesn't exist. */
  async changeOrigin(change: (origin: KubernetesObject) => KubernetesObject): Promise<boolean> {
    if (this.origin === undefined) return false;
    const { group, kind, namespace, name } = this.origin;
    const {
      connection: { cluster },
      call,
    } = this.#session;
    const type = await cluster.discovery.kind(group, kind);
    if (type === undefined) return false;
    const path = { type, namespace, name };
    return retryOnConflict(async () => {
      const live = await ignoreNotFound(cluster.get(path, call));
      if (live === undefined) return false;
      const own = this.release.metadata.namespace;
      if (!isReplaceableFrom(live, own)) {
        throw this.refusal(
          `${kind} ${namespace}/${name} neither is in namespace ${own} nor deploys to it`,
          `correct ${IMPORTED_FROM}, or annotate the ${kind} with ${HAND_OVER_TO}=${own}`,
        );
      }
      const patch = mergePatchBetween(live, change(live));
      const metadata = { ...asMap(patch['metadata']), resourceVersion: readMetadata(live).resourceVersion };
      await cluster.patch(path, 'merge', { ...patch, metadata }, { fieldManager: CLI_MANAGER, ...call });
      return true;
    });
  }
}
