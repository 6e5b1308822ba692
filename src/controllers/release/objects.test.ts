import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { field } from '../../core/object/fields.ts';
import { ApiError } from '../../ports/errors.ts';
import { ObjectApiCluster } from '../../sandbox/object-api-cluster.fixture.ts';
import { configMap, deployment, job, ReleaseHarness } from './release-harness.fixture.ts';

let harness: ReleaseHarness;
beforeEach(() => {
  harness = new ReleaseHarness();
});
afterEach(() => {
  expect(harness.violations).toEqual([]);
});

const ID = 'convoy.kumodo.io/release-id';

function live(name: string, more: Record<string, unknown> = {}, data: Record<string, string> = {}) {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace: 'shop', ...more }, data };
}

describe('an existing object', () => {
  it('is adopted if unmanaged, and loses the kubectl apply fields that the render omits', async () => {
    const resource = harness.resource('v1', 'ConfigMap');
    harness.api.create(resource, 'shop', live('a', {}, { old: '1', shared: '1' }), {
      manager: 'kubectl-client-side-apply',
    });
    harness.api.change(
      resource,
      { namespace: 'shop', name: 'a' },
      (draft) => ({ ...draft, data: { ...(draft['data'] as object), theirs: '1' } }),
      {
        manager: 'somebody-else',
      },
    );
    harness.release([configMap('a', { shared: '2' })]);
    await harness.run();
    expect(harness.find('v1', 'ConfigMap', 'a')?.['data']).toEqual({ shared: '2', theirs: '1' });
    expect(harness.find('v1', 'ConfigMap', 'a')?.metadata).toMatchObject({
      labels: { 'app.kubernetes.io/managed-by': 'convoy' },
      annotations: { [ID]: 'home-1/shop/web' },
    });
    expect(harness.events).toContain('Normal Adopted: took over v1 ConfigMap shop/a');
  });

  it('is adopted once concurrent writes stop', async () => {
    harness.create(live('a'));
    harness.api.change(
      harness.resource('v1', 'ConfigMap'),
      { namespace: 'shop', name: 'a' },
      (draft) => ({ ...draft, data: { old: '1' } }),
      {
        manager: 'kubectl-client-side-apply',
      },
    );
    let busy = 3;
    const patch = harness.cluster.patch.bind(harness.cluster);
    harness.cluster.patch = (path, ...more) => {
      if (path.type.resource === 'configmaps' && busy > 0) {
        busy -= 1;
        harness.change('v1', 'ConfigMap', 'shop', 'a', (draft) => {
          draft['data'] = { ...(draft['data'] as object), busy: String(busy) };
        });
      }
      return patch(path, ...more);
    };
    harness.release([configMap('a', { new: '1' })]);
    await harness.run();
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
    expect(harness.find('v1', 'ConfigMap', 'a')?.['data']).toEqual({ new: '1', busy: '0' });
  });

  it('is applied again after a write conflict', async () => {
    let refused = 2;
    const apply = harness.cluster.apply.bind(harness.cluster);
    harness.cluster.apply = (path, ...more) => {
      if (path.type.resource !== 'configmaps' || refused === 0) return apply(path, ...more);
      refused -= 1;
      return Promise.reject(new ApiError('Operation cannot be fulfilled on configmaps "a"', 409, 'Conflict'));
    };
    harness.release([configMap('a')]);
    await harness.run();
    expect(harness.status.lastAttempted).toMatchObject({ attempt: 1, outcome: 'Succeeded' });
  });

  it('of another Release is a conflict that names the owner and blocks the whole wave', async () => {
    harness.create(live('a', { annotations: { [ID]: 'home-1/shop/other' } }));
    harness.release([configMap('a'), configMap('b')]);
    await harness.run();
    expect(harness.transcript).toEqual([]);
    expect(harness.conditions).toEqual(['Ready=False Conflict']);
    expect(harness.readyMessage).toContain('v1 ConfigMap shop/a belongs to the Release home-1/shop/other');
  });

  it('that another Release creates between the read and the apply of an upgrade is a conflict', async () => {
    harness.release([configMap('a')]);
    await harness.run();
    harness.cluster.around = ({ name }, moment) => {
      if (name !== 'b' || moment !== 'before' || harness.find('v1', 'ConfigMap', 'b') !== undefined) return;
      harness.create(live('b', { annotations: { [ID]: 'home-1/shop/other' } }, { x: 'theirs' }));
    };
    harness.release([configMap('a'), configMap('b', { x: 'ours' })]);
    await harness.run();
    expect(harness.find('v1', 'ConfigMap', 'b')?.['data']).toEqual({ x: 'theirs' });
    expect(harness.conditions).toEqual(['Ready=False Conflict']);
  });

  it('of another Release is adopted with the adopt annotation', async () => {
    harness.create(live('a', { annotations: { [ID]: 'home-1/shop/other' } }));
    harness.release([configMap('a', {}, { adopt: 'true' })]);
    await harness.run();
    expect(harness.find('v1', 'ConfigMap', 'a')?.metadata.annotations?.[ID]).toBe('home-1/shop/web');
  });

  it('with a field of another manager is a conflict with conflicts: Abort', async () => {
    harness.api.apply(
      harness.resource('v1', 'ConfigMap'),
      { namespace: 'shop', name: 'a' },
      live('a', {}, { x: 'theirs' }),
      {
        manager: 'other',
        force: true,
      },
    );
    harness.release([configMap('a', { x: 'ours' })], { syncPolicy: { conflicts: 'Abort' } });
    await harness.run();
    expect(harness.conditions).toEqual(['Ready=False Conflict']);
    expect(harness.readyMessage).toContain('conflict with "other": .data.x');
    expect(harness.find('v1', 'ConfigMap', 'a')?.['data']).toEqual({ x: 'theirs' });
  });

  it('that is terminating is applied once it is gone', async () => {
    harness.create(live('a', { finalizers: ['example.com/wait'] }));
    harness.remove('v1', 'ConfigMap', 'a');
    harness.release([configMap('a')]);
    expect(await harness.reconcile()).toMatchObject({ kind: 'after', ms: 500 });
    expect(harness.transcript).toEqual([]);
    harness.change('v1', 'ConfigMap', 'shop', 'a', (draft) => {
      draft.metadata.finalizers = [];
    });
    await harness.run();
    expect(harness.transcript).toEqual(['apply configmaps a']);
  });
});

