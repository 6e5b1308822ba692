import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { API_VERSION, RELEASES } from '../../src/core/api/index.ts';
import { asList, asString, field } from '../../src/core/object/fields.ts';
import type { KubernetesObject } from '../../src/core/object/kubernetes-object.ts';
import { CONFIG_MAPS, PODS } from '../../src/core/object/resource-types.ts';
import { FETCH_REQUESTED } from '../../src/core/release/names.ts';
import { until } from '../../src/testing/contracts/cluster/harness.ts';
import { type InstalledConvoy, installConvoy } from '../../test/real-control-plane/installed-convoy.ts';
import { median } from '../cluster/figure.ts';
import { cpuOfTree } from './cpu-of-tree.ts';
import type { Repository } from './repository.ts';
import { type Cost, NAMESPACE, startTestbed, type Testbed } from './testbed.ts';
import { measureWriteCosts } from './write-costs.ts';

/** A phase also pays for the requests that follow it, until there is none for this long. */
const QUIET_MS = 3000;
const LATENCY_SAMPLES = 9;

export interface ConvoyResults {
  readonly install: Cost;
  readonly upgrade: Cost;
  readonly idle: Cost;
  readonly idleGitRequests: number;
  readonly firstHealthySeconds: number;
  readonly failureReportedMs: number;
  readonly driftCorrectedMs: number;
  readonly writeCostsMs: Readonly<Record<string, number>>;
}

interface Run {
  readonly convoy: InstalledConvoy;
  readonly testbed: Testbed;
  readonly repository: Repository;
  readonly intervalSeconds: number;
}

/** Measures the operator that Node starts with the arguments `entry`, installed on a new control plane. */
export async function measureConvoy(
  repository: Repository,
  entry: readonly string[],
  intervalSeconds: number,
): Promise<ConvoyResults> {
  const convoy = await installConvoy({
    entry: ['--require', join(import.meta.dirname, 'probe.cjs'), ...entry],
    install: ['--replicas=1'],
    operator: ['--allow-local-addresses'],
  });
  const run = { convoy, repository, intervalSeconds, testbed: startTestbed(convoy.plane, convoy.admin, RELEASES) };
  try {
    await convoy.tenant(NAMESPACE);
    const installed = await install(run);
    const upgraded = await upgrade(run);
    const polls = repository.requests();
    const idle = await measure(run, () => sleep(intervalSeconds * 1000), 0);
    const idleGitRequests = repository.requests() - polls;
    const driftCorrectedMs = await sample(run, correctDrift);
    const failureReportedMs = await sample(run, reportFailure);
    let writeCostsMs = {};
    await convoy.restart('SIGTERM', async () => {
      writeCostsMs = await measureWriteCosts(convoy.admin, run.testbed, repository.apps);
    });
    return {
      ...installed,
      upgrade: upgraded,
      idle,
      idleGitRequests,
      driftCorrectedMs,
      failureReportedMs,
      writeCostsMs,
    };
  } finally {
    await run.testbed.stop();
    await convoy.stop();
  }
}

async function install(run: Run): Promise<Pick<ConvoyResults, 'install' | 'firstHealthySeconds'>> {
  const { convoy, repository, testbed } = run;
  const healthy = isHealthyAt(repository.commit(1));
  let firstHealthySeconds = 0;
  const cost = await measure(run, async () => {
    const start = performance.now();
    const first = testbed.until(1, healthy);
    // All at once, so that the first Release competes with all the others.
    await Promise.all(
      repository.apps.map((name) =>
        convoy.admin.create({ type: RELEASES, namespace: NAMESPACE }, releaseOf(name, run)),
      ),
    );
    firstHealthySeconds = ((await first) - start) / 1000;
    await testbed.until(repository.apps.length, healthy);
  });
  return { install: cost, firstHealthySeconds };
}

/** Commits a change to one object of each Release, and makes one Release poll. The others share that poll. */
function upgrade(run: Run): Promise<Cost> {
  const { convoy, repository, testbed } = run;
  const healthy = isHealthyAt(repository.commit(2));
  const first = { type: RELEASES, namespace: NAMESPACE, name: repository.apps[0] ?? '' };
  return measure(run, async () => {
    await convoy.admin.patch(first, 'merge', { metadata: { annotations: { [FETCH_REQUESTED]: 'now' } } });
    await testbed.until(repository.apps.length, healthy);
  });
}

