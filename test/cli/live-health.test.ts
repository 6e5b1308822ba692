import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { nodeClock } from '../../src/apps/node-clock.ts';
import { FakeClock } from '../../src/testing/fake-clock.ts';
import { deployment, type LiveHarness, liveHarness } from './live-harness.ts';
import { run } from './memory-io.ts';

let env: LiveHarness;
beforeAll(async () => {
  env = await liveHarness();
  const { create } = env;
  create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } });
  create(deployment('web'));
  create(deployment('api', 'app:broken'));
  create(deployment('cart', 'app:1'), 'shop');
  create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'settings' } });
  await env.pass(20_000);
});
afterAll(() => env.close());

describe('convoy health on a cluster', () => {
  it('reports a healthy Deployment', async () => {
    expect(await env.run(['health', 'deploy/web'])).toEqual({
      code: 0,
      out: 'STATE    KIND        NAMESPACE  NAME  MESSAGE\nHealthy  Deployment  default    web\n1 object: 1 healthy\n',
      err: '',
    });
  });

  it('finds the cause of an unhealthy Deployment in its pods', async () => {
    const { code, out, err } = await env.run(['health', 'deployments', 'api', 'web']);
    expect(out).toMatch(/Progressing +Deployment +default +api +0\/1 replicas ready.*: pod api-\S+ CrashLoopBackOff/);
    expect(out).toContain('2 objects: 1 progressing, 1 healthy\n');
    expect([code, err]).toEqual([1, '']);
  });

  it('reports the cluster as the source, and a missing object as NotFound', async () => {
    const { code, out } = await env.run(['health', 'deploy/none', 'deploy.apps/web', '-o', 'json']);
    const { items } = JSON.parse(out);
    expect(
      items.map((item: Record<string, unknown>) => [item['name'], item['state'], item['reason'], item['message']]),
    ).toEqual([
      ['web', 'Healthy', 'AllRulesPass', ''],
      ['none', 'Unknown', 'NotFound', 'Deployment "none" not found in namespace default'],
    ]);
    expect(items[0].source).toBe(env.description);
    expect(code).toBe(1);
  });

  it('selects all objects of a type in one or all namespaces, without duplicates', async () => {
    const names = async (...args: string[]): Promise<string> =>
      (await env.run(['health', ...args, '-o', 'jsonpath={.items[*].name}'])).out;
    expect(await names('deploy')).toBe('api web');
    expect(await names('deploy', '-n', 'shop')).toBe('cart');
    expect(await names('deployment', '-A')).toBe('api web cart');
    expect(await names('deploy/web', 'deployments.apps/web')).toBe('web');
    expect(await names('deploy', '-l', 'app=web')).toBe('web');
    expect(await names('ns')).toContain('shop');
  });

  it('selects every kind that has a rule with -l or --all-kinds', async () => {
    const kinds = async (...args: string[]): Promise<string[]> => {
      const { out } = await env.run(['health', ...args, '-o', 'jsonpath={.items[*].kind}']);
      return [...new Set(out.split(' '))].sort();
    };
    expect(await kinds('-l', 'app=web')).toEqual(['Deployment', 'Pod', 'ReplicaSet']);
    expect(await kinds('--all-kinds', '-n', 'shop')).toEqual(['Deployment', 'Pod', 'ReplicaSet']);
    expect(await kinds('--all-kinds', '-A')).toEqual(expect.arrayContaining(['Namespace', 'Pod']));
    expect(await kinds('--all-kinds', '-A')).not.toContain('ConfigMap');
  });

  it('names the namespace and cluster when nothing is found', async () => {
    expect(await env.run(['health', 'jobs', '-n', 'shop'])).toEqual({
      code: 0,
      out: '0 objects\n',
      err: `no objects found in namespace shop of ${env.description}\n`,
    });
  });

  it.each<[string, string[], RegExp]>([
    [
      'a type that is not served',
      ['deployx/web'],
      /^convoy: context "convoy-sandbox".* has no resource type "deployx"; did you mean deploy\?\n$/,
    ],
    [
      'a type without a similar name',
      ['zzzzzzzzz'],
      /has no resource type "zzzzzzzzz"; see `kubectl api-resources`\n$/,
    ],
    [
      'an unknown context',
      ['deploy', '--context', 'x'],
      /no context "x" \(available: convoy-sandbox\); select another with/,
    ],
  ])('reports %s in one line', async (_, args, line) => {
    const { code, out, err } = await env.run(['health', ...args]);
    expect(err).toMatch(line);
    expect([code, out, err.trimEnd().includes('\n')]).toEqual([2, '', false]);
  });
});

