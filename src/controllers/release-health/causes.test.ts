import { afterEach, describe, expect, it } from 'vitest';
import { ApiError } from '../../ports/errors.ts';
import { HealthHarness, RENDER } from './release-health.fixture.ts';

const SECOND = 1_000;
const MINUTE = 60_000;
const DEPLOYMENTS = {
  name: 'ready',
  apiVersion: 'apps/v1',
  resources: ['deployments'],
  healthy: 'has(status.readyReplicas) && status.readyReplicas > 0',
  message: '"no replica is ready"',
};

let harness: HealthHarness;

/** Creates a Deployment with one Pod of the current revision and one of an older revision. */
function createWorkload(): void {
  const labels = { app: 'web' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'main', image: 'x' }] } };
  const spec = { selector: { matchLabels: labels }, template };
  const { uid } = harness.create({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'web' },
    spec,
  }).metadata;
  for (const [name, revision] of [
    ['web-old', '1'],
    ['web-new', '2'],
  ] as const) {
    const owner = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web', uid, controller: true };
    const set = harness.create({
      apiVersion: 'apps/v1',
      kind: 'ReplicaSet',
      metadata: {
        name,
        labels,
        ownerReferences: [owner],
        annotations: { 'deployment.kubernetes.io/revision': revision },
      },
      spec,
    });
    const above = { apiVersion: 'apps/v1', kind: 'ReplicaSet', name, uid: set.metadata.uid, controller: true };
    harness.create({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: `${name}-pod`, labels, ownerReferences: [above] },
      spec: { containers: [{ name: 'main', image: 'x' }] },
    });
  }
}

function waiting(pod: string, reason: string, message: string): void {
  const containerStatuses = [{ name: 'main', ready: false, state: { waiting: { reason, message } } }];
  harness.status(
    { apiVersion: 'v1', kind: 'Pod', metadata: { namespace: 'default', name: pod } },
    { phase: 'Pending', containerStatuses },
  );
}

async function begin(applied: 'long ago' | 'now' = 'long ago'): Promise<void> {
  harness = new HealthHarness();
  harness.ruleSet([DEPLOYMENTS]);
  createWorkload();
  waiting('web-old-pod', 'CreateContainerConfigError', 'an old error');
  const entry = { group: 'apps', kind: 'Deployment', namespace: 'default', name: 'web', version: 'v1' };
  harness.release({ globalRuleSetSelector: {}, deadline: '1m' }, [
    {
      ...entry,
      resource: 'deployments',
      renderRef: RENDER,
      ...(applied === 'now' ? { appliedAt: new Date(harness.clock.now()).toISOString() } : {}),
    },
  ]);
  await harness.start();
}

const lists = (): number =>
  harness.target.calls.filter(({ verb, resource }) => verb === 'list' && resource === 'pods').length;

afterEach(async () => {
  await harness.stop();
  expect(harness.faults).toEqual([]);
});

describe('the cause of an unhealthy workload', () => {
  it('is the worst container state of the current revision, found at the next assessment', async () => {
    await begin();
    expect(harness.entries()[0]?.message).toBe('no replica is ready');
    waiting('web-new-pod', 'ImagePullBackOff', 'registry says no');
    await harness.advance(2 * SECOND);
    expect(harness.healthy()).toBe(
      'False Progressing: 1 of 1 resources Progressing: Deployment default/web: no replica is ready: pod web-new-pod ImagePullBackOff: registry says no',
    );
    await harness.advance(MINUTE);
    expect(harness.healthy()).toMatch(/^False Degraded: .*pod web-new-pod ImagePullBackOff: registry says no$/);
  });

  function failToMount(): void {
    const { uid } = harness.targetApi.store.get('/pods', 'default', 'web-new-pod')?.metadata ?? { uid: '' };
    harness.create({
      apiVersion: 'v1',
      kind: 'Event',
      metadata: { name: 'e' },
      type: 'Warning',
      reason: 'FailedMount',
      message: 'no such volume',
      involvedObject: { apiVersion: 'v1', kind: 'Pod', namespace: 'default', name: 'web-new-pod', uid },
    });
  }

  it('is a Warning Event if no container state explains it', async () => {
    await begin();
    failToMount();
    await harness.advance(2 * SECOND);
    expect(harness.entries()[0]?.message).toBe('no replica is ready: pod web-new-pod FailedMount: no such volume');
  });

  it('comes from a watch of Events, not from lists, while searches keep coming', async () => {
    await begin();
    await harness.advance(MINUTE);
    harness.target.calls.length = 0;
    failToMount();
    await harness.advance(MINUTE);
    expect(harness.entries()[0]?.message).toContain('FailedMount: no such volume');
    expect(harness.target.calls.filter(({ verb, resource }) => verb === 'list' && resource === 'events')).toEqual([]);
  });

  it('comes from lists of Events if they cannot be watched', async () => {
    harness.target.fault = ({ verb, resource }) => {
      if (verb === 'watch' && resource === 'events') throw new ApiError('forbidden', 403, 'Forbidden');
    };
    await begin();
    await harness.advance(MINUTE);
    failToMount();
    await harness.advance(MINUTE);
    expect(harness.entries()[0]?.message).toContain('FailedMount: no such volume');
  });

  it('keeps its last value while Pods cannot be listed', async () => {
    await begin();
    waiting('web-new-pod', 'ImagePullBackOff', 'registry says no');
    await harness.advance(2 * SECOND);
    harness.target.fault = ({ verb, resource }) => {
      if (verb === 'list' && resource === 'pods') throw new Error('not now');
    };
    await harness.advance(20 * SECOND);
    expect(harness.entries()[0]?.message).toContain('registry says no');
  });

  it('is refreshed at most every 2 s, and not once the workload is healthy', async () => {
    await begin();
    const before = lists();
    for (let index = 0; index < 15; index += 1) {
      harness.status(
        { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { namespace: 'default', name: 'web' } },
        { observedGeneration: index + 1 },
      );
      await harness.advance(100);
    }
    expect(lists()).toBe(before);
    harness.status(
      { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { namespace: 'default', name: 'web' } },
      { readyReplicas: 1 },
    );
    await harness.advance(MINUTE);
    expect([lists(), harness.condition()?.status]).toEqual([before, 'True']);
  });

  it('is not searched for until 2 s after an apply', async () => {
    await begin('now');
    waiting('web-new-pod', 'ImagePullBackOff', 'registry says no');
    await harness.advance(SECOND);
    expect([lists(), harness.entries()[0]?.message]).toEqual([0, 'no replica is ready']);
    await harness.advance(2 * SECOND);
    expect(harness.entries()[0]?.message).toBe(
      'no replica is ready: pod web-new-pod ImagePullBackOff: registry says no',
    );
  });
});
