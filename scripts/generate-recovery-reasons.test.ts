import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { REASONS_PAGE, renderReasons } from './generate-recovery-reasons.ts';

it('the page of reasons matches their table', () => {
  expect(readFileSync(REASONS_PAGE, 'utf8'), 'run `node scripts/generate-recovery-reasons.ts`').toBe(renderReasons());
});
