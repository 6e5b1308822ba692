import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { connectByKubeconfig } from '../../src/apps/connect-cluster.ts';
import { nodeClock } from '../../src/apps/node-clock.ts';
import { variable } from '../../src/controllers/fleet/fleet-harness.fixture.ts';
import { pushHandler } from '../../src/controllers/release/push.ts';
import { API_VERSION, FLEETS, RELEASES } from '../../src/core/api/index.ts';
import type { JsonMap } from '../../src/core/object/fields.ts';
import { CONFIG_MAPS, CRDS } from '../../src/core/object/resource-types.ts';
import type { Cluster } from '../../src/ports/cluster.ts';
import { Informer } from '../../src/runtime/informer.ts';
import { type Sandbox, startSandbox } from '../../src/sandbox/start-sandbox.ts';
import { at, configMap, until } from '../../src/testing/contracts/cluster/harness.ts';
import { installOwnCrds } from '../../src/testing/contracts/own-kinds.contract.ts';
import { run } from '../cli/memory-io.ts';
import { connect } from './contract-target.ts';
import { type GitServer, startGitServer } from './git-server.ts';
import { type RunningOperator, startOperator } from './running-operator.ts';

const namespace = 'default';
const PATIENT = { timeout: 60_000, interval: 250 };
const EXAMPLE = readFileSync(join(import.meta.dirname, '../../examples/fleet.yaml'), 'utf8');
const folder = mkdtempSync(join(tmpdir(), 'convoy-fleets-'));
const kubeconfig = join(folder, 'kubeconfig');
let sandbox: Sandbox;
let cluster: Cluster;
let operator: RunningOperator;
let server: GitServer;

beforeAll(async () => {
  sandbox = await startSandbox({ clock: nodeClock, token: 'token-of-the-test' });
  writeFileSync(kubeconfig, sandbox.kubeconfig);
  [cluster, server] = await Promise.all([connect({ kubeconfig }), startGitServer(folder)]);
  await installOwnCrds(cluster);
  const crd = { type: CRDS, namespace: '', name: 'fleets.convoy.kumodo.io' };
  await cluster.delete(crd);
  await until({ cluster }, crd, (object) => object === undefined);
  operator = await startOperator(cluster, namespace, { cacheDir: join(folder, 'cache') });
});
afterAll(async () => {
  await operator.stop();
  await Promise.all([cluster.close(), server.close()]);
  await sandbox.close();
  rmSync(folder, { recursive: true, force: true });
});

/** Runs `convoy fleet …`, and returns the exit code followed by the output without padding. */
async function fleet(command: string, stdin = ''): Promise<string> {
  const args = ['fleet', ...command.split(' '), '--kubeconfig', kubeconfig];
  const { code, out, err } = await run(args, { connectCluster: connectByKubeconfig, files: { '-': stdin } });
  return `${code}\n${out}${err}`.replace(/ +/g, ' ');
}

function commit(canary: unknown, prod: string): void {
  for (const [name, text] of Object.entries({ canary, prod })) {
    mkdirSync(join(folder, 'envs', name), { recursive: true });
    writeFileSync(join(folder, 'envs', name, 'map.yaml'), JSON.stringify({ ...configMap(name), data: { text } }));
  }
  execFileSync('git', ['add', 'envs'], { cwd: folder });
  server.commit(configMap('unused'));
}

function shop(folders: JsonMap = {}, spec: JsonMap = {}) {
  const url = `${server.url}/acme/shop`;
  const name = variable('folder.name');
  return {
    apiVersion: API_VERSION,
    kind: 'Fleet',
    metadata: { name: 'shop' },
    spec: {
      generators: [{ folders: { url, include: ['envs/*'], ...folders } }],
      waves: [{ name: 'first', selector: { matchLabels: { name: 'canary' } }, soak: '1s' }],
      interval: '1h',
      prune: {},
      template: {
        metadata: { name, labels: { name } },
        spec: {
          source: { git: { url, path: variable('folder.path') } },
          healthAssessment: {},
          syncPolicy: { interval: '1s' },
          ...spec,
        },
      },
    },
  };
}

/** Delivers a push webhook, and returns the number of objects that it reached. */
async function push(url: string, isAllowed = true): Promise<number> {
  const stop = new AbortController();
  const releases = new Informer({ cluster, clock: nodeClock, path: { type: RELEASES, namespace } });
  const fleets = new Informer({ cluster, clock: nodeClock, path: { type: FLEETS, namespace } });
  const running = Promise.all([releases.run(stop.signal), fleets.run(stop.signal)]);
  await fleets.synced(stop.signal);
  const count = await pushHandler(cluster, releases, fleets)({ urls: [url], ref: 'main' }, () => isAllowed);
  stop.abort();
  await running;
  return count;
}

