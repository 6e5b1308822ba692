import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { nodeClock } from '../../src/apps/node-clock.ts';
import {
  API_VERSION,
  crdOf,
  INVENTORIES,
  OWN_KINDS,
  RELEASES,
  SUBRESOURCES_GROUP,
  VERSION,
} from '../../src/core/api/index.ts';
import { asList, asMap, field, type JsonMap } from '../../src/core/object/fields.ts';
import type { KubernetesObject } from '../../src/core/object/kubernetes-object.ts';
import { readMetadata } from '../../src/core/object/metadata.ts';
import { CRDS } from '../../src/core/object/resource-types.ts';
import type { Cluster, ObjectPath } from '../../src/ports/cluster.ts';
import { ApiError, ignoreNotFound } from '../../src/ports/errors.ts';
import { kubeconfig } from '../../src/sandbox/kubeconfig.ts';
import { simulateKubelets } from '../../src/sandbox/real/kubelet-simulator.ts';
import { configMap } from '../../src/testing/contracts/cluster/harness.ts';
import { describeMovingIn } from '../integration/moving-in/moving-in.contract.ts';
import { runSandbox } from '../integration/running-sandbox.ts';
import { type InstalledConvoy, installConvoy } from './installed-convoy.ts';

const RBAC = 'rbac.authorization.k8s.io';
const OPERATOR = 'convoy-system';
const core = (resource: string) => ({ group: '', version: 'v1', resource });
const rbac = (resource: string) => ({ group: RBAC, version: 'v1', resource });
const POLL = { timeout: 60_000, interval: 50 };

let convoy: InstalledConvoy;
let admin: Cluster;

beforeAll(async () => {
  convoy = await installConvoy({ operator: ['--allow-local-addresses'] });
  admin = convoy.admin;
}, 45 * 60_000);
afterAll(() => convoy?.stop(), 60_000);

const releasePath = (namespace: string, name = 'web'): ObjectPath => ({ type: RELEASES, namespace, name });
const mapPath = (namespace: string, name: string): ObjectPath => ({ type: core('configmaps'), namespace, name });

const find = (path: ObjectPath) => ignoreNotFound(admin.get(path));

function releaseOf(objects: readonly JsonMap[], spec: JsonMap = {}): KubernetesObject {
  const syncPolicy = { retryInterval: '1s' };
  return {
    apiVersion: API_VERSION,
    kind: 'Release',
    metadata: { name: 'web' },
    spec: { source: { inline: { objects } }, syncPolicy, ...spec },
  };
}

/** Returns `STATUS REASON` of the condition Ready. */
async function ready(namespace: string): Promise<string> {
  const conditions = asList(field((await find(releasePath(namespace)))?.['status'], 'conditions'));
  const { status, reason } = asMap(conditions.find((one) => field(one, 'type') === 'Ready'));
  return `${String(status)} ${String(reason)}`;
}

async function untilReady(namespace: string, wanted = 'True Succeeded'): Promise<void> {
  await vi.waitFor(async () => expect(await ready(namespace)).toBe(wanted), POLL);
}

async function untilGone(path: ObjectPath): Promise<void> {
  await vi.waitFor(async () => expect(await find(path)).toBeUndefined(), POLL);
}

/** Creates an object as soon as its name is free, and returns its uid. */
async function createWhenNameIsFree(path: ObjectPath, object: KubernetesObject): Promise<string> {
  const limit = AbortSignal.timeout(POLL.timeout);
  for (;;) {
    try {
      return readMetadata(await admin.create(path, object)).uid;
    } catch (error) {
      if (!(error instanceof ApiError) || error.reason !== 'AlreadyExists' || limit.aborted) throw error;
      await sleep(1);
    }
  }
}

/** Lists the uids of Releases that own the stored renders and the inventory pages of a namespace. */
async function stateOwnerUids(namespace: string): Promise<readonly string[]> {
  const pages = await admin.list({ type: INVENTORIES, namespace });
  const label = readMetadata(await admin.get(mapPath(namespace, 'a'))).labels['convoy.kumodo.io/release'];
  const selector = { labelSelector: `convoy.kumodo.io/release=${label}` };
  const renders = await admin.list({ type: core('secrets'), namespace: OPERATOR }, selector);
  return [
    ...pages.items.map((page) => readMetadata(page).controllerUid),
    ...renders.items.map((secret) => readMetadata(secret).annotations['convoy.kumodo.io/release-uid'] ?? ''),
  ];
}

describe('with running pods', () => {
  beforeAll(() => {
    const stop = new AbortController();
    const kubelets = simulateKubelets({ cluster: admin, clock: nodeClock, nodes: 1 }, stop.signal);
    return () => {
      stop.abort();
      return kubelets;
    };
  });
  describeMovingIn(() => ({ admin, kubeconfig: kubeconfig(convoy.plane) }), 'all');
});