async function correctDrift({ convoy: { admin } }: Run, app: string): Promise<number> {
  const path = { type: CONFIG_MAPS, namespace: NAMESPACE, name: `${app}-1` };
  const start = performance.now();
  await admin.patch(path, 'merge', { data: { version: 'by hand' } });
  await until({ cluster: admin }, path, (object) => field(object?.['data'], 'version') === 'v1');
  return performance.now() - start;
}

async function reportFailure({ convoy: { admin }, testbed }: Run, app: string): Promise<number> {
  const pods = { type: PODS, namespace: NAMESPACE };
  const { items } = await admin.list(pods, { labelSelector: `app=${app}-web` });
  const reported = testbed.until(
    1,
    (release) => field(release['metadata'], 'name') === app && !isTrue(release, 'Healthy'),
  );
  const start = performance.now();
  const status = { conditions: [{ type: 'Ready', status: 'False' }] };
  const name = asString(field(items[0]?.['metadata'], 'name'));
  await admin.patch({ ...pods, name }, 'merge', { status }, { subresource: 'status' });
  return (await reported) - start;
}

/** Returns the median of a latency (ms) over several Releases. */
async function sample(run: Run, latency: (run: Run, app: string) => Promise<number>): Promise<number> {
  const samples: number[] = [];
  for (const app of run.repository.apps.slice(0, LATENCY_SAMPLES)) samples.push(await latency(run, app));
  return median(samples);
}

async function measure({ convoy, testbed }: Run, phase: () => Promise<unknown>, quietMs = QUIET_MS): Promise<Cost> {
  const [before, serverCpu] = [await usage(convoy), await testbed.serverCpu()];
  const start = performance.now();
  await phase();
  const seconds = (performance.now() - start) / 1000;
  let after = await usage(convoy);
  for (let previous = before; workOf(after) !== workOf(previous); after = await usage(convoy)) {
    previous = after;
    await sleep(quietMs);
  }
  const requests = Object.entries(after.requests).map(
    ([name, count]) => [name, count - (before.requests[name] ?? 0)] as const,
  );
  return {
    seconds,
    ownCpu: after.cpu - before.cpu,
    serverCpu: (await testbed.serverCpu()) - serverCpu,
    requests: Object.fromEntries(requests.filter(([, count]) => count > 0).sort(([, a], [, b]) => b - a)),
  };
}

/** The operator's totals since it started. */
interface Usage extends Pick<Cost, 'requests'> {
  readonly cpu: number;
}

async function usage({ log }: InstalledConvoy): Promise<Usage> {
  const { pid, requests } = JSON.parse(await text(connect(asString(log.find((line) => 'probe' in line)?.['probe']))));
  return { cpu: cpuOfTree(pid), requests };
}

/** Returns the number of requests other than Lease renewals, which never stop. */
function workOf({ requests }: Usage): number {
  return Object.entries(requests).reduce((sum, [name, count]) => (name.endsWith('leases') ? sum : sum + count), 0);
}

function releaseOf(name: string, { repository: { url }, intervalSeconds }: Run): KubernetesObject {
  const spec = {
    syncPolicy: { interval: `${intervalSeconds}s` },
    source: { git: { url, path: `apps/${name}`, ref: { branch: 'main' } } },
    healthAssessment: { globalRuleSetSelector: {} },
  };
  return { apiVersion: API_VERSION, kind: 'Release', metadata: { name }, spec };
}

function isTrue(release: KubernetesObject, type: string): boolean {
  return asList(field(release['status'], 'conditions')).some(
    (one) => field(one, 'type') === type && field(one, 'status') === 'True',
  );
}

function isHealthyAt(commit: string): (release: KubernetesObject) => boolean {
  return (release) =>
    isTrue(release, 'Ready') && asString(field(field(release['status'], 'lastHealthy'), 'revision')).includes(commit);
}
