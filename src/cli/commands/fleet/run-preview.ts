import { type Preview, type PreviewRow, previewFleet, rejectionOf } from '../../../controllers/fleet/preview.ts';
import { API_VERSION, FLEETS, type Fleet } from '../../../core/api/index.ts';
import { ConvoyError, plainLine } from '../../../core/errors/index.ts';
import { FleetError } from '../../../core/fleet/fleet-error.ts';
import { releaseObject } from '../../../core/fleet/member.ts';
import type { KubernetesObject } from '../../../core/object/kubernetes-object.ts';
import { readMetadata } from '../../../core/object/metadata.ts';
import { sourceInfo } from '../../../core/source/source-kinds.ts';
import type { CommandContext } from '../../command-context.ts';
import { EXIT } from '../../exit-code.ts';
import type { ClusterFlags } from '../../options/cluster-flags.ts';
import { parseValueOutput, printList } from '../../printers/print-value.ts';
import { shortHashes } from '../../printers/short-hashes.ts';
import { readObjects } from '../../read-inputs.ts';
import { failWithProblems } from '../../terminal.ts';
import { throwUsageError } from '../../usage-error.ts';
import { type ClusterSession, withCluster } from '../with-cluster.ts';
import { fleetTable } from './fleet-table.ts';
import { findFleet, parseFleet } from './read-fleet.ts';

/** Raw flags of `fleet preview`. */
export interface PreviewFlags extends ClusterFlags {
  readonly filename?: string;
  readonly output: string;
}

const HEADER = ['WAVE', 'RELEASE', 'ACTION', 'CLUSTER', 'NAMESPACE', 'SOURCE', 'DETAILS'];

/** Prints what Fleets would do. Returns the exit code. */
export async function runPreview(
  name: string | undefined,
  flags: PreviewFlags,
  context: CommandContext,
): Promise<number> {
  const { io } = context;
  const { filename } = flags;
  const format = parseValueOutput(flags.output, ['table']);
  if ((name === undefined) === (filename === undefined))
    throwUsageError('expected either a name or -f', 'run `convoy fleet preview -f fleet.yaml`');
  const input = await readObjects(filename === undefined ? [] : [filename], io.files);
  if (input.problems.length > 0) return failWithProblems(io, input.problems);
  const given = input.objects
    .map(({ object }) => object)
    .filter(({ apiVersion, kind }) => apiVersion === API_VERSION && kind === 'Fleet');
  if (name === undefined && given.length === 0)
    throwUsageError(`${filename} contains no Fleet`, `add an object of kind Fleet in ${API_VERSION}`);
  return withCluster('fleet preview', flags, context, async (session) => {
    const fleets =
      name === undefined
        ? await Promise.all(given.map((object) => validated(session, object)))
        : [parseFleet(await findFleet(session, name))];
    const items: KubernetesObject[] = [];
    let isBlocked = false;
    for (const fleet of fleets) {
      const { rows, problem } = await preview(fleet, session, context);
      const blocked = rows.find(({ action }) => action === 'blocked');
      const blocker = problem ?? (blocked && `Release ${blocked.name}: ${blocked.detail}`);
      isBlocked ||= blocker !== undefined;
      items.push(...rows.flatMap(({ member }) => (member ? [releaseObject(fleet.metadata, member)] : [])));
      if (format.kind === 'table') await io.out(fleetTable(HEADER, rows.map(cellsOf)));
      for (const warning of [blocker, ...warningsOf(fleet)]) {
        if (warning) await io.err(`${plainLine(`warning: fleet ${fleet.metadata.name}: ${warning}`)}\n`);
      }
    }
    if (format.kind !== 'table') await io.out(await printList(items, format));
    return isBlocked ? EXIT.notHealthy : EXIT.ok;
  });
}

/** Parses a Fleet from a file. A dry run finds misspelled fields, which parsing would drop. Throws FleetInvalid. */
async function validated({ connection, call }: ClusterSession, given: KubernetesObject): Promise<Fleet> {
  const { name, namespace: own } = readMetadata(given);
  const namespace = own || connection.namespace;
  const object = { ...given, metadata: { name, namespace } };
  const reason = await rejectionOf(
    connection.cluster.create({ type: FLEETS, namespace }, object, { ...call, dryRun: true }),
  );
  if (reason !== undefined) throw new ConvoyError('FleetInvalid', { name, reason });
  return parseFleet(object);
}

async function preview(
  fleet: Fleet,
  { connection, call, io }: ClusterSession,
  context: CommandContext,
): Promise<Preview> {
  const { cluster, listAll } = connection;
  try {
    return await context.withPreviewTools(undefined, ({ fetcher }, _, signal) =>
      previewFleet(fleet, { cluster, listAll, call: { ...call, signal }, fetcher, now: io.now() }),
    );
  } catch (error) {
    throw error instanceof FleetError
      ? new ConvoyError('FleetInvalid', { name: fleet.metadata.name, reason: error.message })
      : error;
  }
}

function cellsOf({ wave, name, action, member, detail }: PreviewRow): readonly (string | undefined)[] {
  const { target, source = {} } = member?.spec ?? {};
  return [
    wave,
    name,
    action,
    target?.kubeConfig?.secretRef.name,
    target?.namespace,
    shortHashes(sourceInfo(source)?.summary ?? ''),
    detail,
  ];
}

function* warningsOf({ spec }: Fleet): Generator<string> {
  const { configMap, helm } = spec.template.spec.source;
  if (spec.suspend) yield 'it is suspended, so nothing changes until it is resumed';
  if (spec.waves?.length && (configMap !== undefined || helm?.valuesFrom?.length)) {
    yield 'waves do not hold back edits of a ConfigMap or Secret; give each version a new name';
  }
}
