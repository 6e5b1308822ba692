import { afterEach, describe, expect, it } from 'vitest';
import { KubeConfigError } from '../../clusters/cluster-access.ts';
import { API_VERSION } from '../../core/api/index.ts';
import { NO_RULE_SET } from '../../core/release/health/healthy-condition.ts';
import { TransportError } from '../../ports/errors.ts';
import { HealthHarness, OLDER, RENDER, WIDGET_RULE, widgetEntry } from './release-health.fixture.ts';

const MINUTE = 60_000;
const ALL = { globalRuleSetSelector: {} };

let harness: HealthHarness;

/** Creates a harness with one Widget rule, without starting it. */
function begin(): HealthHarness {
  harness = new HealthHarness();
  harness.ruleSet([WIDGET_RULE]);
  return harness;
}

/** Starts a harness with a Release of one Widget in a phase. */
async function withWidget(phase: string, assessment: object = ALL): Promise<HealthHarness> {
  begin().widget('a', phase);
  harness.release({ ...assessment }, [widgetEntry('a')]);
  await harness.start();
  return harness;
}

afterEach(async () => {
  await harness.stop();
  expect(harness.faults).toEqual([]);
});

describe('the Healthy condition', () => {
  it('uses the built-in copy of a shipped rule set while the cluster has none of that name', async () => {
    harness = new HealthHarness();
    harness.shippedRuleSets = [
      {
        apiVersion: API_VERSION,
        kind: 'GlobalHealthRuleSet',
        metadata: { name: 'widgets' },
        spec: { rules: [WIDGET_RULE] },
      },
    ];
    harness.widget('a', 'Busy');
    harness.release(ALL, [widgetEntry('a')]);
    await harness.start();
    expect(harness.entries()[0]?.state).toBe('Progressing');
    harness.ruleSet([{ ...WIDGET_RULE, healthy: 'true' }], { name: 'widgets' });
    await harness.settle();
    await harness.clock.advance(MINUTE);
    expect(harness.entries()[0]?.state).toBe('Healthy');
  });

  it.each(['globalhealthrulesets', 'healthrulesets'])('is not written until %s are listed', async (delayed) => {
    begin().widget('a', 'Busy');
    harness.release(ALL, [widgetEntry('a')]);
    const listed = Promise.withResolvers<void>();
    harness.home.fault = ({ resource }) => (resource === delayed ? listed.promise : undefined);
    await harness.start();
    const early = harness.home.writes.length;
    listed.resolve();
    await harness.settle();
    expect(early).toBe(0);
    expect(harness.entries()[0]?.state).toBe('Progressing');
  });

  it('is NotConfigured without spec.healthAssessment', async () => {
    begin().widget('a', 'Busy');
    harness.release(null, [widgetEntry('a')]);
    await harness.start();
    expect(harness.healthy()).toBe('Unknown NotConfigured: health assessment is not configured');
    expect(harness.summary()).toEqual({ total: 0, healthy: 0, progressing: 0, degraded: 0, unknown: 0 });
    expect(harness.entries()[0]?.state).toBeUndefined();
    expect(harness.target.calls).toEqual([]);
  });

  it.each([{}, { globalRuleSetSelector: { matchLabels: { no: 'match' } } }])(
    'warns once that %j selects no rule set',
    async (assessment) => {
      await withWidget('Busy', assessment);
      await harness.advance(10 * MINUTE);
      expect(harness.healthy()).toMatch(/^True Healthy: 1 resource healthy; spec.healthAssessment selects no rule set/);
      expect(harness.events.map(({ type, reason }) => `${type} ${reason}`)).toEqual(['Warning NoRuleSet']);
    },
  );

  it('drops the warning when a rule set matches', async () => {
    await withWidget('Done', { globalRuleSetSelector: { matchLabels: { set: 'late' } } });
    expect(harness.healthy()).toContain('selects no rule set');
    harness.ruleSet([WIDGET_RULE], { name: 'late', labels: { set: 'late' } });
    await harness.advance(3_000);
    expect(harness.healthy()).toBe('True Healthy: 1 resource healthy');
  });

  it('reports an invalid selector', async () => {
    begin().widget('a', 'Done');
    harness.release({ globalRuleSetSelector: { matchExpressions: [{ key: 'x', operator: 'Is' }] } }, [
      widgetEntry('a'),
    ]);
    await harness.start();
    expect(harness.healthy()).toBe(
      'Unknown InvalidSelector: spec.healthAssessment.globalRuleSetSelector: operator "Is" of label "x" must be one of In, NotIn, Exists, DoesNotExist',
    );
  });

  it('reports an invalid rule only on Releases that select its set', async () => {
    begin().ruleSet([{ ...WIDGET_RULE, healthy: 'has(status.phase) &&\n  size(' }], {
      name: 'broken',
      labels: { set: 'broken' },
    });
    harness.widget('a', 'Done');
    harness.release(ALL, [widgetEntry('a')]);
    const others = { matchExpressions: [{ key: 'set', operator: 'DoesNotExist' }] };
    harness.release({ globalRuleSetSelector: others }, [widgetEntry('a')], { name: 'other' });
    await harness.start();
    expect(harness.healthy()).toMatch(
      /^Unknown InvalidRule: rule set broken, rule done, healthy, line 2, column \d+: /,
    );
    expect(harness.healthy('other')).toBe('True Healthy: 1 resource healthy');
  });

  it('reports an invalid deadline', async () => {
    await withWidget('Done', { ...ALL, deadline: 'soon' });
    expect(harness.healthy()).toBe(
      'Unknown InvalidDeadline: spec.healthAssessment: deadline "soon" is not a duration: write it like 90s, 5m or 1h30m',
    );
  });

  it('reports an unreachable cluster and keeps the summary and entries', async () => {
    await withWidget('Done');
    const [before, summary] = [harness.entries(), harness.summary()];
    harness.target.fault = () => {
      throw new TransportError('unreachable', 'no route to the cluster');
    };
    harness.target.cut(new TransportError('unreachable', 'connection reset'));
    await harness.advance(3_000);
    expect(harness.healthy()).toBe('Unknown ClusterUnreachable: no route to the cluster');
    expect([harness.entries(), harness.summary()]).toEqual([before, summary]);
    harness.target.fault = () => {};
    harness.phase('a', 'Busy');
    await harness.advance(MINUTE);
    expect(harness.condition()?.reason).toBe('Progressing');
  });

  it.each([
    ['east', 'Unknown'],
    ['west', 'True'],
  ])('on the cluster of Secret east, with Secret %s refused, is %s', async (refused, status) => {
    begin().widget('a', 'Done');
    harness.release(ALL, [widgetEntry('a')]);
    const message = `the cluster of Secret default/${refused} is not the one that the Release was applied to`;
    const ready = {
      type: 'Ready',
      status: 'False',
      reason: 'TargetChanged',
      message,
      observedGeneration: 1,
      lastTransitionTime: '2026-01-01T00:00:00Z',
    };
    harness.attempt({ total: 1 }, 'shop', {
      target: { type: 'Remote', secretRef: { name: 'east' } },
      conditions: [ready],
    });
    await harness.start();
    expect(harness.condition()?.status).toBe(status);
  });

  it('reports a missing kubeconfig', async () => {
    begin().widget('a', 'Done');
    harness.clients = {
      of: async () => {
        throw new KubeConfigError('KubeConfigMissing', 'Secret default/x not found; create it');
      },
    };
    harness.release(ALL, [widgetEntry('a')]);
    await harness.start();
    // Nothing of this Release has been applied yet.
    harness.release(ALL, [], { name: 'other', total: 1 });
    await harness.advance(100);
    const missing = 'Unknown KubeConfigMissing: Secret default/x not found; create it';
    expect([harness.healthy(), harness.healthy('other')]).toEqual([missing, missing]);
  });

  it('is Pending while an entry has the previous render', async () => {
    begin().widget('a', 'Busy');
    harness.release(ALL, [widgetEntry('a', { renderRef: OLDER }), widgetEntry('b', { wave: 1 })]);
    harness.widget('b', 'Done');
    await harness.start();
    expect(harness.healthy()).toBe('Unknown Pending: waiting for render sha256:0123456789ab: 1 of 2 resources applied');
    expect(harness.entries()[0]).toMatchObject({ state: 'Progressing', assessedRenderRef: OLDER });
  });

  it('is Pending at a wave gate until the next wave is applied', async () => {
    begin().widget('a', 'Busy');
    const { renderRef: _none, ...planned } = widgetEntry('b', { wave: 1 });
    harness.release(ALL, [widgetEntry('a'), planned], { attempted: { wave: 0 } });
    await harness.start();
    expect(harness.healthy()).toBe(
      'Unknown Pending: waiting for render sha256:0123456789ab: 1 of 2 resources applied, held at wave 0',
    );
    expect(harness.summary()).toEqual({ total: 2, healthy: 0, progressing: 1, degraded: 0, unknown: 1 });
    harness.phase('a', 'Done');
    await harness.advance(100);
    expect(harness.syncs).toEqual(['default/shop Observed', 'default/shop Observed']);
    const { uid = '', generation = 0 } = harness.widget('b', 'Done').metadata;
    harness.entry('b', { renderRef: RENDER, uid, generation });
    await harness.advance(100);
    expect(harness.healthy()).toBe('True Healthy: 2 resources healthy');
  });

  it('is Pending until all inventory pages exist', async () => {
    begin().widget('a', 'Done');
    harness.release(ALL, [widgetEntry('a')], { total: 2 });
    await harness.start();
    expect(harness.condition()?.reason).toBe('Pending');
    harness.widget('b', 'Done');
    const uid = String((harness.stored()['metadata'] as { uid: string }).uid)
      .replaceAll('-', '')
      .slice(0, 8);
    harness.page([widgetEntry('b')], { page: 2, pageName: `shop-${uid}-2` });
    await harness.advance(100);
    expect(harness.healthy()).toBe('True Healthy: 2 resources healthy');
  });

  it('is True if all objects are healthy', async () => {
    await withWidget('Done');
    expect(harness.healthy()).toBe('True Healthy: 1 resource healthy');
    expect(harness.summary()).toEqual({ total: 1, healthy: 1, progressing: 0, degraded: 0, unknown: 0 });
    expect(harness.entries()[0]).toMatchObject({ state: 'Healthy', reason: 'AllRulesPass', assessedRenderRef: RENDER });
  });

  it('is True without rules, and nothing is read', async () => {
    begin().widget('a', 'Busy');
    harness.release({}, [widgetEntry('a')]);
    await harness.start();
    expect(harness.healthy()).toBe(`True Healthy: 1 resource healthy; ${NO_RULE_SET}`);
    expect(harness.entries()[0]).toMatchObject({ state: 'Healthy', reason: 'NoRule' });
    expect(harness.target.calls).toEqual([]);
  });

  it('carries the generation that was attempted', async () => {
    await withWidget('Done');
    expect(harness.condition()).toMatchObject({ observedGeneration: 1 });
  });
});