describe('a stage', () => {
  it('is not applied if the server rejects one of its objects', async () => {
    harness.release([configMap('a', { v: '0' })]);
    await harness.run();
    harness.transcript = [];
    const bad = { ...deployment('bad'), spec: { template: {} } };
    harness.release([configMap('a'), bad]);
    await harness.run();
    expect(harness.transcript).toEqual([]);
    expect(harness.conditions).toEqual(['Ready=False ApplyFailed']);
    expect(harness.readyMessage).toContain('apps/v1 Deployment shop/bad');
  });

  it('is applied without validation if a webhook does not support dry runs', async () => {
    harness.release([configMap('a', { v: '0' })]);
    await harness.run();
    harness.transcript = [];
    const apply = harness.cluster.apply.bind(harness.cluster);
    harness.cluster.apply = (path, object, options) => {
      if (!options.dryRun) return apply(path, object, options);
      throw new ApiError('admission webhook "x" does not support dry run', 400, 'BadRequest');
    };
    harness.release([configMap('a'), configMap('b')]);
    await harness.run();
    expect(harness.transcript).toEqual(['apply configmaps a', 'apply configmaps b']);
  });

  it('with Namespaces and CRDs is applied first', async () => {
    const definition = {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: 'widgets.example.com' },
      spec: {
        group: 'example.com',
        scope: 'Namespaced',
        names: { plural: 'widgets', singular: 'widget', kind: 'Widget', listKind: 'WidgetList' },
        versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }],
      },
    };
    const widget = { apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name: 'w', namespace: 'new' } };
    harness.release([widget, definition, { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'new' } }]);
    await harness.run();
    expect(harness.transcript).toEqual([
      'apply namespaces new',
      'apply customresourcedefinitions widgets.example.com',
      'apply widgets w',
    ]);
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
  });

  it('does not reveal the values of a rejected Secret', async () => {
    const apply = harness.cluster.apply.bind(harness.cluster);
    harness.cluster.apply = (path, object, options) => {
      if (path.type.resource !== 'secrets') return apply(path, object, options);
      const cause = { reason: 'FieldValueInvalid', message: 'Invalid value: "hunter2"', field: 'data.password' };
      throw new ApiError('Secret "s" is invalid: data.password: Invalid value: "hunter2"', 422, 'Invalid', {
        causes: [cause],
      });
    };
    harness.release([
      { apiVersion: 'v1', kind: 'Secret', metadata: { name: 's' }, stringData: { password: 'hunter2' } },
    ]);
    await harness.run();
    expect(harness.readyMessage).toContain('v1 Secret shop/s: the server rejected it (Invalid: data.password)');
    expect(JSON.stringify([harness.status, harness.events])).not.toContain('hunter2');
  });

  it('is retried without failing when the server is overloaded', async () => {
    const apply = harness.cluster.apply.bind(harness.cluster);
    let busy = true;
    harness.cluster.apply = (path, object, options) => {
      if (busy && path.type.resource === 'configmaps') throw new ApiError('busy', 503, 'ServiceUnavailable');
      return apply(path, object, options);
    };
    harness.release([configMap('a')]);
    await expect(harness.run()).rejects.toThrow('busy');
    expect(harness.conditions[0]).toBe('Ready=Unknown Progressing');
    busy = false;
    await harness.run();
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
    expect(harness.status.lastAttempted?.attempt).toBe(1);
  });
});

