import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { RELEASES } from '../../core/api/index.ts';
import { configMap, job, ReleaseHarness } from './release-harness.fixture.ts';

let harness: ReleaseHarness;
beforeEach(() => {
  harness = new ReleaseHarness();
});
afterEach(() => {
  expect(harness.violations).toEqual([]);
});

const HEALTH = { healthAssessment: { globalRuleSetSelector: {} } };
const rows = () => harness.status.hooks?.map(({ phase, name, state }) => `${phase} ${name} ${state}`);

describe('a preSync hook', () => {
  it('blocks the first wave until it succeeds; hooks run by wave, then name', async () => {
    harness.release(
      [
        job('b', { hook: 'preSync' }),
        job('a', { hook: 'preSync' }),
        job('first', { hook: 'preSync', 'sync-wave': '-1' }),
        configMap('x'),
      ],
      HEALTH,
    );
    await harness.run();
    expect(harness.transcript).toEqual(['create jobs first']);
    expect(rows()).toEqual(['preSync Job shop/first Running']);
    expect(harness.entry('first')).toMatchObject({
      hook: 'preSync',
      uid: harness.find('batch/v1', 'Job', 'first')?.metadata.uid,
    });
    await harness.settle();
    expect(harness.transcript).toEqual(['create jobs first', 'create jobs a', 'create jobs b', 'apply configmaps x']);
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
    expect(harness.status.lastAttempted?.total).toBe(1);
  });

  it('fails the attempt with its message, and the syncFail hook runs', async () => {
    harness.release([job('migrate', { hook: 'preSync' }), job('clean', { hook: 'syncFail' }), configMap('x')], HEALTH);
    await harness.run();
    harness.observe('Healthy', { migrate: { state: 'Degraded', message: 'exit code 1' } });
    await harness.run();
    expect(harness.transcript).toEqual(['create jobs migrate', 'create jobs clean']);
    expect(harness.conditions).toEqual(['Ready=False HookFailed']);
    expect(harness.readyMessage).toBe('preSync hook Job shop/migrate failed: exit code 1');
    harness.observe('Healthy', { migrate: { state: 'Degraded' } });
    await harness.run();
    expect(rows()).toEqual(['preSync Job shop/migrate Failed', 'syncFail Job shop/clean Succeeded']);
    expect(harness.status.lastAttempted).toMatchObject({ phase: 'Done', outcome: 'HookFailed' });
  });

  it('is recreated for each attempt, and its old result is ignored', async () => {
    harness.release([job('migrate', { hook: 'preSync' }), configMap('x')], HEALTH);
    await harness.settle();
    const [uid, run] = [harness.entry('migrate')?.uid, runOf('migrate')];
    harness.release([job('migrate', { hook: 'preSync' }), configMap('x', { y: '1' })], HEALTH);
    harness.transcript = [];
    await harness.run();
    expect(harness.transcript).toEqual(['delete jobs migrate', 'create jobs migrate']);
    expect(harness.entry('migrate')?.uid).not.toBe(uid);
    expect(runOf('migrate')).not.toBe(run);
    // The entry is still Healthy from the previous object.
    expect(harness.entry('migrate')?.state).toBe('Healthy');
    await harness.run();
    expect(rows()).toEqual(['preSync Job shop/migrate Running']);
  });

  function runOf(name: string): string | undefined {
    return harness.find('batch/v1', 'Job', name)?.metadata.annotations?.['convoy.kumodo.io/hook-run'];
  }

  it('waits until the object of the previous run is gone', async () => {
    harness.release([job('migrate', { hook: 'preSync' }), configMap('x')], HEALTH);
    await harness.settle();
    harness.change('batch/v1', 'Job', 'shop', 'migrate', (draft) => {
      draft.metadata.finalizers = ['example.com/wait'];
    });
    harness.release([job('migrate', { hook: 'preSync' }), configMap('x', { y: '1' })], HEALTH);
    harness.transcript = [];
    const result = await harness.reconcile();
    expect(result).toMatchObject({ kind: 'after', ms: 1000 });
    expect(harness.transcript).toEqual(['delete jobs migrate']);
    harness.change('batch/v1', 'Job', 'shop', 'migrate', (draft) => {
      draft.metadata.finalizers = [];
    });
    await harness.run();
    expect(harness.transcript).toEqual(['delete jobs migrate', 'create jobs migrate']);
  });

  it('with generateName gets a deterministic name that survives a restart', async () => {
    const { metadata: _, ...rest } = job('x', { hook: 'preSync' });
    const hook = {
      ...rest,
      metadata: { generateName: 'migrate-', annotations: { 'convoy.kumodo.io/hook': 'preSync' } },
    };
    harness.release([hook, configMap('x')], HEALTH);
    await harness.run();
    const name = harness.entries.find((entry) => entry.hook === 'preSync')?.name ?? '';
    expect(name).toMatch(/^migrate-[0-9a-f]{12}-1$/);
    await harness.settle();
    expect(harness.transcript).toEqual([`create jobs ${name}`, 'apply configmaps x']);
  });

  it('with generateName keeps only the object of the last failed attempt', async () => {
    const hook = {
      ...job('x'),
      metadata: { generateName: 'migrate-', annotations: { 'convoy.kumodo.io/hook': 'preSync' } },
    };
    harness.release([hook, job('migrate-other', { hook: 'preSync' }), configMap('x')], HEALTH);
    for (let attempt = 1; attempt <= 4; attempt += 1) {
      await harness.run();
      const { name = '' } = harness.entries.find((entry) => entry.name.endsWith(`-${attempt}`)) ?? {};
      harness.observe('Healthy', { [name]: { state: 'Degraded' } });
      await harness.run();
      expect(harness.status.lastAttempted).toMatchObject({ attempt, outcome: 'HookFailed' });
      await harness.clock.advance(600_000);
    }
    const jobs = [...harness.api.store.all('batch/jobs', 'shop')].map(({ metadata }) => metadata.name);
    expect(jobs).toEqual([expect.stringMatching(/^migrate-[0-9a-f]{12}-4$/)]);
    expect(harness.entries.map(({ name }) => name).sort()).toEqual([jobs[0], 'migrate-other', 'x'].sort());
  });

  it('does not run twice if its object is gone after a restart', async () => {
    harness.release([job('migrate', { hook: 'preSync' }), configMap('x')], HEALTH);
    const killed = new Error('killed');
    harness.cluster.around = ((record) => (effect, moment) => {
      // The inventory has its uid, but the status has no row yet.
      const isRow = moment === 'before' && effect.resource === 'releases' && effect.subresource === 'status';
      if (isRow && harness.entry('migrate')?.uid !== undefined) throw killed;
      record(effect, moment);
    })(harness.cluster.around);
    await expect(harness.run()).rejects.toBe(killed);
    expect(rows()).toBeUndefined();
    harness.cluster.around = () => {};
    harness.remove('batch/v1', 'Job', 'migrate');
    harness.restart();
    await harness.run();
    expect(harness.find('batch/v1', 'Job', 'migrate')).toBeUndefined();
    expect(rows()).toEqual(['preSync Job shop/migrate Running']);
    // The health observer determines the result.
    await harness.settle();
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
  });

  it('does not touch an unrelated object of the same name', async () => {
    harness.create({ ...job('migrate'), metadata: { name: 'migrate', namespace: 'shop' } });
    harness.release([job('migrate', { hook: 'preSync' }), configMap('x')], HEALTH);
    await harness.run();
    expect(harness.transcript).toEqual([]);
    expect(harness.conditions).toEqual(['Ready=False HookFailed']);
    expect(harness.readyMessage).toContain('was not created by convoy');
  });

  it('fails the attempt if it does not finish within the timeout', async () => {
    harness.release([job('migrate', { hook: 'preSync' }), configMap('x')], HEALTH);
    await harness.run();
    await harness.clock.advance(600_000);
    await harness.run();
    expect(harness.conditions).toEqual(['Ready=False HookFailed']);
    expect(harness.readyMessage).toBe('Job shop/migrate did not finish within 10m');
  });

  it('is deleted by its delete policy, or when it is removed from the render', async () => {
    const hook = job('migrate', { hook: 'preSync', 'hook-delete-policy': 'Succeeded' });
    harness.release([hook, job('kept', { hook: 'preSync' }), configMap('x')], HEALTH);
    await harness.settle();
    expect(harness.find('batch/v1', 'Job', 'migrate')).toBeUndefined();
    expect(harness.find('batch/v1', 'Job', 'kept')).toBeDefined();
    harness.release([configMap('x')], HEALTH);
    await harness.settle();
    expect(harness.find('batch/v1', 'Job', 'kept')).toBeUndefined();
    expect(harness.entries.map(({ name }) => name)).toEqual(['x']);
  });

  it('with two phases runs twice', async () => {
    harness.release([job('both', { hook: 'preSync,postSync' }), configMap('x')]);
    await harness.settle();
    expect(harness.transcript).toEqual([
      'create jobs both',
      'apply configmaps x',
      'delete jobs both',
      'create jobs both',
    ]);
    expect(rows()).toEqual(['preSync Job shop/both Succeeded', 'postSync Job shop/both Succeeded']);
  });
});

