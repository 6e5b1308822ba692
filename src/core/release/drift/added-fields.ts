import { isMap } from '../../object/fields.ts';
import type { KubernetesObject } from '../../object/kubernetes-object.ts';
import { REPLICAS } from '../attempt/live-values.ts';
import {
  containsPath,
  type FieldTree,
  type ForeignField,
  foreignFields,
  managedFieldsOf,
  pointerOf,
  valueAt,
} from '../managed-fields.ts';
import { PathTree } from '../path-tree.ts';

/** Field managers of manual edits. `kubectl create` owns all defaults, and `kubectl rollout restart` isn't drift. */
const MANUAL = /^kubectl(?:-(?:edit|patch|set|replace|client-side-apply))?$/;
/** Fields that a manifest omits in order to leave them to others. */
const LEFT_TO_OTHERS = ['/metadata', '/status', REPLICAS];

/**
 * Returns the fields and list items that were set by hand where the render is silent.
 *
 * @param own the fields that convoy sets or used to set
 * @param ignored JSON pointers
 */
export function addedFields(
  live: KubernetesObject,
  rendered: KubernetesObject,
  own: FieldTree,
  ignored: readonly string[],
): readonly ForeignField[] {
  const skipped = new PathTree([...LEFT_TO_OTHERS, ...ignored].map((pointer) => pointer.split('/')));
  const reported = new PathTree();
  const foreign = foreignFields(live);
  const parents = new PathTree(foreign.map(({ path }) => path.slice(0, -1)));
  return foreign.filter(({ manager, path }) => {
    // The entries of a map or list are reported one by one, so that each can be ignored.
    if (path.at(-1)?.startsWith('f:') && parents.reaches(path)) return false;
    if (!MANUAL.test(manager) || containsPath(own, path) || reported.covers(path)) return false;
    if (isEmpty(valueAt(live, path))) return false;
    // An injected container may have shifted the indexes.
    if ([live, rendered].some((object) => skipped.covers(pointerOf(object, path).split('/')))) return false;
    reported.add(path);
    return true;
  });
}

/** Reports whether an object has the field manager of a manual edit. Otherwise `addedFields` finds nothing. */
export function wasEditedByHand(live: KubernetesObject): boolean {
  return managedFieldsOf(live).some(({ manager }) => MANUAL.test(manager));
}

function isEmpty(value: unknown): boolean {
  return value === undefined || (isMap(value) && Object.keys(value).length === 0);
}
