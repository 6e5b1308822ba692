import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { KubeConfigError } from '../../clusters/cluster-access.ts';
import { RELEASES } from '../../core/api/index.ts';
import { ApiError, TransportError } from '../../ports/errors.ts';
import { startControllers } from '../../sandbox/controllers/start-controllers.ts';
import type { Effect } from '../../sandbox/object-api-cluster.fixture.ts';
import { configMap, deployment, job, ReleaseHarness } from './release-harness.fixture.ts';

let harness: ReleaseHarness;
beforeEach(() => {
  harness = new ReleaseHarness();
});
afterEach(() => {
  expect(harness.violations).toEqual([]);
});

const waves = [configMap('a'), configMap('b', {}, { 'sync-wave': '1' })];
const gone = () => harness.stored === undefined;
const refuseDeletes = ({ verb, resource }: Effect) => {
  if (verb === 'delete' && resource === 'configmaps') throw new ApiError('it is forbidden', 403, 'Forbidden');
};

/** Defines the kind Widget of example.com. */
function serveWidgets(): void {
  const names = { kind: 'Widget', plural: 'widgets', singular: 'widget', listKind: 'WidgetList' };
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const versions = [{ name: 'v1', served: true, storage: true, schema }];
  const spec = { group: 'example.com', scope: 'Namespaced', names, versions };
  const metadata = { name: 'widgets.example.com' };
  harness.create({ apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition', metadata, spec });
}

/** Makes the Release impersonate a ServiceAccount that doesn't exist. */
async function actAsDeployer(): Promise<void> {
  const target = await harness.target();
  harness.target = async () => ({ ...target, actsAs: 'system:serviceaccount:shop:deployer' });
}

describe('deleting a Release', () => {
  it('runs preDelete hooks, deletes objects in reverse order, runs postDelete hooks, then finalizes', async () => {
    harness.release([...waves, job('before', { hook: 'preDelete' }), job('after', { hook: 'postDelete' })]);
    await harness.run();
    harness.transcript = [];
    harness.deleteRelease();
    await harness.run();
    expect(harness.transcript).toEqual(['create jobs before']);
    expect(harness.conditions).toEqual(['Ready=Unknown Progressing', 'Reconciling=True Progressing']);
    harness.observe();
    await harness.run();
    expect(harness.transcript.slice(1)).toEqual(['delete configmaps b', 'delete configmaps a', 'create jobs after']);
    harness.observe();
    await harness.run();
    expect(harness.transcript.slice(4)).toEqual(['delete jobs before', 'delete jobs after']);
    expect(gone()).toBe(true);
    expect(harness.pages.map(({ metadata }) => metadata.finalizers ?? [])).toEqual([[]]);
  });

  it('still runs its hooks if the status is emptied meanwhile', async () => {
    harness.release([...waves, job('before', { hook: 'preDelete' }), job('after', { hook: 'postDelete' })]);
    await harness.run();
    harness.deleteRelease();
    await harness.run();
    const path = { type: RELEASES, namespace: 'shop', name: 'web' };
    await harness.cluster.patch(path, 'merge', { status: null }, { subresource: 'status' });
    // The emptied status itself fails the status lint.
    expect(harness.violations.splice(0)).toHaveLength(1);
    await harness.run();
    expect(harness.find('v1', 'ConfigMap', 'a')).toBeDefined();
    harness.observe();
    await harness.run();
    expect(harness.transcript).toContain('create jobs after');
    harness.observe();
    await harness.run();
    expect(gone()).toBe(true);
  });

  it('retries a failed hook with back-off, or skips it with skip-hooks', async () => {
    harness.release([...waves, job('before', { hook: 'preDelete' })]);
    await harness.run();
    harness.transcript = [];
    harness.deleteRelease();
    await harness.run();
    harness.observe('Degraded', { before: { state: 'Degraded', message: 'exit code 1' } });
    const result = await harness.run();
    expect(result).toMatchObject({ kind: 'after', ms: 30_000 });
    expect(harness.conditions).toEqual(['Ready=False HookFailed']);
    expect(harness.readyMessage).toContain('exit code 1');
    await harness.clock.advance(30_000);
    await harness.run();
    expect(harness.transcript).toEqual(['create jobs before', 'delete jobs before', 'create jobs before']);
    harness.annotate({ 'convoy.kumodo.io/skip-hooks': 'true' });
    await harness.run();
    expect(gone()).toBe(true);
    expect(harness.find('v1', 'ConfigMap', 'a')).toBeUndefined();
  });

  it('waits for objects with finalizers, wave by wave', async () => {
    harness.release(waves);
    await harness.run();
    harness.change('v1', 'ConfigMap', 'shop', 'b', (draft) => {
      draft.metadata.finalizers = ['example.com/wait'];
    });
    harness.deleteRelease();
    await harness.reconcile();
    expect(harness.find('v1', 'ConfigMap', 'a')?.metadata.deletionTimestamp).toBeUndefined();
    expect(harness.conditions).toEqual(['Ready=Unknown Progressing', 'Reconciling=True Progressing']);
    expect(harness.readyMessage).toBe(
      'waiting for ConfigMap shop/b to be deleted, blocked by finalizer example.com/wait',
    );
    harness.change('v1', 'ConfigMap', 'shop', 'b', (draft) => {
      draft.metadata.finalizers = [];
    });
    await harness.run();
    expect(gone()).toBe(true);
    expect(harness.find('v1', 'ConfigMap', 'a')).toBeUndefined();
  });

  it('keeps a controller until its custom resource is gone', async () => {
    serveWidgets();
    const widget = { apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name: 'w', finalizers: ['x/y'] } };
    harness.release([deployment('controller'), widget]);
    await harness.run();
    harness.deleteRelease();
    await harness.run();
    expect(harness.readyMessage).toBe('waiting for Widget shop/w to be deleted, blocked by finalizer x/y');
    expect(harness.find('apps/v1', 'Deployment', 'controller')?.metadata.deletionTimestamp).toBeUndefined();
    expect(harness.find('apps/v1', 'Deployment', 'controller')).toBeDefined();
    harness.change('example.com/v1', 'Widget', 'shop', 'w', (draft) => {
      draft.metadata.finalizers = [];
    });
    await harness.run();
    expect([gone(), harness.find('apps/v1', 'Deployment', 'controller')]).toEqual([true, undefined]);
  });

  it('prunes a controller after its custom resource is gone, without delaying the attempt', async () => {
    serveWidgets();
    const widget = { apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name: 'w', finalizers: ['x/y'] } };
    harness.release([configMap('a'), deployment('controller'), widget]);
    await harness.settle();
    harness.release([configMap('a')]);
    await harness.settle();
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
    expect(harness.find('apps/v1', 'Deployment', 'controller')).toBeDefined();
    harness.change('example.com/v1', 'Widget', 'shop', 'w', (draft) => {
      draft.metadata.finalizers = [];
    });
    await harness.run();
    expect(harness.find('apps/v1', 'Deployment', 'controller')).toBeUndefined();
  });

  it('leaves the objects unmanaged with the orphan annotation', async () => {
    harness.release(waves);
    await harness.run();
    harness.annotate({ 'convoy.kumodo.io/orphan': 'true' });
    harness.deleteRelease();
    await harness.run();
    expect(gone()).toBe(true);
    const { labels = {}, annotations = {} } = harness.find('v1', 'ConfigMap', 'a')?.metadata ?? {};
    expect([labels, annotations]).toEqual([{}, {}]);
  });

  it('completes immediately before the first attempt', async () => {
    harness.releaseOf({ source: { configMap: { name: 'none' } } });
    await harness.run();
    harness.deleteRelease();
    await harness.run();
    expect(gone()).toBe(true);
  });

  it('works while it is suspended', async () => {
    harness.release(waves);
    await harness.run();
    harness.release(waves, { suspend: true });
    await harness.run();
    harness.deleteRelease();
    await harness.run();
    expect(gone()).toBe(true);
  });

  it('abandons and lists the objects if the kubeconfig is gone', async () => {
    harness.release(waves);
    await harness.run();
    harness.target = async () => {
      throw new KubeConfigError('KubeConfigMissing', 'Secret shop/prod is not there');
    };
    harness.deleteRelease();
    await harness.run();
    expect(gone()).toBe(true);
    expect(harness.events.at(-1)).toBe(
      'Warning ObjectsLeft: Secret shop/prod is not there: these objects remain on the cluster: ConfigMap shop/a, ConfigMap shop/b',
    );
  });

  it('abandons and lists the objects if the ServiceAccount is gone and forbidden', async () => {
    harness.release(waves);
    await harness.run();
    await actAsDeployer();
    harness.cluster.around = refuseDeletes;
    harness.deleteRelease();
    await harness.run();
    expect(gone()).toBe(true);
    expect(harness.events.at(-1)).toBe(
      'Warning ObjectsLeft: the ServiceAccount shop/deployer is gone: these objects remain on the cluster: ConfigMap shop/a, ConfigMap shop/b',
    );
  });

  it('deletes the objects if the ServiceAccount is gone but still has permissions', async () => {
    harness.release(waves);
    await harness.run();
    await actAsDeployer();
    harness.deleteRelease();
    await harness.run();
    expect([gone(), harness.find('v1', 'ConfigMap', 'a')]).toEqual([true, undefined]);
  });

  it('completes if the Release never had permission to apply anything', async () => {
    harness.forbid('configmaps');
    harness.release(waves);
    await harness.run();
    expect(harness.conditions).toEqual(['Ready=False ApplyFailed']);
    harness.deleteRelease();
    await harness.run();
    expect(gone()).toBe(true);
    expect(harness.events.join()).not.toContain('ObjectsLeft');
  });

  it('leaves the objects untouched when convoy is uninstalled', async () => {
    harness.release(waves);
    await harness.run();
    const definition = 'releases.convoy.kumodo.io';
    harness.change('apiextensions.k8s.io/v1', 'CustomResourceDefinition', '', definition, (draft) => {
      draft.metadata.finalizers = ['customresourcecleanup.apiextensions.k8s.io'];
    });
    harness.remove('apiextensions.k8s.io/v1', 'CustomResourceDefinition', definition, '');
    harness.deleteRelease();
    await harness.run();
    expect([gone(), harness.renders]).toEqual([true, []]);
    expect(harness.find('v1', 'ConfigMap', 'a')?.metadata.deletionTimestamp).toBeUndefined();
    expect(harness.find('v1', 'ConfigMap', 'a')).toBeDefined();
    expect(harness.events.at(-1)).toContain(
      'the CustomResourceDefinition of Releases is being deleted: these objects remain',
    );
  });

  it('completes if the target has an invalid name', async () => {
    harness.target = async () => {
      throw new ApiError('name "../x" is not a valid path segment', 400, 'BadRequest');
    };
    harness.release(waves);
    await harness.run();
    harness.deleteRelease();
    await harness.run();
    expect(gone()).toBe(true);
  });

  it('is retried while the cluster is unreachable', async () => {
    harness.release(waves);
    await harness.run();
    const target = await harness.target();
    const cluster = Object.assign(Object.create(target.cluster), {
      get: () => Promise.reject(new TransportError('unreachable', 'cluster prod does not answer')),
    });
    harness.target = async () => ({ ...target, cluster });
    harness.deleteRelease();
    await expect(harness.run()).rejects.toThrow('does not answer');
    expect(gone()).toBe(false);
    expect(harness.conditions).toContain('Ready=Unknown Progressing');
    expect(harness.readyMessage).toBe('cluster prod does not answer');
    harness.target = async () => target;
    await harness.run();
    expect(gone()).toBe(true);
  });

  it('reports a forbidden delete and retries', async () => {
    harness.release(waves);
    await harness.run();
    harness.cluster.around = refuseDeletes;
    harness.deleteRelease();
    expect(await harness.run()).toMatchObject({ kind: 'after', ms: 30_000 });
    expect(harness.conditions).toEqual(['Ready=False PruneFailed']);
    expect(harness.readyMessage).toContain('set the annotation convoy.kumodo.io/orphan: "true"');
  });

  it.each(['preDelete', 'postDelete'])('does not wait for a forbidden %s hook if nothing was applied', async (hook) => {
    harness.forbid('configmaps', 'jobs');
    harness.release([...waves, job('clean-up', { hook })]);
    await harness.run();
    harness.deleteRelease();
    await harness.run();
    expect(gone()).toBe(true);
  });

  describe('with the orphan annotation', () => {
    beforeEach(async () => {
      harness.release(waves);
      await harness.run();
      harness.annotate({ 'convoy.kumodo.io/orphan': 'true' });
      harness.deleteRelease();
    });

    it('lists the objects that it may not change, and orphans the others', async () => {
      harness.cluster.around = ({ name }) => {
        if (name === 'a') throw new ApiError('it is forbidden', 403, 'Forbidden');
      };
      await harness.run();
      expect(gone()).toBe(true);
      expect(harness.events.at(-1)).toMatch(/^Warning ObjectsLeft: .*forbidden.*: ConfigMap shop\/a$/);
      expect(harness.find('v1', 'ConfigMap', 'b')?.metadata.labels ?? {}).toEqual({});
    });

    it('completes if the kubeconfig is invalid', async () => {
      harness.target = () => Promise.reject(new KubeConfigError('KubeConfigInvalid', 'the certificate has expired'));
      await harness.run();
      expect(gone()).toBe(true);
    });

    it('retries a failing webhook for 30 seconds', async () => {
      harness.cluster.around = ({ name }) => {
        if (name === 'a') throw new ApiError('failed calling webhook', 500, 'InternalError');
      };
      await expect(harness.run()).rejects.toThrow('webhook');
      await harness.clock.advance(30_000);
      await harness.run();
      expect(gone()).toBe(true);
    });
  });
});