describe('fields that others set', () => {
  const scaler = {
    apiVersion: 'autoscaling/v2',
    kind: 'HorizontalPodAutoscaler',
    metadata: { name: 'app' },
    spec: {
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'app' },
      minReplicas: 1,
      maxReplicas: 9,
    },
  };

  function scaleTo(replicas: number): void {
    harness.change('apps/v1', 'Deployment', 'shop', 'app', (draft) => {
      draft['spec'] = { ...(draft['spec'] as object), replicas };
    });
  }
  const replicas = () => field(harness.find('apps/v1', 'Deployment', 'app')?.['spec'], 'replicas');

  it('the replicas that an autoscaler has set survive an attempt', async () => {
    harness.release([deployment('app', { replicas: 2 }), scaler]);
    await harness.run();
    scaleTo(7);
    harness.release([deployment('app', { replicas: 2 }), scaler, configMap('x')]);
    await harness.run();
    expect(replicas()).toBe(7);
  });

  it('only the paths that drift ignores keep their live values', async () => {
    const drift = { ignore: [{ kind: 'Deployment', paths: ['/spec/replicas'] }] };
    harness.release([deployment('app', { replicas: 2 })], { syncPolicy: { drift } });
    await harness.run();
    scaleTo(7);
    harness.request('Manual');
    await harness.run();
    expect(replicas()).toBe(7);
    harness.release([deployment('app', { replicas: 2 })]);
    harness.request('Manual');
    await harness.run();
    expect(replicas()).toBe(2);
  });
});

describe('changing an immutable field', () => {
  const running = (image: string) => ({
    ...job('j'),
    spec: { template: { spec: { restartPolicy: 'Never', containers: [{ name: 'run', image }] } } },
  });

  beforeEach(() => {
    const apply = harness.cluster.apply.bind(harness.cluster);
    harness.cluster.apply = (path, object, options) => {
      const taken = path.type.resource === 'jobs' && harness.find('batch/v1', 'Job', path.name) !== undefined;
      const changed = JSON.stringify(object).includes('run:2');
      if (!taken || !changed) return apply(path, object, options);
      throw new ApiError('Job.batch "j" is invalid: spec.template: field is immutable', 422, 'Invalid', {
        causes: [{ reason: 'FieldValueInvalid', message: 'field is immutable', field: 'spec.template' }],
      });
    };
  });

  it('fails the attempt', async () => {
    harness.release([running('run:1')]);
    await harness.run();
    harness.release([running('run:2')]);
    await harness.run();
    expect(harness.conditions).toEqual(['Ready=False ApplyFailed']);
    expect(harness.transcript).toEqual(['apply jobs j']);
  });

  it('recreates the object with force', async () => {
    harness.release([running('run:1')], { syncPolicy: { force: true } });
    await harness.run();
    harness.release([running('run:2'), configMap('a')], { syncPolicy: { force: true } });
    await harness.run();
    expect(harness.transcript).toEqual(['apply jobs j', 'apply configmaps a', 'delete jobs j', 'apply jobs j']);
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
  });
});

