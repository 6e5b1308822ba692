import { GROUP } from '../core/api/group.ts';
import { FLEET_LABEL } from '../core/fleet/member.ts';
import { type HealthState, STATES_WORST_FIRST } from '../core/health/verdict.ts';
import { asString, field, refOf } from '../core/object/fields.ts';
import type { KubernetesObject } from '../core/object/kubernetes-object.ts';
import { ObjectIndex } from '../core/object/object-index.ts';
import { releaseIdOf } from '../core/release/ownership.ts';
import type { AssessedObject } from './report.ts';

/** Maximum length of a chain of owners. A longer one is treated as a cycle, and ignored. */
const MAX_OWNERS = 10;

type Assessed = Pick<AssessedObject, 'object' | 'verdict' | 'cause'>;

export interface ProblemInput {
  readonly reported: readonly Assessed[];
  /** Objects that weren't selected. They appear only below a reported object. */
  readonly context: readonly Assessed[];
}

/** An unhealthy object with the unhealthy objects that it owns. */
export interface Problem extends Assessed {
  readonly children: Problem[];
}

/** Groups each unhealthy object below its nearest unhealthy owner. Returns the roots; siblings are sorted worst first. */
export function groupProblems({ reported, context }: ProblemInput): readonly Problem[] {
  const all = [...reported, ...context];
  const ownersOf = ownerChains(all.map(({ object }) => object));
  const selected = new Set(reported.filter(isUnhealthy).map(({ object }) => object));
  const shown = all
    .filter((one) => isUnhealthy(one) && [one.object, ...ownersOf(one.object)].some((object) => selected.has(object)))
    .sort((a, b) => rankOf(a.verdict.state) - rankOf(b.verdict.state));
  const problems = new Map<KubernetesObject, Problem>(shown.map((one) => [one.object, { ...one, children: [] }]));
  const roots: Problem[] = [];
  for (const problem of problems.values()) {
    const [parent] = ownersOf(problem.object).flatMap((owner) => problems.get(owner) ?? []);
    (parent?.children ?? roots).push(problem);
  }
  return roots;
}

function isUnhealthy({ verdict }: Assessed): boolean {
  return verdict.state !== 'Healthy';
}

function rankOf(state: HealthState): number {
  return STATES_WORST_FIRST.indexOf(state);
}

/** Returns a lookup of an object's owners, nearest first. Owner references take precedence over Fleets and Releases. */
function ownerChains(objects: readonly KubernetesObject[]): (object: KubernetesObject) => readonly KubernetesObject[] {
  const index = new ObjectIndex(objects);
  const owners = new Map<KubernetesObject, KubernetesObject>();
  const managers = new Map<string, KubernetesObject>();
  for (const object of objects) {
    for (const child of index.ownedBy(object)) owners.set(child, object);
    const { group, kind, namespace, name } = refOf(object);
    if (group === GROUP) managers.set(`${kind}/${namespace}/${name}`, object);
  }
  const ownerOf = (object: KubernetesObject): KubernetesObject | undefined => {
    const owner = owners.get(object) ?? managers.get(managerKey(object));
    // A Release may apply its own manifest.
    return owner === object ? undefined : owner;
  };
  return (object) => {
    const chain: KubernetesObject[] = [];
    for (let owner = ownerOf(object); owner !== undefined; owner = ownerOf(owner)) {
      if (chain.length === MAX_OWNERS) return [];
      chain.push(owner);
    }
    return chain;
  };
}

/** Returns `KIND/NAMESPACE/NAME` of the Fleet that generated an object, or else of the Release that applied it. */
function managerKey(object: KubernetesObject): string {
  const fleet = asString(field(field(object['metadata'], 'labels'), FLEET_LABEL));
  if (fleet !== '') return `Fleet/${refOf(object).namespace}/${fleet}`;
  return `Release/${releaseIdOf(object).split('/').slice(-2).join('/')}`;
}
