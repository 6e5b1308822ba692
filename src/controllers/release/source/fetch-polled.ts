import { syncTimings } from '../../../core/release/attempt/index.ts';
import { serverOf } from '../../../core/source/source-kinds.ts';
import { type Artifact, type RemoteSource, type SourceCredentials, SourceError } from '../../../ports/renderer.ts';
import type { ReconcileContext } from '../reconcile-context.ts';

/**
 * Fetches a Release's source at the version that the shared poll has found, and subscribes the Release to that poll.
 *
 * @throws SourceError
 */
export async function fetchPolled(
  context: ReconcileContext,
  source: RemoteSource,
  credentials: SourceCredentials,
): Promise<Artifact> {
  const { key, release, services, sourceSignal } = context;
  const { interval } = syncTimings(release);
  const server = serverOf(release.spec.source) ?? '';
  const request = { metadata: release.metadata, source, server, credentials, interval };
  context.polledRevision = '';
  const version = await services.poller.resolve(key, request, sourceSignal).catch((error: unknown) => {
    if (source.kind !== 'helm' || !(error instanceof SourceError)) throw error;
    // A chart in Git shares the poll of plain Git sources, whose errors name their field.
    throw new SourceError(error.message.replace(/(?<=^|^fetching )source\.git/, 'source.helm.repo.git'), error.retry);
  });
  context.polledRevision = version.revision;
  return services.fetcher.fetch(source, credentials, sourceSignal, version);
}
