import type { CauseReader } from '../../assessment/causes.ts';
import { ListedObjects } from '../../assessment/listed-objects.ts';
import { refOf } from '../../core/object/fields.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { isAccessDenied, isNotFound } from '../../ports/errors.ts';
import type { CliIo } from '../io.ts';
import type { OutputFormat } from '../options/output.ts';
import type { AssessedObject } from '../report.ts';
import { type AssessResultsOptions, assessResults } from './assess-results.ts';
import { asConvoyError } from './cluster-errors.ts';
import type { Query } from './connection.ts';
import { typesWithRules } from './kinds-with-rules.ts';
import { type QueryResult, readQueries } from './read-queries.ts';
import { causeQueries, relatedQueries } from './related-queries.ts';
import { withRequestTimeout } from './request-timeout.ts';
import { queriesOf, queryOf, type Scope, type Targets } from './targets.ts';

/** The context of one `convoy health` run against a cluster. */
export interface LiveSession extends AssessResultsOptions {
  readonly io: CliIo;
  readonly format: OutputFormat;
  readonly queries: readonly Query[];
  /** Queries for the related objects that rules read. */
  readonly related: readonly Query[];
  /** Timeout (ms) of one request; undefined for the client's default. */
  readonly timeout: number | undefined;
  /** Whether to print the logs of failing containers. */
  readonly logs: boolean;
}

/** The part of a session that reading and assessing need. */
type ReadSession = Omit<LiveSession, 'format' | 'logs'>;

/** Resolves the arguments to queries through discovery, and adds the queries for related objects. */
export async function findQueries(
  { connection, rules, timeout }: Pick<LiveSession, 'connection' | 'rules' | 'timeout'>,
  targets: Targets,
  scope: Scope,
): Promise<Pick<LiveSession, 'queries' | 'related'>> {
  const { discovery, description } = connection.cluster;
  const work = async (): Promise<Pick<LiveSession, 'queries' | 'related'>> => {
    const types = await discovery.all();
    const queries =
      targets.kind === 'named'
        ? await queriesOf(targets, scope, discovery, description)
        : typesWithRules(types, rules)
            .filter((type) => type.namespaced || scope.namespace === '')
            .map((type) => queryOf(type, scope));
    return { queries, related: relatedQueries(queries, rules, types) };
  };
  return withRequestTimeout(connection, timeout, work());
}

/**
 * Warns about forbidden queries and reports whether there were any. Throws on other errors, or if all queries failed.
 */
export async function reportQueryErrors({ io }: LiveSession, results: readonly QueryResult[]): Promise<boolean> {
  const failed = results.flatMap((result) => ('error' in result ? [result] : []));
  const someSucceeded = results.length > failed.length;
  for (const { query, error } of failed) {
    // The kind was removed after discovery.
    if (someSucceeded && isNotFound(error)) continue;
    const failure = asConvoyError(error);
    if (!someSucceeded || !isAccessDenied(error)) throw failure;
    await io.err(
      `convoy: ${query.type.resource} were not assessed: ${failure instanceof Error ? failure.message : ''}\n`,
    );
  }
  return failed.some(({ error }) => !isNotFound(error));
}

/** Calls `reportQueryErrors` if more than `before` queries have failed. Returns the number of failed queries. */
export async function reportNewQueryErrors(
  session: LiveSession,
  results: readonly QueryResult[],
  before: number,
): Promise<number> {
  const failed = results.filter((result) => 'error' in result).length;
  if (failed > before) await reportQueryErrors(session, results);
  return failed;
}

function objectsIn(results: readonly QueryResult[]): readonly KubernetesObject[] {
  return results.flatMap((result) => ('objects' in result ? result.objects : []));
}

/** Default timeout (ms) of requests for causes and related objects. */
const CAUSE_TIMEOUT = 10_000;
/** Above this many namespaces, one cluster-wide list is cheaper than one list per namespace. */
const MANY_NAMESPACES = 10;

/** Finds causes by listing whole namespaces. Ignores lists that fail. */
class ListedCauses implements CauseReader {
  readonly #session: ReadSession;
  /** The objects of the lists. */
  listed: readonly KubernetesObject[] = [];

  constructor(session: ReadSession) {
    this.#session = session;
  }

  async causesOf(objects: readonly KubernetesObject[]): Promise<ReadonlyMap<KubernetesObject, string>> {
    const { connection, queries, timeout = CAUSE_TIMEOUT } = this.#session;
    const kinds = new Set(objects.map((object) => `${refOf(object).group}/${refOf(object).kind}`));
    const types = queries.map(({ type }) => type).filter(({ group, kind }) => kinds.has(`${group}/${kind}`));
    const namespaces = [...new Set(objects.map((object) => refOf(object).namespace))];
    const lists = causeQueries(types, namespaces.length > MANY_NAMESPACES ? [''] : namespaces);
    this.listed = objectsIn(await readQueries(connection, lists, timeout));
    return new ListedObjects([...this.listed, ...objects]).causesOf(objects);
  }
}

export interface AssessedWithContext {
  readonly assessed: readonly AssessedObject[];
  readonly context: readonly KubernetesObject[];
}

/** Assesses the objects of findings, with related objects and causes read from the cluster. */
export async function assessWithCauses(
  session: ReadSession,
  results: readonly QueryResult[],
  signal: AbortSignal,
): Promise<AssessedWithContext> {
  const { connection, related, timeout = CAUSE_TIMEOUT } = session;
  const relatedObjects = objectsIn(await readQueries(connection, related, timeout));
  const causes = new ListedCauses(session);
  const assessed = await assessResults(session, { results, context: relatedObjects, causes }, signal);
  const context = [...relatedObjects, ...causes.listed];
  // The Pods that were listed for causes may show that a workload's deadline has passed.
  const mayExpire = causes.listed.length > 0 && assessed.some(({ verdict }) => verdict.recheckAfter !== undefined);
  return { assessed: mayExpire ? await assessResults(session, { results, context }, signal) : assessed, context };
}
