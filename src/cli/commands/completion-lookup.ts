import { SERVICE_SETS } from '../../controllers/services/kinds.ts';
import { FLEETS, RELEASES } from '../../core/api/index.ts';
import { plainLine } from '../../core/errors/index.ts';
import { assertNever } from '../../core/object/assert-never.ts';
import { refOf } from '../../core/object/fields.ts';
import type { ResourcePath, ResourceType } from '../../ports/cluster.ts';
import type { CommandContext } from '../command-context.ts';
import type { Candidate, ClusterLookup, Lookup, TypedFlags } from '../completion/lookup.ts';
import type { ClusterConnection } from '../live/connection.ts';
import { withRequestTimeout } from '../live/request-timeout.ts';
import type { ConfigOverrides } from '../options/cluster-flags.ts';
import { parseRelease, shortRender } from './release/read-release.ts';

/** Timeout (ms) of a whole lookup, including credentials, discovery and all pages; the user is waiting at the prompt. */
const COMPLETION_TIMEOUT = 2_000;

/** Bash inserts a candidate unquoted, and some kinds allow almost any character in a name. */
const SHELL_SAFE = /^\w[\w.:@/+-]*$/;

const NAMESPACES = { group: '', version: 'v1', resource: 'namespaces' };

/** Returns the candidates of a lookup. Returns none on a timeout or any error, because completion can't show errors. */
export async function lookUp(
  lookup: Lookup,
  flags: TypedFlags,
  context: CommandContext,
): Promise<readonly Candidate[]> {
  const candidates = await read(lookup, flags, context).catch(() => []);
  return candidates.filter(({ value }) => SHELL_SAFE.test(value));
}

async function read(lookup: Lookup, flags: TypedFlags, context: CommandContext): Promise<readonly Candidate[]> {
  if (lookup.of === 'apps') return sorted(await (await import('./recovery/run-list.ts')).appNames(flags, context));
  if (lookup.of === 'contexts') return sorted(await context.kubeconfigContexts(overridesOf(flags)));
  const connection = await context.connectCluster(overridesOf(flags), { quiet: true });
  try {
    return await withRequestTimeout(connection, COMPLETION_TIMEOUT, readCluster(lookup, connection));
  } finally {
    await connection.close();
  }
}

function overridesOf(flags: TypedFlags): ConfigOverrides {
  const given = ['namespace', 'context', 'kubeconfig', 'as'].filter((name) => flags.has(`--${name}`));
  const group = flags.get('--as-group');
  return {
    ...Object.fromEntries(given.map((name) => [name, flags.get(`--${name}`)])),
    ...(group === undefined ? {} : { asGroups: [group] }),
  };
}

async function readCluster(lookup: ClusterLookup, connection: ClusterConnection): Promise<readonly Candidate[]> {
  const { cluster, namespace } = connection;
  switch (lookup.of) {
    case 'types':
      return sorted(typeNames(await cluster.discovery.all()));
    case 'namespaces':
      return listNames(connection, { type: NAMESPACES, namespace: '' });
    case 'releases':
      return listNames(connection, { type: RELEASES, namespace });
    case 'fleets':
      return listNames(connection, { type: FLEETS, namespace });
    case 'serviceSets':
      return listNames(connection, { type: SERVICE_SETS, namespace });
    case 'objects': {
      const type = await cluster.discovery.find(lookup.type);
      return type === undefined ? [] : listNames(connection, { type, namespace: type.namespaced ? namespace : '' });
    }
    case 'renders': {
      const { release } = parseRelease(await cluster.get({ type: RELEASES, namespace, name: lookup.release }));
      const { history = [], lastHealthy } = release.status;
      const renders = [...history, ...(lastHealthy === undefined ? [] : [lastHealthy])];
      const revisions = new Map(renders.map(({ renderRef, revision }) => [shortRender(renderRef), revision]));
      return [...revisions].map(([value, revision]) => ({ value, description: plainLine(revision) }));
    }
    default:
      return assertNever(lookup);
  }
}

/** Returns the plurals of the types that can be listed, with the group if several groups have that plural. */
function typeNames(types: readonly ResourceType[]): readonly string[] {
  const listable = types.filter(({ verbs }) => verbs.includes('list'));
  const byPlural = Map.groupBy(listable, ({ resource }) => resource);
  return listable.map(({ group, resource }) =>
    group !== '' && byPlural.get(resource)?.some((other) => other.group !== group) ? `${resource}.${group}` : resource,
  );
}

async function listNames(connection: ClusterConnection, path: ResourcePath): Promise<readonly Candidate[]> {
  const objects = await connection.listAll(path, { as: 'metadata' });
  return sorted(objects.map((object) => refOf(object).name));
}

function sorted(names: readonly string[]): readonly Candidate[] {
  return [...new Set(names)].sort().map((value) => ({ value }));
}
