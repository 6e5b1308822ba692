import type { Release } from '../../../core/api/index.ts';
import { displayName } from '../../../core/object/display-name.ts';
import { truncateList } from '../../../core/object/text.ts';
import { gateHealthOf, gateOf } from '../../../core/release/attempt/health-gate.ts';
import { entriesOf } from '../../../core/release/inventory/index.ts';
import { isAccessDenied } from '../../../ports/errors.ts';
import type { ClusterSession } from '../with-cluster.ts';
import { readPages } from './read-release.ts';

const MAX_LISTED = 5;

/** Returns a line for each object that holds back the running attempt; none if the user can't read the inventory. */
export async function readBlockers(session: ClusterSession, release: Release): Promise<readonly string[]> {
  const attempt = release.status.lastAttempted;
  if (attempt?.wave === undefined || attempt.outcome !== undefined) return [];
  const pages = await readPages(session, release).catch((error: unknown) => {
    if (isAccessDenied(error)) return [];
    throw error;
  });
  const { renderRef } = attempt;
  const wave = attempt.phase === 'Waves' ? attempt.wave : 'all';
  const gate = gateOf(entriesOf(pages), { wave, renderRef, health: gateHealthOf(release), now: session.io.now() });
  if (gate.kind === 'open') return [];
  const lines = (gate.kind === 'closed' ? gate.waitingFor : gate.failing).map((entry) => {
    const pending = entry.renderRef === renderRef ? 'not assessed yet' : 'not applied yet';
    return `${displayName(entry)}: ${entry.assessedRenderRef === renderRef ? entry.message || entry.state : pending}`;
  });
  return truncateList(lines, MAX_LISTED);
}
