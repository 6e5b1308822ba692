import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { InventoryEntry, Release } from '../../api/index.ts';
import { type AssessmentPolicy, assessRead } from '../../health/assess.ts';
import { withoutGenericForBuiltIn } from '../../health/generic-rules.ts';
import { compileRuleSets } from '../../health/index.ts';
import { ruleSet, widget, widgetRule, widgetRules } from '../../health/widget-rules.fixture.ts';
import type { ReadResult } from '../../object/read-result.ts';
import { deadlineOf, entryDeadline, needsRead, subjectOf } from './assessment-inputs.ts';
import { decideHealth, type HealthInput } from './decide-health.ts';
import { BRIEF_PHASE, deferralOf } from './deferral.ts';
import { healthEvent } from './health-event.ts';
import { healthyStatus } from './healthy-status.ts';
import { observedFields, withFields } from './observed-fields.ts';
import { assessed, entry, NOW, OLDER, RENDER, release } from './release.fixture.ts';

const MINUTE = 60_000;
const rules = withoutGenericForBuiltIn(
  widgetRules({
    healthy: 'status.phase == "Done"',
    failed: 'status.phase == "Broken"',
    suspended: 'status.phase == "Paused"',
    message: '"is " + status.phase',
  }),
);
const policy = (more: Partial<AssessmentPolicy> = {}): AssessmentPolicy => ({
  rules,
  now: NOW,
  failFast: false,
  ...more,
});
const phase = (name: string): ReadResult => ({ object: widget({ status: { phase: name } }) });
/** An object that lacks the field that the rule reads. */
const unreadable: ReadResult = { object: widget() };
const missing: ReadResult = { fault: 'NotFound', message: 'there is none' };

/** Returns the entry as the inventory has it after one assessment. */
function assess(
  before: InventoryEntry,
  read: ReadResult | undefined,
  more: Partial<AssessmentPolicy> = {},
): InventoryEntry {
  const given = policy(more);
  return withFields(before, observedFields(before, assessRead(subjectOf(before, read), given), given.now));
}

function decide(given: Partial<HealthInput> = {}) {
  return decideHealth({
    release: release(),
    entries: [],
    results: new Map(),
    now: NOW,
    requeueState: undefined,
    ...given,
  });
}

