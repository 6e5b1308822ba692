import { asMap, type JsonMap } from '../../../core/object/fields.ts';
import { hasSopsMetadata } from '../../../core/source/encrypted.ts';
import { mergeValues, setValue } from '../../../core/source/helm-values.ts';
import { PLACEHOLDER, withPlaceholders } from '../../../core/source/placeholders.ts';
import type { SourceSpecs } from '../../../core/source/source-kinds.ts';
import { SourceError, terminalError } from '../../../ports/renderer.ts';
import { readReferenced, textOf } from './read-referenced.ts';
import type { SourceContext } from './source-context.ts';

type ValuesReference = NonNullable<SourceSpecs['helm']['valuesFrom']>[number];

/** Merges `valuesFrom` in order, then `values`, then sets each `targetPath`, like `helm --set`. Throws a SourceError. */
export async function chartValues(context: SourceContext, helm: SourceSpecs['helm']): Promise<JsonMap> {
  let values: JsonMap = {};
  const overrides: { targetPath: string; text: string; where: string }[] = [];
  for (const [index, reference] of (helm.valuesFrom ?? []).entries()) {
    const { kind, name, key, optional, targetPath } = reference;
    const where = `spec.source.helm.valuesFrom[${index}]`;
    const object = await readReferenced(context, { kind, name, where }, optional);
    const text = object === undefined ? undefined : textOf(object, key);
    if (text === undefined) {
      if (optional) continue;
      throw new SourceError(`${kind} ${name} has no key ${key}; fix ${where}`, 'retry');
    }
    if (targetPath === undefined)
      values = mergeValues(values, unencrypted(await parseValues(context, reference, text), where));
    else overrides.push({ targetPath, text: context.placeholders && kind === 'Secret' ? PLACEHOLDER : text, where });
  }
  values = mergeValues(values, unencrypted(helm.values ?? {}, 'spec.source.helm.values'));
  for (const { targetPath, text, where } of overrides) {
    const merged = setValue(values, targetPath, text);
    if (merged === undefined)
      throw terminalError(`${where}.targetPath is not valid; write it like auth.password or hosts[0].name`);
    values = merged;
  }
  return values;
}

async function parseValues(
  context: SourceContext,
  { kind, name, key }: ValuesReference,
  text: string,
): Promise<JsonMap> {
  const slot = { group: context.release.metadata.namespace, signal: context.sourceSignal };
  try {
    const values = await context.services.readValues(text, slot);
    return context.placeholders && kind === 'Secret' ? asMap(withPlaceholders(values)) : values;
  } catch (error) {
    context.sourceSignal.throwIfAborted();
    const parserMessage = error instanceof Error ? error.message : 'they cannot be read';
    // The parser's message could quote a Secret's content as a key.
    const reason =
      kind === 'Secret'
        ? `${/^line \d+/.exec(parserMessage)?.[0] ?? 'the text'} is not valid YAML; fix it there`
        : parserMessage;
    throw new SourceError(`the values in ${kind} ${name}, key ${key}: ${reason}`, 'retry', { cause: error });
  }
}

function unencrypted(values: JsonMap, where: string): JsonMap {
  if (!hasSopsMetadata(values)) return values;
  throw terminalError(`${where} is encrypted with SOPS; list the file in valueFiles instead, and set spec.decryption`);
}
