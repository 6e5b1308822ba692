import { canonicalJson } from '../object/canonical-json.ts';
import { asMap } from '../object/fields.ts';
import type { KubernetesObject } from '../object/kubernetes-object.ts';
import { isTerminating, readMetadata } from '../object/metadata.ts';

/** Label by which a Release selects all shipped rule sets. */
export const DEFAULT_LABEL = 'convoy.kumodo.io/default';
/** Label of the rule sets that the operator has created. */
export const SHIPPED_LABEL = 'convoy.kumodo.io/shipped';
/** Annotation with the digest of what the operator last wrote. If the content differs, somebody has edited it. */
const SHIPPED_DIGEST = 'convoy.kumodo.io/shipped-digest';

/** `keep` means that the set differs from the shipped one, but belongs to somebody else. */
export interface RuleSetChange {
  readonly action: 'create' | 'update' | 'delete' | 'keep';
  readonly object: KubernetesObject;
}

/**
 * Returns the changes that bring the cluster's GlobalHealthRuleSets up to date with the shipped ones. A set that the
 * operator didn't create, or that was edited since, is never written.
 */
export function ruleSetChanges(
  shipped: readonly KubernetesObject[],
  live: readonly KubernetesObject[],
  hash: (text: string) => string,
): readonly RuleSetChange[] {
  const digestOf = (set: KubernetesObject): string => hash(contentOf(set));
  const isUnedited = (set: KubernetesObject): boolean => {
    const { labels, annotations } = readMetadata(set);
    return labels[SHIPPED_LABEL] === 'true' && annotations[SHIPPED_DIGEST] === digestOf(set);
  };
  const byName = (sets: readonly KubernetesObject[]) => new Map(sets.map((set) => [readMetadata(set).name, set]));
  const [wanted, found] = [byName(shipped), byName(live)];
  const changes = [...wanted].flatMap(([name, set]): RuleSetChange[] => {
    const existing = found.get(name);
    if (existing === undefined) return [{ action: 'create', object: withShippedSpec(set, set, digestOf(set)) }];
    if (isTerminating(existing) || contentOf(existing) === contentOf(set)) return [];
    if (!isUnedited(existing)) return [{ action: 'keep', object: existing }];
    return [{ action: 'update', object: withShippedSpec(existing, set, digestOf(set)) }];
  });
  const retired = [...found].filter(([name, set]) => !wanted.has(name) && !isTerminating(set) && isUnedited(set));
  return [...changes, ...retired.map(([, object]): RuleSetChange => ({ action: 'delete', object }))];
}

/**
 * Returns what the operator manages of a set, with the CRD's default for `generic`. It includes the name, so that a
 * renamed copy doesn't count as the operator's.
 */
function contentOf(set: KubernetesObject): string {
  const { name, labels } = readMetadata(set);
  return canonicalJson([name, labels[DEFAULT_LABEL] ?? '', { generic: false, ...asMap(set['spec']) }]);
}

/** Returns `base` with the spec of a shipped set, marked as the operator's. */
function withShippedSpec(base: KubernetesObject, { spec }: KubernetesObject, digest: string): KubernetesObject {
  const { labels, annotations } = readMetadata(base);
  const marks = {
    labels: { ...labels, [SHIPPED_LABEL]: 'true' },
    annotations: { ...annotations, [SHIPPED_DIGEST]: digest },
  };
  return { ...base, metadata: { ...asMap(base['metadata']), ...marks }, spec };
}
