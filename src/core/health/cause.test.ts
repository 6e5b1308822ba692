import { expect, it } from 'vitest';
import { containsCause } from './cause.ts';
import { MAX_CAUSE_BYTES, truncateMessage } from './message.ts';

it('recognizes a truncated cause in the message that it repeats', () => {
  const message = `WaveDegraded: ${'cannot pull the image '.repeat(20)}`;
  const cause = truncateMessage(message, MAX_CAUSE_BYTES);
  expect(containsCause(message, cause)).toBe(true);
  expect(containsCause('waiting for wave 0', cause)).toBe(false);
});
