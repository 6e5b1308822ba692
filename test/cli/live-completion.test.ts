import { afterAll, beforeAll, expect, it } from 'vitest';
import { connectByKubeconfig, kubeconfigContexts } from '../../src/apps/connect-cluster.ts';
import { FakeClock } from '../../src/testing/fake-clock.ts';
import { deployment, type LiveHarness, liveHarness } from './live-harness.ts';
import { run } from './memory-io.ts';

let env: LiveHarness;
beforeAll(async () => {
  env = await liveHarness();
  env.create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } });
  for (const name of ['web', 'api']) env.create(deployment(name));
  env.create(deployment('cart'), 'shop');
  for (const name of ['team:view', 'team:$(id)']) {
    env.create({ apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'ClusterRole', metadata: { name } });
  }
});
afterAll(() => env.close());

async function complete(line: string, clock = new FakeClock()): Promise<string> {
  const { kubeconfig } = env;
  const { code, out, err } = await run(['__complete', ...line.split(' ')], {
    connectCluster: async (choice, options) => ({
      ...(await connectByKubeconfig({ ...choice, kubeconfig }, options)),
      clock,
    }),
    kubeconfigContexts: (choice) => kubeconfigContexts({ ...choice, kubeconfig }),
  });
  expect([code, err]).toEqual([0, '']);
  return out.trimEnd().replaceAll('\n', ' ');
}

it.each([
  ['health depl', 'deployments :4'],
  ['health event', 'events events.events.k8s.io :4'],
  ['health deploy,statef', 'deploy,statefulsets :4'],
  ['health deploy ', 'api web :4'],
  ['health deploy api ', 'web :4'],
  ['health deploy/', 'deploy/api deploy/web :4'],
  ['health deploy/web statef', 'statefulsets/ :6'],
  ['health -n shop deploy/', 'deploy/cart :4'],
  ['health -n shop clusterroles team', 'team:view :4'],
  ['health nonsense/', ':4'],
  ['health -f dump.yaml depl', ':4'],
  ['health --context other deploy/', ':4'],
  ['health -n sh', 'shop :4'],
  ['release list --namespace=sh', 'shop :4'],
  ['health --context ', 'convoy-sandbox :4'],
  ['health --kubeconfig ', ':0'],
  ['rules explain depl', 'deployments/ :6'],
  ['rules explain deploy/web ', ':4'],
  ['rules eval depl', ':4'],
  ['rules eval spec deploy/w', 'deploy/web :4'],
  ['release rollback --to ', ':4'],
])('completes "%s"', async (line, expected) => {
  expect(await complete(line)).toBe(expected);
});

it.each(['health ', 'health deploy/', 'health -n ', 'release rollback web --to '])(
  'gives up on "%s" after two seconds if the cluster never responds',
  async (line) => {
    const clock = new FakeClock();
    env.sandbox.setFault(() => {
      void clock.advance(2000);
      return { kind: 'delay', milliseconds: 3_600_000 };
    });
    expect(await complete(line, clock)).toBe(':4');
    env.sandbox.setFault(() => undefined);
  },
);
