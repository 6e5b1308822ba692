import {
  type CompiledRule,
  type CompiledRules,
  type CompiledSet,
  compileSet,
  indexSets,
  type LabelledSet,
  type ReferencedPath,
  type RuleSetSelection,
  type RulesProblem,
  readRuleSet,
  referencedPathsOf,
  ruleProjection,
  rulesOf,
  selectRuleSets,
  withoutGenericForBuiltIn,
} from '../core/health/index.ts';
import type { KubernetesObject, ResourceKind } from '../core/object/kubernetes-object.ts';
import { readMetadata } from '../core/object/metadata.ts';
import type { Projection } from '../core/object/projection.ts';
import type { RuleOfSet, RuleRunner } from '../ports/rule-runner.ts';
import type { Informer } from '../runtime/informer.ts';
import { metadataOf } from '../runtime/object-key.ts';
import { LimitedProjection } from './limited-projection.ts';

/** One generation of a rule set, parsed once for all owners that select it. */
interface CachedSet extends LabelledSet {
  /** `uid:generation`. */
  readonly id: string;
  readonly name: string;
  readonly object: KubernetesObject;
  /** Undefined if the set has no usable rule. Expressions are compiled on first use. */
  readonly compiled: CompiledSet | undefined;
}

/** Maximum number of cached indexes, one per distinct selection. A fleet has few. */
const MAX_INDEXES = 200;
/** Maximum number of cached projections: an inventory can name any number of kinds. */
const MAX_PROJECTIONS = 5_000;

export interface RuleSetCacheOptions {
  /** Informers for GlobalHealthRuleSets and HealthRuleSets. The caller runs them. */
  readonly informers: readonly Informer[];
  /**
   * GlobalHealthRuleSets to use while the cluster has none of their name. If only some sets exist, an object whose rule
   * is missing would be Healthy.
   */
  readonly fallbacks?: readonly KubernetesObject[] | undefined;
  readonly runner: Pick<RuleRunner, 'check'>;
  /** Labels that projections keep because they identify an object's owner; `*` keeps all. */
  readonly labels: readonly string[];
}

/** The rules of the GlobalHealthRuleSets and HealthRuleSets of the home cluster. */
export class RuleSetCache {
  readonly #options: RuleSetCacheOptions;
  readonly #handlers = new Set<(namespace: string) => void>();
  /** By uid. */
  readonly #entries = new Map<string, CachedSet>();
  #sets: readonly CachedSet[] | undefined;
  /** By the ids of the sets of a selection. */
  readonly #indexes = new Map<string, CompiledRules>();
  /** Rules of GlobalHealthRuleSets: the specific ones first, then all generic ones. */
  #global: readonly CompiledRules[] | undefined;
  readonly #projections = new Map<string, Projection>();
  /** Keyed by the array that `CompiledRules.select` returns for a kind. */
  readonly #selected = new WeakMap<readonly CompiledRule[], Projection>();
  readonly #objects = new WeakMap<CompiledSet['set'], KubernetesObject>();

  constructor(options: RuleSetCacheOptions) {
    this.#options = options;
    const changed = (set: KubernetesObject): void => this.#changed(readMetadata(set).namespace);
    const updated = (set: KubernetesObject, before: KubernetesObject): void => {
      if (!isSame(set, before)) changed(set);
    };
    for (const informer of options.informers) informer.addHandler({ added: changed, updated, deleted: changed });
  }

  /**
   * Calls the handler with the namespace of each rule set that was created, changed or deleted; '' for a
   * GlobalHealthRuleSet. Returns a function that removes the handler.
   */
  onChange(handler: (namespace: string) => void): () => void {
    this.#handlers.add(handler);
    return () => this.#handlers.delete(handler);
  }

  /** An empty index. */
  get none(): CompiledRules {
    return this.#index([]);
  }

