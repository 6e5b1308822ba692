import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { CHART, CRD_FOLDER, renderChartFiles } from './generate-chart.ts';

const files = renderChartFiles();

it.each([...files])('deploy/chart/%s matches its source', (path, text) => {
  expect(readFileSync(join(CHART, path), 'utf8'), 'run `node scripts/generate-chart.ts`').toBe(text);
});

it('the chart has no other CRDs', () => {
  expect(readdirSync(join(CHART, CRD_FOLDER)).filter((name) => !files.has(`${CRD_FOLDER}/${name}`))).toEqual([]);
});
