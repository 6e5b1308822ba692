import { expect } from 'vitest';
import { asList } from '../../../core/object/fields.ts';
import type { KubernetesObject } from '../../../core/object/kubernetes-object.ts';
import {
  all,
  apiErrorOf,
  at,
  type ContractEnv,
  configMap,
  deployment,
  one,
  TYPES,
  test,
  versionOf,
} from './harness.ts';

type Data = Readonly<Record<string, string>>;

/** Applies data to the ConfigMap `a`. */
function apply(env: ContractEnv, manager: string, data: Data, force = false): Promise<KubernetesObject> {
  return env.cluster.apply(one(env, 'a'), configMap('a', data), { fieldManager: manager, force });
}

/** Returns `manager operation` for each entry of managedFields, sorted. */
function managers(object: KubernetesObject): string[] {
  return asList(at(object, 'metadata', 'managedFields'))
    .map((entry) => [at(entry, 'manager'), at(entry, 'operation'), at(entry, 'subresource')].filter(Boolean).join(' '))
    .sort();
}

function fieldsOf(object: KubernetesObject, manager: string): unknown {
  return at(
    asList(at(object, 'metadata', 'managedFields')).find((entry) => at(entry, 'manager') === manager),
    'fieldsV1',
  );
}

const withPorts = (...ports: readonly unknown[]): KubernetesObject => deployment('a', { ports });
const portsOf = (object: KubernetesObject): unknown => at(object, 'spec', 'template', 'spec', 'containers', 0, 'ports');

