import { throwUsageError } from '../usage-error.ts';

/** Returns the value of a flag if it is one of `values`. Throws UsageInvalid. */
export function oneOf<const Value extends string>(flag: string, text: string, values: readonly Value[]): Value {
  return (
    values.find((value) => value === text) ??
    throwUsageError(`${flag} "${text}" is not supported`, `use ${values.join(' or ')}`)
  );
}