describe('the state of an entry', () => {
  it('no rule applies: healthy, and not read', () => {
    const other = entry('a', { kind: 'Other', resource: 'others' });
    expect(needsRead(other, rules)).toBe(false);
    expect(assess(other, undefined)).toMatchObject({ state: 'Healthy', reason: 'NoRule', assessedRenderRef: RENDER });
  });

  it('that was not applied yet, or is to be pruned, is not read', () => {
    const { renderRef: _none, ...planned } = entry('a');
    expect([planned, entry('b', { prune: true })].map((one) => needsRead(one, rules))).toEqual([false, false]);
  });

  it('fails: Progressing, the time is recorded, and the message is that of the rule', () => {
    expect(assess(entry('a'), phase('Busy'))).toMatchObject({
      state: 'Progressing',
      reason: 'RuleFailed',
      message: 'is Busy',
      stateSince: '2026-01-01T12:00:00Z',
      firstUnhealthy: '2026-01-01T12:00:00.000Z',
      assessedRenderRef: RENDER,
    });
  });

  it('fails past the deadline: Degraded; without a deadline it stays Progressing', () => {
    const failing = assess(entry('a'), phase('Busy'));
    const later = { now: NOW + MINUTE };
    expect(assess(failing, phase('Busy'), { ...later, deadline: MINUTE }).state).toBe('Degraded');
    expect(assess(failing, phase('Busy'), { now: NOW + MINUTE - 1, deadline: MINUTE }).state).toBe('Progressing');
    expect(assess(failing, phase('Busy'), later).state).toBe('Progressing');
  });

  it('an object has a deadline of its own', () => {
    const failing = assess(entry('a', { deadline: '10s' }), phase('Busy'));
    const assessment = assessRead(subjectOf(failing, phase('Busy')), policy({ now: NOW + 10_000, deadline: MINUTE }));
    expect([assessment.verdict.state, entryDeadline(failing)]).toEqual(['Degraded', 10_000]);
    expect(entryDeadline(entry('b'))).toBeUndefined();
  });

  it('failed: Degraded immediately with failFast, otherwise at the deadline', () => {
    expect(assess(entry('a'), phase('Broken'), { failFast: true })).toMatchObject({
      state: 'Degraded',
      reason: 'Failed',
    });
    expect(assess(entry('a'), phase('Broken'))).toMatchObject({ state: 'Progressing', reason: 'Failed' });
  });

  it('suspended: firstUnhealthy is cleared', () => {
    const failing = assess(entry('a'), phase('Busy'));
    expect(assess(failing, phase('Paused'))).toMatchObject({ reason: 'Suspended', firstUnhealthy: undefined });
  });

  it.each([
    ['a rule that cannot be evaluated', unreadable, 'RuleError'],
    ['an object that is not found', missing, 'NotFound'],
    ['a forbidden object', { fault: 'Forbidden', message: 'no' } as ReadResult, 'Forbidden'],
  ])('%s is Unknown and keeps firstUnhealthy', (_situation, observation, reason) => {
    const failing = assess(entry('a'), phase('Busy'));
    const unknown = assess(failing, observation, { now: NOW + 2 * MINUTE, deadline: MINUTE });
    expect(unknown).toMatchObject({ state: 'Unknown', reason, firstUnhealthy: failing.firstUnhealthy });
    expect(assess(unknown, phase('Busy'), { now: NOW + 2 * MINUTE, deadline: MINUTE }).state).toBe('Degraded');
  });

  it('a new render does not reset the deadline', () => {
    const old = assess(entry('a', { renderRef: OLDER }), phase('Busy'));
    const renewed = assess({ ...old, renderRef: RENDER }, phase('Busy'), { now: NOW + MINUTE, deadline: MINUTE });
    expect(renewed).toMatchObject({ state: 'Degraded', assessedRenderRef: RENDER });
  });

  it('passing clears firstUnhealthy and the message', () => {
    expect(assess(assess(entry('a'), phase('Busy')), phase('Done'))).toMatchObject({
      state: 'Healthy',
      message: undefined,
      firstUnhealthy: undefined,
    });
  });

  it('two sets cover one kind: all rules must pass', () => {
    const both = withoutGenericForBuiltIn(
      compileRuleSets([
        ruleSet([widgetRule({ healthy: 'true' })], { name: 'a' }),
        ruleSet([widgetRule({ healthy: 'false' })], { name: 'b', namespace: 'apps' }),
      ]),
    );
    expect(assess(entry('a'), unreadable, { rules: both })).toMatchObject({ state: 'Progressing' });
  });

  it('an empty status is normal for a kind without a status subresource', () => {
    const reading = withoutGenericForBuiltIn(
      widgetRules({ healthy: 'size(status) > 0', reason: '"NoStatus"' }, { generic: true }),
    );
    const subject = subjectOf(entry('a'), unreadable);
    expect(assessRead(subject, policy({ rules: reading })).verdict.reason).toBe('NoStatus');
    expect(assessRead(subject, policy({ rules: reading }), { servesStatus: false })).toMatchObject({
      verdict: { state: 'Healthy', reason: 'NoSignal' },
      firstUnhealthy: undefined,
    });
  });
});

