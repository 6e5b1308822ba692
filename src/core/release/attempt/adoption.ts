import { asMap, asString, field, isMap, type JsonMap } from '../../object/fields.ts';
import type { KubernetesObject } from '../../object/kubernetes-object.ts';
import {
  containsPath,
  type FieldTree,
  type ForeignField,
  type ManagerEntry,
  managedFieldsOf,
  partition,
  partOf,
  union,
} from '../managed-fields.ts';
import { CONTROLLER_MANAGER } from '../names.ts';
import { PathTree } from '../path-tree.ts';

const FLUX_MANAGERS = ['kustomize-controller', 'helm-controller'];
/** Field managers that no longer write an object after convoy adopts it. */
const FORMER_MANAGERS = new Set([
  'kubectl',
  'kubectl-client-side-apply',
  'before-first-apply',
  'helm',
  'argocd-controller',
  'argocd-application-controller',
  ...FLUX_MANAGERS,
]);

/**
 * Returns a JSON patch that transfers the fields of former managers to convoy, or undefined if there are none. Send it
 * before the first apply; otherwise a field that the render drops would remain, because its former manager still owns
 * it. The patch tests the object's resourceVersion.
 */
export function adoptionPatch(live: KubernetesObject): readonly JsonMap[] | undefined {
  return transferPatch(live, (entry) => (isFormer(entry) ? [entry.fields, {}] : [{}, entry.fields]));
}

/** Returns a patch like `adoptionPatch` for the given fields. The next apply removes those that it doesn't set. */
export function takeoverPatch(live: KubernetesObject, fields: readonly ForeignField[]): readonly JsonMap[] | undefined {
  const paths = new PathTree(fields.map(({ path }) => path));
  return transferPatch(live, (entry) => partition(entry.fields, paths));
}

/** Reports whether convoy owns a field, or will own it once it has adopted the object. */
export function ownsAfterAdoption(live: KubernetesObject, path: readonly string[]): boolean {
  return managedFieldsOf(live).some((entry) => (entry.ours || isFormer(entry)) && containsPath(entry.fields, path));
}

/** Returns the result of a dry-run apply without the fields that only former managers own, which adoption removes. */
export function withoutFormerFields(applied: KubernetesObject): KubernetesObject {
  const managed = managedFieldsOf(applied);
  const fieldsOf = (former: boolean) =>
    union(managed.filter((entry) => isFormer(entry) === former).map(({ fields }) => fields));
  return asMap(withoutFields(applied, fieldsOf(true), fieldsOf(false)));
}

function withoutFields(value: unknown, removed: FieldTree, kept: FieldTree): unknown {
  const rest = (part: unknown, element: string | undefined): readonly unknown[] => {
    if (element === undefined || !Object.hasOwn(removed, element)) return [part];
    const below = field(kept, element);
    return isMap(below) ? [withoutFields(part, asMap(removed[element]), below)] : [];
  };
  if (Array.isArray(value)) {
    const elements = new Map(
      Object.keys(removed)
        .filter((one) => one !== '.')
        .map((one) => [partOf(value, one), one]),
    );
    return value.flatMap((item) => rest(item, elements.get(item)));
  }
  if (!isMap(value)) return value;
  return Object.fromEntries(
    Object.entries(value).flatMap(([name, part]) => rest(part, `f:${name}`).map((left) => [name, left])),
  );
}

function transferPatch(
  live: KubernetesObject,
  split: (entry: ManagerEntry) => readonly [taken: FieldTree, left: FieldTree],
): readonly JsonMap[] | undefined {
  const managed = managedFieldsOf(live);
  const taken: ManagerEntry[] = [];
  const rest: JsonMap[] = [];
  for (const entry of managed.filter(({ ours }) => !ours)) {
    const [moving, left] = split(entry);
    if (Object.keys(moving).length > 0) taken.push({ ...entry, fields: moving });
    if (Object.keys(left).length > 0) rest.push({ ...entry.raw, fieldsV1: left });
  }
  if (taken.length === 0) return undefined;
  const merged = [...managed.filter(({ ours }) => ours), ...taken];
  const moved = {
    ...merged[0]?.raw,
    manager: CONTROLLER_MANAGER,
    operation: 'Apply',
    fieldsType: 'FieldsV1',
    fieldsV1: union(merged.map(({ fields }) => fields)),
  };
  return [
    { op: 'test', path: '/metadata/resourceVersion', value: asString(asMap(live['metadata'])['resourceVersion']) },
    { op: 'replace', path: '/metadata/managedFields', value: [moved, ...rest] },
  ];
}

function isFormer({ manager, subresource, fields, raw }: ManagerEntry): boolean {
  // Flux uses the same managers for the finalizers of its own resources, which it goes on reconciling.
  const reconciles =
    FLUX_MANAGERS.includes(manager) &&
    raw['operation'] === 'Update' &&
    containsPath(fields, ['f:metadata', 'f:finalizers']);
  return FORMER_MANAGERS.has(manager) && subresource === '' && !reconciles;
}