describe('a postSync hook', () => {
  it('runs after the last wave is applied or, with Healthy, healthy; pruning waits for both', async () => {
    const hooks = [job('soon', { hook: 'postSync' }), job('late', { hook: 'postSync', 'hook-run-after': 'Healthy' })];
    harness.release([configMap('x'), configMap('old'), ...hooks], HEALTH);
    await harness.settle();
    harness.release([configMap('x', { y: '1' }), ...hooks], HEALTH);
    harness.transcript = [];
    await harness.run();
    expect(harness.transcript).toEqual(['apply configmaps x', 'delete jobs soon', 'create jobs soon']);
    harness.observe('Progressing', { soon: { state: 'Healthy' } });
    await harness.run();
    expect(harness.transcript).toHaveLength(3);
    expect(harness.conditions[0]).toBe('Ready=Unknown Progressing');
    harness.observe();
    await harness.run();
    expect(harness.transcript.slice(3)).toEqual(['delete jobs late', 'create jobs late']);
    expect(harness.find('v1', 'ConfigMap', 'old')).toBeDefined();
    await harness.settle();
    expect(harness.transcript.slice(5)).toEqual(['delete configmaps old']);
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
  });

  it('runs immediately when health assessment is not configured', async () => {
    harness.release([configMap('x'), job('late', { hook: 'postSync', 'hook-run-after': 'Healthy' })]);
    await harness.run();
    expect(harness.transcript).toEqual(['apply configmaps x', 'create jobs late']);
  });

  it('finishes even if health is lost after it has started', async () => {
    harness.release([configMap('x'), job('late', { hook: 'postSync', 'hook-run-after': 'Healthy' })], HEALTH);
    await harness.run();
    harness.observe();
    await harness.run();
    harness.observe('Progressing', { late: { state: 'Progressing' } });
    await harness.clock.advance(2_000);
    await harness.run();
    expect(harness.states.at(-1)).toBe('Waiting');
    expect(harness.readyMessage).toMatch(/^waiting for .+ to become healthy$/);
    harness.observe();
    await harness.run();
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
  });

  it('finishes while an object is waiting to be pruned', async () => {
    const hook = job('late', { hook: 'postSync', 'hook-run-after': 'Healthy' });
    harness.release([configMap('x'), configMap('old'), hook], HEALTH);
    await harness.settle();
    harness.release([configMap('x'), hook], HEALTH);
    await harness.run();
    harness.observe('Healthy', { old: { state: 'Degraded', reason: 'Failed' } });
    await harness.settle();
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
    expect(harness.find('v1', 'ConfigMap', 'old')).toBeUndefined();
  });

  it('succeeds if its TTL deletes it after it was assessed as complete', async () => {
    harness.release([configMap('x'), job('late', { hook: 'postSync' })]);
    await harness.run();
    harness.observe();
    harness.remove('batch/v1', 'Job', 'late');
    await harness.run();
    expect(rows()).toEqual(['postSync Job shop/late Succeeded']);
    harness.transcript = [];
    harness.restart();
    await harness.run();
    expect(harness.transcript).toEqual([]);
  });
});

