import type { Release } from '../../../core/api/index.ts';
import { ConvoyError } from '../../../core/errors/index.ts';
import type { Cluster } from '../../../ports/cluster.ts';
import type { CommandContext } from '../../command-context.ts';
import { type ClusterFlags, configOverrides } from '../../options/cluster-flags.ts';
import type { ClusterSession } from '../with-cluster.ts';

/** Raw flags that `release render` and `release diff` share. */
export interface PreviewFlags extends ClusterFlags {
  readonly output: string;
  readonly filename?: string;
  readonly revision?: string;
  readonly local?: string;
  readonly targetContext?: string;
}

/** A running `release render` or `release diff`. */
export interface Invocation {
  readonly session: ClusterSession;
  readonly flags: PreviewFlags;
  readonly errorCode: 'DiffImpossible' | 'RenderImpossible';
  readonly context: CommandContext;
}

/**
 * Calls `work` with the target cluster. A remote one needs `--target-context`: its kubeconfig Secret is for the
 * operator.
 */
export async function withTargetCluster<Result>(
  { session, flags, context, errorCode }: Invocation,
  release: Release,
  work: (target: Cluster) => Promise<Result>,
): Promise<Result> {
  const { name } = release.metadata;
  if (flags.targetContext === undefined) {
    const secret = release.spec.target?.kubeConfig?.secretRef.name;
    if (secret === undefined) return work(session.connection.cluster);
    const reason = `it targets the remote cluster in Secret ${secret}`;
    throw new ConvoyError(errorCode, {
      name,
      reason,
      hint: 'select a context for that cluster with --target-context',
    });
  }
  const connection = await context.connectCluster(
    { ...configOverrides(flags), context: flags.targetContext },
    session.call,
  );
  try {
    return await work(connection.cluster);
  } finally {
    await connection.close();
  }
}
