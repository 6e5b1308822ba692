import type { Baselines } from '../../clusters/baselines.ts';
import type { ClusterClients } from '../../clusters/cluster-access.ts';
import type { JsonMap } from '../../core/object/fields.ts';
import type { Sha256 } from '../../core/release/index.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Cluster } from '../../ports/cluster.ts';
import type { EventRecorder } from '../../ports/events.ts';
import type { Renderer, SourceFetcher } from '../../ports/renderer.ts';
import type { SlotOptions } from '../../ports/source-tools.ts';
import type { Telemetry } from '../../ports/telemetry.ts';
import type { AdaptiveLimiter } from '../../runtime/adaptive-limiter.ts';
import type { ObjectReader } from '../../runtime/indexer.ts';
import type { WriteSerializer } from '../../runtime/write-serializer.ts';
import type { ReleaseLimiter } from './release-limiter.ts';
import type { SourcePoller } from './source/source-poller.ts';

/** Dependencies of the release controller. */
export interface Services {
  readonly clock: Clock;
  readonly telemetry: Pick<Telemetry, 'count'>;
  /** The cluster that stores the Releases. */
  readonly home: Cluster;
  /** Namespace of the stored renders, the only one in the home cluster in which the operator may write Secrets. */
  readonly operatorNamespace: string;
  readonly clients: ClusterClients;
  readonly fetcher: SourceFetcher;
  readonly renderer: Renderer;
  /** Parses Helm values. Rejects with an Error whose message doesn't contain any value. */
  readonly readValues: (text: string, turn: SlotOptions) => Promise<JsonMap>;
  readonly events: EventRecorder;
  /** Shared by the release, health and drift controllers of the process. */
  readonly baselines: Baselines;
  readonly statusWrites: WriteSerializer;
  readonly sha256: Sha256;
  readonly compress: (text: string) => Promise<Uint8Array>;
  readonly decompress: (bytes: Uint8Array) => Promise<string>;
  /** ID that distinguishes home clusters that share a target cluster. */
  readonly installation: string;
  /** Informer cache of Releases. */
  readonly releases: Pick<ObjectReader, 'get'>;
  /** Informer cache with the index PAGES_OF_RELEASE. */
  readonly inventories: Pick<ObjectReader, 'indexed'>;
  /** Limiter for concurrent fetches. */
  readonly fetches: Pick<ReleaseLimiter, 'acquire'>;
  readonly poller: SourcePoller;
  /** Limiter for concurrent renders in subprocesses. */
  readonly renders: Pick<ReleaseLimiter, 'tryAcquire'>;
  /** Limiter for the concurrent starts of attempts. */
  readonly attempts: AdaptiveLimiter;
  /** Whether a Release may reference objects in other namespaces. */
  readonly crossNamespace: boolean;
  /** Reports whether this process may start a write for the Release with this uid. */
  readonly mayAct: (uid: string) => boolean;
}

/** The Release was changed or deleted during the reconcile. The watch event has already requeued it. */
export class SupersededError extends Error {
  override readonly name = 'SupersededError';
}

/** This process must not write for the Release: its lease is overdue, or another replica owns the Release. */
export class NotOwnerError extends Error {
  override readonly name = 'NotOwnerError';
}

/** The kubeconfig leads to another cluster than the one that the Release was applied to. */
export class TargetChangedError extends Error {
  override readonly name = 'TargetChangedError';
}

/** The remote cluster of a deleted Release doesn't respond. */
export class TargetUnreachableError extends Error {
  override readonly name = 'TargetUnreachableError';
}

/** The next step needs the Release as the API server has it, but the reconcile began with the informers' copy. */
export class UnconfirmedViewError extends Error {
  override readonly name = 'UnconfirmedViewError';
}
