import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readConditions } from '../conditions/conditions.ts';
import { decideService, type ServiceFacts } from './decide.ts';
import type { ServiceState, StatusService } from './objects.ts';
import type { UnhealthyObject } from './verify.ts';

const NOW = Date.parse('2026-01-01T01:00:00Z');
const BEFORE = '2026-01-01T00:00:00Z';
const POD: UnhealthyObject = { kind: 'Pod', namespace: 'shop', name: 'web-0', reason: 'pod not ready', rule: 'r/r#3' };
const FORBIDDEN = { kind: 'Job', text: 'list jobs.batch: forbidden' };
const HEALTHY: ServiceFacts['verdict'] = { unhealthy: [], unfinished: [], errors: [] };

type Given = Partial<Omit<ServiceFacts, 'prior' | 'verdict' | 'evidence'>> & {
  readonly prior?: Partial<StatusService>;
  readonly verdict?: Partial<ServiceFacts['verdict']>;
  readonly evidence?: Partial<ServiceFacts['evidence']>;
  readonly state?: ServiceState;
};

/** A service in version 1.0.0 that was stamped with `one`, is Deployed and hasn't changed. */
function facts({ prior, verdict, evidence, state = 'Deployed', ...given }: Given = {}): ServiceFacts {
  const service = { namespace: 'shop', name: 'web', template: 'web-1' };
  const stored: StatusService = {
    ...service,
    type: 'Helm',
    state: 'Deployed',
    version: '1.0.0',
    lastDeployedHash: 'one',
    lastStateTransitionTime: BEFORE,
    conditions: [],
  };
  return {
    service: { ...service, version: '1.0.0' },
    type: 'Helm',
    prior: { ...stored, ...prior },
    reported: { state },
    verdict: { ...HEALTHY, ...verdict },
    evidence: { fingerprint: 'one', chartDropped: false, change: 'None', isAskedFor: true, ...evidence },
    now: NOW,
    downgradeAfter: 0,
    ...given,
  };
}

const UPGRADE = { service: { namespace: 'shop', name: 'web', template: 'web-2', version: '2.0.0' } };
const STAMPED_ONE = { version: '1.0.0', lastDeployedHash: 'one' };

/** The decision, and the one after everything was read past the caches. */
function confirmed(given: Given): ReturnType<typeof decideService> {
  const { confirm } = decideService(facts(given));
  expect(confirm).toBeDefined();
  return decideService(facts({ ...given, confirms: confirm }));
}

describe('a service that was verified', () => {
  it('stays as it is while nothing changes', () => {
    const given = facts();
    expect(decideService(given)).toEqual({ entry: given.prior, because: 'healthy, and as it was verified before' });
  });

  it('stays Deployed while Sveltos works on a neighbour', () => {
    expect(decideService(facts({ state: 'Provisioning' })).entry.state).toBe('Deployed');
  });

  it('stays Deployed when a neighbour failed and Sveltos dropped its chart', () => {
    const evidence = { fingerprint: '', chartDropped: true, isAskedFor: undefined };
    expect(decideService(facts({ evidence })).entry).toMatchObject({ state: 'Deployed', ...STAMPED_ONE });
  });

  it('falls when its chart is gone although Sveltos is through, and is looked at again soon', () => {
    const evidence = { fingerprint: '', isAskedFor: undefined };
    expect(decideService(facts({ evidence }))).toMatchObject({
      entry: { state: 'Provisioning', ...STAMPED_ONE },
      recheckAfter: 10_000,
    });
  });

  it('falls as soon as an object is unhealthy, and says which', () => {
    const { entry } = decideService(facts({ verdict: { unhealthy: [POD] } }));
    expect(entry).toMatchObject({ state: 'Provisioning', lastStateTransitionTime: '2026-01-01T01:00:00Z' });
    expect(entry.conditions).toEqual([
      {
        type: 'ServiceHealthPod',
        status: 'False',
        reason: 'PodUnhealthy',
        message: '1 Pod unhealthy: shop/web-0 (pod not ready, rule r/r#3)',
        lastTransitionTime: '2026-01-01T01:00:00Z',
      },
    ]);
  });

  it('is Deployed again once all is healthy, also while Sveltos works', () => {
    const conditions = readConditions([{ type: 'ServiceHealthPod', status: 'False' }]);
    const { entry } = decideService(facts({ state: 'Provisioning', prior: { state: 'Provisioning', conditions } }));
    expect(entry).toMatchObject({ state: 'Deployed', conditions: [] });
  });

  it('keeps its state when pods are replaced: a rollout counts only until the stamp', () => {
    expect(decideService(facts({ verdict: { unfinished: [POD] } })).entry.state).toBe('Deployed');
  });
});

