import { createHash } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { connectByKubeconfig } from '../../src/apps/connect-cluster.ts';
import type { ConnectCluster } from '../../src/cli/live/connection.ts';
import { crdOf, OWN_KINDS } from '../../src/core/api/index.ts';
import { field, type JsonMap, refOf } from '../../src/core/object/fields.ts';
import { linesOf, renderRefOf } from '../../src/core/release/canonical.ts';
import { ownerOf, withOwner } from '../../src/core/release/ownership.ts';
import { renderSecrets } from '../../src/core/release/render-store.ts';
import { ApiError } from '../../src/ports/errors.ts';
import { type LiveHarness, liveHarness } from './live-harness.ts';

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');
const owner = ownerOf('home', 'default', 'podinfo', sha256);
const settings = config('settings', { mode: 'fast' });
const secret = {
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 'key', namespace: 'default' },
  data: { token: 'aHVudGVyMg==' },
};

let env: LiveHarness;
beforeEach(async () => {
  env = await liveHarness();
  for (const own of OWN_KINDS) env.create({ ...crdOf(own) });
});
afterEach(() => env.close());

function config(name: string, data: Record<string, string>): JsonMap {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace: 'default' }, data };
}

/** Creates a fully applied Release. */
function applied(spec: JsonMap = {}): void {
  const objects = [settings, secret];
  const renderRef = renderRefOf(objects, sha256);
  const { api } = env.sandbox;
  for (const object of objects) {
    const { name, kind } = refOf(object);
    const resource = api.registry.byKind('v1', kind);
    if (resource === undefined) throw new Error(`${kind} is not served`);
    api.apply(resource, { namespace: 'default', name }, withOwner(object, owner), {
      manager: 'convoy-controller',
      force: true,
    });
  }
  env.create({
    apiVersion: 'convoy.kumodo.io/v1alpha1',
    kind: 'Release',
    metadata: { name: 'podinfo' },
    spec: { source: { inline: { manifests: 'x' } }, ...spec },
  });
  const time = new Date(env.clock.now()).toISOString();
  const lastAttempted = { renderRef, revision: '1', time, attempt: 1, total: 2, phase: 'Done', outcome: 'Succeeded' };
  env.setStatus('Release', 'podinfo', { lastAttempted });
  const resource = api.registry.byKind('convoy.kumodo.io/v1alpha1', 'Release');
  if (resource === undefined) throw new Error('Releases are not served');
  const { uid } = api.get(resource, 'default', 'podinfo').metadata;
  const release = { namespace: 'default', name: 'podinfo', uid };
  for (const stored of renderSecrets(release, owner, { renderRef, compressed: gzipSync(linesOf(objects)) }))
    env.create({ ...stored });
  const entries = objects.map((object) => {
    const { kind, namespace, name } = refOf(object);
    return { kind, namespace, name, version: 'v1', resource: `${kind.toLowerCase()}s`, renderRef };
  });
  env.create({
    apiVersion: 'convoy.kumodo.io/v1alpha1',
    kind: 'ReleaseInventory',
    metadata: { name: 'podinfo' },
    spec: { release: 'podinfo', page: 1, entries },
  });
}

