import type { ParseYaml } from '../../core/health/read-k0rdent-rules.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { readMetadata } from '../../core/object/metadata.ts';
import {
  joinRules,
  type KindRules,
  type LoadedRules,
  loadRules,
  ruleScopeOf,
  rulesByKind,
  selectRuleMaps,
} from '../../core/services/index.ts';
import type { ObjectReader } from '../../runtime/indexer.ts';
import { versionOf } from '../../runtime/object-key.ts';
import type { TenantRules } from './tenant-rules.ts';

/** The health rules of one ServiceSet. */
export interface ServiceRules extends LoadedRules {
  readonly byKind: readonly KindRules[];
}

/** Selections that are kept. */
const MAX_SELECTIONS = 10_000;
/** Characters of a tenant's rules. They are parsed in this process, which a megabyte would block for a second. */
const MAX_TENANT_TEXT = 64 * 1024;

/** Health rules out of labelled ConfigMaps. Each ConfigMap is read once for each version of it. */
export class RuleMaps {
  readonly #configMaps: ObjectReader;
  readonly #systemNamespace: string;
  readonly #parseYaml: ParseYaml;
  readonly #tenantRules: TenantRules | undefined;
  readonly #loaded = new WeakMap<KubernetesObject, Promise<LoadedRules>>();
  /** The newest rules of each scope, with the versions of their ConfigMaps: nothing keeps older ones. */
  readonly #selections = new Map<string, { readonly versions: string; readonly rules: ServiceRules }>();

  /** `tenantRules`: compiles the rules of other namespaces. Default: they are compiled in this process. */
  constructor(
    configMaps: ObjectReader,
    systemNamespace: string,
    parseYaml: ParseYaml,
    tenantRules?: TenantRules | undefined,
  ) {
    this.#tenantRules = tenantRules;
    this.#configMaps = configMaps;
    this.#systemNamespace = systemNamespace;
    this.#parseYaml = parseYaml;
  }

  async of(serviceSet: KubernetesObject, signal: AbortSignal): Promise<ServiceRules> {
    const scope = ruleScopeOf(serviceSet, this.#systemNamespace);
    const candidates = new Set([
      ...this.#configMaps.inNamespace(scope.systemNamespace),
      ...this.#configMaps.inNamespace(scope.namespace),
    ]);
    const selected = selectRuleMaps([...candidates], scope);
    const versions = selected.map(versionOf).join(' ');
    const key = `${scope.namespace} ${scope.owners.join(' ')}`;
    const known = this.#selections.get(key);
    if (known?.versions === versions) return known.rules;
    const loaded = joinRules(await Promise.all(selected.map((configMap) => this.#load(configMap, signal))));
    const rules = { ...loaded, byKind: withWorkloads(rulesByKind(loaded.rules)) };
    if (this.#selections.size >= MAX_SELECTIONS) this.#selections.clear();
    this.#selections.set(key, { versions, rules });
    return rules;
  }

  /** Loads a ConfigMap once, however many ServiceSets wait for it. */
  #load(configMap: KubernetesObject, signal: AbortSignal): Promise<LoadedRules> {
    const known = this.#loaded.get(configMap);
    if (known !== undefined) return known;
    const loaded = this.#read(configMap, signal);
    this.#loaded.set(configMap, loaded);
    loaded.catch(() => this.#loaded.delete(configMap));
    return loaded;
  }

  async #read(configMap: KubernetesObject, signal: AbortSignal): Promise<LoadedRules> {
    const isTenants = readMetadata(configMap).namespace !== this.#systemNamespace;
    const parseYaml: ParseYaml = (text) => {
      if (isTenants && text.length > MAX_TENANT_TEXT)
        throw new Error('longer than 64 KiB; split it into several ConfigMaps');
      return this.#parseYaml(text);
    };
    return isTenants && this.#tenantRules !== undefined
      ? this.#tenantRules.load(configMap, parseYaml, signal)
      : loadRules(configMap, parseYaml);
  }
}

/** Kinds whose rollout has to be finished before a service is Deployed, also if no rule is about them. */
const WORKLOADS = ['DaemonSet', 'Deployment', 'StatefulSet'];

/** Without any rule nothing is read at all. */
function withWorkloads(kinds: readonly KindRules[]): readonly KindRules[] {
  if (kinds.length === 0) return kinds;
  const missing = WORKLOADS.filter((name) => !kinds.some(({ group, kind }) => group === 'apps' && kind === name));
  return [...kinds, ...missing.map((kind) => ({ group: 'apps', kind, rules: [] }))];
}
