import { isMap } from '../object/fields.ts';

/** `masked` in base64. It stays valid text if a template decodes it. */
export const PLACEHOLDER = 'bWFza2Vk';

/** Returns a value of the same shape and types, with every string, number and boolean replaced. */
export function withPlaceholders(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withPlaceholders);
  if (isMap(value)) return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, withPlaceholders(one)]));
  if (typeof value === 'boolean') return !value;
  if (typeof value === 'number' || typeof value === 'bigint') return Number(value) === 1 ? 2 : 1;
  return typeof value === 'string' ? PLACEHOLDER : value;
}
