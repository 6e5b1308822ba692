import { closestName } from '../../../cel/suggestion.ts';
import type { Rule, RuleSet } from '../../../core/health/index.ts';
import { splitApiVersion } from '../../../core/object/fields.ts';
import { guessResource } from '../../../core/object/resource-name.ts';

/** A rule with its set. */
export interface ListedRule {
  readonly set: RuleSet;
  readonly rule: Rule;
}

/** Short names that the API server (or the CRD) gives its resources, as `kubectl api-resources` lists them. */
const SHORT_NAMES: Readonly<Record<string, string>> = {
  cj: 'cronjobs',
  cm: 'configmaps',
  crd: 'customresourcedefinitions',
  crds: 'customresourcedefinitions',
  deploy: 'deployments',
  ds: 'daemonsets',
  ep: 'endpoints',
  flt: 'fleets',
  ghrs: 'globalhealthrulesets',
  gtw: 'gateways',
  hpa: 'horizontalpodautoscalers',
  hrs: 'healthrulesets',
  ing: 'ingresses',
  no: 'nodes',
  ns: 'namespaces',
  pdb: 'poddisruptionbudgets',
  po: 'pods',
  pv: 'persistentvolumes',
  pvc: 'persistentvolumeclaims',
  rc: 'replicationcontrollers',
  rel: 'releases',
  rs: 'replicasets',
  sc: 'storageclasses',
  sts: 'statefulsets',
  svc: 'services',
};

/** Returns all rules of the sets, in order. */
export function rulesOf(sets: readonly RuleSet[]): readonly ListedRule[] {
  return sets.flatMap((set) => set.rules.map((rule) => ({ set, rule })));
}

/** Returns a rule's kinds, or its resources if it lists no kinds; `*` means any. */
export function subjectOf({ rule }: ListedRule): string {
  return (rule.kinds ?? rule.resources).join(', ');
}

/** Returns a rule's API groups: '' is the core group, `*` means any. */
export function groupsOf({ rule }: ListedRule): readonly string[] {
  const groups = rule.apiVersions.map((apiVersion) => (apiVersion === '*' ? '*' : splitApiVersion(apiVersion).group));
  return [...new Set(groups)];
}

/** A parsed kind argument: `deploy`, `Deployment`, `deployments.apps`, `apps/Deployment`, `apps/v1/Deployment`. */
interface KindName {
  readonly resource: string;
  /** Undefined: any. */
  readonly group: string | undefined;
}

function parseKindName(text: string): KindName {
  const slash = text.lastIndexOf('/');
  const [name = '', ...dotted] = slash < 0 ? text.split('.') : [text.slice(slash + 1)];
  const group = slash < 0 ? dotted.join('.') : text.slice(0, slash).replace(/\/?v\d\w*$/, '');
  const lower = name.toLowerCase();
  const resource = SHORT_NAMES[lower] ?? lower;
  return {
    resource,
    group: group === '' && dotted.length === 0 && slash < 0 ? undefined : group === 'core' ? '' : group,
  };
}

function namesOf({ rule }: ListedRule): readonly string[] {
  return [...rule.resources, ...(rule.kinds ?? []).map((kind) => kind.toLowerCase())];
}

/** Returns the rules for a kind. Generic rules are returned only for `*`. */
export function rulesOfKind(listed: readonly ListedRule[], name: string): readonly ListedRule[] {
  if (name === '*' || name === '_') return listed.filter(({ rule }) => rule.resources.includes('*'));
  const { resource, group } = parseKindName(name);
  return listed.filter(
    (one) =>
      (namesOf(one).includes(resource) || one.rule.resources.includes(guessResource(resource))) &&
      (group === undefined || groupsOf(one).includes(group)),
  );
}

/** Returns the closest known kind, for "did you mean". */
export function suggestKind(listed: readonly ListedRule[], name: string): string | undefined {
  const { resource } = parseKindName(name);
  const suggestion = closestName(resource, [...listed.flatMap(namesOf), ...Object.keys(SHORT_NAMES)]);
  if (suggestion === undefined) return undefined;
  const [found] = rulesOfKind(listed, suggestion);
  return found === undefined ? undefined : (found.rule.kinds?.[0] ?? found.rule.resources[0]);
}

/** Reports whether `word` is the kind, its plural or its short name, in any case and with an optional group. */
export function isKindNamed(word: string, kind: string, group: string): boolean {
  const name = parseKindName(word);
  return (
    (name.resource === kind.toLowerCase() || name.resource === guessResource(kind)) &&
    (name.group === undefined || name.group === group)
  );
}
