import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { loadAll } from 'js-yaml';
import { CHART } from '../../scripts/generate-chart.ts';
import { isMap, type JsonMap } from '../../src/core/object/fields.ts';
import type { KubernetesObject } from '../../src/core/object/kubernetes-object.ts';
import { toolPath } from '../../src/sandbox/kubectl.fixture.ts';

export const helm = toolPath('helm');

/** Values that enable every template. */
export const EVERYTHING: JsonMap = {
  k0rdent: { enabled: true, plan: true },
  recovery: { enabled: true, namespaces: ['shop'] },
  monitoring: { podMonitor: { enabled: true }, alerts: { enabled: true }, grafanaDashboard: { enabled: true } },
};

/** Runs a Helm command on the chart with these values, and returns its output. Rejects with its error message. */
export async function runHelm(words: readonly string[], values: JsonMap = {}): Promise<string> {
  const running = promisify(execFile)(helm ?? 'helm', [...words, CHART, '--values=-'], { maxBuffer: 16 << 20 });
  running.child.stdin?.end(JSON.stringify(values));
  return (await running).stdout;
}

export async function helmTemplate(
  values: JsonMap = {},
  ...flags: readonly string[]
): Promise<readonly KubernetesObject[]> {
  return loadAll(await runHelm(['template', '--namespace=convoy-system', ...flags, 'convoy'], values)).filter(isMap);
}