describe('a service that may be unhealthy for a minute', () => {
  const verdict = { unhealthy: [POD] };
  const since = (time: string) =>
    readConditions([{ type: 'ServiceHealthPod', status: 'False', lastTransitionTime: time }]);

  it('shows the condition at once, and keeps its state until the minute is over', () => {
    const first = decideService(facts({ verdict, downgradeAfter: 60_000 }));
    expect(first).toMatchObject({ entry: { state: 'Deployed' }, recheckAfter: 60_000 });
    expect(first.entry.conditions).toHaveLength(1);
    const conditions = since('2026-01-01T00:59:20Z');
    expect(decideService(facts({ verdict, downgradeAfter: 60_000, prior: { conditions } })).recheckAfter).toBe(20_000);
  });

  it('falls after it', () => {
    const conditions = since('2026-01-01T00:59:00Z');
    const { entry } = decideService(facts({ verdict, downgradeAfter: 60_000, prior: { conditions } }));
    expect(entry.state).toBe('Provisioning');
  });
});

describe('a service that cannot be verified as a whole', () => {
  const verdict = { errors: [FORBIDDEN] };

  it('stays Deployed if it was, and says so in a condition', () => {
    const { entry } = decideService(facts({ verdict }));
    expect(entry.state).toBe('Deployed');
    expect(entry.conditions).toMatchObject([
      { type: 'ServiceVerification', status: 'Unknown', reason: 'VerificationError', message: FORBIDDEN.text },
    ]);
  });

  it.each<[string, Given]>([
    ['was Provisioning', { prior: { state: 'Provisioning' } }],
    ['was never stamped', { prior: { lastDeployedHash: undefined } }],
    ['has a new fingerprint', { evidence: { fingerprint: 'two' } }],
    ['has a new version', UPGRADE],
    ['has new values that Sveltos has not begun with', { evidence: { change: 'NotBegun' } }],
  ])('does not become Deployed and is not stamped if it %s', (_, given) => {
    const decision = decideService(facts({ verdict, ...given }));
    expect(decision.entry.state).toBe('Provisioning');
    expect(decision.confirm).toBeUndefined();
  });

  it('falls if something else is unhealthy for certain', () => {
    const { entry } = decideService(facts({ verdict: { ...verdict, unhealthy: [POD] } }));
    expect(entry.state).toBe('Provisioning');
    expect(entry.conditions.map(({ type }) => type)).toEqual(['ServiceHealthPod', 'ServiceVerification']);
  });
});

describe('an upgrade', () => {
  it('is Provisioning from the first moment, before Sveltos has begun', () => {
    const { entry } = decideService(facts({ ...UPGRADE, evidence: { change: 'NotBegun' } }));
    expect(entry).toMatchObject({ state: 'Provisioning', template: 'web-2', ...STAMPED_ONE });
  });

  it('is Provisioning while the old chart is listed, although the old fingerprint matches', () => {
    for (const state of ['Deployed', 'Provisioning'] as const) {
      const { entry } = decideService(facts({ ...UPGRADE, state, evidence: { isAskedFor: false } }));
      expect(entry).toMatchObject({ state: 'Provisioning', ...STAMPED_ONE });
    }
  });

  it('is not stamped with the old chart and new values', () => {
    const evidence = { fingerprint: 'mixed', isAskedFor: false };
    expect(decideService(facts({ ...UPGRADE, evidence })).confirm).toBeUndefined();
  });

  it('is stamped once Sveltos is through, all is healthy and a second look confirms it', () => {
    const given = { ...UPGRADE, evidence: { fingerprint: 'two' } };
    expect(decideService(facts(given))).toMatchObject({
      entry: { state: 'Provisioning', ...STAMPED_ONE },
      confirm: 'two',
      recheckAfter: 10_000,
    });
    const { entry, confirm, recheckAfter } = confirmed(given);
    expect(entry).toMatchObject({ state: 'Deployed', version: '2.0.0', lastDeployedHash: 'two' });
    expect([confirm, recheckAfter]).toEqual([undefined, undefined]);
  });

  it('is not stamped if the second look gives another fingerprint', () => {
    const given = { ...UPGRADE, evidence: { fingerprint: 'three' }, confirms: 'two' };
    expect(decideService(facts(given))).toMatchObject({ entry: STAMPED_ONE, confirm: 'three' });
  });

  it('gets its version although the fingerprint stays, if the chart asked for is there', () => {
    expect(confirmed(UPGRADE).entry).toMatchObject({ state: 'Deployed', version: '2.0.0', lastDeployedHash: 'one' });
  });

  it('is Provisioning while a rollout is unfinished, even if the old pods satisfy every rule', () => {
    const rollout = { ...POD, kind: 'Deployment', reason: 'rollout in progress', rule: 'convoy#rollout' };
    const { entry, confirm } = decideService(
      facts({ ...UPGRADE, evidence: { fingerprint: 'two' }, verdict: { unfinished: [rollout] } }),
    );
    expect([entry.state, confirm]).toEqual(['Provisioning', undefined]);
    expect(entry.conditions[0]?.message).toContain('rollout in progress');
  });

  it('that changes values alone is Provisioning until Sveltos is through', () => {
    const begun = facts({ state: 'Provisioning', prior: { state: 'Provisioning' }, evidence: { change: 'UnderWay' } });
    expect(decideService(begun).entry.state).toBe('Provisioning');
  });

  it('that Sveltos gives up before Helm works is not there, unless a new fingerprint proves it', () => {
    const stopped = { prior: { state: 'Provisioning' }, evidence: { change: 'UnderWay' } } as const;
    expect(decideService(facts(stopped)).entry.state).toBe('Provisioning');
    const deployed = { ...stopped, evidence: { change: 'UnderWay', fingerprint: 'two' } } as const;
    expect(confirmed(deployed).entry).toMatchObject({ state: 'Deployed', lastDeployedHash: 'two' });
  });

  it('that is taken back is Deployed only once the old version is rolled out again', () => {
    const rollout = { ...POD, kind: 'Deployment', reason: 'rollout in progress', rule: 'convoy#rollout' };
    const back = facts({ prior: { state: 'Provisioning' }, verdict: { unfinished: [rollout] } });
    expect(decideService(back).entry.state).toBe('Provisioning');
  });
});

