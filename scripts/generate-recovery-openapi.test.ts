import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { OPENAPI_FILE, renderOpenApi } from './generate-recovery-openapi.ts';

it('the OpenAPI document matches the routes', async () => {
  expect(readFileSync(OPENAPI_FILE, 'utf8'), 'run `node scripts/generate-recovery-openapi.ts`').toBe(
    await renderOpenApi(),
  );
});
