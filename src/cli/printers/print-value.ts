import { ConvoyError, terminalSafeJson } from '../../core/errors/index.ts';
import { assertNever } from '../../core/object/assert-never.ts';

/** A machine-readable output format. */
export type ValueFormat =
  | { readonly kind: 'json' }
  | { readonly kind: 'yaml' }
  | { readonly kind: 'jsonpath'; readonly template: string };

/** Parses `-o` as a ValueFormat or one of the command's `own` formats. Throws OutputInvalid. */
export function parseValueOutput<const Own extends string>(
  value: string,
  own: readonly Own[],
): ValueFormat | { readonly kind: Own } {
  if (value.startsWith('jsonpath=')) return { kind: 'jsonpath', template: value.slice('jsonpath='.length) };
  if (value === 'json') return { kind: 'json' };
  if (value === 'yaml') return { kind: 'yaml' };
  const kind = own.find((one) => one === value);
  if (kind !== undefined) return { kind };
  throw new ConvoyError('OutputInvalid', { value, formats: [...own, 'json', 'yaml', 'jsonpath='].join(', ') });
}

/** Formats a value. Printers other than JSON are loaded lazily. */
export async function printValue(value: unknown, format: ValueFormat): Promise<string> {
  switch (format.kind) {
    case 'json':
      return `${terminalSafeJson(JSON.stringify(value, null, 2))}\n`;
    case 'yaml':
      return (await import('./yaml.ts')).printYaml(value);
    case 'jsonpath':
      return (await import('./jsonpath.ts')).printJsonPath(value, format.template);
    default:
      return assertNever(format);
  }
}

/** Formats objects as a `List`, as kubectl does. */
export function printList(items: readonly unknown[], format: ValueFormat): Promise<string> {
  return printValue({ apiVersion: 'v1', kind: 'List', metadata: {}, items }, format);
}
