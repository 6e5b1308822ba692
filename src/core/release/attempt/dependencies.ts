import type { Release } from '../../api/index.ts';

/**
 * Result of checking `spec.dependsOn`:
 * - `ready`: all dependencies are ready for their latest spec
 * - `waiting`: a dependency isn't ready yet
 * - `impossible`: there is a cycle or a forbidden namespace, which requires a spec change
 */
export type Dependencies =
  | { readonly kind: 'ready' }
  | { readonly kind: 'waiting'; readonly message: string }
  | { readonly kind: 'impossible'; readonly message: string };

/** Returns `namespace/name` of each dependency, in spec order. */
export function dependencyKeys({ metadata, spec }: Pick<Release, 'metadata' | 'spec'>): readonly string[] {
  return (spec.dependsOn ?? []).map(({ namespace = metadata.namespace, name }) => `${namespace}/${name}`);
}

export interface DependencyOptions {
  /** Returns the Release with this `namespace/name`, or undefined if it doesn't exist. */
  readonly find: (key: string) => Release | undefined;
  /** Whether a Release may depend on Releases in other namespaces. */
  readonly crossNamespace: boolean;
}

/** Checks whether the dependencies of a Release allow an attempt. */
export function checkDependencies(release: Release, { find, crossNamespace }: DependencyOptions): Dependencies {
  const { namespace, name } = release.metadata;
  const keys = dependencyKeys(release);
  const foreign = keys.find((key) => !key.startsWith(`${namespace}/`));
  if (foreign !== undefined && !crossNamespace) {
    const message = `dependsOn names ${foreign}: this operator only allows dependencies in namespace ${namespace}`;
    return { kind: 'impossible', message };
  }
  const cycle = findCycle(`${namespace}/${name}`, release, find);
  if (cycle !== undefined) {
    return { kind: 'impossible', message: `dependsOn has a cycle: ${cycle.join(' → ')}; remove one of them` };
  }
  const reasons = keys.flatMap((key) => {
    const reason = whyNotReady(find(key));
    return reason === undefined ? [] : [`Release ${key} ${reason}`];
  });
  if (reasons.length === 0) return { kind: 'ready' };
  const shown = reasons.slice(0, 3).join('; ');
  const more = reasons.length > 3 ? `, and ${reasons.length - 3} more` : '';
  return { kind: 'waiting', message: `waiting: ${shown}${more}` };
}

/** Returns why a dependency isn't ready, or undefined if its latest render is applied and, if assessed, healthy. */
export function whyNotReady(release: Release | undefined): string | undefined {
  if (release === undefined) return 'does not exist';
  const { metadata, spec, status } = release;
  if (metadata.deletionTimestamp !== '') return 'is being deleted';
  const ready = status.conditions?.find(({ type }) => type === 'Ready');
  if (ready?.status !== 'True') return `is not ready${ready === undefined ? '' : ` (${ready.reason})`}`;
  if (ready.observedGeneration !== metadata.generation || status.observedGeneration !== metadata.generation) {
    return 'is not ready for its latest spec';
  }
  const wanted = status.lastAttempted?.renderRef;
  const reached = spec.healthAssessment === undefined ? status.lastApplied : status.lastHealthy;
  if (wanted !== undefined && reached?.renderRef === wanted) return undefined;
  return spec.healthAssessment === undefined ? 'is not applied' : 'is not healthy';
}

/** Returns the dependency path from a Release back to itself, if any. Ignores cycles that don't include it. */
function findCycle(start: string, release: Release, find: DependencyOptions['find']): readonly string[] | undefined {
  const seen = new Set<string>();
  const search = (current: Release | undefined, path: readonly string[]): readonly string[] | undefined => {
    for (const key of current === undefined ? [] : dependencyKeys(current)) {
      if (key === start) return [...path, key];
      if (seen.has(key)) continue;
      seen.add(key);
      const found = search(find(key), [...path, key]);
      if (found !== undefined) return found;
    }
    return undefined;
  };
  return search(release, [start]);
}
