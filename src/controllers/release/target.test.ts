import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { KubeConfigError } from '../../clusters/cluster-access.ts';
import { RELEASES } from '../../core/api/index.ts';
import { TransportError } from '../../ports/errors.ts';
import { configMap, job, ReleaseHarness } from './release-harness.fixture.ts';

const MINUTE = 60_000;
const READY = ['Ready=True Succeeded'];
const REFUSED = ['Ready=False TargetChanged', 'Stalled=True TargetChanged'];

let home: ReleaseHarness;
let east: ReleaseHarness;
let west: ReleaseHarness;
/** The cluster of each kubeconfig Secret. */
let secrets: Record<string, ReleaseHarness>;

/** Returns a cluster whose uids differ from those of clusters with another index. */
function newCluster(index: number): ReleaseHarness {
  const cluster = new ReleaseHarness();
  for (const name of [...['x', 'y'].slice(0, index), 'kube-system']) {
    cluster.create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
  }
  return cluster;
}

beforeEach(() => {
  [home, east, west] = [newCluster(0), newCluster(1), newCluster(2)];
  secrets = { east, west, 'east-2': east, self: home };
  home.target = async (ref) => {
    const name = ref?.kubeConfig?.name;
    const cluster = (name === undefined ? home : secrets[name])?.cluster;
    if (cluster === undefined) throw new KubeConfigError('KubeConfigMissing', `Secret shop/${name} not found`);
    return { key: name ?? 'home', isHome: name === undefined, reader: cluster, cluster, actsAs: '' };
  };
});
afterEach(() => {
  expect(home.violations).toEqual([]);
});

/** Points the Release at a Secret's cluster, or at the home cluster for '', and reconciles it. */
async function releaseTo(name: string, objects = [configMap('a')]): Promise<void> {
  home.release(objects, name === '' ? {} : { target: { kubeConfig: { secretRef: { name } } } });
  await home.run();
}

function switchOff({ cluster }: ReleaseHarness): void {
  cluster.read = () => {
    throw new TransportError('unreachable', 'the cluster does not answer');
  };
}

async function runAfter(ms: number): Promise<void> {
  await home.clock.advance(ms);
  home.restart();
  await home.run();
}

describe('changing spec.target.kubeConfig', () => {
  it.each([
    ['east', 'west'],
    ['', 'west'],
    ['east', ''],
  ])('from %j to %j is refused until it is reverted', async (from, to) => {
    await releaseTo(from);
    await releaseTo(to, [configMap('b')]);
    await runAfter(MINUTE);
    expect(home.conditions).toEqual(REFUSED);
    expect(home.readyMessage).toContain('create a second Release, or delete and recreate this one');
    expect([home, east, west].flatMap(({ transcript }) => transcript)).toEqual(['apply configmaps a']);
    await releaseTo(from);
    expect(home.conditions).toEqual(READY);
  });

  it.each([
    ['east', 'east-2'],
    ['', 'self'],
    ['self', ''],
  ])('from %j to %j, the same cluster, is accepted', async (from, to) => {
    await releaseTo(from);
    delete secrets[from];
    await releaseTo(to);
    expect(home.conditions).toEqual(READY);
    expect(home.status.target?.secretRef?.name ?? '').toBe(to);
    expect(home.status.lastAttempted?.attempt).toBe(1);
  });

  it('is accepted as long as nothing was applied', async () => {
    east.forbid('configmaps');
    await releaseTo('east');
    await releaseTo('west');
    await runAfter(MINUTE);
    expect([home.conditions, west.transcript]).toEqual([READY, ['apply configmaps a']]);
  });

  it('recognizes the cluster by the applied objects if kube-system is forbidden', async () => {
    east.forbid('namespaces');
    west.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a', namespace: 'shop' } });
    await releaseTo('east');
    await releaseTo('west');
    expect(home.conditions).toEqual(REFUSED);
    await releaseTo('east-2');
    expect(home.conditions).toEqual(READY);
  });

  it.each([true, false])('is refused if the status had no target (reconciled since: %s)', async (reconciled) => {
    await releaseTo('east');
    const path = { type: RELEASES, namespace: 'shop', name: 'web' };
    await home.cluster.patch(path, 'merge', { status: { target: null } }, { subresource: 'status' });
    expect(home.status.target).toBeUndefined();
    if (reconciled) await runAfter(0);
    await releaseTo('west');
    expect(home.conditions).toEqual(REFUSED);
    home.deleteRelease();
    await home.run();
    expect([home.stored, west.writes]).toEqual([undefined, []]);
    expect(home.events.at(-1)).toContain(reconciled ? 'Pruned' : 'ObjectsLeft');
  });

  it('is refused after the status was emptied', async () => {
    await releaseTo('east');
    const path = { type: RELEASES, namespace: 'shop', name: 'web' };
    await home.cluster.patch(path, 'merge', { status: null }, { subresource: 'status' });
    // The patch itself breaks an invariant.
    expect(home.violations.splice(0)).toEqual(['21: status.observedGeneration']);
    await releaseTo('west');
    await runAfter(MINUTE);
    expect([home.conditions, west.writes]).toEqual([REFUSED, []]);
    await releaseTo('east');
    expect(home.conditions).toEqual(READY);
  });

  it('makes a deletion wait for the new Secret if the recorded one is gone', async () => {
    east.forbid('namespaces');
    await releaseTo('east');
    home.release([configMap('a')], { target: { kubeConfig: { secretRef: { name: 'east-2' } } } });
    delete secrets['east'];
    home.deleteRelease();
    switchOff(east);
    await home.run();
    expect(home.readyMessage).toContain('the cluster does not answer; retrying until');
    east.cluster.read = () => {};
    await runAfter(MINUTE);
    expect([home.stored, east.find('v1', 'ConfigMap', 'a')]).toEqual([undefined, undefined]);
  });

  it('reports a new cluster that is unreachable', async () => {
    await releaseTo('east');
    switchOff(west);
    await expect(releaseTo('west')).rejects.toThrow('does not answer');
    expect(home.readyMessage).toBe('the cluster does not answer');
  });

  it('leaves a deletion and its hooks on the original cluster', async () => {
    await releaseTo('east', [configMap('a'), job('before', { hook: 'preDelete' })]);
    await releaseTo('west');
    home.deleteRelease();
    await home.settle();
    expect([home.stored, west.writes]).toEqual([undefined, []]);
    expect(east.transcript.slice(1)).toEqual(['create jobs before', 'delete configmaps a', 'delete jobs before']);
  });
});

