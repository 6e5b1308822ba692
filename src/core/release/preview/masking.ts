import { asList, asMap, field, isMap } from '../../object/fields.ts';
import type { KubernetesObject, ObjectRef } from '../../object/kubernetes-object.ts';
import type { Difference } from '../drift/compare-fields.ts';
import { entryKey } from '../inventory/index.ts';
import { valueAt } from '../managed-fields.ts';
import type { RenderObject } from '../render.ts';

const MASK = '***';

/** A rendered object, and what may be printed of it. */
export interface PreviewObject extends RenderObject {
  /** The object as rendered with placeholders for secret values. Undefined if the render used none. */
  readonly publicObject: KubernetesObject | undefined;
  /** `ref`, masked if the name may be secret. */
  readonly publicRef: ObjectRef;
}

/**
 * Pairs each object with its counterpart in the render with placeholders.
 *
 * @param placeholders undefined if the render used no secret values
 * @param known objects whose names are public because the inventory lists them
 */
export function previewObjects(
  objects: readonly RenderObject[],
  placeholders: readonly RenderObject[] | undefined,
  known: readonly ObjectRef[],
): readonly PreviewObject[] {
  if (placeholders === undefined)
    return objects.map((one) => ({ ...one, publicObject: undefined, publicRef: one.ref }));
  const counterparts = new Map(placeholders.map(({ ref, object }) => [entryKey(ref), object]));
  const names = new Set([...counterparts.keys(), ...known.map(entryKey)]);
  return objects.map((one) => {
    const { ref, object } = one;
    const publicRef = names.has(entryKey(ref)) ? ref : { ...ref, name: MASK, namespace: ref.namespace && MASK };
    const metadata = { name: publicRef.name, namespace: publicRef.namespace };
    const identity = { apiVersion: object['apiVersion'], kind: ref.kind, metadata };
    return { ...one, publicRef, publicObject: counterparts.get(entryKey(ref)) ?? identity };
  });
}

/** Masks every value and map key that `reference` doesn't have in the same place. */
function maskAgainst(value: unknown, reference: unknown): unknown {
  if (value === undefined || value === reference) return value;
  if (reference === undefined) return MASK;
  if (Array.isArray(value)) return value.map((one, index) => maskAgainst(one, asList(reference)[index]));
  if (!isMap(value)) return MASK;
  return Object.fromEntries(
    Object.entries(value).map(([key, one]) =>
      Object.hasOwn(asMap(reference), key) ? [key, maskAgainst(one, asMap(reference)[key])] : [MASK, MASK],
    ),
  );
}

/** Returns an object for printing: without the values of a Secret, and without anything derived from secret values. */
export function maskedObject({ ref, object, publicObject }: PreviewObject): KubernetesObject {
  const shown = asMap(maskAgainst(object, publicObject ?? object));
  if (ref.group !== '' || ref.kind !== 'Secret') return shown;
  // An annotation such as last-applied-configuration may repeat the data.
  const metadata = maskFields(asMap(shown['metadata']), (name) => name === 'annotations');
  return { ...maskFields(shown, (name) => !['apiVersion', 'kind', 'type', 'immutable'].includes(name)), metadata };
}

function maskFields(object: KubernetesObject, isSecret: (name: string) => boolean): KubernetesObject {
  const masked = (value: unknown) => (isMap(value) ? maskFields(value, () => true) : MASK);
  const secrets = Object.keys(object).filter(isSecret);
  return { ...object, ...Object.fromEntries(secrets.map((name) => [name, masked(field(object, name))])) };
}

/** Masks the live value, and the parts of the path and of the new value that `reference` doesn't have. */
export function maskedDifference({ path, live, wanted }: Difference, reference: KubernetesObject): Difference {
  const unknown = path.findIndex((_, index) => valueAt(reference, path.slice(0, index + 1)) === undefined);
  return {
    path: unknown < 0 ? path : [...path.slice(0, unknown), `f:${MASK}`],
    live: maskAgainst(live, undefined),
    wanted: maskAgainst(wanted, valueAt(reference, path)),
  };
}
