import type { ClusterAccess } from '../../../clusters/cluster-access.ts';
import type { Artifact, RemoteSource, SourceCredentials } from '../../../ports/renderer.ts';
import type { ReconcileContext } from '../reconcile-context.ts';
import type { Services } from '../services.ts';

export type SourceTools = Pick<Services, 'fetcher' | 'renderer' | 'readValues'>;

/** Fetches a Release's source. Throws a SourceError. */
export type FetchSource = (source: RemoteSource, credentials: SourceCredentials) => Promise<Artifact>;

/** What reading and rendering a source needs. Both a reconcile and a preview provide it. */
export interface SourceContext extends Pick<ReconcileContext, 'release' | 'pages' | 'signal' | 'sourceSignal'> {
  readonly services: SourceTools & Pick<Services, 'home' | 'sha256'>;
  /** Replaces secret values with placeholders. A preview prints this render, so every secret input must obey it. */
  readonly placeholders?: true;
  target(): Promise<Pick<ClusterAccess, 'cluster' | 'isHome'>>;
}