describe('what Sveltos alone knows', () => {
  it.each<ServiceState>(['Failed', 'Pending', 'Deleting', 'Deleted'])('%s is taken over', (state) => {
    const conditions = readConditions([{ type: 'ServiceHealthPod', status: 'False' }]);
    const given = facts({ verdict: { unhealthy: [POD] }, prior: { conditions } });
    const { entry } = decideService({ ...given, reported: { state, failureMessage: 'why' } });
    expect(entry).toMatchObject({ state, failureMessage: 'why', conditions, ...STAMPED_ONE });
  });

  it('Kustomize and Resource services have its state, the version asked for, and no fingerprint', () => {
    const prior = { lastDeployedHash: undefined };
    const { entry, confirm } = decideService(facts({ ...UPGRADE, type: 'Kustomize', prior }));
    expect(entry).toMatchObject({ type: 'Kustomize', state: 'Deployed', version: '2.0.0' });
    expect([entry.lastDeployedHash, confirm]).toEqual([undefined, undefined]);
  });
});

describe('whatever is the case', () => {
  const hash = fc.constantFrom('', 'one', 'two');
  const version = fc.constantFrom(undefined, '1.0.0', '2.0.0');
  const states = fc.constantFrom<ServiceState>('Deployed', 'Provisioning', 'Failed', 'Pending', 'Deleting', 'Deleted');
  const some = <T>(value: T): fc.Arbitrary<readonly T[]> => fc.constantFrom([], [value]);
  const anything = fc
    .record({
      state: states,
      prior: fc.record({ state: states, version, lastDeployedHash: hash }),
      version,
      verdict: fc.record({ unhealthy: some(POD), unfinished: some(POD), errors: some(FORBIDDEN) }),
      evidence: fc.record({
        fingerprint: hash,
        chartDropped: fc.boolean(),
        change: fc.constantFrom('None', 'NotBegun', 'UnderWay'),
        isAskedFor: fc.constantFrom(true, false, undefined),
      }),
      confirms: hash,
    })
    .map(({ version: asked, evidence, ...given }) => {
      // A chart that isn't listed has no fingerprint.
      const chartDropped = evidence.chartDropped && evidence.fingerprint === '';
      const service = { namespace: 'shop', name: 'web', template: 'web-1', version: asked };
      return facts({ ...given, service, evidence: { ...evidence, chartDropped } });
    });

  it('a Helm service that is Deployed has a fingerprint', () => {
    fc.assert(
      fc.property(anything, (given) => {
        const { entry } = decideService(given);
        return entry.state !== 'Deployed' || (entry.lastDeployedHash ?? '') !== '';
      }),
    );
  });

  it('fingerprint and version change only in a round that confirms them, and never with errors', () => {
    fc.assert(
      fc.property(anything, (given) => {
        const { entry } = decideService(given);
        const { prior, verdict, confirms, evidence } = given;
        const moved = entry.lastDeployedHash !== prior?.lastDeployedHash || entry.version !== prior?.version;
        return (
          !moved || (entry.state === 'Deployed' && verdict.errors.length === 0 && confirms === evidence.fingerprint)
        );
      }),
    );
  });

  it('a service that leaves Deployed during a rollout is written once', () => {
    const given = facts({
      state: 'Deployed',
      service: { namespace: 'shop', name: 'web', template: 'web-1', version: '1.0.0' },
      prior: { state: 'Deployed', version: '1.0.0', lastDeployedHash: 'one' },
      verdict: { unhealthy: [], unfinished: [POD], errors: [] },
      evidence: { fingerprint: 'one', chartDropped: false, change: 'NotBegun', isAskedFor: true },
    });
    const { entry } = decideService(given);
    expect(entry).toMatchObject({ state: 'Provisioning', conditions: [{ reason: 'PodUnhealthy' }] });
    expect(decideService({ ...given, prior: entry }).entry).toEqual(entry);
  });

  it('a hundred rounds in which nothing changes write nothing after the first', () => {
    fc.assert(
      fc.property(anything, (given) => {
        const { entry } = decideService(given);
        for (let round = 1; round <= 100; round += 1) {
          const next = decideService({ ...given, prior: entry, now: NOW + round * 60_000 });
          expect(next.entry).toEqual(entry);
        }
      }),
      { numRuns: 50 },
    );
  });
});
