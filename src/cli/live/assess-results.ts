import { Assessor } from '../../assessment/assessor.ts';
import type { CauseReader } from '../../assessment/causes.ts';
import { ListedObjects } from '../../assessment/listed-objects.ts';
import { failureStartOf } from '../../core/health/failure-start.ts';
import type { CompiledRules } from '../../core/health/index.ts';
import { apiVersionOf, asInteger, field, refOf } from '../../core/object/fields.ts';
import type { KubernetesObject, ResourceKind } from '../../core/object/kubernetes-object.ts';
import { ObjectIndex } from '../../core/object/object-index.ts';
import type { AssessmentTime } from '../options/time.ts';
import type { AssessedObject } from '../report.ts';
import type { ClusterConnection, Query } from './connection.ts';
import type { QueryResult } from './read-queries.ts';

/** Returns a placeholder for a named object that was not found. */
function placeholderFor({ type, namespace, name = '' }: Query): KubernetesObject {
  const metadata = namespace === '' ? { name } : { name, namespace };
  return { apiVersion: apiVersionOf(type), kind: type.kind, metadata };
}

export function notFoundMessage({ type, namespace, name = '' }: Query): string {
  return `${type.kind} "${name}" not found${namespace === '' ? '' : ` in namespace ${namespace}`}`;
}

function identityOf(object: KubernetesObject): string {
  const uid = field(object['metadata'], 'uid');
  const { group, kind, namespace, name } = refOf(object);
  return typeof uid === 'string' && uid !== '' ? uid : `${group}/${kind}/${namespace}/${name}`;
}

/** Returns a key that changes with the object's spec, so that a change restarts the deadline. */
function generationKey(object: KubernetesObject): string {
  return `${identityOf(object)}/${asInteger(field(object['metadata'], 'generation'))}`;
}

function byNamespaceAndName(a: KubernetesObject, b: KubernetesObject): number {
  const [one, other] = [refOf(a), refOf(b)];
  const [first, second] = [`${one.namespace}/${one.name}`, `${other.namespace}/${other.name}`];
  return first < second ? -1 : first > second ? 1 : 0;
}

export interface AssessResultsOptions {
  readonly connection: ClusterConnection;
  readonly rules: CompiledRules;
  assessmentTime(): AssessmentTime;
  /** Failure starts (Unix ms) of the previous assessment, for watched objects whose timestamps show none. */
  readonly firstUnhealthy?: Map<string, number>;
}

interface FoundObject {
  readonly object: KubernetesObject;
  readonly kind: ResourceKind;
}

/** Returns the distinct objects, ordered by query, namespace and name. */
function objectsOf(results: readonly QueryResult[]): readonly FoundObject[] {
  const found = new Map<string, FoundObject>();
  for (const result of results) {
    const objects = 'objects' in result ? [...result.objects].sort(byNamespaceAndName) : [];
    for (const object of objects) found.set(identityOf(object), { object, kind: result.query.type });
  }
  return [...found.values()];
}

/** Returns the context without the objects that are assessed. */
export function withoutAssessed(
  context: readonly KubernetesObject[],
  assessed: readonly KubernetesObject[],
): readonly KubernetesObject[] {
  const known = new Set(assessed.map(identityOf));
  return context.filter((object) => !known.has(identityOf(object)));
}

interface AssessInput {
  readonly results: readonly QueryResult[];
  /** Other objects that rules and causes may need. */
  readonly context: readonly KubernetesObject[];
  /** Looks up causes. By default they are searched in `context`. */
  readonly causes?: CauseReader | undefined;
}

/**
 * Assesses the objects in query results. A named object that doesn't exist is Unknown with the reason NotFound.
 */
export async function assessResults(
  { connection, rules, assessmentTime, firstUnhealthy }: AssessResultsOptions,
  { results, context, causes }: AssessInput,
  signal: AbortSignal,
): Promise<readonly AssessedObject[]> {
  const { clock, cluster } = connection;
  const { now, deadline } = assessmentTime();
  const found = objectsOf(results);
  const objects = found.map(({ object }) => object);
  const all = [...withoutAssessed(context, objects), ...objects];
  const listed = new ListedObjects(all);
  const owned = new ObjectIndex(all);
  const assessor = new Assessor({ clock, discovery: cluster.discovery, related: listed, causes: causes ?? listed });
  const subjects = found.map(({ object, kind }, index) => ({
    index,
    object,
    kind,
    namespace: refOf(object).namespace,
    read: { object },
    firstUnhealthy:
      deadline === undefined
        ? undefined
        : (failureStartOf(object, owned) ?? firstUnhealthy?.get(generationKey(object))),
  }));
  const assessed = await assessor.assess(subjects, { rules, now, deadline, failFast: true }, signal);
  firstUnhealthy?.clear();
  for (const [{ object }, { firstUnhealthy: since }] of assessed) {
    if (since !== undefined) firstUnhealthy?.set(generationKey(object), since);
  }
  const source = cluster.description;
  const items: AssessedObject[] = [...assessed].map(([{ index, object }, { verdict, cause }]) => ({
    index,
    object,
    source,
    verdict,
    ...(cause === undefined ? {} : { cause }),
  }));
  for (const result of results) {
    if (result.query.name === undefined || !('objects' in result) || result.objects.length > 0) continue;
    items.push({
      index: items.length,
      object: placeholderFor(result.query),
      source,
      verdict: { state: 'Unknown', reason: 'NotFound', message: notFoundMessage(result.query) },
    });
  }
  return items;
}