describe('pruning', () => {
  it('deletes removed objects in reverse order, with a uid precondition and a propagation policy', async () => {
    harness.release([configMap('a'), configMap('b', {}, { 'sync-wave': '1' }), deployment('c')]);
    await harness.run();
    const uid = harness.find('apps/v1', 'Deployment', 'c')?.metadata.uid;
    harness.release([configMap('keep')]);
    harness.transcript = [];
    harness.writes = [];
    await harness.run();
    expect(harness.transcript).toEqual([
      'apply configmaps keep',
      'delete configmaps b',
      'delete deployments c',
      'delete configmaps a',
    ]);
    expect(harness.writes.find(({ name, verb }) => name === 'c' && verb === 'delete')?.body).toEqual({
      uid,
      propagation: 'Background',
    });
    expect(harness.entries.map(({ name }) => name)).toEqual(['keep']);
  });

  it.each([
    ['its own annotation', { prune: 'false' }, {}],
    ['Helm’s annotation', { 'helm.sh/resource-policy': 'keep' }, {}],
    ['the policy of the Release', {}, { syncPolicy: { prune: false } }],
  ])('orphans an object protected by %s', async (_, annotations, spec) => {
    harness.release([configMap('a', {}, annotations as Record<string, string>), configMap('b')], spec);
    await harness.run();
    harness.release([configMap('b')], spec);
    await harness.run();
    const { labels = {}, annotations: left = {} } = harness.find('v1', 'ConfigMap', 'a')?.metadata ?? {};
    expect([labels, left[ID]]).toEqual([{}, undefined]);
    expect(harness.entries.map(({ name }) => name)).toEqual(['b']);
    expect(
      harness.events.filter((event) => event.startsWith('Normal PruneSkipped: ConfigMap shop/a stays')),
    ).toHaveLength(1);
  });

  it('deletes a Namespace or PersistentVolumeClaim only with prune: true', async () => {
    const namespace = (name: string, prune?: string) => ({
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name, annotations: prune === undefined ? {} : { 'convoy.kumodo.io/prune': prune } },
    });
    harness.release([namespace('plain'), namespace('asked', 'true'), configMap('a')]);
    await harness.run();
    harness.release([configMap('a')]);
    harness.transcript = [];
    await harness.run();
    expect(harness.transcript).toEqual(['apply configmaps a', 'patch namespaces plain', 'delete namespaces asked']);
  });

  it('skips objects that the Release no longer owns', async () => {
    harness.release([configMap('a'), configMap('b')]);
    await harness.run();
    harness.change('v1', 'ConfigMap', 'shop', 'a', (draft) => {
      draft.metadata.annotations = { [ID]: 'home-1/shop/other' };
    });
    harness.release([configMap('b')]);
    await harness.run();
    expect(harness.find('v1', 'ConfigMap', 'a')).toBeDefined();
    expect(harness.entries.map(({ name }) => name)).toEqual(['b']);
  });

  it('succeeds once the delete is accepted, and removes the entry when the object is gone', async () => {
    harness.release([configMap('a'), configMap('b')]);
    await harness.run();
    harness.change('v1', 'ConfigMap', 'shop', 'a', (draft) => {
      draft.metadata.finalizers = ['example.com/wait'];
    });
    harness.release([configMap('b')]);
    await harness.run();
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
    expect(harness.entry('a')?.prune).toBe(true);
    harness.change('v1', 'ConfigMap', 'shop', 'a', (draft) => {
      draft.metadata.finalizers = [];
    });
    await harness.clock.advance(10_000);
    await harness.run();
    expect(harness.entries.map(({ name }) => name)).toEqual(['b']);
  });
});

