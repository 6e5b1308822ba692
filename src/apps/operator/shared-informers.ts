import { GROUP } from '../../core/api/index.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Cluster, ResourcePath } from '../../ports/cluster.ts';
import { isNotFound, isUnavailable } from '../../ports/errors.ts';
import type { Logger } from '../../ports/logger.ts';
import { Informer, type InformerOptions } from '../../runtime/informer.ts';

/** A kind to cache across all namespaces. Modules that use the same constant share an informer. */
export interface CachedKind extends Pick<InformerOptions, 'indexes' | 'transform' | 'fieldSelector' | 'labelSelector'> {
  readonly type: ResourcePath['type'];
  /** Whether the operator is ready without it, as after an upgrade of the image before the CRDs and roles. */
  readonly optional?: boolean;
  /** Whether `--release-namespaces` limits where it is watched. */
  readonly restricted?: boolean;
}

/** Returns the error's message, or an install hint if one of convoy's CRDs is missing. */
function reasonOf(error: Error, { group }: ResourcePath['type']): string {
  if (!isNotFound(error) || group !== GROUP) return error.message;
  return 'the CRD is not installed; run `convoy install --only crds | kubectl apply --server-side -f -`';
}

interface SharedInformer {
  readonly name: string;
  readonly informer: Informer;
  readonly optional: boolean;
  /** Resolves when a read fails. */
  readonly failed: Promise<void>;
}

export interface SharedInformersOptions {
  readonly cluster: Pick<Cluster, 'list' | 'watch'>;
  readonly clock: Clock;
  readonly log: Logger;
  /** The namespaces in which restricted kinds are watched. Default: all. */
  readonly releaseNamespaces?: readonly string[] | undefined;
  /** Called for each read that finds the server unavailable, even if it isn't logged. */
  readonly onUnavailable?: () => void;
}

/** The informers of an operator, one for each kind. */
export class SharedInformers {
  readonly #options: SharedInformersOptions;
  readonly #informers = new Map<CachedKind, SharedInformer>();

  constructor(options: SharedInformersOptions) {
    this.#options = options;
  }

  get all(): readonly Informer[] {
    return [...this.#informers.values()].map(({ informer }) => informer);
  }

  /** The required caches that have not synced yet, with reasons; undefined once all have. */
  get problem(): string | undefined {
    const missing = [...this.#informers.values()].filter(({ informer, optional }) => !optional && !informer.hasSynced);
    if (missing.length === 0) return undefined;
    return missing.map(({ name, informer }) => `${name}: ${informer.problem?.message ?? 'not listed yet'}`).join('; ');
  }

  /** Resolves once every informer has synced or failed, or when the signal aborts. */
  async syncedOrFailed(signal: AbortSignal): Promise<void> {
    const outcomes = [...this.#informers.values()].map(({ informer, failed }) =>
      Promise.race([informer.synced(signal), failed]),
    );
    await Promise.all(outcomes);
  }

  /** Returns the informer of a kind. `name` is for `/readyz`. */
  of(name: string, kind: CachedKind): Informer {
    const known = this.#informers.get(kind);
    if (known !== undefined) return known.informer;
    const { cluster, clock, releaseNamespaces, onUnavailable } = this.#options;
    const { type, optional = false, restricted = false, ...options } = kind;
    const { promise: failed, resolve: fail } = Promise.withResolvers<void>();
    const log = this.#errorLog(type);
    const onError = (error: Error): void => {
      log(error);
      if (isUnavailable(error)) onUnavailable?.();
      fail();
    };
    const path = { type, namespace: '' };
    const namespaces = restricted ? releaseNamespaces : undefined;
    const informer = new Informer({ cluster, clock, path, namespaces, onError, ...options });
    this.#informers.set(kind, { name, informer, optional, failed });
    return informer;
  }

  /** Returns an error logger that skips consecutive duplicates. */
  #errorLog(type: ResourcePath['type']): (error: Error) => void {
    let last = '';
    return (failure) => {
      const error = reasonOf(failure, type);
      if (error !== last) this.#options.log.warn({ resource: type.resource, error }, 'watch failed; retrying');
      last = error;
    };
  }
}
