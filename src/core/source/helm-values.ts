import { asList, asMap, field, isMap, type JsonMap } from '../object/fields.ts';
import { kubernetesInteger } from '../object/kubernetes-integer.ts';

/** Merges values as Helm does. Keeps nulls, which remove a chart's defaults. */
export function mergeValues(base: JsonMap, overrides: JsonMap): JsonMap {
  const result: Record<string, unknown> = { ...base };
  for (const [name, value] of Object.entries(overrides)) {
    const known = field(base, name);
    result[name] = isMap(known) && isMap(value) ? mergeValues(known, value) : value;
  }
  return result;
}

/** A field after a dot, or an index. Indexes have two digits at most, because a list is filled up to them. */
const STEP = /\.((?:[^.[\]\\]|\\.)+)|\[(\d{1,2})\]/gy;

/** Sets one value as `helm --set PATH=TEXT` does, without splitting at commas. Returns undefined for a bad path. */
export function setValue(values: JsonMap, path: string, text: string): JsonMap | undefined {
  const matches = [...`.${path}`.matchAll(STEP)];
  if (matches.map(([whole]) => whole).join('') !== `.${path}`) return undefined;
  const steps = matches.map(([, name, index]) => name?.replace(/\\(.)/g, '$1') ?? Number(index));
  return asMap(setAt(values, steps, scalarOf(text)));
}

function setAt(parent: unknown, [step, ...rest]: readonly (string | number)[], value: unknown): unknown {
  if (step === undefined) return value;
  if (typeof step === 'string') return { ...asMap(parent), [step]: setAt(field(parent, step), rest, value) };
  const items = asList(parent);
  return Array.from({ length: Math.max(items.length, step + 1) }, (_, index) =>
    index === step ? setAt(items[index], rest, value) : (items[index] ?? null),
  );
}

/** Converts Booleans, null and integers. As in Flux, quotes around the text keep it a string. */
function scalarOf(text: string): unknown {
  if (/^(true|false|null)$/i.test(text)) return JSON.parse(text.toLowerCase());
  if (/^(0|-?[1-9]\d{0,17})$/.test(text)) return kubernetesInteger(BigInt(text));
  return /^(["']).*\1$/s.test(text) ? text.slice(1, -1) : text;
}
