import { canonicalJson } from '../../../core/object/canonical-json.ts';
import type { ResourceMetadata } from '../../../core/object/metadata.ts';
import { FETCH_REQUESTED, SYNC_REQUESTED } from '../../../core/release/names.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { RemoteSource, SourceCredentials, SourceFetcher, SourceVersion } from '../../../ports/renderer.ts';
import { versionQueryOf } from '../../../ports/version-query.ts';
import { splitKey } from '../../../runtime/object-key.ts';
import { Semaphore } from '../../../runtime/semaphore.ts';
import { sha256 } from '../../../runtime/sha256.ts';
import { type PollResult, SourcePoll } from './source-poll.ts';

/** Limits on concurrent fetches, and on timed polls. A hanging server blocks one for the full one-minute timeout. */
export const FETCHES = { count: 24, perNamespace: 8, perServer: 4 } as const;

interface SourcePollerOptions {
  readonly clock: Clock;
  readonly fetcher: Pick<SourceFetcher, 'resolve'>;
  /** Called when a Release (`namespace/name`) must read its source again. */
  readonly wake: (key: string) => void;
}

type Metadata = Pick<ResourceMetadata, 'uid' | 'generation' | 'annotations'>;

export interface PollRequest {
  readonly metadata: Metadata;
  readonly source: RemoteSource;
  readonly server: string;
  readonly credentials: SourceCredentials;
  /** In ms. */
  readonly interval: number;
}

interface ReleaseState {
  metadata: Metadata;
  /** Sequence number of the last poll that began before the Release asked for the newest version. */
  requested: number;
  pollKey?: string | undefined;
  /** The result that the Release has read; undefined while it waits for one, or has been woken. */
  seen?: PollResult | undefined;
}

/** Shares one poll among the Releases with the same repository, ref and credentials, and wakes them on a change. */
export class SourcePoller {
  readonly #options: SourcePollerOptions;
  readonly #polls = new Map<string, SourcePoll>();
  readonly #releases = new Map<string, ReleaseState>();
  readonly #serverSlots = new Semaphore({ count: Number.POSITIVE_INFINITY, perGroup: FETCHES.perServer });
  readonly #slots = new Semaphore({ count: FETCHES.count, perGroup: FETCHES.perNamespace });
  #sequence = 0;

  constructor(options: SourcePollerOptions) {
    this.#options = options;
  }

  /**
   * Records when a new spec or request was first seen. Called on watch events, so that one poll serves all Releases
   * that were queued before it began.
   */
  observe(key: string, metadata: Metadata): void {
    const known = this.#releases.get(key)?.metadata;
    if (known?.uid === metadata.uid && known.generation > metadata.generation) return;
    // The Release may now be suspended or terminating, or have another source.
    if (known !== undefined && !isSameSpec(known, metadata)) this.forget(key);
    this.#stateOf(key, metadata);
  }

  /** Makes the Release's next `resolve` wait for a poll that begins after this call. */
  requestNewest(key: string): void {
    const state = this.#releases.get(key);
    if (state !== undefined) state.requested = this.#sequence;
  }

  /**
   * Returns the version of a source, and subscribes the Release to its changes.
   *
   * @throws SourceError, or the signal's reason
   */
  async resolve(key: string, request: PollRequest, signal: AbortSignal): Promise<SourceVersion> {
    signal.throwIfAborted();
    const state = this.#stateOf(key, request.metadata);
    const poll = this.#subscribe(key, state, request);
    const { requested, seen } = state;
    const oldest = this.#options.clock.now() - request.interval;
    // A Release that comes back after a failure is retrying.
    const accepts = (result: PollResult): boolean =>
      result.sequence > requested && result.endedAt > oldest && (result !== seen || 'version' in result.outcome);
    state.seen = undefined;
    state.seen = await poll.result(accepts, signal);
    const { outcome } = state.seen;
    if ('version' in outcome) return outcome.version;
    throw outcome.error;
  }

  /** Stops polling for a Release until its next `resolve`. */
  unsubscribe(key: string): void {
    const state = this.#releases.get(key);
    if (state?.pollKey === undefined) return;
    const poll = this.#polls.get(state.pollKey);
    poll?.unsubscribe(key);
    if (poll?.isStopped) this.#polls.delete(state.pollKey);
    state.pollKey = undefined;
  }

  /** Drops the state of a Release. Wakes it if it was subscribed, because it relies on the poll if it still exists. */
  forget(key: string): void {
    if (this.#releases.get(key)?.pollKey !== undefined) this.#options.wake(key);
    this.unsubscribe(key);
    this.#releases.delete(key);
  }

  /** Stops all polls. */
  clear(): void {
    for (const key of this.#releases.keys()) this.forget(key);
  }

  #stateOf(key: string, { uid, generation, annotations }: Metadata): ReleaseState {
    const metadata = { uid, generation, annotations };
    const state = this.#releases.get(key) ?? { metadata, requested: this.#sequence };
    const hasRequest = [SYNC_REQUESTED, FETCH_REQUESTED].some(
      (name) => state.metadata.annotations[name] !== annotations[name],
    );
    if (hasRequest || !isSameSpec(state.metadata, metadata)) state.requested = this.#sequence;
    state.metadata = metadata;
    this.#releases.set(key, state);
    return state;
  }

  #subscribe(key: string, state: ReleaseState, request: PollRequest): SourcePoll {
    const source = versionQueryOf(request.source);
    // The key has the credentials themselves: Secrets of the same name in two namespaces may grant different access.
    const pollKey = sha256(canonicalJson([source, request.credentials]));
    if (state.pollKey !== pollKey) this.unsubscribe(key);
    state.pollKey = pollKey;
    const poll = this.#polls.get(pollKey) ?? this.#newPoll({ ...request, source });
    this.#polls.set(pollKey, poll);
    const onResult = (result: PollResult): void => {
      if (state.seen === undefined || versionText(state.seen) === versionText(result)) return;
      state.seen = undefined;
      this.#options.wake(key);
    };
    poll.subscribe(key, { namespace: splitKey(key).namespace, interval: request.interval, onResult });
    return poll;
  }

  #newPoll({ source, credentials, server }: PollRequest): SourcePoll {
    const { clock, fetcher } = this.#options;
    return new SourcePoll({
      clock,
      nextSequence: () => ++this.#sequence,
      resolve: (signal) => fetcher.resolve(source, credentials, signal),
      withSlot: (work, group, signal) =>
        this.#serverSlots.run(() => this.#slots.run(work, { group, signal }), { group: `${group} ${server}`, signal }),
    });
  }
}

function isSameSpec(a: Metadata, b: Metadata): boolean {
  return a.uid === b.uid && a.generation === b.generation;
}

/** Returns '' for every failure, so that a changing message doesn't reset the back-off of the Releases. */
function versionText({ outcome }: PollResult): string {
  return 'version' in outcome ? `${outcome.version.revision} ${outcome.version.id}` : '';
}
