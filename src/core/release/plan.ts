import type { InventoryEntry, ReleaseStatus } from '../api/index.ts';
import { displayName } from '../object/display-name.ts';
import { asMap, asString, field } from '../object/fields.ts';
import type { KubernetesObject } from '../object/kubernetes-object.ts';
import { splitList } from './annotation-values.ts';
import { shortRef } from './canonical.ts';
import type { HookPhase } from './hook-annotations.ts';
import type { PlannedEntry } from './inventory/index.ts';
import { runsToCompletion } from './jobs.ts';
import { compareByKind, isPrerequisite, isProtected, precedesWorkloads } from './kind-order.ts';
import { ARGO_SYNC_OPTIONS, FLUX_PRUNE, HELM_RESOURCE_POLICY, HOOK_RUN, PRUNE } from './names.ts';
import type { Render, RenderObject } from './render.ts';

/** Objects that are applied together. */
export interface Wave {
  readonly wave: number;
  /** Namespaces and CRDs, then all other objects. Empty stages are omitted. */
  readonly stages: readonly (readonly RenderObject[])[];
}

/** A hook object, named and annotated for one attempt. */
export interface PlannedHook extends RenderObject {
  readonly phase: HookPhase;
}

/** The steps of an attempt, as data. */
export interface Plan {
  /** Value of the hook-run annotation for this attempt: `<render12>-<attempt>`. */
  readonly hookRun: string;
  readonly hooks: Readonly<Record<HookPhase, readonly PlannedHook[]>>;
  /** Hooks that this attempt neither runs nor prunes, such as the Secret of an install hook during an upgrade. */
  readonly retained: readonly PlannedHook[];
  /** Waves in ascending order. */
  readonly waves: readonly Wave[];
}

export interface PlanOptions {
  /** Attempt number, starting at 1 for each render. */
  readonly attempt: number;
  /** Whether an attempt has succeeded before. Selects Helm's upgrade hooks instead of its install hooks. */
  readonly appliedBefore: boolean;
  /** Whether this is a rollback, which only runs hooks with the hook-on-rollback annotation. */
  readonly rollback?: boolean;
  /** Whether the attempt runs no hooks, and leaves their objects in place. */
  readonly skipHooks?: boolean;
  /** The attempt's status.hooks. A hook with `generateName` keeps the name under which it is listed there. */
  readonly rows?: ReleaseStatus['hooks'];
}

/** Orders the objects of a render into hooks and waves. */
export function planOf(render: Render, options: PlanOptions): Plan {
  const hookRun = `${shortRef(render.renderRef)}-${options.attempt}`;
  const hooks = (phase: HookPhase): readonly PlannedHook[] =>
    render.objects
      .filter((one) => runsInPhase(one, phase, options))
      .map((one) => ({ ...asRun(one, recordedRun(one, phase, options) ?? hookRun), phase }))
      .sort((a, b) => a.directives.wave - b.directives.wave || compareHooks(a, b));
  return {
    hookRun,
    hooks: {
      preSync: hooks('preSync'),
      postSync: hooks('postSync'),
      syncFail: hooks('syncFail'),
      preDelete: hooks('preDelete'),
      postDelete: hooks('postDelete'),
    },
    retained: retainedHooks(render, options),
    waves: wavesOf(render.objects.filter(({ directives }) => directives.hooks.length === 0)),
  };
}

/**
 * Returns the inventory entries for a plan's objects and for its hooks in `phases`. A hook of several phases gets one
 * entry, for the first of them.
 */
export function entriesOfPlan(
  { hooks, retained, waves }: Plan,
  phases: readonly HookPhase[] = ['preSync', 'postSync', 'syncFail'],
): readonly PlannedEntry[] {
  const objects = waves.flatMap(({ stages }) => stages.flat()).map((one) => plannedEntry(one));
  const seen = new Set<string>();
  const runsInPhase = phases
    .flatMap((phase) => hooks[phase])
    .concat(retained.filter(({ phase }) => phases.includes(phase)))
    .map((hook) => plannedEntry(hook, hook.phase))
    .filter(({ group, kind, namespace, name }) => {
      const key = [group, kind, namespace, name].join('|');
      return !seen.has(key) && seen.add(key);
    });
  return [...objects, ...runsInPhase];
}

function plannedEntry({ ref, resource, directives }: RenderObject, hook?: HookPhase): PlannedEntry {
  const { group, version, kind, namespace, name } = ref;
  const { wave, ignoreHealth, deadline } = directives;
  return {
    group,
    kind,
    namespace,
    name,
    version,
    resource,
    wave,
    ...(hook === undefined ? {} : { hook }),
    ...(ignoreHealth ? { ignoreHealth } : {}),
    ...(deadline === undefined ? {} : { deadline }),
  };
}

/** Sorts entries in deletion order, the reverse of the apply order. */
export function pruneOrder<Entry extends Pick<InventoryEntry, 'group' | 'kind' | 'namespace' | 'name' | 'wave'>>(
  entries: readonly Entry[],
): readonly Entry[] {
  return [...entries].sort((a, b) => b.wave - a.wave || compareByKind(b, a));
}

