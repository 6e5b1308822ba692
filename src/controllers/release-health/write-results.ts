import { INVENTORIES, RELEASES } from '../../core/api/index.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { type HealthDecision, healthyStatus } from '../../core/release/health/index.ts';
import { observerPatch } from '../../core/release/inventory/index.ts';
import { OBSERVER_MANAGER } from '../../core/release/names.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { ApiError } from '../../ports/errors.ts';
import { keyOf } from '../../runtime/object-key.ts';
import type { OwnWrites } from '../../runtime/own-writes.ts';
import type { WriteSerializer } from '../../runtime/write-serializer.ts';
import { type ObservedPage, type ObservedRelease, pageWrite, releaseWrite } from './observed-release.ts';

/**
 * - `stale` another client wrote first: read and decide again
 * - `unchanged` there was nothing to write
 * - `written` the condition changed
 */
export type WriteResult = 'stale' | 'unchanged' | 'written';

/** 404: deleted; 409: another object of that name; 422: an entry has moved. */
const CONFLICTS: readonly number[] = [404, 409, 422];

/** Writes what a reconcile changed: first the inventory entries, then the condition that summarizes them. */
export class ResultWriter {
  readonly #home: Pick<Cluster, 'patch' | 'apply'>;
  readonly #own: OwnWrites;
  readonly #statusWrites: WriteSerializer;
  readonly #onOther: (release: string) => void;

  /** @param onOther called if another client updated the object during a write */
  constructor(
    home: Pick<Cluster, 'patch' | 'apply'>,
    own: OwnWrites,
    statusWrites: WriteSerializer,
    onOther: (release: string) => void,
  ) {
    this.#home = home;
    this.#own = own;
    this.#statusWrites = statusWrites;
    this.#onOther = onOther;
  }

  /** Patches each page that differs. */
  async writeEntries(
    observed: ObservedRelease,
    changes: HealthDecision['changes'],
    signal: AbortSignal,
  ): Promise<WriteResult> {
    const patches = observed.pages.map((page) => this.#patch(observed.key, page, changes, signal));
    // All patches must finish before the next reconcile.
    const settled = await Promise.allSettled(patches);
    const failures = settled.flatMap((one) => (one.status === 'rejected' ? [one.reason] : []));
    const failure = failures.find((error) => !isOutdatedWrite(error));
    if (failure !== undefined) throw failure;
    return failures.length > 0 ? 'stale' : 'written';
  }

  async writeCondition(
    observed: ObservedRelease,
    { condition, summary }: HealthDecision,
    now: number,
    signal: AbortSignal,
  ): Promise<WriteResult> {
    const status = healthyStatus(observed.release, condition, summary, now);
    if (status === undefined) return 'unchanged';
    try {
      await this.#apply(observed, status, signal);
      return 'written';
    } catch (error) {
      if (isOutdatedWrite(error)) return 'stale';
      throw error;
    }
  }

  async #patch(
    release: string,
    { page, cached }: ObservedPage,
    changes: HealthDecision['changes'],
    signal: AbortSignal,
  ): Promise<void> {
    const patch = observerPatch(page, changes);
    if (patch === undefined) return;
    const { namespace, name } = page.metadata;
    const path = { type: INVENTORIES, namespace, name };
    await this.#own.write(
      pageWrite(keyOf(cached)),
      cached,
      () => this.#home.patch(path, 'json', patch, { fieldManager: OBSERVER_MANAGER, signal }),
      () => this.#onOther(release),
    );
  }

  async #apply(
    { key, release, cached }: ObservedRelease,
    status: KubernetesObject,
    signal: AbortSignal,
  ): Promise<void> {
    const { namespace, name } = release.metadata;
    const path = { type: RELEASES, namespace, name };
    const options = { fieldManager: OBSERVER_MANAGER, force: true, subresource: 'status', signal };
    const write = (): Promise<KubernetesObject> =>
      this.#statusWrites.run(key, () => this.#home.apply(path, status, options));
    await this.#own.write(releaseWrite(key), cached, write, () => this.#onOther(key));
  }
}

function isOutdatedWrite(error: unknown): boolean {
  return error instanceof ApiError && CONFLICTS.includes(error.code);
}
