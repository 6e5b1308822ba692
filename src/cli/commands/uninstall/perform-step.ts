import { ConvoyError } from '../../../core/errors/index.ts';
import { displayName } from '../../../core/object/display-name.ts';
import { type ResourceMetadata, readMetadata } from '../../../core/object/metadata.ts';
import { truncateList } from '../../../core/object/text.ts';
import { SECOND } from '../../../core/object/time-units.ts';
import { ignoreNotFound, ignoreStale } from '../../../ports/errors.ts';
import type { WaitLimit } from '../../options/time.ts';
import { CLI_MANAGER } from '../release/read-release.ts';
import type { ClusterSession } from '../with-cluster.ts';
import { OWN_OBJECTS, type Selection, type Step } from './steps.ts';

const POLL_INTERVAL = SECOND / 2;
/** Maximum number of objects that a timeout names. */
const MAX_NAMED = 5;

export interface FoundObject extends ResourceMetadata {
  readonly kind: string;
  readonly type: Selection['type'];
}

/** Lists the selected objects, in order. A resource that isn't served has none. */
export async function findObjects(
  { connection, call }: ClusterSession,
  selections: readonly Selection[],
): Promise<readonly FoundObject[]> {
  const lists = selections.map(async ({ type, namespace, tenantPrefix = '', ...selectors }) => {
    const options = { ...selectors, ...call, as: 'metadata' } as const;
    const objects = (await ignoreNotFound(connection.listAll({ type, namespace }, options))) ?? [];
    return objects
      .map((object) => ({ ...readMetadata(object), kind: type.kind, type }))
      .filter(({ name }) => name.startsWith(tenantPrefix));
  });
  return (await Promise.all(lists)).flat();
}

/** Deletes the objects of a step, and waits until none is left. Throws WaitTimeout. */
export async function performStep(session: ClusterSession, step: Step, limit: WaitLimit): Promise<void> {
  const { cluster, clock } = session.connection;
  const deadline = clock.now() + limit.timeout;
  for (let isFirstRound = true; ; isFirstRound = false) {
    const selections = step.selections.filter(({ tenantPrefix }) => isFirstRound || tenantPrefix === undefined);
    const found = await findObjects(session, selections);
    if (found.length === 0) return;
    if (!isFirstRound && clock.now() >= deadline) throw timeoutError(step, found, limit);
    for (const { type, kind, namespace, name, uid, deletionTimestamp } of found) {
      if (deletionTimestamp !== '') continue;
      // In the foreground, the Deployment remains until its pods have stopped.
      const propagation = kind === 'Deployment' ? 'Foreground' : 'Background';
      await ignoreStale(cluster.delete({ type, namespace, name }, { uid, propagation, ...session.call }));
    }
    if (step.removesFinalizers) await removeFinalizers(session);
    // Most objects are gone as soon as they are deleted.
    if (!isFirstRound) await clock.sleep(POLL_INTERVAL);
  }
}

/** Removes all finalizers from the objects of convoy's kinds. A tenant's own would keep the CRD terminating. */
async function removeFinalizers(session: ClusterSession): Promise<void> {
  const patch = { metadata: { finalizers: null } };
  const options = { fieldManager: CLI_MANAGER, ...session.call };
  for (const { type, namespace, name, finalizers } of await findObjects(session, OWN_OBJECTS)) {
    if (finalizers.length === 0) continue;
    await ignoreStale(session.connection.cluster.patch({ type, namespace, name }, 'merge', patch, options));
  }
}

function timeoutError(step: Step, found: readonly FoundObject[], limit: WaitLimit): ConvoyError {
  const names = found.map((object) =>
    object.finalizers.length === 0 ? displayName(object) : `${displayName(object)} (${object.finalizers.join(', ')})`,
  );
  const what = `waiting for the deletion of ${truncateList(names, MAX_NAMED).join(', ')}${step.hint ? `; ${step.hint}` : ''}`;
  return new ConvoyError('WaitTimeout', { where: 'uninstall', timeout: limit.text, what });
}
