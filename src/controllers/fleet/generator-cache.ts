import type { Fleet } from '../../core/api/index.ts';
import { FleetError } from '../../core/fleet/fleet-error.ts';
import type { Generated } from '../../core/fleet/member.ts';
import { MAX_CACHED_METADATA, OVERSIZED } from '../../core/object/cached-metadata.ts';
import { matchesSelector } from '../../core/object/label-selector.ts';
import { type ResourceMetadata, readMetadata } from '../../core/object/metadata.ts';
import { MINUTE, SECOND } from '../../core/object/time-units.ts';
import { millisecondsOf } from '../../core/release/attempt/sync-timings.ts';
import { FETCH_REQUESTED } from '../../core/release/names.ts';
import { NAMESPACE_HINT } from '../../core/release/permission-hints.ts';
import type { Clock } from '../../ports/clock.ts';
import { mapInSlices } from '../../runtime/in-slices.ts';
import type { Informer } from '../../runtime/informer.ts';
import { splitKey } from '../../runtime/object-key.ts';
import type { FleetSourcesOptions } from './fleet-sources.ts';
import { generate } from './generate.ts';

/** Delay (ms) before a failed generator or a rejected write is retried. */
export const RETRY_DELAY = 30 * SECOND;
/** Size limit (characters) of the cached Releases of a namespace. A Fleet can generate a thousand times its own size. */
const MAX_NAMESPACE_SIZE = 16_000_000;

export interface GeneratorCacheOptions extends Pick<FleetSourcesOptions, 'cluster' | 'fetcher'> {
  readonly clock: Clock;
  /** Only their metadata is read. */
  readonly secrets: Pick<Informer, 'store' | 'covers'>;
}

interface CachedResult {
  /** Identifies the inputs that are in the cluster. */
  readonly inputs: string;
  readonly result: Generated | FleetError;
  readonly size: number;
  /** Time (Unix ms) at which repositories are checked again. */
  readonly expiresAt: number;
}

/** Keeps the Releases that each Fleet generates, so that an event of a Release doesn't cause a fetch. */
export class GeneratorCache {
  readonly #options: GeneratorCacheOptions;
  readonly #results = new Map<string, CachedResult>();

  constructor(options: GeneratorCacheOptions) {
    this.#options = options;
  }

  /** Returns the cached result, or generates again if it has expired or an input has changed. Throws TransportError. */
  async get(key: string, fleet: Fleet, signal: AbortSignal): Promise<CachedResult> {
    const { clock, cluster, fetcher } = this.#options;
    const { uid, generation, annotations, namespace } = fleet.metadata;
    const secrets = await this.#selectedSecrets(fleet);
    if (secrets instanceof FleetError)
      return { inputs: '', result: secrets, size: 0, expiresAt: clock.now() + RETRY_DELAY };
    const inputs = JSON.stringify([
      uid,
      generation,
      annotations[FETCH_REQUESTED],
      secrets.map(({ resourceVersion }) => resourceVersion),
    ]);
    const known = this.#results.get(key);
    if (known?.inputs === inputs && clock.now() < known.expiresAt) return known;
    const result = await generate(fleet.spec, secrets, { cluster, fetcher, namespace, signal }).catch(
      (error: unknown) => {
        if (error instanceof FleetError) return error;
        throw error;
      },
    );
    const interval = millisecondsOf(fleet.spec.interval, 5 * MINUTE);
    const next = {
      inputs,
      result,
      size: result instanceof FleetError ? 0 : result.members.reduce((sum, { size }) => sum + size, 0),
      expiresAt: clock.now() + (result instanceof FleetError ? Math.min(interval, RETRY_DELAY) : interval),
    };
    this.#results.delete(key);
    if (this.#sizeOf(namespace) + next.size <= MAX_NAMESPACE_SIZE) this.#results.set(key, next);
    return next;
  }

  delete(key: string): void {
    this.#results.delete(key);
  }

  #sizeOf(namespace: string): number {
    let total = 0;
    for (const [key, { size }] of this.#results) if (splitKey(key).namespace === namespace) total += size;
    return total;
  }

  async #selectedSecrets({ metadata, spec }: Fleet): Promise<readonly ResourceMetadata[] | FleetError> {
    const selectors = spec.generators.flatMap(({ clusters }) => clusters?.selector ?? []);
    if (selectors.length === 0) return [];
    const { secrets } = this.#options;
    // An empty result would delete the Fleet's Releases.
    if (!secrets.covers(metadata.namespace)) {
      return new FleetError(`convoy cannot list Secrets in namespace ${metadata.namespace}; ${NAMESPACE_HINT}`);
    }
    const selected = await mapInSlices(secrets.store.inNamespace(metadata.namespace), (object) => {
      const secret = readMetadata(object);
      return OVERSIZED in secret.annotations || selectors.some((selector) => matchesSelector(selector, secret.labels))
        ? [secret]
        : [];
    });
    const oversized = selected.flat().find(({ annotations }) => OVERSIZED in annotations);
    if (oversized === undefined) return selected.flat();
    return new FleetError(
      `Secret ${oversized.name} has over ${MAX_CACHED_METADATA} characters of labels and variables; shorten them`,
    );
  }
}