  /** Returns the rules that an owner in the namespace selects, or the problem with a selector or rule. */
  async rulesOf(
    selection: RuleSetSelection,
    namespace: string,
    signal: AbortSignal,
  ): Promise<CompiledRules | RulesProblem> {
    const selected = selectRuleSets(selection, namespace, this.#current());
    if ('reason' in selected) return selected;
    const checked = await Promise.all(selected.map(({ object }) => this.#options.runner.check(object, signal)));
    const faults = checked.map(({ fault }) => fault).filter((fault) => fault !== undefined);
    if (faults.length > 0) return { reason: 'InvalidRule', message: faults.join('; ') };
    return this.#index(selected);
  }

  /**
   * Returns the projection for shared caches of a kind: every field that a GlobalHealthRuleSet reads. HealthRuleSets
   * are excluded, or each change to one would make the operator relist the kind.
   */
  projectionOf(kind: ResourceKind): Projection {
    const key = `${kind.group}/${kind.version}/${kind.resource}`;
    const known = this.#projections.get(key);
    if (known !== undefined) return known;
    const rules = this.#globalRules().flatMap((all) => rulesOf(all, kind));
    const projection = this.#project(kind, [...new Set(rules)].flatMap(referencedPathsOf));
    if (this.#projections.size >= MAX_PROJECTIONS) this.#projections.clear();
    this.#projections.set(key, projection);
    return projection;
  }

  /**
   * Returns the projection for a kind to which rules of a HealthRuleSet apply.
   * @param rules the array that `CompiledRules.select` returned for the kind
   */
  async localProjection(kind: ResourceKind, rules: readonly CompiledRule[], signal: AbortSignal): Promise<Projection> {
    const known = this.#selected.get(rules);
    if (known !== undefined) return known;
    // Don't compile in this process: tenants' expressions can take seconds.
    const reads = await Promise.all(
      rules.map(async (rule) => {
        const { reads } = await this.#options.runner.check(this.addressOf(rule).set, signal);
        return reads.get(rule.rule.name) ?? [];
      }),
    );
    const projection = new LimitedProjection(this.#project(kind, reads.flat()), this.#project(kind, []));
    this.#selected.set(rules, projection);
    return projection;
  }

  #changed(namespace: string): void {
    this.#sets = undefined;
    if (namespace === '') {
      this.#global = undefined;
      this.#projections.clear();
    }
    for (const handler of this.#handlers) handler(namespace);
  }

  #project({ group, kind }: ResourceKind, reads: readonly ReferencedPath[]): Projection {
    return ruleProjection({ group, kind, reads, labels: this.#options.labels });
  }

  /** Returns the reference to a rule that a RuleRunner expects. */
  addressOf({ set, rule }: CompiledRule): RuleOfSet {
    const object = this.#objects.get(set);
    if (object === undefined) throw new Error(`the rule set ${set.name} isn't from this cache`);
    return { set: object, rule: rule.name };
  }

  /** Includes generic rules where a specific one exists: an owner may have selected the generic set alone. */
  #globalRules(): readonly CompiledRules[] {
    if (this.#global !== undefined) return this.#global;
    const sets = this.#current().flatMap(({ namespace, compiled }) =>
      namespace === '' && compiled !== undefined ? [compiled] : [],
    );
    this.#global = [indexSets(sets), withoutGenericForBuiltIn(indexSets(sets.filter(({ set }) => set.generic)))];
    return this.#global;
  }

  #current(): readonly CachedSet[] {
    if (this.#sets !== undefined) return this.#sets;
    const { informers, fallbacks = [] } = this.#options;
    const missing = fallbacks.flatMap((set) => {
      const { name } = readMetadata(set);
      if (informers.some(({ store }) => store.get('', name) !== undefined)) return [];
      return [{ ...set, metadata: { ...metadataOf(set), uid: `fallback-${name}`, generation: 1 } }];
    });
    const sets = [...informers.flatMap(({ store }) => store.list()), ...missing]
      .map((object) => this.#cache(object))
      .sort(byOrder);
    const uids = new Set(sets.map(({ object }) => readMetadata(object).uid));
    for (const uid of this.#entries.keys()) if (!uids.has(uid)) this.#entries.delete(uid);
    this.#sets = sets;
    return sets;
  }

  #cache(object: KubernetesObject): CachedSet {
    const { uid, generation, name, labels, namespace } = readMetadata(object);
    const id = `${uid}:${generation}`;
    const known = this.#entries.get(uid);
    const set =
      known?.id === id ? { ...known, labels } : { id, name, namespace, labels, object, ...this.#read(object) };
    this.#entries.set(uid, set);
    return set;
  }

  #read(object: KubernetesObject): Pick<CachedSet, 'compiled'> {
    const { set } = readRuleSet(object, readMetadata(object).name);
    if (set === undefined) return { compiled: undefined };
    this.#objects.set(set, object);
    return { compiled: compileSet(set) };
  }

  #index(sets: readonly CachedSet[]): CompiledRules {
    const key = sets.map(({ id }) => id).join(' ');
    const known = this.#indexes.get(key);
    if (known !== undefined) return known;
    const compiled = sets.flatMap((set) => (set.compiled === undefined ? [] : [set.compiled]));
    const rules = withoutGenericForBuiltIn(indexSets(compiled));
    if (this.#indexes.size >= MAX_INDEXES) this.#indexes.clear();
    this.#indexes.set(key, rules);
    return rules;
  }
}

/** Reports whether an update leaves the spec and labels unchanged. */
function isSame(set: KubernetesObject, before: KubernetesObject): boolean {
  const [now, then] = [metadataOf(set), metadataOf(before)];
  return (
    now['uid'] === then['uid'] &&
    now['generation'] === then['generation'] &&
    JSON.stringify(now['labels']) === JSON.stringify(then['labels'])
  );
}

function byOrder(a: CachedSet, b: CachedSet): number {
  const [one, other] = [`${a.namespace}/${a.name}`, `${b.namespace}/${b.name}`];
  return one < other ? -1 : one > other ? 1 : 0;
}