describe('a Release that is deleted and created again within milliseconds', () => {
  const namespace = 'again';
  const path = releasePath(namespace);
  const content = (round: number) => [configMap('a', { round: `${round}` }), configMap(`only-${round}`)];

  it('applies its new content fifty times, and leaves no state of its predecessors', async () => {
    await convoy.tenant(namespace);
    await admin.create(path, releaseOf(content(0)));
    await untilReady(namespace);
    let uid = '';
    for (let round = 1; round <= 50; round += 1) {
      // Every third round removes the finalizer, as an impatient user would.
      if (round % 3 === 0) await admin.patch(path, 'merge', { metadata: { finalizers: null } });
      await admin.delete(path);
      const killed = round % 15 === 0 || round % 20 === 0 ? convoy.restart('SIGKILL') : undefined;
      uid = await createWhenNameIsFree(path, releaseOf(content(round)));
      await killed;
      await untilReady(namespace);
      const [release, map] = [await admin.get(path), await admin.get(mapPath(namespace, 'a'))];
      expect([round, readMetadata(release).uid, map['data']]).toEqual([round, uid, { round: `${round}` }]);
    }
    // A restart garbage-collects what the Releases without a finalizer left.
    await convoy.restart();
    await vi.waitFor(async () => expect(new Set(await stateOwnerUids(namespace))).toEqual(new Set([uid])), POLL);
  }, 600_000);

  it('has its drift corrected', async () => {
    await admin.patch(mapPath(namespace, 'a'), 'merge', { data: { round: 'edited' } }, { fieldManager: 'edit' });
    await vi.waitFor(async () => {
      expect((await admin.get(mapPath(namespace, 'a')))['data']).toEqual({ round: '50' });
    }, POLL);
  });
});

describe('a render with only a hook', () => {
  it('deletes nothing', async () => {
    await convoy.tenant('hooks');
    await admin.create(releasePath('hooks'), releaseOf([configMap('a')]));
    await untilReady('hooks');
    const hook = {
      ...configMap('check'),
      metadata: { name: 'check', annotations: { 'convoy.kumodo.io/hook': 'preSync' } },
    };
    const source = { inline: { objects: [hook] } };
    await admin.patch(releasePath('hooks'), 'merge', { spec: { source } });
    await untilReady('hooks', 'False RenderFailed');
    expect(await find(mapPath('hooks', 'a'))).toBeDefined();
  });
});

describe('the operator', () => {
  it('can write Secrets only in its own namespace', async () => {
    const isAllowed = async (verb: string, namespace: string): Promise<unknown> => {
      const spec = {
        user: `system:serviceaccount:${OPERATOR}:convoy`,
        groups: ['system:serviceaccounts', 'system:authenticated'],
        resourceAttributes: { verb, namespace, resource: 'secrets' },
      };
      const review = { apiVersion: 'authorization.k8s.io/v1', kind: 'SubjectAccessReview', spec };
      const response = await admin.raw('POST', '/apis/authorization.k8s.io/v1/subjectaccessreviews', review);
      return field(field(response, 'status'), 'allowed');
    };
    const verbs = ['create', 'update', 'patch', 'delete', 'deletecollection'];
    expect(await Promise.all(verbs.map((verb) => isAllowed(verb, 'again')))).toEqual(verbs.map(() => false));
    expect([await isAllowed('list', 'again'), await isAllowed('create', OPERATOR)]).toEqual([true, true]);
  });
});

