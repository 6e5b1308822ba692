import { ConvoyError } from '../../../core/errors/index.ts';
import { type CompiledRules, compileRuleSets } from '../../../core/health/index.ts';
import type { KubernetesObject } from '../../../core/object/kubernetes-object.ts';
import type { CommandContext } from '../../command-context.ts';
import { notFoundMessage } from '../../live/assess-results.ts';
import { type QueryResult, readQueries } from '../../live/read-queries.ts';
import { type AssessedWithContext, assessWithCauses, findQueries } from '../../live/session.ts';
import { parseTargets } from '../../live/targets.ts';
import type { ClusterFlags } from '../../options/cluster-flags.ts';
import type { AssessmentTime } from '../../options/time.ts';
import { throwUsageError } from '../../usage-error.ts';
import { type ClusterSession, withCluster } from '../with-cluster.ts';

/** Returns the objects of a result. Throws its error, or ObjectNotFound. */
function objectsOrThrow(result: QueryResult): readonly KubernetesObject[] {
  if ('error' in result) throw result.error;
  const { query, objects } = result;
  if (query.name === undefined || objects.length > 0) return objects;
  throw new ConvoyError('ObjectNotFound', { what: notFoundMessage(query) });
}

async function read({ io, connection, call: { timeout } }: ClusterSession, word: string, rules: CompiledRules) {
  const base = { io, connection, rules, timeout };
  const found = await findQueries(base, parseTargets([word], {}), { namespace: connection.namespace });
  const results = await readQueries(connection, found.queries, timeout);
  return { session: { ...base, ...found }, results, objects: results.flatMap(objectsOrThrow) };
}

/** Gets the object `TYPE/NAME` from the cluster. Throws a ConvoyError. */
export async function getLiveObject(
  word: string,
  flags: ClusterFlags,
  context: CommandContext,
): Promise<KubernetesObject> {
  if (!word.includes('/')) throwUsageError(`"${word}" is not TYPE/NAME`, 'name one object, such as deploy/web');
  const { objects } = await withCluster('rules eval', flags, context, (cluster) =>
    read(cluster, word, compileRuleSets([])),
  );
  return objects[0] ?? {};
}

/** Assesses `TYPE/NAME`, or all objects of `TYPE`, as `convoy health` does. Throws a ConvoyError. */
export function assessLiveObjects(
  word: string,
  flags: ClusterFlags,
  context: CommandContext,
  { rules, time }: { readonly rules: CompiledRules; readonly time: AssessmentTime },
): Promise<AssessedWithContext> {
  return withCluster('rules explain', flags, context, async (cluster) => {
    const { session, results } = await read(cluster, word, rules);
    return assessWithCauses({ ...session, assessmentTime: () => time }, results, new AbortController().signal);
  });
}
