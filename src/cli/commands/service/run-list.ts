import { plainLine } from '../../../core/errors/index.ts';
import type { KubernetesObject } from '../../../core/object/kubernetes-object.ts';
import { readMetadata } from '../../../core/object/metadata.ts';
import { truncate } from '../../../core/object/text.ts';
import { readServiceSet, type ServiceSet, serviceKey } from '../../../core/services/index.ts';
import type { CommandContext } from '../../command-context.ts';
import { EXIT } from '../../exit-code.ts';
import type { ClusterFlags } from '../../options/cluster-flags.ts';
import { ageOf } from '../../printers/age.ts';
import { parseValueOutput, printList } from '../../printers/print-value.ts';
import { layOut } from '../../printers/table.ts';
import { withCluster } from '../with-cluster.ts';
import { serviceProblem } from './service-problem.ts';
import { listServiceSets } from './service-sets.ts';

/** The unparsed flags of `service list`. */
export interface ListFlags extends ClusterFlags {
  readonly allNamespaces?: boolean;
  readonly output: string;
}

const HEADER = ['NAMESPACE', 'SERVICESET', 'CLUSTER', 'SERVICE', 'STATE', 'VERSION', 'VERIFIED'];
const WIDE = ['PROVIDER', 'TEMPLATE', 'SINCE'];
/** Maximum length of the PROBLEM column. `-o wide` has no limit. */
const MAX_PROBLEM_LENGTH = 100;

/** Prints a line for each service. Returns the exit code. */
export async function runList(flags: ListFlags, context: CommandContext): Promise<number> {
  const { allNamespaces = false, output } = flags;
  const format = parseValueOutput(output, ['table', 'wide', 'name']);
  return withCluster('service list', flags, context, async (session) => {
    const { io, connection } = session;
    const namespace = allNamespaces ? '' : connection.namespace;
    const objects = await listServiceSets(session, namespace);
    switch (format.kind) {
      case 'name':
        await io.out(objects.map((object) => `serviceset/${plainLine(readMetadata(object).name)}\n`).join(''));
        break;
      case 'table':
      case 'wide': {
        if (objects.length === 0) {
          const where = namespace === '' ? '' : ` in namespace ${namespace}`;
          await io.err(`no ServiceSets${where} of ${connection.cluster.description}\n`);
          break;
        }
        const lines = layOut(tableOf(objects, io.now(), format.kind === 'wide', allNamespaces));
        await io.out(`${lines.join('\n')}\n`);
        break;
      }
      default:
        await io.out(await printList(objects, format));
    }
    return EXIT.ok;
  });
}

function tableOf(
  objects: readonly KubernetesObject[],
  now: number,
  wide: boolean,
  allNamespaces: boolean,
): readonly (readonly string[])[] {
  const services = objects.map(readServiceSet).flatMap((serviceSet) => rowsOf(serviceSet, now, wide));
  const rows = [[...HEADER, ...(wide ? WIDE : []), 'PROBLEM'], ...services];
  return allNamespaces ? rows : rows.map(([, ...row]) => row);
}

/** Returns rows for the services in the spec, then for those that remain only in the status. */
function rowsOf(serviceSet: ServiceSet, now: number, wide: boolean): readonly (readonly string[])[] {
  const { metadata, spec, status } = serviceSet;
  const desired = new Map(spec.services.map((service) => [serviceKey(service), service]));
  const known = new Map(status.services.map((service) => [serviceKey(service), service]));
  return [...new Set([...desired.keys(), ...known.keys()])].map((key) => {
    const [service, entry] = [desired.get(key), known.get(key)];
    const problem = plainLine(serviceProblem(serviceSet, key));
    return [
      metadata.namespace,
      metadata.name,
      spec.cluster || 'management',
      key,
      entry?.state ?? '-',
      service?.version ?? '-',
      entry?.version ?? '-',
      ...(wide
        ? [
            spec.provider.name,
            service?.template ?? entry?.template ?? '-',
            ageOf(entry?.lastStateTransitionTime, now) || '-',
          ]
        : []),
      wide ? problem : truncate(problem, MAX_PROBLEM_LENGTH),
    ].map(plainLine);
  });
}