describe('the deadline', () => {
  it('makes an object Degraded without a watch event, and records one Event', async () => {
    await withWidget('Busy', { ...ALL, deadline: '1m' });
    expect(harness.healthy()).toBe('False Progressing: 1 of 1 resources Progressing: Widget default/a: is Busy');
    await harness.advance(MINUTE - 1);
    expect(harness.condition()?.reason).toBe('Progressing');
    await harness.advance(1);
    expect(harness.healthy()).toBe('False Degraded: 1 of 1 resources Degraded: Widget default/a: is Busy');
    expect(harness.events.map(({ type, reason }) => `${type} ${reason}`)).toEqual(['Warning Degraded']);
  });

  it('survives a controller restart', async () => {
    await withWidget('Busy', { ...ALL, deadline: '1m' });
    await harness.stop();
    await harness.advance(MINUTE / 2);
    await harness.start();
    expect(harness.condition()?.reason).toBe('Progressing');
    await harness.advance(MINUTE / 2);
    expect(harness.condition()?.reason).toBe('Degraded');
  });

  it('is not reset by a new render', async () => {
    await withWidget('Busy', { ...ALL, deadline: '1m' });
    await harness.advance(MINUTE);
    harness.attempt({ total: 1, renderRef: OLDER });
    harness.entry('a', { renderRef: OLDER });
    await harness.advance(100);
    expect(harness.entries()[0]).toMatchObject({ state: 'Degraded', assessedRenderRef: OLDER });
    expect(harness.condition()?.reason).toBe('Degraded');
  });

  it('is skipped for a failed object with failFast', async () => {
    await withWidget('Broken', { ...ALL, deadline: '1h', failFast: true });
    expect(harness.condition()?.reason).toBe('Degraded');
  });

  it('applies to a failed object without failFast', async () => {
    await withWidget('Broken', { ...ALL, deadline: '1m' });
    expect(harness.entries()[0]).toMatchObject({ state: 'Progressing', reason: 'Failed' });
    await harness.advance(MINUTE);
    expect(harness.condition()?.reason).toBe('Degraded');
  });

  it('of an object overrides that of the Release', async () => {
    begin().widget('a', 'Busy');
    harness.release({ ...ALL, deadline: '1h' }, [widgetEntry('a', { deadline: '10s' })]);
    await harness.start();
    await harness.advance(10_000);
    expect(harness.condition()?.reason).toBe('Degraded');
  });
});