/**
 * Returns why a live object must not be pruned, or undefined if it may be. Its annotations take precedence over the
 * protection of its kind.
 *
 * @param deletion whether the Release is being deleted, for which Argo CD has a separate option
 */
export function keptFromPruning(
  live: KubernetesObject,
  entry: Pick<InventoryEntry, 'group' | 'kind'>,
  deletion = false,
): string | undefined {
  const annotations = asMap(field(live['metadata'], 'annotations'));
  if (annotations[PRUNE] === 'false') return `it has the annotation ${PRUNE}: "false"`;
  if (annotations[PRUNE] === 'true') return undefined;
  if (asString(annotations[HELM_RESOURCE_POLICY]).trim().toLowerCase() === 'keep') {
    return `it has the annotation ${HELM_RESOURCE_POLICY}: keep`;
  }
  const fluxPrune = [annotations, field(live['metadata'], 'labels')].map((map) =>
    asString(field(map, FLUX_PRUNE)).toLowerCase(),
  );
  if (fluxPrune.includes('disabled')) {
    return `it has ${FLUX_PRUNE}: disabled`;
  }
  const keeping = deletion ? ['Delete=false', 'Delete=confirm'] : ['Prune=false', 'Prune=confirm'];
  const option = splitList(asString(annotations[ARGO_SYNC_OPTIONS])).find((one) => keeping.includes(one));
  if (option !== undefined) return `it has the annotation ${ARGO_SYNC_OPTIONS}: ${option}`;
  return isProtected(entry) ? `a ${entry.kind} is pruned only with the annotation ${PRUNE}: "true"` : undefined;
}

/** Reports whether an object is a hook that the attempt runs in this phase. */
export function runsInPhase(
  { directives }: RenderObject,
  phase: HookPhase,
  { appliedBefore, rollback, skipHooks }: PlanOptions,
): boolean {
  if (skipHooks === true) return false;
  if (rollback === true && !directives.hookOnRollback) return false;
  const when = appliedBefore ? 'later' : 'first';
  return directives.hooks.some((use) => use.phase === phase && (use.when === 'always' || use.when === when));
}

/** Returns the hooks that don't run in this attempt, but whose objects the workloads may still use. */
function retainedHooks({ objects }: Render, options: PlanOptions): readonly PlannedHook[] {
  if (!options.appliedBefore) return [];
  return objects.flatMap((one) => {
    if (one.ref.name === '' || one.directives.deletePolicies.includes('Succeeded')) return [];
    if (runsToCompletion(one.ref) && options.skipHooks !== true) return [];
    return one.directives.hooks
      .filter(({ phase }) => !runsInPhase(one, phase, options))
      .map(({ phase }) => ({ ...one, phase }));
  });
}

/** Orders the hooks of one wave: first those that a workload may need, by kind, then the others by name. */
function compareHooks(a: RenderObject, b: RenderObject): number {
  if (precedesWorkloads(a.ref) || precedesWorkloads(b.ref)) return compareByKind(a.ref, b.ref);
  return a.ref.name < b.ref.name ? -1 : a.ref.name > b.ref.name ? 1 : compareByKind(a.ref, b.ref);
}

/** Returns the run in which a hook with `generateName` was created, if the status lists it. */
function recordedRun({ ref, object }: RenderObject, phase: HookPhase, { rows = [] }: PlanOptions): string | undefined {
  if (ref.name !== '') return undefined;
  const prefix = displayName({ ...ref, name: asString(field(object['metadata'], 'generateName')) });
  return rows
    .filter((row) => row.phase === phase && row.name.startsWith(prefix))
    .map(({ name }) => name.slice(prefix.length))
    .find(isHookRun);
}

/** Reports whether the text has the form `<render12>-<attempt>`. */
export function isHookRun(text: string): boolean {
  return /^[0-9a-f]{12}-\d+$/.test(text);
}

/** Annotates a hook for one attempt. `generateName` gets the run as its suffix, so the name survives a restart. */
function asRun(one: RenderObject, hookRun: string): RenderObject {
  const { generateName, ...metadata } = asMap(one.object['metadata']);
  const name = one.ref.name === '' ? `${asString(generateName)}${hookRun}` : one.ref.name;
  const annotations = { ...asMap(metadata['annotations']), [HOOK_RUN]: hookRun };
  return {
    ...one,
    ref: { ...one.ref, name },
    object: { ...one.object, metadata: { ...metadata, name, annotations } },
  };
}

function wavesOf(objects: readonly RenderObject[]): readonly Wave[] {
  const waves = [...Map.groupBy(objects, ({ directives }) => directives.wave)].sort(([a], [b]) => a - b);
  return waves.map(([wave, members]) => {
    const mine = members.sort((a, b) => compareByKind(a.ref, b.ref));
    const stages = [mine.filter(({ ref }) => isPrerequisite(ref)), mine.filter(({ ref }) => !isPrerequisite(ref))];
    return { wave, stages: stages.filter((stage) => stage.length > 0) };
  });
}
