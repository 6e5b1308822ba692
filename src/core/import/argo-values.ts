import { isMap, type JsonMap } from '../object/fields.ts';
import { setValue } from '../source/helm-values.ts';
import type { Input } from './input.ts';

export type ParseYaml = (text: string) => unknown;

/** Merges the inline values and parameters of an Application. Throws NotConvertible. */
export function helmValues(helm: Input, parseYaml: ParseYaml): JsonMap | undefined {
  let values = helm.at('valuesObject').map() ?? parsedValues(helm.at('values'), parseYaml);
  helm.at('values').drop('Argo CD ignores it beside valuesObject too');
  for (const parameter of helm.at('parameters').items()) {
    const name = parameter.at('name');
    if (helm.at('valueFiles').isSet && name.requiredText().includes('['))
      name.check('it replaces the whole list of a value file');
    values = withParameter(values ?? {}, parameter);
  }
  return values;
}

/** Applies a parameter as `helm --set` or `--set-string` does. `{a,b}` is a list. */
function withParameter(values: JsonMap, parameter: Input): JsonMap {
  const name = parameter.at('name');
  const value = parameter.at('value');
  const text = value.isSet ? value.requiredText() : '';
  const isString = parameter.at('forceString').flag() === true;
  if (/\$\{?[A-Za-z_$]/.test(text)) value.check("Argo CD's build variables are not substituted");
  if (!isString && /^\$\{\{ \S+ \}\}$/.test(text))
    value.check("it keeps the variable's type, so unquote numbers and Booleans");
  const set = (base: JsonMap, suffix: string, escaped: string): JsonMap => {
    const plain = escaped.replace(/\\(.)/gs, '$1');
    // setValue removes one pair of quotes, and takes the rest as a string.
    const quoted = isString || /^["']/.test(plain) ? `"${plain}"` : plain;
    return setValue(base, name.requiredText() + suffix, quoted) ?? name.fail('write it like hosts[0].name');
  };
  const items = /^\{(.*)\}$/s.exec(text)?.[1]?.split(/(?<!\\),/) ?? [];
  return items.reduce((base, item, index) => set(base, `[${index}]`, item), set(values, '', text));
}

function parsedValues(values: Input, parseYaml: ParseYaml): JsonMap | undefined {
  const text = values.text();
  if (text === undefined) return undefined;
  try {
    const parsed = parseYaml(text) ?? undefined;
    if (parsed === undefined || isMap(parsed)) return parsed;
  } catch {
    // The parser's message may quote a password.
  }
  return values.fail('write it as a YAML map');
}