it('a Secret that now leads to another cluster is used neither to apply nor to delete', async () => {
  await releaseTo('east', [configMap('a'), job('before', { hook: 'preDelete' })]);
  secrets['east'] = west;
  await releaseTo('east', [configMap('b')]);
  expect(home.conditions).toEqual(REFUSED);
  home.deleteRelease();
  await home.run();
  expect([home.stored, west.writes]).toEqual([undefined, []]);
  expect(home.events.at(-1)).toMatch(/^Warning ObjectsLeft: .*: ConfigMap shop\/a$/);
});

it('a Secret that now leads to another cluster is refused even if it cannot read kube-system', async () => {
  await releaseTo('east');
  secrets['east'] = west;
  west.forbid('namespaces');
  await releaseTo('east', [configMap('b')]);
  expect([home.conditions, west.writes]).toEqual([REFUSED, []]);
});

it('an unhealthy verdict from another cluster stalls the Release', async () => {
  await releaseTo('east');
  secrets['east'] = west;
  home.observe('Degraded');
  await home.run();
  expect(home.conditions).toEqual(REFUSED);
});

it('an idle Release sends no request to its cluster', async () => {
  await releaseTo('east');
  switchOff(east);
  await runAfter(10 * MINUTE);
  expect(home.conditions).toEqual(READY);
});

describe('deleting a Release whose cluster is unreachable', () => {
  beforeEach(async () => {
    await releaseTo('east');
    switchOff(east);
    home.deleteRelease();
  });

  it.each([
    ['false', 60 * MINUTE],
    ['true', 30_000],
  ])('with orphan: %j ends after %i ms and lists the objects', async (orphan, ms) => {
    home.annotate({ 'convoy.kumodo.io/orphan': orphan });
    await home.run();
    await runAfter(ms - 5000);
    expect(home.readyMessage).toContain('the cluster does not answer; retrying until');
    await runAfter(5000);
    expect(home.stored).toBeUndefined();
    expect(home.events.at(-1)).toMatch(/^Warning ObjectsLeft: .*unreachable.*: ConfigMap shop\/a$/);
  });

  it('starts to wait anew after the cluster has responded', async () => {
    await home.run();
    const allow = east.forbid('configmaps');
    await runAfter(59 * MINUTE);
    switchOff(east);
    await runAfter(2 * MINUTE);
    allow();
    east.cluster.read = () => {};
    await runAfter(90 * MINUTE);
    expect([home.stored, east.find('v1', 'ConfigMap', 'a')]).toEqual([undefined, undefined]);
  });
});