describe('convoy release diff', () => {
  it('reports no differences for an unchanged Release', async () => {
    applied();
    expect(await env.run(['release', 'diff', 'podinfo'])).toEqual({
      code: 0,
      out: '',
      err: 'release podinfo: 2 objects match the render\n',
    });
  });

  it('shows changed fields with their managers, and masks Secret values', async () => {
    applied();
    env.change('ConfigMap', 'settings', (draft) => Object.assign(draft, { data: { mode: 'slow' } }));
    env.change('Secret', 'key', (draft) => Object.assign(draft, { data: { token: 'bGVha2Vk' } }));
    expect(await env.run(['release', 'diff', 'podinfo'])).toEqual({
      code: 1,
      out: [
        'v1 ConfigMap default/settings',
        '  .data.mode: "slow" → "fast"  (test)',
        'v1 Secret default/key',
        '  .data.token: "***" → "***"  (test)',
        '',
      ].join('\n'),
      err: '',
    });
  });

  it('writes nothing', async () => {
    applied();
    env.change('ConfigMap', 'settings', (draft) => Object.assign(draft, { data: { mode: 'slow' } }));
    await env.pass(1000);
    const before = env.sandbox.api.store.revision;
    await env.run(['release', 'diff', 'podinfo']);
    expect(env.sandbox.api.store.revision).toBe(before);
  });

  it('lists every object with -o json', async () => {
    applied();
    env.remove('ConfigMap', 'settings');
    const { code, out } = await env.run(['release', 'diff', 'podinfo', '-o', 'json', '--exit-zero']);
    const object = { group: '', version: 'v1', namespace: 'default' };
    expect([code, JSON.parse(out)]).toEqual([
      0,
      [
        { ...object, kind: 'ConfigMap', name: 'settings', state: 'missing' },
        { ...object, kind: 'Secret', name: 'key', state: 'same' },
      ],
    ]);
  });

  it('applies --request-timeout to the target cluster too', async () => {
    applied({ target: { kubeConfig: { secretRef: { name: 'east' } } } });
    const timeouts: unknown[] = [];
    await env.run(['release', 'diff', 'podinfo', '--target-context', 'convoy-sandbox', '--request-timeout', '90s'], {
      connectCluster: (choice, options) => {
        timeouts.push(options?.timeout);
        return connectByKubeconfig(choice);
      },
    });
    expect(timeouts).toEqual([90_000, 90_000]);
  });

  it('requires --target-context for a remote target cluster', async () => {
    applied({ target: { kubeConfig: { secretRef: { name: 'east' } } } });
    const { code, err } = await env.run(['release', 'diff', 'podinfo']);
    expect([code, err]).toEqual([
      2,
      'convoy: cannot diff release podinfo: it targets the remote cluster in Secret east; select a context for that cluster with --target-context\n',
    ]);
    const contexts: unknown[] = [];
    const compared = await env.run(['release', 'diff', 'podinfo', '--target-context', 'convoy-sandbox'], {
      connectCluster: (choice) => {
        contexts.push(field({ ...choice }, 'context'));
        return connectByKubeconfig(choice);
      },
    });
    expect([compared.code, contexts]).toEqual([0, [undefined, 'convoy-sandbox']]);
  });

  it('explains why a Release without an attempt or a stored render cannot be diffed', async () => {
    applied();
    env.setStatus('Release', 'podinfo', {});
    expect((await env.run(['release', 'diff', 'podinfo'])).err).toBe(
      'convoy: cannot diff release podinfo: nothing has been applied yet; see `convoy release get podinfo`\n',
    );
  });

  it('fails if the last attempt has applied nothing', async () => {
    applied();
    env.remove('ReleaseInventory', 'podinfo');
    expect(await env.run(['release', 'diff', 'podinfo'])).toMatchObject({
      code: 2,
      err: 'convoy: cannot diff release podinfo: the last attempt has applied nothing yet; see `convoy release get podinfo`\n',
    });
  });

  /** Connects to the sandbox with a fake aggregated API and no access to Secrets. */
  function connectAsTenant(answer: () => Promise<unknown>): ConnectCluster {
    return async (choice) => {
      const connection = await connectByKubeconfig(choice);
      const { cluster } = connection;
      const list = cluster.list.bind(cluster);
      cluster.raw = answer;
      cluster.list = async (path, options) => {
        if (path.type.resource === 'secrets') throw new ApiError('secrets is forbidden', 403, 'Forbidden');
        return list(path, options);
      };
      return connection;
    };
  }

  it('prefers the diff from the aggregated API', async () => {
    applied();
    const object = { group: '', version: 'v1', kind: 'ConfigMap', namespace: 'default', name: 'settings' };
    const answer = { kind: 'ReleaseDiff', objects: [{ ...object, state: 'missing' }] };
    const connectCluster = connectAsTenant(async () => answer);
    expect(await env.run(['release', 'diff', 'podinfo'], { connectCluster })).toMatchObject({
      code: 1,
      out: 'v1 ConfigMap default/settings\n  is not on the cluster\n',
    });
  });

  it('names the missing permission if both the aggregated API and the render are forbidden', async () => {
    applied();
    const connectCluster = connectAsTenant(() => Promise.reject(new ApiError('forbidden', 403, 'Forbidden')));
    expect((await env.run(['release', 'diff', 'podinfo'], { connectCluster })).err).toBe(
      'convoy: cannot diff release podinfo: access to both the aggregated API and the stored render is forbidden; ' +
        'ask an administrator for the edit role in this namespace, or for `get` on releases/diff\n',
    );
  });
});
