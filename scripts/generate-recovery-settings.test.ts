import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { renderSettingsPage, SETTINGS_PAGE } from './generate-recovery-settings.ts';

it('the page of recovery settings matches the tables of variables', () => {
  expect(readFileSync(SETTINGS_PAGE, 'utf8'), 'run `node scripts/generate-recovery-settings.ts`').toBe(
    renderSettingsPage(),
  );
});
