import type { InventoryEntry } from '../../api/index.ts';
import { withCause } from '../../health/index.ts';
import { assertNever } from '../../object/assert-never.ts';
import { displayName } from '../../object/display-name.ts';
import { asTime } from '../../object/fields.ts';
import { shortRef } from '../canonical.ts';
import { BRIEF_PHASE } from '../health/deferral.ts';
import { planPages } from '../inventory/index.ts';
import type { PlannedHook } from '../plan.ts';
import { lastAttemptReport, progressing } from './conditions.ts';
import { type Gate, gateHealthOf, gateOf } from './health-gate.ts';
import { assessedHook, hasSucceeded, hookProgress, hookState, hookTitle } from './hook-progress.ts';
import type { AttemptPlan, Observed } from './observed.ts';
import { leftoversOf } from './prune-decision.ts';
import type { Attempt, State } from './state.ts';
import { syncTimings, timeoutAt } from './sync-timings.ts';
import { waitingState } from './waiting-state.ts';

/** Context of a running attempt. */
interface Run {
  readonly observed: Observed;
  readonly attempt: Attempt;
  readonly plan: AttemptPlan;
  /** Time (Unix ms) at which the attempt times out. */
  readonly until: number;
}

/** Returns the state of a Release with a running attempt. */
export function runningState(observed: Observed, attempt: Attempt): State {
  const { release, plan, now } = observed;
  if (plan?.renderRef !== attempt.renderRef) {
    const message = `the Secrets of render ${shortRef(attempt.renderRef)} are missing; it cannot be applied until the source produces it again`;
    return { kind: 'AttemptFailing', outcome: 'ApplyFailed', message };
  }
  const run: Run = { observed, attempt, plan, until: timeoutAt(attempt, syncTimings(release), now) };
  const step = stepOf(run);
  return run.until > now || endsWithoutWaiting(step) ? step : timedOut(run);
}

function stepOf(run: Run): State {
  const { observed, plan } = run;
  const { namespace, name, uid } = observed.release.metadata;
  try {
    const writes = planPages({ namespace, name, uid }, observed.pages, plan.entries);
    if (writes.length > 0) return { kind: 'InventoryOutdated', writes };
  } catch (error) {
    // The render exceeds the inventory's capacity.
    if (error instanceof RangeError) return { kind: 'AttemptFailing', outcome: 'ApplyFailed', message: error.message };
    throw error;
  }
  return phaseState(run);
}

/**
 * Reports whether a state may proceed after the timeout. The timeout also elapses while the Release is suspended or the
 * operator is down, and work that completed in that time hasn't failed.
 */
function endsWithoutWaiting(step: State): boolean {
  return (
    step.kind === 'AttemptDone' || step.kind === 'HookEnded' || (step.kind === 'PhaseDone' && step.next === 'Prune')
  );
}

function timedOut(run: Run): State {
  const { observed, attempt } = run;
  const { release, entries } = observed;
  const { timeout } = release.spec.syncPolicy;
  const hook = release.status.hooks?.find((row) => row.state === 'Running' && !hasSucceeded(row, entries));
  if (hook !== undefined) {
    const cause = assessedHook(entries, hook.name)?.message;
    const message = withCause(`${hook.name} did not finish within ${timeout}`, cause);
    return { kind: 'AttemptFailing', outcome: 'HookFailed', message };
  }
  const where = attempt.wave === undefined ? 'the attempt' : `wave ${attempt.wave}`;
  if (attempt.phase === 'Waves' && attempt.wave !== undefined && !isApplied(run, attempt.wave)) {
    const lastMessage = release.status.conditions?.find(({ type }) => type === 'Ready')?.message ?? '';
    return {
      kind: 'AttemptFailing',
      outcome: 'ApplyFailed',
      message: `${where} was not applied within ${timeout}: ${lastMessage}`,
    };
  }
  const gate = gateOfWave(run, attempt.wave ?? 'all');
  const waiting = gate.kind === 'closed' ? describeEntries(gate.waitingFor) : '';
  const message = `${where} did not become healthy within ${timeout}${waiting === '' ? '' : `: ${waiting}`}`;
  return { kind: 'AttemptFailing', outcome: 'WaveTimedOut', message };
}

function gateOfWave({ observed, attempt }: Run, wave: number | 'all'): Gate {
  const { entries, release, now } = observed;
  return gateOf(entries, { wave, renderRef: attempt.renderRef, health: gateHealthOf(release), now });
}

function phaseState(run: Run): State {
  const { phase } = run.attempt;
  switch (phase) {
    case 'PreSync':
      return hooksState(run, run.plan.plan.hooks.preSync) ?? firstWave(run);
    case 'Waves':
      return waveState(run);
    case 'PostSync':
      return postSyncState(run);
    case 'Prune':
    case 'Done':
      return { kind: 'AttemptDone', leftovers: leftoversOf(run.observed) };
    default:
      return assertNever(phase);
  }
}