describe('a deletion', () => {
  it('deletes the objects if the ServiceAccount is gone but its RoleBinding exists', async () => {
    await convoy.tenant('no-account');
    await admin.create(releasePath('no-account'), releaseOf([configMap('a')]));
    await untilReady('no-account');
    await admin.delete({ type: core('serviceaccounts'), namespace: 'no-account', name: 'deployer' });
    await admin.delete(releasePath('no-account'));
    await untilGone(releasePath('no-account'));
    expect(await find(mapPath('no-account', 'a'))).toBeUndefined();
  });

  it('leaves the objects when the RoleBinding is gone as well', async () => {
    const namespace = 'no-rights';
    await convoy.tenant(namespace);
    await admin.create(releasePath(namespace), releaseOf([configMap('a')]));
    await untilReady(namespace);
    await admin.delete({ type: rbac('rolebindings'), namespace, name: 'deployer' });
    await admin.delete({ type: core('serviceaccounts'), namespace, name: 'deployer' });
    await admin.delete(releasePath(namespace));
    await untilGone(releasePath(namespace));
    expect(await find(mapPath(namespace, 'a'))).toBeDefined();
    const events = { type: { group: 'events.k8s.io', version: 'v1', resource: 'events' }, namespace };
    await vi.waitFor(async () => {
      const { items } = await admin.list(events);
      expect(items.map(({ reason }) => reason)).toContain('ObjectsLeft');
    }, POLL);
  });

  it('finds the objects by their label when the inventory is lost', async () => {
    const namespace = 'lost-inventory';
    await convoy.tenant(namespace);
    await admin.create(releasePath(namespace), releaseOf([configMap('a'), configMap('b')]));
    await untilReady(namespace);
    await convoy.restart('SIGKILL', async () => {
      const page = { type: INVENTORIES, namespace, name: 'web' };
      await admin.patch(page, 'merge', { metadata: { finalizers: null } });
      await admin.delete(page);
      await admin.delete(releasePath(namespace));
    });
    await untilGone(releasePath(namespace));
    expect([await find(mapPath(namespace, 'a')), await find(mapPath(namespace, 'b'))]).toEqual([undefined, undefined]);
  });

  it('waits for permission to delete an object that a killed operator applied but did not record', async () => {
    const namespace = 'unnoted';
    const tenant = await convoy.tenant(namespace);
    await admin.create(releasePath(namespace), releaseOf([configMap('a')]));
    await untilReady(namespace);
    const binding = { type: rbac('rolebindings'), namespace, name: 'deployer' };
    const { roleRef, subjects } = await admin.get(binding);
    await convoy.restart('SIGKILL', async () => {
      const page = { type: INVENTORIES, namespace, name: 'web' };
      await tenant.patch(page, 'json', [{ op: 'remove', path: '/spec/entries/0/uid' }]);
      await admin.delete(binding);
      await admin.delete(releasePath(namespace));
    });
    await untilReady(namespace, 'False PruneFailed');
    expect(await find(mapPath(namespace, 'a'))).toBeDefined();
    const metadata = { name: 'deployer' };
    await admin.create(binding, { apiVersion: `${RBAC}/v1`, kind: 'RoleBinding', metadata, roleRef, subjects });
    await untilGone(releasePath(namespace));
    expect(await find(mapPath(namespace, 'a'))).toBeUndefined();
  });

  it('with foreground propagation completes after the finalizer was removed manually', async () => {
    const namespace = 'foreground';
    await convoy.tenant(namespace);
    await admin.create(releasePath(namespace), releaseOf([configMap('a')]));
    await untilReady(namespace);
    await convoy.restart('SIGKILL', async () => {
      await admin.patch(releasePath(namespace), 'merge', { metadata: { finalizers: null } });
      await admin.delete(releasePath(namespace), { propagation: 'Foreground' });
    });
    await untilGone(releasePath(namespace));
  });

  it('completes even if every apply was forbidden', async () => {
    const namespace = 'refused';
    await convoy.tenant(namespace);
    const namespaced = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a', namespace: 'default' } };
    const hooks = ['preDelete', 'postDelete'].map((hook) => ({
      ...namespaced,
      metadata: { name: hook.toLowerCase(), namespace: 'default', annotations: { 'convoy.kumodo.io/hook': hook } },
    }));
    await admin.create(releasePath(namespace), releaseOf([namespaced, ...hooks]));
    await untilReady(namespace, 'False ApplyFailed');
    await admin.delete(releasePath(namespace));
    await untilGone(releasePath(namespace));
  });

  it('that is forbidden completes with the orphan annotation', async () => {
    const namespace = 'orphan';
    const tenant = await convoy.tenant(namespace);
    await admin.create(releasePath(namespace), releaseOf([configMap('a')]));
    await untilReady(namespace);
    await admin.delete({ type: rbac('rolebindings'), namespace, name: 'deployer' });
    const deployer = admin.as({ user: `system:serviceaccount:${namespace}:deployer` });
    await vi.waitFor(() => expect(deployer.get(mapPath(namespace, 'a'))).rejects.toMatchObject({ code: 403 }), POLL);
    await tenant.delete(releasePath(namespace));
    await untilReady(namespace, 'False PruneFailed');
    const annotations = { 'convoy.kumodo.io/orphan': 'true' };
    await tenant.patch(releasePath(namespace), 'merge', { metadata: { annotations } });
    await untilGone(releasePath(namespace));
    expect(await find(mapPath(namespace, 'a'))).toBeDefined();
  });
});

