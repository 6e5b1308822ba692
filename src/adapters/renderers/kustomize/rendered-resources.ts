import { canonicalJson } from '../../../core/object/canonical-json.ts';
import { asMap, asString } from '../../../core/object/fields.ts';
import type { RenderedObject } from '../../../ports/renderer.ts';

/** Part of the temporary name of a hook with `generateName`. Kustomize requires a name. */
const PLACEHOLDER = 'convoy-generated-name';
/** Characters that JSON allows in a string, but Kustomize's YAML parser folds as line breaks. */
const UNSAFE_IN_YAML = /[\u2028\u2029]/g;

/** Returns rendered objects as a resource file. Identical copies, which Kustomize rejects, are written once. */
export function resourcesOf(objects: readonly RenderedObject[]): string {
  const documents = objects.map(({ object }, index) => {
    const metadata = asMap(object['metadata']);
    const name = metadata['name'] || `${asString(metadata['generateName'])}${PLACEHOLDER}-${index}`;
    return `---\n${canonicalJson({ ...object, metadata: { ...metadata, name } })}\n`;
  });
  return [...new Set(documents)]
    .join('')
    .replace(UNSAFE_IN_YAML, (character) => `\\u${character.charCodeAt(0).toString(16)}`);
}

/** Removes the name that `resourcesOf` gave to an object without one. */
export function withoutPlaceholder(rendered: RenderedObject): RenderedObject {
  const { name, ...metadata } = asMap(rendered.object['metadata']);
  return asString(name).includes(PLACEHOLDER) ? { ...rendered, object: { ...rendered.object, metadata } } : rendered;
}
