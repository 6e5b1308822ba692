import { refOf } from '../object/fields.ts';
import type { KubernetesObject } from '../object/kubernetes-object.ts';
import { ObjectIndex } from '../object/object-index.ts';
import { assessObject } from './assess.ts';
import { containsCause, findCause, wantsCause } from './cause.ts';
import type { CompiledRules } from './compile.ts';
import type { RelatedLookup } from './evaluate-rule.ts';
import { failureStartOf } from './failure-start.ts';
import type { Assessment, Verdict } from './verdict.ts';

export interface AssessObjectsOptions {
  /** Unix time in ms. */
  readonly now: number;
  /** Deadline (ms), counted from `failureStartOf` the object. If unset, time alone never makes it Degraded. */
  readonly deadline?: number | undefined;
  readonly failFast: boolean;
  /** Objects that are only looked up, not assessed: owned objects, related objects and Events. */
  readonly context?: readonly KubernetesObject[];
}

/**
 * Assesses a list of objects, in order and in linear time. Related objects and causes come from the list and from
 * `context`. Never throws.
 */
export function assessObjects(
  objects: readonly KubernetesObject[],
  rules: CompiledRules,
  options: AssessObjectsOptions,
): readonly (Assessment & { readonly index: number; readonly object: KubernetesObject })[] {
  const { context = [] } = options;
  const index = new ObjectIndex(context.length === 0 ? objects : [...context, ...objects]);
  return objects.map((object, position) => {
    const since = options.deadline === undefined ? undefined : failureStartOf(object, index);
    const { verdict, firstUnhealthy } = assessObject({
      ...options,
      object,
      rules,
      firstUnhealthy: since,
      related: relatedAmong(index, refOf(object).namespace),
    });
    const cause = wantsCause(verdict) ? additionalCause(object, verdict, index) : undefined;
    return { index: position, object, verdict, firstUnhealthy, ...(cause === undefined ? {} : { cause }) };
  });
}

/** Returns a lookup of related objects in an index: cluster-scoped or in the namespace, and never Secrets. */
export function relatedAmong(
  index: ObjectIndex,
  namespace: string,
): (...query: Parameters<RelatedLookup>) => KubernetesObject | null {
  return ({ apiVersion, resource }, name) =>
    resource === 'secrets' ? null : (index.find(apiVersion, resource, namespace, name) ?? null);
}

function additionalCause(object: KubernetesObject, verdict: Verdict, index: ObjectIndex): string | undefined {
  const cause = findCause(object, index);
  return cause === undefined || containsCause(verdict.message, cause) ? undefined : cause;
}