describe('the Events of hooks', () => {
  it('name each hook, and report a failure once', async () => {
    harness.release([job('a', { hook: 'preSync' }), job('b', { hook: 'preSync' }), configMap('x')], HEALTH);
    await failAt('b');
    expect([...harness.series.values()].filter((event) => event.includes(' Hook'))).toEqual([
      'Normal HookStarted: preSync hook Job shop/a',
      'Normal HookSucceeded: preSync hook Job shop/a succeeded',
      'Normal HookStarted: preSync hook Job shop/b',
      'Warning HookFailed: preSync hook Job shop/b failed',
    ]);
  });
});

describe('Helm hooks', () => {
  it('install hooks do not run again after the status is lost, even in a retry', async () => {
    const hooks = ['pre-install', 'post-install'].map((name) => configMap(name, {}, { 'helm.sh/hook': name }));
    for (const version of ['1', '2']) {
      harness.release([...hooks, configMap('x', { version }), configMap('y', {}, { 'sync-wave': '1' })], HEALTH);
      await harness.settle();
    }
    const { namespace = '', name = '' } = harness.stored?.metadata ?? {};
    await harness.cluster.patch(
      { type: RELEASES, namespace, name },
      'merge',
      { status: null },
      { subresource: 'status' },
    );
    expect(harness.status.lastApplied).toBeUndefined();
    // The harness takes this write for the controller's.
    expect(harness.violations.splice(0)).toHaveLength(1);
    harness.restart();
    harness.transcript = [];
    harness.observe('Healthy', { x: { state: 'Degraded', reason: 'Failed' } });
    await failAt('x');
    harness.observe();
    await awaitRetry();
    await harness.settle();
    expect(harness.status.lastAttempted).toMatchObject({ attempt: 2, outcome: 'Succeeded' });
    expect(harness.transcript.filter((line) => line.includes('install'))).toEqual([]);
  });

  it('install hooks run until an attempt has succeeded, upgrade hooks from then on', async () => {
    const helm = (name: string, hook: string) => job(name, { 'helm.sh/hook': hook });
    const hooks = [helm('install', 'pre-install'), helm('upgrade', 'pre-upgrade')];
    harness.release([...hooks, configMap('x')]);
    await harness.settle();
    expect(harness.transcript).toEqual(['create jobs install', 'apply configmaps x']);
    harness.release([...hooks, configMap('x', { y: '1' })]);
    harness.transcript = [];
    await harness.settle();
    expect(harness.transcript).toEqual(['create jobs upgrade', 'apply configmaps x', 'delete jobs install']);
  });
});

