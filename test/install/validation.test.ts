/** Checks the chart's output with the tools of Kubernetes and Prometheus. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, expect, it } from 'vitest';
import { grafanaDashboard } from '../../scripts/chart/grafana-dashboard.ts';
import { CHART } from '../../scripts/generate-chart.ts';
import { asList, asString, field } from '../../src/core/object/fields.ts';
import { EVERYTHING, helmTemplate } from '../chart/helm-template.ts';
import { ROOT, TOOLS } from './test-cluster.ts';

const folder = mkdtempSync(join(tmpdir(), 'convoy-validation-'));
afterAll(() => rmSync(folder, { recursive: true }));

function written(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

/** Returns a program's output. Rejects with it if the program fails. */
async function output(program: string, ...words: readonly string[]): Promise<string> {
  const env = { ...process.env, PYTHONPATH: join(ROOT, '.cache', 'python') };
  const { stdout } = await promisify(execFile)(program, words, { env }).catch((error) =>
    expect.unreachable(error.stdout + error.stderr),
  );
  return stdout;
}

const promtool = (...words: readonly string[]) => output(join(TOOLS, 'promtool'), ...words);

it.each([28, 29, 30, 31, 32, 33, 34, 35, 36, 37])('the chart is valid for Kubernetes 1.%i', async (minor) => {
  const values = minor < 30 ? { ...EVERYTHING, recovery: { enabled: false } } : EVERYTHING;
  const objects = await helmTemplate(values, `--kube-version=1.${minor}.0`);
  const builtIn = objects.filter(({ apiVersion }) => !/coreos|k0rdent/.test(asString(apiVersion)));
  const file = written('chart.yaml', builtIn.map((object) => JSON.stringify(object)).join('\n---\n'));
  const report = await output(
    'python3',
    '-m',
    'kubernetes_validate',
    '--strict',
    `--kubernetes-version=1.${minor}`,
    file,
  );
  expect(report.match(/passed for resource/g), report).toHaveLength(builtIn.length);
});

it('the alerts are valid, and fire as alerts.test.yaml expects', async () => {
  expect(await promtool('check', 'rules', join(CHART, 'files', 'alerts.yaml'))).toContain('7 rules found');
  expect(await promtool('test', 'rules', join(import.meta.dirname, 'alerts.test.yaml'))).toContain('SUCCESS');
});

it("the dashboard's queries are valid PromQL", async () => {
  const rules = asList(grafanaDashboard()['panels'])
    .flatMap((panel) => asList(field(panel, 'targets')))
    .map((target, index) => ({
      record: `query_${index}`,
      expr: asString(field(target, 'expr')).replaceAll('$__rate_interval', '5m'),
    }));
  const file = written('queries.json', JSON.stringify({ groups: [{ name: 'dashboard', rules }] }));
  expect(await promtool('check', 'rules', file)).toMatch(/SUCCESS: \d\d rules found/);
});