describe('excluded objects', () => {
  it('hooks and objects to be pruned are not counted; ignored objects appear only in the summary', async () => {
    begin();
    for (const name of ['a', 'old', 'ignored']) harness.widget(name, name === 'a' ? 'Done' : 'Busy');
    harness.release(ALL, [
      widgetEntry('a'),
      widgetEntry('old', { prune: true, renderRef: OLDER }),
      widgetEntry('ignored', { ignoreHealth: true }),
    ]);
    await harness.start();
    expect(harness.healthy()).toBe('True Healthy: 1 resource healthy');
    expect(harness.summary()).toMatchObject({ total: 2, healthy: 1, progressing: 1 });
    expect(harness.entries()[1]?.state).toBeUndefined();
  });
});

describe('rule sets', () => {
  it('of both kinds apply together: all rules must pass', async () => {
    begin().ruleSet([{ ...WIDGET_RULE, name: 'small', healthy: 'spec.size < 1', message: '"too large"' }], {
      namespace: 'default',
    });
    harness.widget('a', 'Done');
    harness.release({ ...ALL, localRuleSetSelector: {} }, [widgetEntry('a')]);
    harness.release(ALL, [widgetEntry('a')], { name: 'other' });
    await harness.start();
    expect(harness.healthy()).toContain('Widget default/a: too large');
    expect(harness.condition('other')?.status).toBe('True');
  });

  it('take effect immediately when created, changed or deleted', async () => {
    await withWidget('Done');
    harness.ruleSet([{ ...WIDGET_RULE, name: 'never', healthy: 'false', message: '"no"' }], { name: 'later' });
    await harness.advance(100);
    expect(harness.healthy()).toContain('Widget default/a: no');
    expect(harness.entries()[0]?.message).toBe('no');
  });
});