describe('a namespace that is deleted with its Release', () => {
  it.each(['false', 'true'])('does not deadlock if the Release manages it (prune: %s)', async (prune) => {
    const controllers = startControllers(harness.api, { clock: harness.clock, nodes: 1 });
    const annotations = { 'convoy.kumodo.io/prune': prune };
    harness.release([{ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop', annotations } }, ...waves]);
    await harness.run();
    harness.remove('v1', 'Namespace', 'shop', '');
    for (let rounds = 0; rounds < 5; rounds += 1) {
      controllers.settle();
      await harness.clock.advance(1000);
      await harness.run();
    }
    controllers.settle();
    controllers.stop();
    expect(harness.find('v1', 'Namespace', 'shop', '')).toBeUndefined();
  });

  it('is deleted by the Release that manages it, if pruning is allowed', async () => {
    const controllers = startControllers(harness.api, { clock: harness.clock, nodes: 1 });
    const annotations = { 'convoy.kumodo.io/prune': 'true' };
    harness.release([{ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop', annotations } }, ...waves]);
    await harness.run();
    harness.deleteRelease();
    for (let rounds = 0; rounds < 5; rounds += 1) {
      controllers.settle();
      await harness.clock.advance(1000);
      await harness.run();
    }
    controllers.settle();
    controllers.stop();
    expect(harness.find('v1', 'Namespace', 'shop', '')).toBeUndefined();
    expect(gone()).toBe(true);
  });

  it('skips hooks and keeps the inventory until the objects are gone', async () => {
    const controllers = startControllers(harness.api, { clock: harness.clock, nodes: 1 });
    harness.release([...waves, job('before', { hook: 'preDelete' })]);
    await harness.run();
    harness.remove('v1', 'Namespace', 'shop', '');
    for (let rounds = 0; rounds < 5; rounds += 1) {
      controllers.settle();
      await harness.clock.advance(1000);
      await harness.run();
    }
    controllers.settle();
    controllers.stop();
    expect(harness.find('v1', 'Namespace', 'shop', '')).toBeUndefined();
    expect(harness.transcript).not.toContain('create jobs before');
  });
});
