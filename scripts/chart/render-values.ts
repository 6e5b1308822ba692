import { dump } from 'js-yaml';
import type { JsonMap } from '../../src/core/object/fields.ts';
import { type Section, Value } from './values.ts';

/** Returns values.yaml without a header, with each description as a comment. */
export function valuesYaml(section: Section): string {
  const entries = Object.entries(section).map(([key, entry]) =>
    entry instanceof Value
      ? `# ${entry.description}\n${dump({ [key]: entry.defaultValue }, { noRefs: true })}`
      : `${key}:\n${valuesYaml(entry).replace(/^(?=.)/gm, '  ')}`,
  );
  return entries.join('');
}

/** Returns values.schema.json. Helm 3 supports nothing newer than draft 7. */
export function valuesSchema(values: Section): JsonMap {
  const { properties, ...rest } = sectionSchema(values);
  // Helm passes these to a subchart; `enabled` is the usual condition of a dependency.
  const ofParent = { global: { type: 'object' }, enabled: { type: 'boolean' } };
  return { $schema: 'http://json-schema.org/draft-07/schema#', ...rest, properties: { ...properties, ...ofParent } };
}

/** Helm removes a key that is set to null. A missing list or map means an empty one, but other keys are required. */
function sectionSchema(section: Section): JsonMap & { readonly properties: JsonMap } {
  const entries = Object.entries(section);
  const isRequired = (entry: Value | Section): boolean =>
    !(entry instanceof Value) || typeof entry.defaultValue !== 'object';
  const properties = entries.map(([key, entry]) => [
    key,
    entry instanceof Value ? { description: entry.description, ...entry.schema } : sectionSchema(entry),
  ]);
  return {
    type: 'object',
    additionalProperties: false,
    required: entries.filter(([, entry]) => isRequired(entry)).map(([key]) => key),
    properties: Object.fromEntries(properties),
  };
}

/** Longer defaults don't fit into a table. */
const MAX_DEFAULT_LENGTH = 40;

/** Returns a Markdown table with one row for each value. */
export function valuesTable(values: Section): string {
  const rows = (section: Section, prefix: string): readonly string[] =>
    Object.entries(section).flatMap(([key, entry]) => {
      if (!(entry instanceof Value)) return rows(entry, `${prefix}${key}.`);
      const json = JSON.stringify(entry.defaultValue);
      const defaultValue = json.length > MAX_DEFAULT_LENGTH ? 'see values.yaml' : `\`${json}\``;
      return [`| \`${prefix}${key}\` | ${defaultValue} | ${entry.description} |`];
    });
  return ['| Value | Default | Description |', '|---|---|---|', ...rows(values, '')].join('\n');
}
