import { closestName } from '../../../cel/suggestion.ts';
import { ConvoyError } from '../../../core/errors/index.ts';
import { refOf } from '../../../core/object/fields.ts';
import type { KubernetesObject } from '../../../core/object/kubernetes-object.ts';
import { isKindNamed } from './known-kinds.ts';

/** Maximum number of objects listed in the hint of ObjectNotInInput. */
const MAX_LISTED_NAMES = 3;

/** Returns the argument that selects an object: `Deployment/web`. */
export function nameOf(object: KubernetesObject): string {
  const { kind, name } = refOf(object);
  return name === '' ? kind : `${kind}/${name}`;
}

/** Returns an object's name for messages: `Deployment shop/web`. Omits missing parts. */
export function titleOf(object: KubernetesObject): string {
  const { kind, namespace, name } = refOf(object);
  return [kind, namespace === '' ? name : `${namespace}/${name}`].filter((part) => part !== '').join(' ');
}

/**
 * Reports whether an object matches `KIND/NAME`. Accepts kinds as kubectl does: deploy, deployments.apps, Deployment.
 */
function isNamed(object: KubernetesObject, word: string): boolean {
  const slash = word.lastIndexOf('/');
  const { kind, group, name } = refOf(object);
  return slash >= 0 && name === word.slice(slash + 1) && isKindNamed(word.slice(0, slash), kind, group);
}

/** Returns the objects that match `KIND/NAME`. Throws ObjectNotInInput, with suggestions. */
export function objectsNamed(objects: readonly KubernetesObject[], word: string): readonly KubernetesObject[] {
  const found = objects.filter((object) => isNamed(object, word));
  if (found.length > 0) return found;
  const names = [...new Set(objects.map(nameOf))];
  const suggestion = closestName(word, names);
  const shown = names.slice(0, MAX_LISTED_NAMES).join(', ');
  const more = names.length > MAX_LISTED_NAMES ? ` and ${names.length - MAX_LISTED_NAMES} more` : '';
  const holds = names.length === 0 ? 'it contains no objects' : `it contains ${shown}${more}`;
  const hint = word.includes('/') ? holds : `write it as KIND/NAME: ${holds}`;
  throw new ConvoyError('ObjectNotInInput', {
    name: word,
    hint: suggestion === undefined ? hint : `did you mean ${suggestion}?`,
  });
}

/** Returns the named object, or the only one. Throws UsageInvalid if several match, ObjectNotInInput if none does. */
export function selectOneObject(objects: readonly KubernetesObject[], word: string | undefined): KubernetesObject {
  const [first, second] = word === undefined ? objects : objectsNamed(objects, word);
  if (first === undefined)
    throw new ConvoyError('ObjectNotInInput', { name: 'object', hint: 'it contains an empty list' });
  if (second === undefined) return first;
  const example = `${nameOf(first)} or ${nameOf(second)}`;
  throw new ConvoyError(
    'UsageInvalid',
    word === undefined
      ? {
          reason: `the input contains ${objects.length} objects`,
          hint: `name one after the expression, for example ${example}`,
        }
      : { reason: `the input contains several objects named ${word}`, hint: 'pass only one of them' },
  );
}

/** Returns the objects that `-n` selects: all, if it isn't set. */
export function objectsInNamespace(
  objects: readonly KubernetesObject[],
  namespace: string | undefined,
): readonly KubernetesObject[] {
  return objects.filter((object) => namespace === undefined || refOf(object).namespace === namespace);
}
