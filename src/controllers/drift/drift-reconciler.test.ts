import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { asMap, field, refOf } from '../../core/object/fields.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { SECRETS } from '../../core/object/resource-types.ts';
import { linesOf } from '../../core/release/canonical.ts';
import { RENDER_INPUTS } from '../../core/release/names.ts';
import { ownerOf, withOwner } from '../../core/release/ownership.ts';
import { sha256 } from '../../core/release/render.fixture.ts';
import { renderSecrets } from '../../core/release/render-store.ts';
import { SECRET_VALUES } from '../../core/release/secret-values.ts';
import type { ObjectPath } from '../../ports/cluster.ts';
import { HealthHarness, RENDER } from '../release-health/release-health.fixture.ts';

const SECOND = 1000;
const HOUR = 3600 * SECOND;
const owner = ownerOf('test', 'default', 'shop', sha256);

let harness: HealthHarness;
beforeEach(() => {
  harness = new HealthHarness();
});
afterEach(() => harness.stop());

function config(name: string, data: Record<string, string> = { mode: 'fast' }): KubernetesObject {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace: 'default' }, data };
}

function widget(name: string): KubernetesObject {
  const metadata = { name, namespace: 'default' };
  return { apiVersion: 'example.test/v1', kind: 'Widget', metadata, spec: { size: 3 } };
}

function resourceOf(object: KubernetesObject): string {
  return `${String(object['kind']).toLowerCase()}s`;
}

function pathOf(object: KubernetesObject): ObjectPath {
  const { group, version, namespace, name } = refOf(object);
  return { type: { group, version, resource: resourceOf(object) }, namespace, name };
}

/** Sets up a Release whose attempt succeeded: objects on the target, render stored, inventory written. */
async function applied(objects: readonly KubernetesObject[], drift: object = {}, inputs = ''): Promise<void> {
  for (const object of objects) {
    await harness.target.apply(pathOf(object), withOwner(object, owner), {
      fieldManager: 'convoy-controller',
      force: true,
    });
  }
  const entries = objects.map((object) => {
    const { group, version, kind, namespace, name } = refOf(object);
    return { group, version, kind, namespace, name, resource: resourceOf(object), wave: 0, renderRef: RENDER };
  });
  harness.release(null, entries, {
    spec: { syncPolicy: { drift } },
    attempted: { phase: 'Done', outcome: 'Succeeded' },
  });
  const uid = String(field(harness.stored()['metadata'], 'uid'));
  const target = { namespace: 'default', uid };
  for (const secret of renderSecrets(target, owner, { renderRef: RENDER, compressed: gzipSync(linesOf(objects)) })) {
    const type = SECRETS;
    const metadata = asMap(secret['metadata']);
    const annotations = { ...asMap(metadata['annotations']), [RENDER_INPUTS]: inputs };
    await harness.home.create(
      { type, namespace: target.namespace },
      { ...secret, metadata: { ...metadata, annotations } },
    );
  }
  requests();
  await harness.start();
}

/** Yields to the event loop until the condition holds: renders are decompressed in the thread pool. */
async function until(condition: () => boolean): Promise<void> {
  // Comparisons of one object have a minimum interval.
  await harness.advance(6 * SECOND);
  while (!condition()) await harness.settle();
}

const inSync = (): boolean => drifted().startsWith('False');
const outOfSync = (): boolean => drifted().startsWith('True');

/** Returns the status and message of the Drifted condition. */
function drifted(): string {
  const conditions = (field(harness.stored()['status'], 'conditions') ?? []) as readonly Record<string, string>[];
  const found = conditions.find(({ type }) => type === 'Drifted');
  return found === undefined ? '-' : `${found['status']}: ${found['message']}`;
}

/** Returns the requests to the target since the last call, excluding watches. */
function requests(): readonly string[] {
  const seen = harness.target.calls
    .filter(({ verb }) => verb !== 'watch')
    .map(({ verb, resource }) => `${verb} ${resource}`);
  harness.target.calls.length = 0;
  return seen;
}

async function edit(object: KubernetesObject, patch: object): Promise<void> {
  await harness.target.patch(pathOf(object), 'merge', patch, { fieldManager: 'kubectl-edit' });
}

