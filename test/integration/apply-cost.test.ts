import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { asMap, field } from '../../src/core/object/fields.ts';
import type { KubernetesObject } from '../../src/core/object/kubernetes-object.ts';
import { HOUR } from '../../src/core/object/time-units.ts';
import { SYNC_REQUESTED } from '../../src/core/release/index.ts';
import { TransportError } from '../../src/ports/errors.ts';
import { deployment, RunningReleases } from './release-environment.ts';

let running: RunningReleases;

beforeEach(async () => {
  running = new RunningReleases();
  await running.start();
});

afterEach(async () => {
  await running.stop();
  expect(running.violations).toEqual([]);
});

const SERVICE = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'front' }, spec: { ports: [{ port: 80 }] } };
const WARN = { syncPolicy: { drift: { mode: 'Warn' } } };

function settings(name: string, version: string): KubernetesObject {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { version } };
}

/** Returns a render in which only the ConfigMap `a` depends on the version. */
function shop(version: string): KubernetesObject[] {
  return [settings('a', version), settings('b', '1'), SERVICE, deployment('web', 'web:1')];
}

/** Returns `verb name` of the requests for the objects of `shop`. A dry run counts as an apply. */
function objectRequests(): string[] {
  return running.cluster.calls
    .filter(({ name }) => ['a', 'b', 'front', 'web'].includes(name))
    .map(({ verb, name }) => `${verb} ${name}`);
}

/** Makes a change, and waits for the attempt that it causes and for all that follows it. */
async function attempt(change: () => void): Promise<void> {
  const endedAt = (): unknown => field(running.status()['lastAttempted'], 'endedAt');
  const before = endedAt();
  running.cluster.calls.length = 0;
  change();
  await running.until('the end of the attempt', () => ![before, undefined].includes(endedAt()));
  await running.pass(10_000);
}

function install(spec: KubernetesObject = {}, objects = shop('1')): Promise<void> {
  return attempt(() => running.release('shop', objects, spec));
}

function changeSpec(spec: KubernetesObject): void {
  running.change('Release', 'shop', (draft) => Object.assign(asMap(draft['spec']), spec));
}

function upgrade(objects: readonly KubernetesObject[], spec: KubernetesObject = {}): Promise<void> {
  return attempt(() => changeSpec({ source: { inline: { objects } }, ...spec }));
}

function edit(name: string): void {
  running.change('ConfigMap', name, (draft) => Object.assign(draft, { data: { version: 'by hand' } }));
}

function versionOf(name: string): unknown {
  return field(running.get('ConfigMap', name)?.['data'], 'version');
}

describe('a first install', () => {
  it('sends one request for each object, drift detection included', async () => {
    await install();
    expect(objectRequests()).toEqual(['apply a', 'apply b', 'apply front', 'apply web']);
    expect(running.conditions()).toMatchObject({
      Healthy: expect.stringMatching(/^True/),
      Drifted: expect.stringMatching(/^False/),
    });
  });

  it('that is healthy at once writes its start, its end and each verdict once, and records one Event', async () => {
    await install({}, [settings('a', '1')]);
    const writers = running.cluster.calls
      .filter(({ subresource }) => subresource === 'status')
      .map(({ manager }) => manager);
    expect(writers.toSorted()).toEqual([
      'convoy-controller',
      'convoy-controller',
      'convoy-observer',
      'convoy-observer-drift',
    ]);
    expect(running.events).toEqual([expect.stringContaining('AttemptSucceeded')]);
  });

  it('reports its progress once it takes longer', async () => {
    running.release('shop', [deployment('web', 'web:missing')]);
    await running.until('the apply', () => running.get('Deployment', 'web') !== undefined);
    await running.pass(2_250);
    expect(running.conditions()['Ready']).toContain('waiting for wave 0');
    expect(running.conditions()['Healthy']).toContain('False Progressing');
  });

  it('leaves an object of another Release alone, even if it appears at the last moment', async () => {
    const metadata = { name: 'b', annotations: { 'convoy.kumodo.io/release-id': 'test/default/other' } };
    running.cluster.fault = ({ verb, name }) => {
      if (verb === 'apply' && name === 'b' && versionOf('b') === undefined)
        running.create({ ...settings('b', 'theirs'), metadata });
    };
    await install();
    expect(running.conditions()['Ready']).toContain('belongs to the Release test/default/other');
    expect(versionOf('b')).toBe('theirs');
  });

  it('changes no existing object if another one is invalid', async () => {
    running.create(settings('a', 'running'));
    await install({}, [settings('a', '1'), { ...deployment('web', 'web:1'), spec: { template: {} } }]);
    expect(running.conditions()['Ready']).toContain('ApplyFailed');
    expect(versionOf('a')).toBe('running');
  });
});

