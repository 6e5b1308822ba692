import { FLEETS, type Release } from '../../../core/api/index.ts';
import { ConvoyError, plainLine } from '../../../core/errors/index.ts';
import { asList, asString, field, fieldAt } from '../../../core/object/fields.ts';
import { readMetadata } from '../../../core/object/metadata.ts';
import { ignoreNotFound, isAccessDenied } from '../../../ports/errors.ts';
import { ResettableTimer } from '../../live/change-signal.ts';
import type { WaitLimit } from '../../options/time.ts';
import { findRelease, parseRelease } from '../release/read-release.ts';
import { RELEASE_TYPE, watchLoop } from '../release/watch-loop.ts';
import type { ClusterSession } from '../with-cluster.ts';

/** Gets a Release, and waits for it if a Fleet has yet to create it. Throws ReleaseNotFound or WaitTimeout. */
export async function findGeneratedRelease(session: ClusterSession, name: string, limit: WaitLimit): Promise<Release> {
  try {
    return (await findRelease(session, name)).release;
  } catch (error) {
    if (!(error instanceof ConvoyError) || error.code !== 'ReleaseNotFound') throw error;
    const what = await pendingCreation(session, name);
    if (what === undefined) throw error;
    await session.io.err(`release ${name}: ${what}\n`);
    const release = await untilCreated(session, name, limit);
    if (release !== undefined) return release;
    throw new ConvoyError('WaitTimeout', { where: `release ${name}`, timeout: limit.text, what });
  }
}

/** Returns which Fleet lists the Release and what it waits for, or undefined if none does. */
async function pendingCreation({ connection, call }: ClusterSession, name: string): Promise<string | undefined> {
  const list = connection.listAll({ type: FLEETS, namespace: connection.namespace }, call);
  const fleets = await ignoreNotFound(list).catch((error: unknown) => {
    if (isAccessDenied(error)) return undefined;
    throw error;
  });
  for (const fleet of fleets ?? []) {
    const row = asList(fieldAt(fleet, 'status', 'releases')).find((one) => field(one, 'name') === name);
    if (row === undefined) continue;
    return plainLine(`Fleet ${readMetadata(fleet).name} has not created it yet: ${asString(field(row, 'message'))}`);
  }
  return undefined;
}

async function untilCreated(session: ClusterSession, name: string, limit: WaitLimit): Promise<Release | undefined> {
  const { clock, namespace } = session.connection;
  const stop = new AbortController();
  new ResettableTimer(clock, () => stop.abort(), stop.signal).set(limit.timeout);
  const queries = [{ type: RELEASE_TYPE, namespace, name }];
  try {
    for await (const { watches } of watchLoop(session, { queries, ticks: false, signal: stop.signal })) {
      const [object] = watches.flatMap((watch) => watch.objects());
      if (object !== undefined) return parseRelease(object).release;
    }
    return undefined;
  } finally {
    stop.abort();
  }
}
