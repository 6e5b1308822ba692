import type { Release } from '../../../core/api/index.ts';
import { plainLine } from '../../../core/errors/index.ts';
import { type Origin, paused, pauseObstacle } from '../../../core/import/origin.ts';
import { displayName } from '../../../core/object/display-name.ts';
import { TAKE_OVER_BLOCKED, TAKE_OVER_READY, takeOverMode } from '../../../core/release/attempt/take-over.ts';
import { HANDED_OVER, IMPORTED_FROM, SYNC_REQUESTED, TAKE_OVER } from '../../../core/release/names.ts';
import type { CommandContext } from '../../command-context.ts';
import { EXIT } from '../../exit-code.ts';
import type { ClusterFlags } from '../../options/cluster-flags.ts';
import { parseDuration } from '../../options/time.ts';
import { conditionOf } from '../release/read-release.ts';
import { type ClusterSession, withCluster } from '../with-cluster.ts';
import { findGeneratedRelease } from './find-generated-release.ts';
import { MovingRelease } from './moving-release.ts';
import { listKind } from './read-tool-objects.ts';

/** Raw flags of `import hand-over`. */
export interface HandOverFlags extends ClusterFlags {
  readonly timeout: string;
  readonly allowChanges?: boolean;
}

const COMMAND = 'import hand-over';

/** Hands objects over to Releases, and stops at the first that fails. Every step can be repeated. Returns the exit code. */
export function runHandOver(names: readonly string[], flags: HandOverFlags, context: CommandContext): Promise<number> {
  const limit = { timeout: parseDuration('--timeout', flags.timeout, COMMAND), text: flags.timeout };
  return withCluster(COMMAND, flags, context, async (session) => {
    for (const name of names) {
      const moving = new MovingRelease(session, await findGeneratedRelease(session, name, limit), limit);
      await handOver(session, moving, flags.allowChanges === true);
      const { status, message } = conditionOf(moving.release, 'Ready');
      if (status !== 'True') {
        await session.io.err(`convoy: release ${name}: ${plainLine(message)}\n`);
        return EXIT.notHealthy;
      }
      await session.io.out(`release ${name} has taken over\n`);
    }
    return EXIT.ok;
  });
}

async function handOver(session: ClusterSession, moving: MovingRelease, allowChanges: boolean): Promise<void> {
  const { metadata, spec } = moving.release;
  if (!(TAKE_OVER in metadata.annotations))
    throw moving.refusal(`it has no annotation ${TAKE_OVER}`, 'recreate it with the value Check');
  if (spec.suspend) {
    throw moving.refusal(
      'it is suspended',
      `run \`convoy release resume ${metadata.name} -n ${metadata.namespace}\`, and suspend it again after the hand-over`,
    );
  }
  const allowed = allowChanges ? [TAKE_OVER_READY, TAKE_OVER_BLOCKED] : [TAKE_OVER_READY];
  const mayStart = (release: Release) =>
    release.status.lastAttempted !== undefined || allowed.includes(conditionOf(release, 'Ready').reason);
  if (!mayStart(moving.release)) await repeatFailedCheck(session, moving);
  await moving.waitUntil((release) => mayStart(release) || hasResult(release));
  if (!mayStart(moving.release)) return;
  if (moving.origin !== undefined) await pause(session, moving, moving.origin);
  await moving.patch({ [HANDED_OVER]: allowChanges ? 'Upgrade' : 'Unchanged' });
  await moving.waitUntil((release) => hasResult(release) && !allowed.includes(conditionOf(release, 'Ready').reason));
}

/** Requests a new check, because the cause of a failure may have been fixed. The first attempt consumes the request. */
async function repeatFailedCheck({ io }: ClusterSession, moving: MovingRelease): Promise<void> {
  const hasFailed = (release: Release) => conditionOf(release, 'Ready').status === 'False';
  // In other modes the first attempt may start at any time, and the request would cause a second one, with hooks.
  if (takeOverMode(moving.release) !== 'Check' || !hasFailed(moving.release)) return;
  const request = `${new Date(io.now()).toISOString()} Manual`;
  await moving.patch({ [SYNC_REQUESTED]: request });
  await moving.waitUntil((release) => !hasFailed(release) || release.status.blockedSyncRequest === request);
}

/** Reports whether Ready has settled. A dependency that was just handed over may take a moment to become healthy. */
function hasResult(release: Release): boolean {
  const { status, reason } = conditionOf(release, 'Ready');
  return status !== 'Unknown' && (reason !== 'DependencyNotReady' || conditionOf(release, 'Stalled').status === 'True');
}

async function pause(session: ClusterSession, moving: MovingRelease, origin: Origin): Promise<void> {
  const applications = origin.kind === 'Application' ? await listKind(session, origin, origin.namespace) : [];
  const exists = await moving.changeOrigin((live) => {
    const obstacle = pauseObstacle(live, applications);
    if (obstacle !== undefined) throw moving.refusal(obstacle.reason, obstacle.hint);
    return paused(live);
  });
  if (!exists) {
    throw moving.refusal(
      `${displayName(origin)} was not found`,
      `correct the annotation ${IMPORTED_FROM}, or stop the old tool yourself and remove the annotation`,
    );
  }
  await session.io.out(`${displayName(origin)} paused; deleting it with kubectl now keeps its objects\n`);
}