describe('--logs', () => {
  it('prints the last log lines of a failing container after the table', async () => {
    const { code, out, err } = await env.run(['health', 'deploy', '--logs']);
    expect(out).toMatch(
      /healthy\n\nLog of pod default\/api-\S+, container app, previous instance, last lines:\n {2}\S/,
    );
    expect(out.match(/Log of pod/g)).toHaveLength(1);
    expect([code, err]).toEqual([1, '']);
  });

  it('reports a log that cannot be read', async () => {
    env.sandbox.setFault(({ path }) => (path.includes('log') ? { kind: 'status', reason: 'Forbidden' } : undefined));
    const { code, err } = await env.run(['health', 'deploy/api', '--logs']);
    env.sandbox.setFault(() => undefined);
    expect(err).toMatch(
      /^convoy: cannot read the log of pod default\/api-\S+, container app: .*request the permission/,
    );
    expect(code).toBe(1);
  });

  it('is rejected with -o json or --watch', async () => {
    expect((await env.run(['health', 'deploy', '--logs', '-o', 'json'])).err).toContain(
      '--logs and -o json are mutually exclusive',
    );
    expect((await env.run(['health', 'deploy', '--logs', '--watch'])).err).toContain(
      '--logs and --watch are mutually exclusive',
    );
  });
});

describe('cluster errors', () => {
  it('a refused connection exits with 3 and prints the context, cluster and a hint', async () => {
    const other = await liveHarness();
    await other.sandbox.close();
    const { code, out, err } = await other.run(['health', 'deploy/web', '--request-timeout', '20s']);
    expect(err).toBe(
      `convoy: ${other.description}: the connection was refused; check that the API server runs and the port is right\n`,
    );
    expect([code, out]).toEqual([3, '']);
    await other.close();
  });

  it('a request timeout exits with 3', async () => {
    env.sandbox.setFault(() => ({ kind: 'delay', milliseconds: 3_600_000 }));
    const { code, err } = await env.run(['health', 'deploy/web', '--request-timeout', '300ms']);
    env.sandbox.setFault(() => undefined);
    expect(err).toBe(
      `convoy: ${env.description}: no response within 0.3 s; check your network and VPN, or increase --request-timeout\n`,
    );
    expect(code).toBe(3);
  });

  it.each(['0', '0s'])(
    '--request-timeout %s waits for responses that take an hour, also in discovery',
    async (zero) => {
      const clock = new FakeClock();
      const { sleep } = nodeClock;
      // Only request deadlines use the fake clock: the limit for connecting still applies.
      const spy = vi
        .spyOn(nodeClock, 'sleep')
        .mockImplementation((ms, signal) => (ms > 10_000 ? clock.sleep(ms, signal) : sleep(ms, signal)));
      onTestFinished(() => {
        spy.mockRestore();
        env.sandbox.setFault(() => undefined);
      });
      env.sandbox.setFault(() => void clock.advance(3_600_000));
      expect(await env.run(['health', 'deploy/web', '--request-timeout', zero])).toMatchObject({ code: 0, err: '' });
      expect(await env.run(['health', 'deploy/web'])).toMatchObject({
        code: 3,
        err: expect.stringContaining('within 60 s'),
      });
    },
  );

  it('denied access exits with 3 and never becomes a verdict', async () => {
    env.sandbox.setFault(({ path }) =>
      path.includes('deployments') ? { kind: 'status', reason: 'Forbidden' } : undefined,
    );
    const { code, out, err } = await env.run(['health', 'deploy/web']);
    expect(err).toMatch(/^convoy: context "convoy-sandbox".*; request the permission, or use another context\n$/);
    expect([code, out]).toEqual([3, '']);
    const all = await env.run(['health', '--all-kinds', '-n', 'shop']);
    expect(all.err).toMatch(/^convoy: deployments were not assessed: .*\n$/);
    expect(all.out).toContain('2 objects: 2 healthy');
    expect(all.code).toBe(3);
    env.sandbox.setFault(() => undefined);
  });
});

describe('the arguments of convoy health', () => {
  it.each<[string, string[], string]>([
    ['nothing', [], 'no objects specified; select objects in a cluster'],
    ['a type without a name after the slash', ['deploy/'], '"deploy/" is not TYPE/NAME; use `deploy/web`'],
    ['two slashes', ['apps/deploy/web'], '"apps/deploy/web" is not TYPE/NAME; '],
    ['mixed argument forms', ['deploy/web', 'api'], 'TYPE/NAME and TYPE NAME cannot be mixed; '],
    ['a name and a selector', ['deploy/web', '-l', 'a=b'], 'a name and -l are mutually exclusive; '],
    ['a name in all namespaces', ['deploy/web', '-A'], 'a name and -A are mutually exclusive; '],
    ['a type with --all-kinds', ['deploy', '--all-kinds'], '--all-kinds and arguments are mutually exclusive; '],
    ['files and a cluster', ['-f', 'x', 'deploy/web'], 'deploy/web cannot be used with -f; remove one of them'],
    ['a cluster flag with -f', ['-f', 'x', '--context', 'y'], '--context cannot be used with -f; '],
    ['a bad selector', ['deploy', '-l', 'a in b'], 'selector "a in b": '],
    ['a bad timeout', ['deploy', '--request-timeout', 'soon'], '--request-timeout "soon" is not a duration: '],
  ])('%s is reported in one line before contacting the cluster', async (_, args, line) => {
    const { code, out, err } = await run(['health', ...args]);
    expect(err.slice(0, `convoy: ${line}`.length)).toBe(`convoy: ${line}`);
    expect([code, out, err.trimEnd().includes('\n')]).toEqual([2, '', false]);
  });
});