describe('decideHealth', () => {
  const results = (...entries: readonly InventoryEntry[]): HealthInput['results'] =>
    new Map(entries.map((one) => [one, assessRead(subjectOf(one, phase('Done')), policy())]));

  it('writes the fields that differ, and nothing the second time', () => {
    const first = entry('a');
    const { changes, condition, summary, triggers } = decide({ entries: [first], results: results(first) });
    expect(changes).toEqual([
      {
        entry: first,
        set: {
          state: 'Healthy',
          reason: 'AllRulesPass',
          stateSince: '2026-01-01T12:00:00Z',
          assessedRenderRef: RENDER,
        },
      },
    ]);
    expect([condition.reason, summary?.healthy, triggers]).toEqual(['Healthy', 1, ['RenderAssessed', 'WaveHealthy']]);
    const second = withFields(first, changes[0]?.set ?? {});
    expect(decide({ entries: [second], results: results(second) })).toMatchObject({ changes: [], triggers: [] });
  });

  it('counts nothing without health assessment, and requeues only for hooks', () => {
    const bare = release(null);
    expect(decide({ release: bare, entries: [assessed('a', 'Healthy')] })).toMatchObject({
      condition: { status: 'Unknown', reason: 'NotConfigured', message: 'health assessment is not configured' },
      summary: { total: 0, healthy: 0, progressing: 0, degraded: 0, unknown: 0 },
      next: undefined,
    });
    expect(decide({ release: bare, entries: [entry('h', { hook: 'preSync' })] }).next).toBe(2_000);
  });

  it('keeps the summary and entries if the Release cannot be assessed', () => {
    const healthSummary = { total: 1, healthy: 1, progressing: 0, degraded: 0, unknown: 0 };
    const problem = { reason: 'ClusterUnreachable', message: 'no route' } as const;
    const outcome = decide({ release: release({}, { healthSummary }), entries: [assessed('a', 'Healthy')], problem });
    expect(outcome).toMatchObject({
      changes: [],
      condition: { status: 'Unknown', reason: 'ClusterUnreachable', message: 'no route' },
      summary: healthSummary,
      next: 2_000,
    });
  });

  it('requeues at the deadline if that is sooner', () => {
    const failing = entry('a');
    const assessment = assessRead(subjectOf(failing, phase('Busy')), policy({ deadline: 700 }));
    const found = new Map([[failing, assessment]]);
    expect(decide({ entries: [failing], results: found }).next).toBe(700);
  });

  it('requeues at the interval if everything is healthy', () => {
    expect(decide({ entries: [assessed('a', 'Healthy')] }).next).toBe(300_000);
  });
});

describe('a deadline', () => {
  it.each(['0s', '-5s', 'soon', '5'])('of %s is reported as invalid', (deadline) => {
    expect(deadlineOf(release({ deadline }))).toMatchObject({
      reason: 'InvalidDeadline',
      message: expect.stringContaining(`spec.healthAssessment: deadline "${deadline}" `),
    });
    expect(entryDeadline(entry('a', { deadline }))).toMatchObject({
      reason: 'InvalidDeadline',
      message: expect.stringContaining(`annotation of Widget apps/a: deadline "${deadline}" `),
    });
  });
});

describe('the status that is applied', () => {
  const healthy = { status: 'True', reason: 'Healthy', message: '1 resource healthy' } as const;
  const summary = { total: 1, healthy: 1, progressing: 0, degraded: 0, unknown: 0 };
  /** Returns the Release after the write. */
  const stored = (
    before: Release,
    now: number,
    condition = healthy as Parameters<typeof healthyStatus>[1],
  ): Release => {
    const written = healthyStatus(before, condition, summary, now);
    return written === undefined
      ? before
      : { ...before, status: { ...before.status, ...(written['status'] as object) } };
  };

  it('carries the generation that was attempted, and is written once', () => {
    const written = stored(release(), NOW);
    expect(written.status).toMatchObject({
      conditions: [{ type: 'Healthy', ...healthy, observedGeneration: 3, lastTransitionTime: '2026-01-01T12:00:00Z' }],
      healthSummary: summary,
    });
    expect(healthyStatus(written, healthy, summary, NOW + MINUTE)).toBeUndefined();
  });

  it('keeps its transition time until the status changes', () => {
    const first = stored(release(), NOW);
    const reworded = stored(first, NOW + MINUTE, { ...healthy, message: '2 resources healthy' });
    expect(reworded.status.conditions?.[0]?.lastTransitionTime).toBe('2026-01-01T12:00:00Z');
    const worse = stored(reworded, NOW + MINUTE, { status: 'False', reason: 'Degraded', message: 'x' });
    expect(worse.status.conditions?.[0]?.lastTransitionTime).toBe('2026-01-01T12:01:00Z');
  });

  it('never moves the transition time backwards under clock skew', () => {
    const ahead = stored(release(), NOW + MINUTE);
    const worse = stored(ahead, NOW, { status: 'False', reason: 'Degraded', message: 'x' });
    expect(worse.status.conditions?.[0]?.lastTransitionTime).toBe('2026-01-01T12:01:00Z');
  });

  it('is written again for a new generation', () => {
    const first = stored(release(), NOW);
    const moved = { ...first, status: { ...first.status, observedGeneration: 4 } };
    expect(healthyStatus(moved, healthy, summary, NOW)).toBeDefined();
  });

  it('gets an Event when its reason changes, except in a rollout that goes well', () => {
    expect(healthEvent(release(), healthy)).toBeUndefined();
    const failing = {
      type: 'Healthy',
      status: 'False',
      reason: 'Degraded',
      message: '',
      lastTransitionTime: '',
    } as const;
    const recovering = { ...release(), status: { ...release().status, conditions: [failing] } };
    expect(healthEvent(recovering, healthy)).toEqual({ type: 'Normal', reason: 'Healthy', note: healthy.message });
    expect(healthEvent(stored(release(), NOW), healthy)).toBeUndefined();
    const degraded = { status: 'False', reason: 'Degraded', message: 'x' } as const;
    expect(healthEvent(stored(release(), NOW), degraded)).toMatchObject({ type: 'Warning', reason: 'Degraded' });
    expect(healthEvent(release(), { status: 'Unknown', reason: 'Pending', message: 'x' })).toBeUndefined();
    const { note = '' } = healthEvent(release(), { ...degraded, message: '🚚'.repeat(1024) }) ?? {};
    expect(new TextEncoder().encode(note).length).toBeLessThanOrEqual(1024);
  });
});