const prodText = async () => at(await cluster.get({ type: CONFIG_MAPS, namespace, name: 'prod' }), 'data', 'text');
const preview = (object: JsonMap) => fleet('preview -f -', JSON.stringify(object));

it('without the Fleet CRD, the operator is ready and applies Releases', async () => {
  await expect
    .poll(async () => (await fetch(`http://127.0.0.1:${operator.ports.get('operations')}/readyz`)).status, PATIENT)
    .toBe(200);
  const path = { type: RELEASES, namespace, name: 'plain' };
  const spec = { source: { inline: { objects: [configMap('plain')] } } };
  await cluster.create(path, { apiVersion: API_VERSION, kind: 'Release', metadata: { name: 'plain' }, spec });
  await until({ cluster }, path, (release) => at(release, 'status', 'lastApplied') !== undefined);
  expect(await fleet('list')).toMatch(/^2\n.*does not have the Fleet CRD/);
}, 120_000);

it('previews the example without creating anything, and reports mistakes', async () => {
  await installOwnCrds(cluster);
  expect(await fleet('preview -f -', EXAMPLE)).toBe(`0
WAVE RELEASE ACTION SOURCE
test hello-staging create inline
production hello-prod-eu create inline
production hello-prod-us create inline
`);
  expect(
    await fleet('preview -f - -o jsonpath={.items[*].spec.source.inline.objects[0].spec.replicas}', EXAMPLE),
  ).toMatch(/^0\n1 2 2/);
  expect(await fleet('preview -f -', EXAMPLE.replace('waves:', 'wavs:'))).toMatch(/^2\n.*unknown field "spec.wavs"/);
  expect(await fleet('preview -f -', EXAMPLE.replace('tag:', 'tog:'))).toMatch(/^2\n.*variable tag is not set/);
  expect(await fleet('status hello')).toMatch(/^2\n.*fleet "hello" not found/);
  expect((await cluster.list({ type: RELEASES, namespace })).items).toHaveLength(1);
}, 120_000);

it('a commit that fails on the canary does not reach production, and its fix does', async () => {
  commit('one', 'one');
  await cluster.create({ type: FLEETS, namespace }, shop());
  await expect.poll(() => fleet('status shop'), PATIENT).toMatch(/^0\n.*2 of 2 Releases ready/s);
  expect(await fleet('list')).toMatch(/shop True/);
  const completed = await run(['__complete', 'fleet', 'status', '--kubeconfig', kubeconfig, ''], {
    connectCluster: connectByKubeconfig,
  });
  expect(completed.out).toMatch(/^shop\n/);
  expect(await preview(shop({ exclude: ['*/prod'] }))).toMatch(/^0\n.*canary unchanged.*prod delete/s);
  expect(await preview(shop({ exclude: ['envs/*'] }))).toMatch(/^1\n.*prod keep.*yields nothing/s);
  expect(await preview(shop({}, { serviceAccountName: 'A B' }))).toMatch(/^1\n.*canary blocked.*serviceAccountName/s);

  commit(['not a string'], 'two');
  expect(await fleet('preview shop')).toMatch(/prod update .* spec.source.git.ref.commit/);
  await fleet('sync shop');
  await expect
    .poll(() => fleet('status shop'), PATIENT)
    .toMatch(/^1\n.*canary Failed.*prod Waiting .* waiting for wave first/s);
  expect(await prodText()).toBe('one');

  commit('three', 'three');
  const url = `${server.url}/acme/shop`;
  expect([await push(`${url}-other`), await push(url, false), await push(url)]).toEqual([0, 0, 1]);
  await expect.poll(prodText, PATIENT).toBe('three');

  await fleet('suspend shop');
  await expect.poll(() => fleet('list'), PATIENT).toContain('suspended');
  // This commit changes no render, so no Release starts an attempt for it.
  commit('three', 'three');
  await fleet('resume shop');
  await expect.poll(() => fleet('status shop'), PATIENT).toMatch(/^0\n/);
}, 240_000);

it('reads one Fleet without listing them all', async () => {
  await cluster.create({ type: FLEETS, namespace }, { ...shop({ include: ['none*'] }), metadata: { name: 'single' } });
  const listAll = () => Promise.reject(new Error('forbidden'));
  const { out } = await run(['fleet', 'suspend', 'single', '--kubeconfig', kubeconfig], {
    connectCluster: async (choice) => ({ ...(await connectByKubeconfig(choice)), listAll }),
  });
  expect(out).toBe('fleet single suspended\n');
});
