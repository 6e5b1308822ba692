import { RELEASES, type Release, SUBRESOURCES_GROUP, VERSION } from '../../../core/api/index.ts';
import { SYNC_REQUESTED } from '../../../core/release/names.ts';
import { ApiError } from '../../../ports/errors.ts';
import type { CommandContext } from '../../command-context.ts';
import { EXIT } from '../../exit-code.ts';
import type { ClusterFlags } from '../../options/cluster-flags.ts';
import { waitLimit } from '../../options/time.ts';
import type { ClusterSession } from '../with-cluster.ts';
import { withCluster } from '../with-cluster.ts';
import { CLI_MANAGER, findRelease, parseRelease } from './read-release.ts';

/** Raw flags of `release sync`. */
export interface SyncFlags extends ClusterFlags {
  readonly wait?: boolean;
  readonly timeout?: string;
}

/** Returns the path of a Release's subresource in the aggregated API. */
export function subresourcePath(
  { metadata }: Pick<Release, 'metadata'>,
  subresource: 'health' | 'diff' | 'sync',
): string {
  const [namespace, name] = [metadata.namespace, metadata.name].map(encodeURIComponent);
  return `/apis/${SUBRESOURCES_GROUP}/${VERSION}/namespaces/${namespace}/releases/${name}/${subresource}`;
}

/** Reports whether the aggregated API is not installed or is down. Callers then use the custom resources directly. */
export function isAggregatedApiUnavailable(error: unknown): boolean {
  return error instanceof ApiError && (error.code === 404 || error.code === 503);
}

/** Requests an immediate reconcile of each Release. Returns the exit code. */
export async function runSync(names: readonly string[], flags: SyncFlags, context: CommandContext): Promise<number> {
  const limit = waitLimit(flags, 'release sync');
  return withCluster('release sync', flags, context, async (session) => {
    const requested: Release[] = [];
    for (const name of new Set(names)) {
      const { release } = await findRelease(session, name);
      // The status acknowledges only the annotation, so a request to the aggregated API can't be waited for.
      if (limit === undefined) await requestSync(session, release);
      else requested.push(await annotate(session, release));
      await session.io.out(`release ${name}: sync requested\n`);
      if (release.status.held !== undefined) {
        await session.io.err(
          `convoy: release ${name} stays rolled back until its source changes; to end the rollback, run \`convoy release rollback ${name} --undo\`\n`,
        );
      }
      if (release.spec.suspend) {
        await session.io.err(
          `convoy: release ${name} is suspended, so nothing is fetched or applied; run \`convoy release resume ${name}\`\n`,
        );
      }
    }
    if (limit === undefined) return EXIT.ok;
    return (await import('./wait-for-sync.ts')).waitForSyncs(session, requested, limit);
  });
}

async function requestSync(session: ClusterSession, release: Release): Promise<void> {
  const { cluster } = session.connection;
  try {
    await cluster.raw('POST', subresourcePath(release, 'sync'), { reason: 'Manual' }, session.call);
  } catch (error) {
    if (!isAggregatedApiUnavailable(error)) throw error;
    await annotate(session, release);
  }
}

/** Sets the sync-requested annotation, and returns the updated Release. */
async function annotate({ io, connection, call }: ClusterSession, { metadata }: Release): Promise<Release> {
  const path = { type: RELEASES, namespace: metadata.namespace, name: metadata.name };
  const patch = { metadata: { annotations: { [SYNC_REQUESTED]: `${new Date(io.now()).toISOString()} Manual` } } };
  const options = { fieldManager: CLI_MANAGER, ...call };
  return parseRelease(await connection.cluster.patch(path, 'merge', patch, options)).release;
}