describe('any history of an object', () => {
  const DEADLINE = MINUTE;
  const step = fc.record({
    observation: fc.constantFrom('Done', 'Busy', 'Paused', 'error', 'missing'),
    render: fc.constantFrom(OLDER, RENDER),
    wait: fc.integer({ min: 0, max: 2 * MINUTE }),
  });

  it('firstUnhealthy is set by the first failure, cleared by a pass, survives errors and renders, and determines Degraded', () => {
    fc.assert(
      fc.property(fc.array(step, { maxLength: 20 }), (steps) => {
        let now = NOW;
        let one = entry('a');
        /** The expected firstUnhealthy. */
        let since: number | undefined;
        for (const { observation, render, wait } of steps) {
          now += wait;
          const seen = observation === 'error' ? unreadable : observation === 'missing' ? missing : phase(observation);
          one = assess({ ...one, renderRef: render }, seen, { now, deadline: DEADLINE });
          if (observation === 'Busy') since ??= now;
          if (observation === 'Done' || observation === 'Paused') since = undefined;
          const expired = since !== undefined && now - since >= DEADLINE;
          const failing = observation === 'Busy' ? (expired ? 'Degraded' : 'Progressing') : undefined;
          const settled = observation === 'Done' ? 'Healthy' : observation === 'Paused' ? 'Progressing' : 'Unknown';
          expect(one.state).toBe(failing ?? settled);
          expect(one.firstUnhealthy === undefined ? undefined : Date.parse(one.firstUnhealthy)).toBe(since);
          expect(one.assessedRenderRef).toBe(render);
          expect(assess(one, seen, { now, deadline: DEADLINE })).toEqual(one);
        }
      }),
    );
  });
});

describe('Pending at the start of an attempt', () => {
  it.each([
    ['Progressing', 'False', 0],
    ['Degraded', 'False', 0],
    ['Healthy', 'True', 0],
    ['Pending', 'Unknown', BRIEF_PHASE],
  ] as const)('replaces %s (%s) after %i ms', (reason, status, ms) => {
    const conditions = [{ type: 'Healthy', status, reason, message: '', lastTransitionTime: '2026-01-01T10:00:00Z' }];
    const input = { release: release({}, { conditions }), entries: [entry('a', { renderRef: OLDER })] };
    const started = Date.parse(input.release.status.lastAttempted?.time ?? '');
    expect(deferralOf(input, decide(input), started).ms).toBe(ms);
  });
});