export const APPLY_CASES = [
  test('an apply creates a missing object and records field ownership', async (env) => {
    const applied = await apply(env, 'one', { n: '1' });
    expect(managers(applied)).toEqual(['one Apply']);
    expect(fieldsOf(applied, 'one')).toEqual({ 'f:data': { 'f:n': {} } });
  }),

  test('a repeated apply keeps the version', async (env) => {
    const first = await apply(env, 'one', { n: '1' });
    expect(versionOf(await apply(env, 'one', { n: '1' }))).toBe(versionOf(first));
  }),

  test('two managers own fields of one object side by side', async (env) => {
    await apply(env, 'one', { a: '1' });
    const applied = await apply(env, 'two', { b: '2' });
    expect(applied['data']).toEqual({ a: '1', b: '2' });
    expect(managers(applied)).toEqual(['one Apply', 'two Apply']);
  }),

  test('changing a field that another manager applied is Conflict; the cause names field and manager', async (env) => {
    await apply(env, 'one', { a: '1', b: '1' });
    const { code, reason, causes } = await apiErrorOf(apply(env, 'two', { a: '2', b: '1' }));
    expect([code, reason]).toEqual([409, 'Conflict']);
    expect(causes).toEqual([{ reason: 'FieldManagerConflict', message: 'conflict with "one"', field: '.data.a' }]);
  }),

  test('changing a field that another manager updated is Conflict; the cause names the API version', async (env) => {
    await env.cluster.create(all(env), configMap('a', { a: '1' }), { fieldManager: 'one' });
    const { causes } = await apiErrorOf(apply(env, 'two', { a: '2' }));
    expect(causes).toEqual([
      {
        reason: 'FieldManagerConflict',
        message: expect.stringContaining('conflict with "one" using v1'),
        field: '.data.a',
      },
    ]);
  }),

  test('each conflicting field has its own cause', async (env) => {
    await apply(env, 'one', { a: '1' });
    await apply(env, 'two', { b: '1' });
    const { causes } = await apiErrorOf(apply(env, 'three', { a: '2', b: '2' }));
    expect(causes.map(({ field, message }) => `${field} ${message}`).sort()).toEqual([
      '.data.a conflict with "one"',
      '.data.b conflict with "two"',
    ]);
  }),

  test('force takes ownership of a field from its previous manager', async (env) => {
    await apply(env, 'one', { a: '1', b: '1' });
    const forced = await apply(env, 'two', { a: '2' }, true);
    expect(forced['data']).toEqual({ a: '2', b: '1' });
    expect(at(fieldsOf(forced, 'one'), 'f:data')).not.toHaveProperty('f:a');
    expect(at(fieldsOf(forced, 'two'), 'f:data')).toHaveProperty('f:a');
  }),

  test('the same value by two managers is shared, not a conflict', async (env) => {
    await apply(env, 'one', { a: '1' });
    const applied = await apply(env, 'two', { a: '1' });
    expect(at(fieldsOf(applied, 'one'), 'f:data')).toHaveProperty('f:a');
    expect(at(fieldsOf(applied, 'two'), 'f:data')).toHaveProperty('f:a');
  }),

  test('a field that its manager no longer applies is removed', async (env) => {
    await apply(env, 'one', { a: '1', b: '1' });
    expect((await apply(env, 'one', { b: '1' }))['data']).toEqual({ b: '1' });
  }),

  test('a field that its manager no longer applies stays while another owns it', async (env) => {
    await apply(env, 'one', { a: '1', b: '1' });
    await apply(env, 'two', { a: '1' });
    expect((await apply(env, 'one', { b: '1' }))['data']).toEqual({ a: '1', b: '1' });
  }),

  test('a field that a manager never applied is left alone by it', async (env) => {
    await env.cluster.create(all(env), configMap('a', { theirs: '1' }), { fieldManager: 'one' });
    await apply(env, 'two', { ours: '1' });
    expect((await apply(env, 'two', {}))['data']).toEqual({ theirs: '1' });
  }),

  test('an update takes over the fields that it changes', async (env) => {
    await apply(env, 'one', { a: '1', b: '1' });
    const patched = await env.cluster.patch(one(env, 'a'), 'merge', { data: { a: '2' } }, { fieldManager: 'two' });
    expect(managers(patched)).toEqual(['one Apply', 'two Update']);
    expect(at(fieldsOf(patched, 'one'), 'f:data')).not.toHaveProperty('f:a');
    expect(at(fieldsOf(patched, 'two'), 'f:data')).toEqual({ 'f:a': {} });
  }),

  test('containers are merged by name, and each manager owns its own', async (env) => {
    const path = one(env, 'a', TYPES.deployments);
    await env.cluster.apply(path, deployment('a'), { fieldManager: 'one' });
    const containers = [{ name: 'beside', image: 'example.test/beside:1' }];
    const beside = {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name: 'a' },
      spec: { template: { spec: { containers } } },
    };
    const applied = await env.cluster.apply(path, beside, { fieldManager: 'two' });
    const names = asList(at(applied, 'spec', 'template', 'spec', 'containers')).map((each) => at(each, 'name'));
    expect(names.sort()).toEqual(['beside', 'main']);
  }),

  test('an omitted list key is defaulted: a port without a protocol is TCP', async (env) => {
    const path = one(env, 'a', TYPES.deployments);
    await env.cluster.apply(path, withPorts({ containerPort: 80 }), { fieldManager: 'one' });
    const explicit = withPorts({ containerPort: 80, protocol: 'TCP' }, { containerPort: 80, protocol: 'UDP' });
    const applied = await env.cluster.apply(path, explicit, { fieldManager: 'one' });
    expect(portsOf(applied)).toEqual([
      { containerPort: 80, protocol: 'TCP' },
      { containerPort: 80, protocol: 'UDP' },
    ]);
    const without = await env.cluster.apply(path, withPorts({ containerPort: 80 }), { fieldManager: 'one' });
    expect(portsOf(without)).toEqual([{ containerPort: 80, protocol: 'TCP' }]);
  }),

  test('finalizers are a set to which each manager adds', async (env) => {
    const finalized = (name: string): KubernetesObject => configMap('a', {}, { finalizers: [name] });
    await env.cluster.apply(one(env, 'a'), finalized('example.test/one'), { fieldManager: 'one' });
    const both = await env.cluster.apply(one(env, 'a'), finalized('example.test/two'), { fieldManager: 'two' });
    expect(asList(at(both, 'metadata', 'finalizers')).toSorted()).toEqual(['example.test/one', 'example.test/two']);
    const left = await env.cluster.apply(one(env, 'a'), configMap('a'), { fieldManager: 'one' });
    expect(at(left, 'metadata', 'finalizers')).toEqual(['example.test/two']);
    await env.cluster.apply(one(env, 'a'), configMap('a'), { fieldManager: 'two' });
  }),

  test('an apply with the uid of another object is Invalid: a uid cannot be changed', async (env) => {
    await apply(env, 'one', { a: '1' });
    const other = configMap('a', { a: '2' }, { uid: '00000000-0000-4000-8000-000000000000' });
    const { code, causes } = await apiErrorOf(env.cluster.apply(one(env, 'a'), other, { fieldManager: 'one' }));
    expect(code).toBe(422);
    expect(causes.map(({ field }) => field)).toContain('metadata.uid');
  }),

  test('an apply with a uid to a missing object is Conflict', async (env) => {
    const other = configMap('a', { a: '2' }, { uid: '00000000-0000-4000-8000-000000000000' });
    const { code, reason } = await apiErrorOf(env.cluster.apply(one(env, 'a'), other, { fieldManager: 'one' }));
    expect([code, reason]).toEqual([409, 'Conflict']);
    expect((await apiErrorOf(env.cluster.get(one(env, 'a')))).code).toBe(404);
  }),

  test('an apply with the matching uid succeeds', async (env) => {
    const { metadata } = await apply(env, 'one', { a: '1' });
    const same = configMap('a', { a: '2' }, { uid: at(metadata, 'uid') });
    const applied = await env.cluster.apply(one(env, 'a'), same, { fieldManager: 'one' });
    expect(applied['data']).toEqual({ a: '2' });
  }),

  test('an apply with a stale version is Conflict', async (env) => {
    const first = await apply(env, 'one', { a: '1' });
    await apply(env, 'one', { a: '2' });
    const stale = configMap('a', { a: '3' }, { resourceVersion: versionOf(first) });
    const { code, reason } = await apiErrorOf(env.cluster.apply(one(env, 'a'), stale, { fieldManager: 'one' }));
    expect([code, reason]).toEqual([409, 'Conflict']);
  }),

  test('an apply with resourceVersion 1 creates an object, but never changes one', async (env) => {
    const create = (a: string) =>
      env.cluster.apply(one(env, 'a'), configMap('a', { a }, { resourceVersion: '1' }), { fieldManager: 'one' });
    const created = await create('1');
    for (const value of ['1', '2']) expect((await apiErrorOf(create(value))).code).toBe(409);
    expect(await env.cluster.get(one(env, 'a'))).toEqual(created);
  }),

  test('an apply of managedFields is BadRequest', async (env) => {
    const applied = await apply(env, 'one', { a: '1' });
    const { code, reason } = await apiErrorOf(env.cluster.apply(one(env, 'a'), applied, { fieldManager: 'one' }));
    expect([code, reason]).toEqual([400, 'BadRequest']);
  }),

  test('an apply of an unknown field is refused, and the message names it', async (env) => {
    const path = one(env, 'a', TYPES.deployments);
    const misspelt = deployment('a', {}, { replicass: 3 });
    const { message } = await apiErrorOf(env.cluster.apply(path, misspelt, { fieldManager: 'one' }));
    expect(message).toContain('replicass');
  }),

  test('a dry-run apply reports conflicts and stores nothing', async (env) => {
    const first = await apply(env, 'one', { a: '1' });
    const dry = { fieldManager: 'two', dryRun: true };
    expect((await apiErrorOf(env.cluster.apply(one(env, 'a'), configMap('a', { a: '2' }), dry))).code).toBe(409);
    const answered = await env.cluster.apply(one(env, 'a'), configMap('a', { b: '2' }), dry);
    expect(answered['data']).toEqual({ a: '1', b: '2' });
    expect(await env.cluster.get(one(env, 'a'))).toEqual(first);
  }),

  test('applying the default value of a number changes nothing', async (env) => {
    const path = one(env, 'a', TYPES.deployments);
    const first = await env.cluster.apply(path, deployment('a', {}, { replicas: 0 }), { fieldManager: 'one' });
    const same = deployment('a', {}, { replicas: 0, progressDeadlineSeconds: 600 });
    const second = await env.cluster.apply(path, same, { fieldManager: 'two', force: true });
    expect(at(second, 'metadata', 'generation')).toBe(at(first, 'metadata', 'generation'));
  }),
];
