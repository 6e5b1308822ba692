import { ConvoyError } from '../../core/errors/index.ts';

/** Output formats of `convoy health`. */
export type OutputFormat =
  /** Unhealthy objects first; healthy ones collapsed into one line. */
  | { readonly kind: 'table' }
  /** Every object, with reason, rule and source. */
  | { readonly kind: 'wide' }
  /** Unhealthy objects grouped below their owners. */
  | { readonly kind: 'tree' }
  | { readonly kind: 'json' }
  | { readonly kind: 'yaml' }
  | { readonly kind: 'junit' }
  /** `kind.group/name` of each unhealthy object, to pass to kubectl. */
  | { readonly kind: 'name' }
  | { readonly kind: 'jsonpath'; readonly template: string };

export const OUTPUT_FORMATS = ['table', 'wide', 'tree', 'json', 'yaml', 'junit', 'name', 'jsonpath='] as const;

/** Reads the value of `-o`. Throws OutputInvalid. */
export function parseOutput(value: string): OutputFormat {
  if (value.startsWith('jsonpath=')) return { kind: 'jsonpath', template: value.slice('jsonpath='.length) };
  switch (value) {
    case 'table':
    case 'wide':
    case 'tree':
    case 'json':
    case 'yaml':
    case 'junit':
    case 'name':
      return { kind: value };
    default:
      throw new ConvoyError('OutputInvalid', {
        value,
        formats: 'table, wide, tree, json, yaml, junit, name or jsonpath={.items[*].name}',
      });
  }
}