describe('objects without any health rule', () => {
  it('are compared once and then hourly', async () => {
    await applied([config('a'), widget('w')]);
    await until(inSync);
    expect(drifted()).toBe('False: 2 resources are as rendered');
    requests();
    const version = asMap(harness.stored()['metadata'])['resourceVersion'];
    await harness.advance(HOUR - 10 * SECOND);
    expect(requests()).toEqual([]);
    await harness.advance(20 * SECOND);
    const applies = (): readonly string[] =>
      harness.target.calls.filter(({ verb }) => verb === 'apply').map((call) => call.resource);
    await until(() => applies().length === 2);
    expect(applies()).toEqual(['configmaps', 'widgets']);
    expect(asMap(harness.stored()['metadata'])['resourceVersion']).toBe(version);
  });

  it('are compared again when their content changes, which requests a correction', async () => {
    const a = config('a');
    await applied([a, config('b')]);
    await until(inSync);
    await edit(a, { data: { mode: 'slow' } });
    requests();
    await until(outOfSync);
    expect(drifted()).toBe('True: 1 of 2 resources differs: ConfigMap default/a: .data.mode (kubectl-edit)');
    expect(harness.syncs).toEqual(['default/shop Drift']);
    // One dry run without force and one for the values. The other object isn't requested.
    expect(requests()).toEqual(['get configmaps', 'apply configmaps', 'apply configmaps']);
  });

  it('are reported without map keys if those may come from Secrets', async () => {
    const a = config('a', { hunter2: 'x', hunter3: 'x' });
    await applied([a], {}, `sha256:0${SECRET_VALUES}`);
    await until(inSync);
    await edit(a, { data: { hunter2: 'y', hunter3: 'y' } });
    await until(outOfSync);
    expect(drifted()).toBe('True: 1 of 1 resources differs: ConfigMap default/a: .data (kubectl-edit)');
  });

  it('are in sync again after a correction', async () => {
    const a = config('a');
    await applied([a]);
    await edit(a, { data: { mode: 'slow' } });
    await until(outOfSync);
    await harness.target.apply(pathOf(a), withOwner(a, owner), { fieldManager: 'convoy-controller', force: true });
    await until(inSync);
    expect(drifted()).toBe('False: 1 resource is as rendered');
    await harness.advance(HOUR / 2);
    expect(harness.syncs).toEqual(['default/shop Drift']);
  });

  it('are missing as soon as they are deleted', async () => {
    await applied([config('a')]);
    await until(inSync);
    harness.remove('ConfigMap', '', 'a');
    await until(outOfSync);
    expect(drifted()).toBe('True: 1 of 1 resources differs: ConfigMap default/a is missing');
  });

  it('are not reported missing when the cluster stops serving their kind', async () => {
    await applied([widget('w'), config('a')]);
    await until(inSync);
    const definitions = harness.targetApi.registry.byKind('apiextensions.k8s.io/v1', 'CustomResourceDefinition');
    if (definitions === undefined) throw new Error('definitions are not served');
    harness.targetApi.remove(definitions, '', 'widgets.example.test', {});
    await until(() => drifted().startsWith('Unknown'));
    expect(drifted()).toBe(
      'Unknown: not compared: Widget default/w: the cluster does not serve widgets of example.test/v1',
    );
    expect(harness.syncs).toEqual([]);
  });

  it('are not compared when only their status changes', async () => {
    await applied([widget('w')]);
    await until(inSync);
    requests();
    harness.phase('w', 'Busy');
    await harness.advance(60 * SECOND);
    expect(requests()).toEqual([]);
  });

  it('are not compared if the drift mode is Off', async () => {
    await applied([config('a')], { mode: 'Off' });
    await harness.advance(2 * HOUR);
    expect([drifted(), requests()]).toEqual(['-', []]);
  });
});

describe('a restart', () => {
  it('compares everything again without rewriting an unchanged condition', async () => {
    await applied([config('a')]);
    await until(inSync);
    const version = asMap(harness.stored()['metadata'])['resourceVersion'];
    await harness.stop();
    requests();
    await harness.start();
    await harness.advance(SECOND);
    await until(() => harness.target.calls.some(({ verb }) => verb === 'apply'));
    await harness.settle();
    expect(requests()).toContain('apply configmaps');
    expect(asMap(harness.stored()['metadata'])['resourceVersion']).toBe(version);
  });
});

describe('a new render that fails before it applies anything', () => {
  it('is not reported as in sync', async () => {
    await applied([config('a')]);
    await until(inSync);
    harness.attempt({ renderRef: `sha256:${'f'.repeat(64)}`, total: 1, phase: 'Done', outcome: 'HookFailed' });
    await harness.advance(6 * SECOND);
    expect(drifted()).toBe('Unknown: not compared: the last attempt applied no objects');
  });
});
