import { asList, asMap, field, fieldAt, isMap, type JsonMap } from '../object/fields.ts';
import { NotConvertible } from './input.ts';

export const FALLBACK = 'import the Applications that it generates instead';

/** Parameters of Argo CD's generators, and the variables of a Fleet that replace them. */
const PARAMETERS: readonly (readonly [generator: string, parameter: RegExp, variable: string])[] = [
  ['git', /^path(\.path)?$/, 'folder.path'],
  ['git', /^path\.basename$/, 'folder.name'],
  ['git', /^(?:path\[(\d+)\]|index \.path\.segments (\d+))$/, 'folder.segments.$1$2'],
  ['clusters', /^name(Normalized)?$/, 'cluster.name'],
  ['clusters', /^(?:metadata\.labels\.([\w./-]+)|index \.metadata\.labels "([\w./-]+)")$/, 'cluster.labels.$1$2'],
  ['clusters', /^metadata\.annotations\.([\w.-]+)$/, 'cluster.vars.$1'],
];

/** Returns a reference to a variable of a Fleet. */
export function reference(variable: string): string {
  return `\${{ ${variable} }}`;
}

/** Returns nested parameters under dotted names, as a Fleet refers to them. */
export function flattened(parameters: JsonMap, prefix = ''): JsonMap {
  return Object.fromEntries(
    Object.entries(parameters).flatMap(([name, value]) =>
      isMap(value) ? Object.entries(flattened(value, `${prefix}${name}.`)) : [[prefix + name, value]],
    ),
  );
}

/**
 * Returns the spec of an ApplicationSet with the parameters in its template replaced by those of a Fleet. Throws
 * NotConvertible for any other expression.
 */
export function withFleetVariables(spec: JsonMap): JsonMap {
  const generators = asList(spec['generators']).flatMap((one) => [
    one,
    ...asList(fieldAt(one, 'matrix', 'generators')),
  ]);
  const uses = (kind: string): boolean => generators.some((one) => field(one, kind) != null);
  const maps = generators.flatMap((one) => [
    ...asList(fieldAt(one, 'list', 'elements')),
    { values: asMap(field(field(one, 'clusters') ?? field(one, 'git'), 'values')) },
  ]);
  const listed = new Set(maps.flatMap((one) => Object.keys(flattened(asMap(one)))));
  const variableOf = (expression: string, path: string): string => {
    const name = expression.trim().replace(/^\./, '');
    if (listed.has(name)) return name;
    if (name === 'server' && uses('clusters') && path.endsWith('.spec.destination.server')) return 'cluster.name';
    const row = PARAMETERS.find(([generator, parameter]) => uses(generator) && parameter.test(name));
    if (row !== undefined) return name.replace(row[1], row[2]);
    throw new NotConvertible(
      `${path}: a Fleet has only plain variables from lists, directories and clusters; ${FALLBACK}`,
    );
  };
  const translate = (value: unknown, path: string): unknown => {
    if (typeof value === 'string')
      return value.replace(/\{\{(.*?)\}\}/gs, (_, inner: string) => reference(variableOf(inner, path)));
    if (Array.isArray(value)) return value.map((item, index) => translate(item, `${path}[${index}]`));
    if (!isMap(value)) return value;
    if (Object.keys(value).some((name) => name.includes('{{')))
      throw new NotConvertible(`${path}: a key is templated; ${FALLBACK}`);
    return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, translate(item, `${path}.${name}`)]));
  };
  return { ...spec, template: translate(spec['template'], 'spec.template') };
}
