import type { Fleet } from '../../../core/api/index.ts';
import { plainLine } from '../../../core/errors/index.ts';
import { FLEET_LABEL } from '../../../core/fleet/member.ts';
import type { MemberStatus } from '../../../core/fleet/member-state.ts';
import { byName } from '../../../core/fleet/plan.ts';
import { asString, fieldAt } from '../../../core/object/fields.ts';
import type { KubernetesObject } from '../../../core/object/kubernetes-object.ts';
import type { CommandContext } from '../../command-context.ts';
import { EXIT } from '../../exit-code.ts';
import type { ClusterFlags } from '../../options/cluster-flags.ts';
import { ageOf } from '../../printers/age.ts';
import { parseValueOutput, printList, printValue } from '../../printers/print-value.ts';
import { shortHashes } from '../../printers/short-hashes.ts';
import { conditionOf, listObjects, parseRelease } from '../release/read-release.ts';
import { withCluster } from '../with-cluster.ts';
import { fleetTable } from './fleet-table.ts';
import { findFleet, listFleets, parseFleet } from './read-fleet.ts';

/** Raw flags of `fleet list` and `fleet status`. */
export interface StatusFlags extends ClusterFlags {
  readonly allNamespaces?: boolean;
  readonly output: string;
}

/** Lists Fleets. Returns the exit code. */
export function runList(flags: StatusFlags, context: CommandContext): Promise<number> {
  const format = parseValueOutput(flags.output, ['table']);
  const { io } = context;
  return withCluster('fleet list', flags, context, async (session) => {
    const namespace = flags.allNamespaces ? '' : session.connection.namespace;
    const items = await listFleets(session, namespace);
    const rows = items.map(parseFleet).map((fleet) => {
      const { metadata } = fleet;
      const { status, message } = readyOf(fleet);
      return [
        namespace === '' ? metadata.namespace : '',
        metadata.name,
        status,
        ageOf(metadata.creationTimestamp, io.now()),
        message,
      ];
    });
    if (format.kind !== 'table') await io.out(await printList(items, format));
    else if (rows.length === 0)
      await io.err(`no fleets found${namespace === '' ? '' : ` in namespace ${namespace}`}\n`);
    else await io.out(fleetTable(['NAMESPACE', 'NAME', 'READY', 'AGE', 'STATUS'], rows));
    return EXIT.ok;
  });
}

/** Prints the rollout of a Fleet. Returns the exit code. */
export function runStatus(name: string, flags: StatusFlags, context: CommandContext): Promise<number> {
  const format = parseValueOutput(flags.output, ['table']);
  const { io } = context;
  return withCluster('fleet status', flags, context, async (session) => {
    const object = await findFleet(session, name);
    const fleet = parseFleet(object);
    const ready = readyOf(fleet);
    if (format.kind === 'table') {
      const live = byName(await listObjects(session, fleet.metadata.namespace, `${FLEET_LABEL}=${name}`));
      const rows = (fleet.status.releases ?? []).map((row) => {
        const revision = asString(fieldAt(live.get(row.name), 'status', 'lastAttempted', 'revision'));
        return [row.wave, row.name, row.state, shortHashes(revision), messageOf(row, live.get(row.name))];
      });
      await io.out(
        `${fleetTable(['WAVE', 'RELEASE', 'STATE', 'REVISION', 'MESSAGE'], rows)}fleet ${name}: ${plainLine(ready.message)}\n`,
      );
    } else await io.out(await printValue(object, format));
    return ready.status === 'True' ? EXIT.ok : EXIT.notHealthy;
  });
}

/** Returns a row's message, with the unhealthy objects that a running attempt waits for. */
function messageOf({ state, message }: MemberStatus, live: KubernetesObject | undefined): string | undefined {
  if (state !== 'Progressing' || live === undefined) return message;
  const { release } = parseRelease(live);
  const healthy = conditionOf(release, 'Healthy');
  const isWaiting = conditionOf(release, 'Ready').status === 'Unknown' && healthy.status === 'False';
  return isWaiting ? `${message}: ${healthy.message}` : message;
}

function readyOf({ metadata, status }: Fleet): { readonly status: string; readonly message: string } {
  const ready = status.conditions?.find(({ type }) => type === 'Ready');
  if (ready?.observedGeneration === metadata.generation) return ready;
  return { status: 'Unknown', message: 'the operator has not reconciled the latest spec yet' };
}
