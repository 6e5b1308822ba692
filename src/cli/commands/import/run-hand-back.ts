import { pathOfEntry } from '../../../controllers/release/paths.ts';
import { type InventoryEntry, RELEASES } from '../../../core/api/index.ts';
import { FLEET_LABEL } from '../../../core/fleet/member.ts';
import { handBackPatch } from '../../../core/import/hand-back.ts';
import { resumed } from '../../../core/import/origin.ts';
import { displayName } from '../../../core/object/display-name.ts';
import { refOf } from '../../../core/object/fields.ts';
import type { KubernetesObject } from '../../../core/object/kubernetes-object.ts';
import { isTerminating, readMetadata } from '../../../core/object/metadata.ts';
import { plural } from '../../../core/object/text.ts';
import { entriesOf } from '../../../core/release/inventory/index.ts';
import { IMPORTED_FROM, ORPHAN, PRUNE, SKIP_HOOKS } from '../../../core/release/names.ts';
import { hasReleaseId, releaseIdOf } from '../../../core/release/ownership.ts';
import { ignoreNotFound } from '../../../ports/errors.ts';
import type { CommandContext } from '../../command-context.ts';
import { EXIT } from '../../exit-code.ts';
import type { ClusterFlags } from '../../options/cluster-flags.ts';
import { parseDuration } from '../../options/time.ts';
import { findRelease, readPages } from '../release/read-release.ts';
import { type ClusterSession, withCluster } from '../with-cluster.ts';
import { MovingRelease, retryOnConflict } from './moving-release.ts';

/** Raw flags of `import hand-back`. */
export interface HandBackFlags extends ClusterFlags {
  readonly timeout: string;
  readonly targetContext?: string;
}

const COMMAND = 'import hand-back';

/** Returns the objects of Releases to their former tool. Every step can be repeated. Returns the exit code. */
export function runHandBack(names: readonly string[], flags: HandBackFlags, context: CommandContext): Promise<number> {
  const limit = { timeout: parseDuration('--timeout', flags.timeout, COMMAND), text: flags.timeout };
  const targetFlags = flags.targetContext === undefined ? flags : { ...flags, context: flags.targetContext };
  return withCluster(COMMAND, flags, context, async (session) => {
    for (const name of names) {
      const { object, release } = await findRelease(session, name);
      const moving = new MovingRelease(session, release, limit);
      if (FLEET_LABEL in release.metadata.labels) {
        throw moving.refusal('its Fleet would recreate it', `delete the Fleet, and remove the label ${FLEET_LABEL}`);
      }
      if (releaseIdOf(object) !== '') {
        throw moving.refusal(
          'another Release would recreate it',
          `annotate it with ${PRUNE}=false, and remove it from that source`,
        );
      }
      if (moving.origin === undefined && release.spec.source.helm === undefined) {
        throw moving.refusal('it was not imported, and has no chart', `set ${IMPORTED_FROM} to KIND/NAMESPACE/NAME`);
      }
      if (release.spec.target?.kubeConfig !== undefined && flags.targetContext === undefined) {
        throw moving.refusal('it targets a remote cluster', 'select a context for that cluster with --target-context');
      }
      await withCluster(COMMAND, targetFlags, context, (target) => handBack(session, target, moving));
    }
    return EXIT.ok;
  });
}

async function handBack(session: ClusterSession, target: ClusterSession, moving: MovingRelease): Promise<void> {
  const { io, connection, call } = session;
  const { namespace, name, uid } = moving.release.metadata;
  // This empty write fails before anything has changed if the origin can't be resumed.
  await moving.changeOrigin((live) => requireResumable(moving, live));
  await moving.patch({ [ORPHAN]: 'true', [SKIP_HOOKS]: 'true' }, { suspend: true });
  // Once the operator has seen the suspension, it no longer applies objects.
  await moving.waitUntil(() => true);
  const entries = entriesOf(await readPages(session, moving.release)).filter(({ hook }) => hook === undefined);
  let count = 0;
  for (const entry of entries) {
    if (await retryOnConflict(() => returnObject(target, moving, entry))) count += 1;
  }
  if (count === 0 && entries.some((entry) => entry.uid !== undefined)) {
    throw moving.refusal(
      `none of its objects is on ${target.connection.cluster.description}`,
      'correct --target-context, or delete the suspended Release',
    );
  }
  await io.out(`${plural(count, 'object')} handed back\n`);
  if (moving.origin !== undefined) {
    const exists = await moving.changeOrigin((live) => resumed(requireResumable(moving, live)));
    await io.out(`${displayName(moving.origin)} ${exists ? 'resumed' : 'no longer exists; apply it again'}\n`);
  }
  await connection.cluster.delete({ type: RELEASES, namespace, name }, { uid, ...call });
  await io.out(`release ${name} deleted\n`);
}

/** Returns the origin unless it is terminating: a cascading deletion hangs while it is paused, and would continue. */
function requireResumable(moving: MovingRelease, origin: KubernetesObject): KubernetesObject {
  if (!isTerminating(origin)) return origin;
  throw moving.refusal(
    `${displayName(refOf(origin))} is being deleted, and would delete the objects`,
    'remove its finalizers, and run the command again',
  );
}

/** Hands back one object, unless an earlier run has. Returns false if it is gone, replaced or another Release's. */
async function returnObject(
  { connection, call }: ClusterSession,
  { release, origin }: MovingRelease,
  entry: InventoryEntry,
): Promise<boolean> {
  const path = pathOfEntry(entry);
  const live = await ignoreNotFound(connection.cluster.get(path, call));
  if (live === undefined || entry.uid !== readMetadata(live).uid) return false;
  if (!hasReleaseId(live, release.metadata)) return releaseIdOf(live) === '';
  const { manager, patch } = handBackPatch(live, release, origin);
  await connection.cluster.patch(path, 'merge', patch, { fieldManager: manager, ...call });
  return true;
}
