/** Writes the field tables in docs/spec from the schemas in src/core/api. A test fails if they differ. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { templateSpec } from '../src/core/api/fleet.ts';
import { OWN_KINDS, type OwnKind } from '../src/core/api/index.ts';
import { asList, asMap, isMap, type JsonMap } from '../src/core/object/fields.ts';

const FOLDER = join(import.meta.dirname, '..', 'docs', 'spec');
const MARKED = /(<!-- fields of (\w+) -->\n)[\s\S]*?(<!-- \/fields -->)/g;

/** Describes a schema's type. */
function typeOf(schema: JsonMap): string {
  if (schema['x-kubernetes-preserve-unknown-fields'] === true) return 'any object';
  const words = asList(schema['enum']);
  if (words.length > 0) return words.map((word) => `\`${String(word)}\``).join(', ');
  switch (schema['type']) {
    case 'array': {
      const items = asMap(schema['items']);
      return isMap(items['properties']) ? 'list' : `list of ${plural(typeOf(items))}`;
    }
    case 'object':
      return isMap(schema['additionalProperties']) ? 'map of strings' : 'map';
    case 'integer':
      return ['integer', bound(schema, 'minimum', '≥'), bound(schema, 'maximum', '≤')].filter(Boolean).join(' ');
    case 'boolean':
      return 'boolean';
    default:
      return schema['format'] === 'date-time' ? 'time' : isDuration(schema) ? 'duration' : 'string';
  }
}

function bound(schema: JsonMap, name: string, sign: string): string {
  return schema[name] === undefined ? '' : `${sign} ${String(schema[name])}`;
}

/** Reports whether a schema is a duration, by the units in its pattern. */
function isDuration({ pattern }: JsonMap): boolean {
  return typeof pattern === 'string' && pattern.includes('(ns|us|ms|s|m|h)');
}

function plural(type: string): string {
  return type === 'any object' ? 'any objects' : `${type}s`;
}

function defaultOf(schema: JsonMap): string {
  const value = schema['default'];
  return value === undefined || isMap(value) || value === '' ? '' : `, default \`${String(value)}\``;
}

function rulesOf(schema: JsonMap): string {
  const rules = asList(schema['x-kubernetes-validations']).map((rule) => String(asMap(rule)['message']));
  return rules.length === 0 ? '' : ` (${rules.join('; ')})`;
}

/** Yields a table row for each field, recursively. */
function* rows(schema: JsonMap, path: string): Generator<string> {
  const inner = isMap(schema['items']) ? schema['items'] : schema;
  const required = new Set(asList(inner['required']));
  for (const [name, property] of Object.entries(asMap(inner['properties']))) {
    if (!isMap(property)) continue;
    const where = `${path}${schema === inner ? '' : '[]'}.${name}`;
    const must = required.has(name) ? ', required' : '';
    const text = `${String(property['description'] ?? '')}${rulesOf(property)}`;
    yield `| \`${where}\` | ${typeOf(property)}${defaultOf(property)}${must} | ${text.replaceAll('|', '\\|').trim()} |`;
    // The fields of a template are in the table of Release.
    if (property !== templateSpec.openApi) yield* rows(property, where);
  }
}

export function fieldTable({ spec, status }: OwnKind): string {
  const lines = [...rows(spec.openApi, 'spec'), ...(status === undefined ? [] : rows(status.openApi, 'status'))];
  return ['| Field | Type | Description |', '|---|---|---|', ...lines, ''].join('\n');
}

/** Returns the page with its tables regenerated. Throws if a marker names an unknown kind. */
export function withTables(page: string): string {
  return page.replace(MARKED, (_, open: string, kind: string, close: string) => {
    const own = OWN_KINDS.find((one) => one.kind === kind);
    if (own === undefined) throw new Error(`unknown kind ${kind}`);
    return `${open}${fieldTable(own)}${close}`;
  });
}

/** Returns the pages in docs/spec, by path. */
export function pages(): ReadonlyMap<string, string> {
  const names = readdirSync(FOLDER).filter((name) => name.endsWith('.md'));
  return new Map(names.map((name) => [join(FOLDER, name), readFileSync(join(FOLDER, name), 'utf8')]));
}

if (import.meta.main) {
  for (const [path, text] of pages()) {
    const updated = withTables(text);
    if (updated !== text) writeFileSync(path, updated);
  }
}
