/**
 * Measures what it costs to apply many Releases from one Git repository on the real control plane, beside kubectl.
 * See bench/README.md.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { type ConvoyResults, measureConvoy } from './apply/convoy.ts';
import { measureKubectl } from './apply/kubectl.ts';
import { OBJECTS_PER_FOLDER, serveRepository } from './apply/repository.ts';
import type { Cost } from './apply/testbed.ts';
import { atMost, count, type Figure, plain } from './cluster/figure.ts';

const BASELINE = join(import.meta.dirname, 'baseline/apply.json');

interface Results {
  readonly releases: number;
  readonly kubectl: Awaited<ReturnType<typeof measureKubectl>>;
  readonly convoy: ConvoyResults;
}

const { values } = parseArgs({
  options: {
    releases: { type: 'string', default: '300' },
    interval: { type: 'string', default: '300' },
    operator: { type: 'string', default: join(import.meta.dirname, '../dist/convoy.cjs') },
    write: { type: 'boolean', default: false },
  },
});

const results = await measure(Number(values.releases));
if (values.write) writeFileSync(BASELINE, `${JSON.stringify(results, undefined, 2)}\n`);
print('kubectl, from empty', results.kubectl.install);
print('kubectl, one change in each folder', results.kubectl.upgrade);
print('convoy, from empty', results.convoy.install);
print('convoy, one change in each folder', results.convoy.upgrade);
print('convoy, no change', results.convoy.idle);
const baseline = figuresOf(JSON.parse(readFileSync(BASELINE, 'utf8')));
for (const [index, { what, goal, measured, met }] of figuresOf(results).entries()) {
  const verdict = met === undefined ? '    ' : met ? 'PASS' : 'FAIL';
  console.log(
    `${verdict} ${what}: ${measured} (${goal === '' ? '' : `goal ${goal}, `}baseline ${baseline[index]?.measured})`,
  );
  if (met === false) process.exitCode = 1;
}

async function measure(releases: number): Promise<Results> {
  const repository = await serveRepository(Array.from({ length: releases }, (_, index) => `app-${index}`));
  try {
    const kubectl = await measureKubectl(repository);
    return { releases, kubectl, convoy: await measureConvoy(repository, [values.operator], Number(values.interval)) };
  } finally {
    await repository.close();
  }
}

function figuresOf({ releases, kubectl, convoy }: Results): readonly Figure[] {
  const { install, upgrade, idle } = convoy;
  return [
    atMost('from empty: time ÷ kubectl', 2, install.seconds / kubectl.install.seconds, '×', 2),
    atMost("from empty: API server's CPU ÷ kubectl", 1.5, install.serverCpu / kubectl.install.serverCpu, '×', 2),
    atMost('from empty: for each object', 2.5, total(install) / releases / OBJECTS_PER_FOLDER, 'requests', 2),
    atMost('first Release healthy', 5, convoy.firstHealthySeconds, 's', 1),
    plain('one change in each: time ÷ kubectl', `${(upgrade.seconds / kubectl.upgrade.seconds).toFixed(2)} ×`),
    atMost('one change in each: for each Release', 12, total(upgrade) / releases, 'requests', 1),
    atMost('no change: own CPU', 0.3, (100 * idle.ownCpu) / idle.seconds, '% of a core', 2),
    atMost('no change: for each interval', 1, convoy.idleGitRequests, 'Git polls'),
    plain('failing Pod to status, median', `${count(convoy.failureReportedMs)} ms`),
    plain('manual change to its correction, median', `${count(convoy.driftCorrectedMs)} ms`),
    ...Object.entries(convoy.writeCostsMs).map(([what, ms]) =>
      plain(`API server's CPU to write ${what}`, `${ms.toFixed(1)} ms`),
    ),
  ];
}

function total({ requests }: Cost): number {
  return Object.values(requests).reduce((sum, times) => sum + times, 0);
}

function print(title: string, { seconds, ownCpu, serverCpu, requests }: Cost): void {
  console.log(`${title}: ${seconds.toFixed(1)} s; CPU ${ownCpu.toFixed(2)} s, API server's ${serverCpu.toFixed(1)} s`);
  for (const [name, times] of Object.entries(requests)) console.log(`${count(times).padStart(8)} ${name}`);
}