describe('a new render', () => {
  it('applies only what has changed, with at most 12 requests in all', async () => {
    await install();
    for (const version of ['2', '3', '4', '3']) {
      await upgrade(shop(version));
      expect(objectRequests()).toEqual(['get a', 'apply a']);
      expect(running.cluster.calls.length).toBeLessThanOrEqual(12);
      expect(versionOf('a')).toBe(version);
      expect(field(running.status()['lastHealthy'], 'renderRef')).toBe(
        field(running.status()['lastAttempted'], 'renderRef'),
      );
    }
  });

  it.each([['Warn'], ['Off']])('also restores an object that was edited, with drift mode %s', async (mode) => {
    await install({ syncPolicy: { drift: { mode } } });
    edit('b');
    await running.pass(0);
    await upgrade(shop('2'));
    expect(versionOf('b')).toBe('1');
  });

  it('restores a field that is no longer ignored', async () => {
    await install({ syncPolicy: { drift: { mode: 'Warn', ignore: [{ name: 'b', paths: ['/data/version'] }] } } });
    edit('b');
    await running.pass(10_000);
    await upgrade(shop('2'), WARN);
    expect(versionOf('b')).toBe('1');
  });

  it('restores the replicas when it drops their autoscaler', async () => {
    const spec = { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' }, maxReplicas: 5 };
    const metadata = { name: 'scaler', annotations: { 'convoy.kumodo.io/ignore-health': 'true' } };
    await install({}, [
      ...shop('1'),
      { apiVersion: 'autoscaling/v2', kind: 'HorizontalPodAutoscaler', metadata, spec },
    ]);
    running.change('Deployment', 'web', (draft) => Object.assign(asMap(draft['spec']), { replicas: 3 }));
    await running.pass(10_000);
    expect(running.get('Deployment', 'web')).toMatchObject({ spec: { replicas: 3 } });
    await upgrade(shop('1'));
    expect(running.get('Deployment', 'web')).toMatchObject({ spec: { replicas: 1 } });
  });

  it('reverts an apply of which neither the response nor the watch event has arrived', async () => {
    await install(WARN);
    running.cluster.stale = ['configmaps'];
    running.cluster.responseFault = ({ verb, name }) => {
      if (verb === 'apply' && name === 'a' && versionOf('a') === '2') throw new TransportError('timeout', 'lost');
    };
    changeSpec({ source: { inline: { objects: shop('2') } } });
    await running.until('the apply', () => versionOf('a') === '2');
    running.cluster.responseFault = () => {};
    await upgrade(shop('1'));
    expect(versionOf('a')).toBe('1');
  });

  it('does not postpone the hourly comparison of the objects that it skips', async () => {
    await install();
    running.cluster.stale = ['configmaps'];
    edit('b');
    await running.clock.advance(HOUR - 60_000);
    await upgrade(shop('2'));
    await running.pass(60_000);
    expect(versionOf('b')).toBe('1');
  });

  it('is not applied if the Release was suspended and the watch has missed that', async () => {
    running.create({ ...settings('source', ''), data: { 'a.json': JSON.stringify(settings('a', '1')) } });
    await install({ source: { configMap: { name: 'source' } }, syncPolicy: { interval: '5s' } });
    expect(versionOf('a')).toBe('1');
    running.cluster.stale = ['releases'];
    changeSpec({ suspend: true });
    running.change('ConfigMap', 'source', (draft) =>
      Object.assign(draft, { data: { 'a.json': JSON.stringify(settings('a', '2')) } }),
    );
    await running.pass(20_000);
    expect(versionOf('a')).toBe('1');
  });
});

it('a manual sync applies every object, also one whose edit the watch has missed', async () => {
  await install();
  running.cluster.stale = ['configmaps'];
  edit('b');
  await attempt(() =>
    running.change('Release', 'shop', ({ metadata }) =>
      Object.assign(metadata, { annotations: { [SYNC_REQUESTED]: 'now' } }),
    ),
  );
  expect(objectRequests()).toEqual(expect.arrayContaining(['apply a', 'apply front', 'apply web']));
  expect(versionOf('b')).toBe('1');
});

it('a correction touches only the object that has drifted', async () => {
  await install();
  running.cluster.calls.length = 0;
  edit('b');
  await running.until('the correction', () => versionOf('b') === '1');
  expect(new Set(objectRequests())).toEqual(new Set(['get b', 'apply b']));
});

it('a Release at rest sends no request at its interval', async () => {
  await install({ syncPolicy: { interval: '5s' } });
  running.cluster.calls.length = 0;
  await running.pass(30_000);
  expect(running.cluster.calls).toEqual([]);
});
