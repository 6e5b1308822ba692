import { API_VERSION } from '../core/api/index.ts';
import { type Rule, type RuleSet, ruleEntry, versionedName } from '../core/health/index.ts';
import { DEFAULT_LABEL } from '../core/health/shipped-rule-sets.ts';
import type { KubernetesObject } from '../core/object/kubernetes-object.ts';

/** The `maxItems` of `spec.rules` in the GlobalHealthRuleSet CRD. */
const MAX_RULES_PER_SET = 200;

/** Returns rule sets as GlobalHealthRuleSets, with the label by which a Release selects them all. */
export function ruleSetObjects(sets: readonly RuleSet[]): readonly KubernetesObject[] {
  return sets.map((set) => {
    const rules = set.rules.flatMap(entriesOf);
    if (rules.length > MAX_RULES_PER_SET)
      throw new Error(`the set ${set.name} has more than ${MAX_RULES_PER_SET} rules`);
    return {
      apiVersion: API_VERSION,
      kind: 'GlobalHealthRuleSet',
      metadata: { name: set.name, labels: { [DEFAULT_LABEL]: 'true' } },
      spec: { preamble: set.preamble, ...(set.generic ? { generic: true } : {}), rules },
    };
  });
}

/** Returns one entry per API version, because an entry can name only one. */
function entriesOf(rule: Rule): readonly Readonly<Record<string, unknown>>[] {
  return rule.apiVersions.map((apiVersion, index) =>
    ruleEntry(rule, apiVersion, index === 0 ? rule.name : versionedName(rule, apiVersion)),
  );
}
