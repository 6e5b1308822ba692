import { FLEETS } from '../../../core/api/index.ts';
import { FETCH_REQUESTED } from '../../../core/release/names.ts';
import type { CommandContext } from '../../command-context.ts';
import { EXIT } from '../../exit-code.ts';
import type { ClusterFlags } from '../../options/cluster-flags.ts';
import { CLI_MANAGER } from '../release/read-release.ts';
import { withCluster } from '../with-cluster.ts';
import { findFleet, parseFleet } from './read-fleet.ts';

const DONE = { sync: 'sync requested', suspend: 'suspended', resume: 'resumed' } as const;

/** Syncs, suspends or resumes a Fleet. Returns the exit code. */
export function runAction(
  action: keyof typeof DONE,
  name: string,
  flags: ClusterFlags,
  context: CommandContext,
): Promise<number> {
  return withCluster(`fleet ${action}`, flags, context, async (session) => {
    const { metadata, spec } = parseFleet(await findFleet(session, name));
    // Each request changes the resourceVersion, so no two have the same value.
    const request = { metadata: { annotations: { [FETCH_REQUESTED]: metadata.resourceVersion } } };
    const patch = action === 'sync' ? request : { spec: { suspend: action === 'suspend' } };
    const path = { type: FLEETS, namespace: metadata.namespace, name };
    await session.connection.cluster.patch(path, 'merge', patch, { fieldManager: CLI_MANAGER, ...session.call });
    await session.io.out(`fleet ${name} ${DONE[action]}\n`);
    if (action === 'sync' && spec.suspend)
      await session.io.err(`it is suspended; run \`convoy fleet resume ${name}\`\n`);
    return EXIT.ok;
  });
}