/** Returns the state for the hooks, or undefined if all succeeded. */
function hooksState({ observed, until }: Run, hooks: readonly PlannedHook[]): State | undefined {
  const progress = hookProgress(hooks, observed.release.status.hooks ?? [], observed.entries);
  switch (progress.kind) {
    case 'done':
      return undefined;
    case 'failed': {
      const { hook, row } = progress;
      const message = `${hook.phase} hook ${hookTitle(hook)} failed${row.message === undefined ? '' : `: ${row.message}`}`;
      return { kind: 'AttemptFailing', outcome: 'HookFailed', message };
    }
    default:
      return hookState(observed, progress, until);
  }
}

function firstWave(run: Run): State {
  const [first] = run.plan.plan.waves;
  return first === undefined ? afterWaves(run) : { kind: 'PhaseDone', next: 'Waves', wave: first.wave };
}

function waveState(run: Run): State {
  const { attempt, plan } = run;
  const waves = plan.plan.waves.map(({ wave }) => wave);
  const current = attempt.wave ?? waves[0];
  if (current === undefined) return afterWaves(run);
  if (!isApplied(run, current)) return { kind: 'WaveDue', wave: current };
  const next = waves.find((wave) => wave > current);
  if (next === undefined) return afterWaves(run);
  return gateState(run, current) ?? { kind: 'PhaseDone', next: 'Waves', wave: next };
}

/** Reports whether this attempt has applied the whole wave. A retry applies it again; another reconcile doesn't. */
function isApplied({ observed, attempt }: Run, wave: number): boolean {
  const begun = asTime(attempt.time) ?? 0;
  return observed.entries
    .filter((entry) => entry.wave === wave && entry.hook === undefined && entry.prune !== true)
    .every((entry) => entry.renderRef === attempt.renderRef && (asTime(entry.appliedAt) ?? 0) >= begun);
}

/** Returns the state for a health gate, or undefined if it is open. */
function gateState(run: Run, wave: number | 'all'): State | undefined {
  const gate = gateOfWave(run, wave);
  switch (gate.kind) {
    case 'open':
      return undefined;
    case 'closed': {
      const report = progressing(`waiting for ${wave === 'all' ? 'everything' : `wave ${wave}`} to become healthy`);
      const until = Math.min(run.until, gate.recheckAt ?? run.until);
      return briefWait(run, gate.waitingFor, until) ?? waitingState(run.observed, report, until);
    }
    case 'failed': {
      const where = wave === 'all' ? 'after the last wave' : `wave ${wave}`;
      return { kind: 'AttemptFailing', outcome: 'WaveDegraded', message: `${where}: ${describeEntries(gate.failing)}` };
    }
    default:
      return assertNever(gate);
  }
}

/** Returns a waiting state that needs no status write, if the last apply was less than BRIEF_PHASE ms ago. */
function briefWait({ observed }: Run, awaited: readonly InventoryEntry[], until: number): State | undefined {
  const appliedAt = Math.max(...awaited.map((entry) => asTime(entry.appliedAt) ?? 0));
  if (Math.abs(observed.now - appliedAt) >= BRIEF_PHASE) return undefined;
  return waitingState(observed, lastAttemptReport(observed.release), Math.min(until, appliedAt + BRIEF_PHASE));
}

/** Returns the state after the last wave is applied. */
function afterWaves(run: Run): State {
  const { hooks } = run.plan.plan;
  if (hooks.postSync.length > 0) return { kind: 'PhaseDone', next: 'PostSync', wave: run.attempt.wave };
  return lastGate(run) ?? pruneState(run);
}

function postSyncState(run: Run): State {
  const { postSync } = run.plan.plan.hooks;
  const after = (when: 'Applied' | 'Healthy'): readonly PlannedHook[] =>
    postSync.filter(({ directives }) => directives.runAfter === when);
  return hooksState(run, after('Applied')) ?? lastGate(run) ?? healthyHooks(run, after('Healthy')) ?? pruneState(run);
}

/** Returns the state for the last wave's gate, or undefined if it is open. */
function lastGate(run: Run): State | undefined {
  const last = run.plan.plan.waves.at(-1)?.wave;
  return last === undefined ? undefined : gateState(run, last);
}

/** Returns the state for hooks that need all waves to be healthy. Only their start is gated. */
function healthyHooks(run: Run, hooks: readonly PlannedHook[]): State | undefined {
  const state = hooksState(run, hooks);
  if (state?.kind !== 'HookDue') return state;
  return gateState(run, 'all') ?? state;
}

function pruneState({ observed, attempt }: Run): State {
  const leftovers = leftoversOf(observed);
  if (leftovers.length > 0) return { kind: 'PhaseDone', next: 'Prune', wave: attempt.wave };
  return { kind: 'AttemptDone', leftovers };
}

/** Describes up to three unhealthy entries for a message. */
export function describeEntries(entries: readonly InventoryEntry[]): string {
  const shown = entries.slice(0, 3).map((entry) => {
    const name = displayName(entry);
    const state = entry.state ?? 'not assessed';
    return entry.message === undefined || entry.message === '' ? `${name} is ${state}` : `${name}: ${entry.message}`;
  });
  const more = entries.length > shown.length ? `; and ${entries.length - shown.length} more` : '';
  return `${shown.join('; ')}${more}`;
}