describe('a changed kubeconfig', () => {
  it('is accepted only for the same cluster, and a deletion leaves the other cluster alone', async () => {
    const namespace = 'moved';
    const other = await runSandbox();
    onTestFinished(() => other.close());
    await convoy.tenant(namespace);
    const retarget = async (name: string, value: string): Promise<void> => {
      await convoy.apply([{ apiVersion: 'v1', kind: 'Secret', metadata: { name }, stringData: { value } }], namespace);
      await admin.patch(releasePath(namespace), 'merge', { spec: { target: { kubeConfig: { secretRef: { name } } } } });
    };
    await admin.create(releasePath(namespace), releaseOf([configMap('a')]));
    await untilReady(namespace);
    // A restored backup has the same labels and annotations.
    const path = mapPath(namespace, 'a');
    const { labels, annotations } = readMetadata(await admin.get(path));
    await other.cluster.create(
      { type: core('namespaces'), namespace: '' },
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } },
    );
    const copy = await other.cluster.create(path, { ...configMap('a'), metadata: { name: 'a', labels, annotations } });

    await retarget('other', other.sandbox.kubeconfig);
    await untilReady(namespace, 'False TargetChanged');
    await retarget('same', kubeconfig(convoy.plane));
    await untilReady(namespace);
    await retarget('other', other.sandbox.kubeconfig);
    await untilReady(namespace, 'False TargetChanged');
    await admin.delete(releasePath(namespace));
    await untilGone(releasePath(namespace));
    expect([await find(path), await other.cluster.get(path)]).toEqual([undefined, copy]);
  });
});

describe('GET …/diff', () => {
  it('serves namespace editors, reads as the Release, and masks Secret values', async () => {
    const namespace = 'again';
    const user = `editor-of-${namespace}`;
    const roleRef = { apiGroup: RBAC, kind: 'ClusterRole', name: 'convoy-edit' };
    const subjects = [{ apiGroup: RBAC, kind: 'User', name: user }];
    const binding = { apiVersion: `${RBAC}/v1`, kind: 'RoleBinding', metadata: { name: user }, roleRef, subjects };
    await convoy.apply([binding], namespace);
    const login = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'login' }, data: { password: 'b2xk' } };
    const source = { inline: { objects: [configMap('a', { round: '51' }), login] } };
    const syncPolicy = { drift: { mode: 'Warn' } };
    await admin.patch(releasePath(namespace), 'merge', { spec: { source, syncPolicy } });
    await vi.waitFor(async () => {
      expect(await find({ type: core('secrets'), namespace, name: 'login' })).toBeDefined();
      expect(await ready(namespace)).toBe('True Succeeded');
    }, POLL);
    await admin.patch(mapPath(namespace, 'a'), 'merge', { data: { round: 'edited' } });
    await admin.patch({ type: core('secrets'), namespace, name: 'login' }, 'merge', { data: { password: 'bGVhaw==' } });
    const url = `/apis/${SUBRESOURCES_GROUP}/${VERSION}/namespaces/${namespace}/releases/web/diff`;
    const editor = admin.as({ user, groups: ['system:authenticated'] });
    const response = await vi.waitFor(() => editor.raw('GET', url), POLL);
    const paths = asList(field(response, 'objects')).flatMap((object) => asList(field(object, 'paths')));
    expect(paths).toEqual([
      expect.objectContaining({ path: '.data.round', live: '"edited"', wanted: '"51"' }),
      expect.objectContaining({ path: '.data.password', live: '"***"', wanted: '"***"' }),
    ]);
    const stranger = admin.as({ user: 'stranger', groups: ['system:authenticated'] });
    await expect(stranger.raw('GET', url)).rejects.toMatchObject({ code: 403 });
  });
});

// Must run last, because it deletes every Release in the cluster.
describe("deleting convoy's CRDs while the operator runs", () => {
  it('keeps the workloads, and the operator resumes once the CRDs are back', async () => {
    const namespace = 'uninstalled';
    await convoy.tenant(namespace);
    await admin.create(releasePath(namespace), releaseOf([configMap('a')]));
    await untilReady(namespace);
    const { uid } = readMetadata(await admin.get(mapPath(namespace, 'a')));
    const crds = OWN_KINDS.map((kind) => crdOf(kind));
    const paths = crds.map((one) => ({ type: CRDS, namespace: '', name: readMetadata(one).name }));
    for (const path of paths) await admin.delete(path);
    for (const path of paths) await untilGone(path);
    expect(readMetadata(await admin.get(mapPath(namespace, 'a')))).toMatchObject({ uid, deletionTimestamp: '' });
    await convoy.apply(crds);
    await vi.waitFor(() => admin.create(releasePath(namespace), releaseOf([configMap('a', { v: '2' })])), POLL);
    await vi.waitFor(async () => expect(await ready(namespace)).toBe('True Succeeded'), {
      ...POLL,
      timeout: 120_000,
    });
    expect(await admin.get(mapPath(namespace, 'a'))).toMatchObject({ metadata: { uid }, data: { v: '2' } });
  }, 300_000);
});