describe('an object with unknown health', () => {
  const rule = (healthy: string) => [{ ...WIDGET_RULE, name: 'odd', healthy }];

  it.each([
    ['a rule cannot be evaluated', 'status.missing == 1', 'RuleError', /^rule odd#odd: .*missing/],
    ['a rule does not return a bool', 'status.phase', 'RuleError', /^rule odd#odd: healthy did not return a bool/],
    [
      'a rule costs too much',
      '[1,2,3,4,5,6,7,8,9,10].all(a, [1,2,3,4,5,6,7,8,9,10].all(b, [1,2,3,4,5,6,7,8,9,10].all(c, [1,2,3,4,5,6,7,8,9,10].all(d, [1,2,3,4,5,6,7,8,9,10].all(e, [1,2,3,4,5,6,7,8,9,10].all(f, [1,2,3,4,5,6,7,8,9,10].all(g, a+b+c+d+e+f+g > 0)))))))',
      'CostLimitExceeded',
      /^rule odd#odd: over the cost limit/,
    ],
  ])('%s: it is Unknown, the others are not', async (_situation, healthy, reason, message) => {
    harness = new HealthHarness();
    harness.ruleSet(rule(healthy), { name: 'odd' });
    harness.widget('a', 'Done');
    harness.release(ALL, [
      widgetEntry('a'),
      widgetEntry('b', { kind: 'ConfigMap', group: '', resource: 'configmaps' }),
    ]);
    await harness.start();
    expect(harness.entries()[0]).toMatchObject({ state: 'Unknown', reason, message: expect.stringMatching(message) });
    expect(harness.entries()[1]?.state).toBe('Healthy');
    expect(harness.condition()).toMatchObject({ status: 'Unknown', reason: 'Unknown' });
    expect(harness.counted).toEqual([`convoy_rule_errors_total odd odd ${reason}`]);
  });

  it('is not on the cluster', async () => {
    begin().widget('b', 'Done');
    harness.release(ALL, [widgetEntry('a', { uid: 'gone' }), widgetEntry('b')]);
    await harness.start();
    expect(harness.healthy()).toBe('Unknown Unknown: 1 of 2 resources Unknown: Widget default/a: not on the cluster');
    expect(harness.entries()[0]).toMatchObject({ state: 'Unknown', reason: 'NotFound' });
    expect(harness.entries()[1]?.state).toBe('Healthy');
  });

  it('is of a kind that the cluster does not serve', async () => {
    begin().ruleSet([{ ...WIDGET_RULE, resources: ['gadgets'] }], { name: 'gadgets' });
    harness.release(ALL, [widgetEntry('a', { kind: 'Gadget', resource: 'gadgets', uid: 'x' })]);
    await harness.start();
    expect(harness.entries()[0]).toMatchObject({
      reason: 'KindNotServed',
      message: 'the cluster does not serve gadgets of example.test/v1',
    });
  });

  it('keeps its deadline across a transient read error', async () => {
    await withWidget('Busy', { ...ALL, deadline: '1m' });
    const since = harness.entries()[0]?.firstUnhealthy;
    harness.remove('Widget', 'example.test', 'a');
    await harness.settle();
    await harness.advance(100);
    expect(harness.entries()[0]).toMatchObject({ state: 'Unknown', reason: 'NotFound', firstUnhealthy: since });
    harness.widget('a', 'Busy');
    await harness.advance(MINUTE);
    expect(harness.entries()[0]).toMatchObject({ state: 'Degraded', firstUnhealthy: since });
  });
});

it('an object without a status is healthy 30 s after its creation, without an event, when its kind is unknown', async () => {
  harness = new HealthHarness();
  const rule = { ...WIDGET_RULE, healthy: 'size(status) > 0', failed: 'false', reason: '"NoStatus"' };
  harness.ruleSet([rule], { spec: { generic: true } });
  harness.widget('a');
  harness.release({ ...ALL, deadline: '10s' }, [widgetEntry('a')]);
  await harness.start();
  await harness.advance(29 * 1_000);
  expect(harness.entries()).toMatchObject([{ state: 'Progressing', reason: 'NoStatus' }]);
  await harness.advance(1_000);
  expect(harness.entries()).toMatchObject([
    { state: 'Healthy', reason: 'NoSignal', message: expect.stringContaining('assuming that the kind has none') },
  ]);
});
