import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { nodeClock } from '../../src/apps/node-clock.ts';
import { pushHandler } from '../../src/controllers/release/push.ts';
import { API_VERSION, RELEASES } from '../../src/core/api/index.ts';
import { ROLLBACK_TO } from '../../src/core/release/names.ts';
import type { Cluster } from '../../src/ports/cluster.ts';
import { type Logger, NO_LOG } from '../../src/ports/logger.ts';
import { Informer } from '../../src/runtime/informer.ts';
import { type Sandbox, startSandbox } from '../../src/sandbox/start-sandbox.ts';
import { at, until } from '../../src/testing/contracts/cluster/harness.ts';
import { installOwnCrds } from '../../src/testing/contracts/own-kinds.contract.ts';
import { connect } from './contract-target.ts';
import { type GitServer, startGitServer } from './git-server.ts';
import { type RunningOperator, startOperator } from './running-operator.ts';

const SHOP = { type: RELEASES, namespace: 'default', name: 'shop' };
const PATIENT = { timeout: 30_000 };
const folder = mkdtempSync(join(tmpdir(), 'convoy-push-'));
const stop = new AbortController();
/** The states that the release controller has gone through. */
const states: unknown[] = [];
let sandbox: Sandbox;
let cluster: Cluster;
let operator: RunningOperator;
let server: GitServer;
let releases: Informer;
let watching: Promise<void>;

/** Returns the revision of a new commit. */
function commit(text: string): string {
  return server.commit({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' }, data: { text } });
}

beforeAll(async () => {
  server = await startGitServer(folder);
  sandbox = await startSandbox({ clock: nodeClock, token: 'token-of-the-test' });
  writeFileSync(join(folder, 'kubeconfig'), sandbox.kubeconfig);
  cluster = await connect({ kubeconfig: join(folder, 'kubeconfig') });
  await installOwnCrds(cluster);
  const log: Logger = { ...NO_LOG, debug: ({ state }) => states.push(state) };
  operator = await startOperator(cluster, 'default', { cacheDir: join(folder, 'cache') }, 'one', log);
  // The handler shares nothing with the operator, like that of another replica.
  releases = new Informer({ cluster, clock: nodeClock, path: { type: RELEASES, namespace: '' } });
  watching = releases.run(stop.signal);
});
afterAll(async () => {
  stop.abort();
  await Promise.all([watching, operator.stop()]);
  await cluster.close();
  await Promise.all([sandbox.close(), server.close()]);
  rmSync(folder, { recursive: true, force: true });
});

const push = (allowed = 'default') =>
  pushHandler(cluster, releases)(
    { urls: ['git@127.0.0.1:Acme/Shop.git'], ref: 'refs/heads/main' },
    (namespace) => namespace === allowed,
  );
const untilIs = (field: string, revision: string) =>
  until({ cluster }, SHOP, (release) => at(release, 'status', field, 'revision') === revision);

async function expectFetchWithoutAttempt(): Promise<void> {
  states.length = 0;
  expect(await push()).toBe(1);
  await expect.poll(() => states.join(), PATIENT).toMatch(/SourceDue.*Idle/);
  expect(states).not.toContain('AttemptDue');
  await until({ cluster }, SHOP, (release) => at(release, 'status', 'lastAttempted', 'outcome') === 'Succeeded');
}

it('a push applies a new commit immediately, but repeats no attempt and ends neither a rollback nor a suspension', async () => {
  const first = commit('one');
  const source = { git: { url: `${server.url}/acme/shop`, ref: { branch: 'main' } } };
  const spec = { source, syncPolicy: { interval: '1h' }, healthAssessment: {} };
  await cluster.create(SHOP, { apiVersion: API_VERSION, kind: 'Release', metadata: { name: 'shop' }, spec });
  await untilIs('lastHealthy', first);
  const renderRef = at(await cluster.get(SHOP), 'status', 'lastHealthy', 'renderRef');

  const second = commit('two');
  expect([await push('other'), await push()]).toEqual([0, 1]);
  await untilIs('lastApplied', second);
  await expectFetchWithoutAttempt();

  await cluster.patch(SHOP, 'merge', { metadata: { annotations: { [ROLLBACK_TO]: renderRef } } });
  await untilIs('lastApplied', first);
  commit('two');
  await expectFetchWithoutAttempt();
  expect(await cluster.get(SHOP)).toMatchObject({ status: { held: { renderRef } } });

  await cluster.patch(SHOP, 'merge', { spec: { suspend: true } });
  await expect.poll(() => at(releases.store.get('default', 'shop'), 'spec', 'suspend'), PATIENT).toBe(true);
  expect(await push()).toBe(0);
}, 120_000);

it("a push to the repository of a chart's values requests a fetch", async () => {
  const url = `${server.url}/acme/values`;
  const spec = { source: { helm: { chart: 'a', repo: { url: `${server.url}/charts` }, valuesRepo: { url } } } };
  await cluster.create(SHOP, { apiVersion: API_VERSION, kind: 'Release', metadata: { name: 'chart' }, spec });
  await expect.poll(() => releases.store.get('default', 'chart'), PATIENT).toBeDefined();
  expect(await pushHandler(cluster, releases)({ urls: [url], ref: undefined }, () => true)).toBe(1);
});