/** Reconciles until the attempt has ended. The named object fails, and all others are healthy. */
async function failAt(name: string): Promise<void> {
  do {
    await harness.run();
    harness.observe('Healthy', { [name]: { state: 'Degraded', reason: 'Failed' } });
  } while (harness.status.lastAttempted?.phase !== 'Done');
}

/** Restarts the controller and lets the back-off expire. */
async function awaitRetry(): Promise<void> {
  harness.restart();
  await harness.clock.advance(600_000);
}

describe('the delete policy Succeeded', () => {
  it('applies once all hooks of the phase have succeeded, also after a retry', async () => {
    const annotations = { hook: 'preSync', 'hook-delete-policy': 'Succeeded' };
    harness.release([configMap('input', {}, annotations), job('migrate', annotations), configMap('x')], HEALTH);
    await failAt('migrate');
    expect(harness.transcript).toEqual(['create configmaps input', 'create jobs migrate']);
    await awaitRetry();
    await harness.settle();
    expect(harness.transcript.slice(2)).toEqual([
      'delete jobs migrate',
      'create jobs migrate',
      'delete jobs migrate',
      'delete configmaps input',
      'apply configmaps x',
    ]);
  });
});

describe('a hook that has succeeded', () => {
  const migrate = job('migrate', { hook: 'preSync' });
  const generated = {
    ...migrate,
    metadata: { generateName: 'migrate-', annotations: { 'convoy.kumodo.io/hook': 'preSync' } },
  };
  const verbs = () =>
    harness.transcript.filter((line) => line.includes('jobs migrate')).map((line) => line.split(' ')[0]);

  it.each([
    ['name', migrate],
    ['generateName', generated],
  ])('with a %s is skipped by automatic retries', async (_, hook) => {
    harness.release([hook, configMap('x')], HEALTH);
    for (let failures = 0; failures < 2; failures += 1) {
      await failAt('x');
      await awaitRetry();
    }
    harness.observe();
    await harness.settle();
    expect(harness.status.lastAttempted).toMatchObject({ attempt: 3, outcome: 'Succeeded' });
    expect(verbs()).toEqual(['create']);
  });

  it('after its attempt timed out is skipped too', async () => {
    harness.release([migrate, configMap('x')], HEALTH);
    await harness.run();
    await harness.clock.advance(600_000);
    await harness.run();
    harness.observe();
    await awaitRetry();
    await harness.settle();
    expect(harness.status.lastAttempted).toMatchObject({ attempt: 2, outcome: 'Succeeded' });
    expect(verbs()).toEqual(['create']);
  });

  it('runs again after a syncFail hook', async () => {
    harness.release([migrate, job('undo', { hook: 'syncFail' }), configMap('x')], HEALTH);
    await failAt('x');
    await awaitRetry();
    await harness.run();
    expect(verbs()).toEqual(['create', 'delete', 'create']);
  });

  it('runs again in a manual sync', async () => {
    harness.release([migrate, configMap('x')], HEALTH);
    await failAt('x');
    harness.request('Manual');
    await harness.run();
    expect(verbs()).toEqual(['create', 'delete', 'create']);
  });
});

describe('a hook that is stuck', () => {
  it('has its cause in Ready, while it runs and after the timeout', async () => {
    harness.release([job('migrate', { hook: 'preSync' }), configMap('x')], HEALTH);
    await harness.run();
    harness.observe('Progressing', { migrate: { message: 'ImagePullBackOff' } });
    await harness.run();
    expect(harness.readyMessage).toBe('waiting for the preSync hook Job migrate: ImagePullBackOff');
    await harness.clock.advance(600_000);
    await harness.run();
    expect(harness.readyMessage).toBe('Job shop/migrate did not finish within 10m: ImagePullBackOff');
  });
});
