import type { CommandContext } from '../command-context.ts';
import type { CliIo } from '../io.ts';
import { withClusterErrors } from '../live/cluster-errors.ts';
import type { ClusterConnection } from '../live/connection.ts';
import type { ClusterFlags } from '../options/cluster-flags.ts';
import { configOverrides } from '../options/cluster-flags.ts';
import { parseRequestTimeout } from '../options/time.ts';

/** The I/O and cluster connection of a running command. */
export interface ClusterSession {
  readonly io: CliIo;
  readonly connection: ClusterConnection;
  /** Options for every request. Without a timeout, the client's default applies. */
  readonly call: { readonly timeout?: number };
}

/**
 * Connects to the cluster, calls `work` and closes the connection. Rethrows cluster errors as ConvoyErrors.
 * @param command the command's name, for usage errors
 */
export function withCluster<Result>(
  command: string,
  flags: ClusterFlags,
  { io, connectCluster }: CommandContext,
  work: (session: ClusterSession) => Promise<Result>,
): Promise<Result> {
  const timeout = parseRequestTimeout(flags.requestTimeout, command);
  return withClusterErrors(async () => {
    const connection = await connectCluster(configOverrides(flags), { timeout });
    try {
      return await work({ io, connection, call: timeout === undefined ? {} : { timeout } });
    } finally {
      await connection.close();
    }
  });
}