describe('reported drift', () => {
  it('is corrected without an attempt and recorded as an Event', async () => {
    harness.release([configMap('a', { x: '1' }), configMap('b')]);
    await harness.run();
    harness.change('v1', 'ConfigMap', 'shop', 'a', (draft) => {
      draft['data'] = { x: 'theirs' };
    });
    harness.remove('v1', 'ConfigMap', 'b');
    harness.request('Drift');
    await harness.run();
    expect(harness.find('v1', 'ConfigMap', 'a')?.['data']).toEqual({ x: '1' });
    expect(harness.entry('b')?.uid).toBe(harness.find('v1', 'ConfigMap', 'b')?.metadata.uid);
    expect(harness.status.lastAttempted?.attempt).toBe(1);
    expect(harness.events.filter((event) => event.includes('DriftCorrected'))).toHaveLength(2);
  });

  it('is not corrected if the drift mode only reports it', async () => {
    harness.release([configMap('a', { x: '1' })], { syncPolicy: { drift: { mode: 'Warn' } } });
    await harness.run();
    harness.remove('v1', 'ConfigMap', 'a');
    harness.request('Drift');
    await harness.run();
    expect(harness.find('v1', 'ConfigMap', 'a')).toBeUndefined();
  });
});

describe('a render larger than one inventory page', () => {
  it('uses more pages, without colliding with a Release that is named like a page', async () => {
    const many = (prefix: string, count: number) =>
      Array.from({ length: count }, (_, index) => configMap(`${prefix}${index}`, { v: '1' }));
    harness.release(many('x', 150));
    await harness.run();
    harness.release(many('y', 150), {}, { name: 'web-2' });
    await harness.run('shop/web-2');
    expect(harness.pages.map(({ spec }) => (spec as { entries: unknown[] }).entries.length).sort()).toEqual([
      100, 100, 50, 50,
    ]);
    harness.restart();
    harness.release(many('x', 40));
    await harness.run();
    await harness.run('shop/web-2');
    const left = [...harness.api.store.all('/configmaps', 'shop')].filter(({ metadata }) => metadata.annotations?.[ID]);
    expect(left).toHaveLength(190);
    expect(harness.conditions).toEqual(['Ready=True Succeeded']);
    harness.deleteRelease();
    await harness.run();
    expect(harness.stored).toBeUndefined();
    expect(harness.find('v1', 'ConfigMap', 'y149')).toBeDefined();
  });

  it('is rejected before any apply if it exceeds the inventory limit', async () => {
    harness.renderer.chart = () => Array.from({ length: 5001 }, (_, index) => configMap(`x${index}`, { v: '1' }));
    harness.releaseOf({ source: { git: { url: 'https://git.example/web' } } });
    await harness.run();
    expect(harness.conditions).toEqual(['Ready=False RenderFailed', 'Stalled=True RenderFailed']);
    expect(harness.readyMessage).toContain('renders 5001 objects; a Release holds at most 5000');
    expect(harness.transcript).toEqual([]);
  });
});

describe('a Release with a ServiceAccount', () => {
  it('impersonates it for dry runs, applies, hooks, pruning and deletion', async () => {
    const acting = new ObjectApiCluster(harness.api);
    const done: string[] = [];
    const apply = acting.apply.bind(acting);
    acting.apply = (path, object, options) => {
      if (options.dryRun) done.push(`dry-run ${path.name}`);
      return apply(path, object, options);
    };
    acting.around = ({ verb, name }, moment) => {
      if (moment === 'after') done.push(`${verb} ${name}`);
    };
    const account = { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'deployer', namespace: 'shop' } };
    harness.create(account);
    harness.target = async () => ({
      key: 'home',
      isHome: true,
      reader: harness.cluster,
      cluster: acting,
      actsAs: 'system:serviceaccount:shop:deployer',
    });
    harness.release([configMap('a'), configMap('b'), job('hook', { hook: 'postSync' })]);
    await harness.settle();
    harness.release([configMap('a'), configMap('c')]);
    await harness.settle();
    harness.deleteRelease();
    await harness.run();
    expect(harness.stored).toBeUndefined();
    expect(done).toEqual([
      'apply a',
      'apply b',
      'create hook',
      'dry-run a',
      'dry-run c',
      'apply a',
      'apply c',
      'delete hook',
      'delete b',
      'delete c',
      'delete a',
    ]);
    expect(harness.transcript).toEqual([]);
  });
});
