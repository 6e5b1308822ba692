import { expect, it } from 'vitest';
import { withPlaceholders } from './placeholders.ts';

it.each([0, 1, 2, 1n, true, false, ''])('the placeholder of %o is printed differently', (value) => {
  expect(String(withPlaceholders(value))).not.toBe(String(value));
});
