/**
 * Measures the recovery engine, and exits with 1 if a goal is missed. Arguments: names of cases (default: all but `soak`).
 * Options: --store sqlite|redis (default: both), --seconds N (of the soak), --write (puts the results into README.md).
 */
import { loadavg } from 'node:os';
import { parseArgs } from 'node:util';
import type { Figure } from './cluster/figure.ts';
import { printFigure, writeFigures } from './cluster/report.ts';
import { measureBacklog, measureCalls } from './recovery/calls.ts';
import { measureDecision } from './recovery/decision.ts';
import { measureAnswers, measureIntake } from './recovery/intake.ts';
import { measureScale } from './recovery/scale.ts';
import { soak } from './recovery/soak.ts';
import { STORES, type StoreName } from './recovery/testbed.ts';
import { measureLag, measureTimers } from './recovery/timers.ts';

const { values, positionals } = parseArgs({
  options: { store: { type: 'string' }, seconds: { type: 'string', default: '600' }, write: { type: 'boolean' } },
  allowPositionals: true,
});
const stores = STORES.filter((store) => store === (values.store ?? store));
const seconds = Number(values.seconds);

async function* onEachStore(measure: (store: StoreName) => AsyncIterable<Figure>): AsyncIterable<Figure> {
  for (const store of stores) {
    for await (const figure of measure(store)) yield { ...figure, what: `${store}: ${figure.what}` };
  }
}

const CASES: Readonly<Record<string, () => AsyncIterable<Figure>>> = {
  decision: measureDecision,
  intake: () => onEachStore(measureIntake),
  answers: () => onEachStore(measureAnswers),
  timers: () => onEachStore(measureTimers),
  lag: () => onEachStore(measureLag),
  scale: () => onEachStore(measureScale),
  calls: measureCalls,
  backlog: measureBacklog,
  soak: () => onEachStore((store) => soak(store, seconds)),
};

function refuse(message: string): never {
  console.error(`error: ${message}`);
  process.exit(2);
}

const names = Object.keys(CASES);
const chosen = (positionals.length > 0 ? positionals : names.filter((name) => name !== 'soak')).map(
  (name) => CASES[name] ?? refuse(`there is no case ${name}; choose from ${names.join(', ')}`),
);
if (stores.length === 0) refuse(`--store must be ${STORES.join(' or ')}`);
if (!(seconds >= 60)) refuse('--seconds must be at least 60');

const figures: Figure[] = [];
const loads: number[] = [];
for (const measure of chosen) {
  for await (const figure of measure()) {
    printFigure(figure);
    figures.push(figure);
    loads.push(loadavg()[0] ?? 0);
  }
}
const load = `load average ${Math.min(...loads).toFixed(1)} to ${Math.max(...loads).toFixed(1)}`;
console.log(`${process.uptime().toFixed(0)} s, ${load}`);
if (values.write) writeFigures('recovery', figures, load);
process.exitCode = figures.some(({ met }) => met === false) ? 1 : 0;
