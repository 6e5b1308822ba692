import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { deployment, type LiveHarness, liveHarness } from './live-harness.ts';

let env: LiveHarness;
beforeAll(async () => {
  env = await liveHarness();
  env.create(deployment('web'));
  env.create(deployment('api', 'app:missing'));
  env.create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } });
  env.create({ ...deployment('db', 'app:missing'), kind: 'StatefulSet' }, 'shop');
  env.create({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'login' }, data: { password: 'c2VjcmV0' } });
  await env.pass(20_000);
});
afterAll(() => env.close());

it.each(['deploy/api', 'sts/db -n shop'])('%s is Degraded after failing for ten minutes', async (target) => {
  const stateAfter = async (minutes: number, ...flags: string[]): Promise<string> => {
    const args = ['health', ...target.split(' '), '-o', 'jsonpath={.items[0].state}', ...flags];
    return (await env.run(args, { now: () => env.clock.now() + minutes * 60_000 })).out;
  };
  expect([await stateAfter(9), await stateAfter(10), await stateAfter(10, '--deadline', '0')]).toEqual([
    'Progressing',
    'Degraded',
    'Progressing',
  ]);
});

it.each(['deploy/api', '--all-kinds'])('-o tree shows a broken pod of %s as one problem', async (target) => {
  const { code, out } = await env.run(['health', target, '-o', 'tree']);
  expect(out.trimEnd().split('\n')).toEqual([
    'Progressing  Deployment default/api: 0/1 replicas ready, 1 updated',
    expect.stringMatching(/^ {13}└─ Pod api-\S+: container app \w*ImagePull/),
    expect.stringMatching(/^1 problem in /),
  ]);
  expect(code).toBe(1);
});

describe('rules on live objects', () => {
  it.each([
    ['deploy/web', 'Deployment default/web is Healthy'],
    ['deploy', 'Deployment default/api is Progressing'],
  ])('explains %s', async (target, title) => {
    const { code, out } = await env.run(['rules', 'explain', target]);
    expect(out.match(/^Deployment \S+ is \w+/gm)).toEqual([title]);
    expect(out).toContain('variables.ready >= variables.wanted');
    expect(code).toBe(0);
  });

  it('evaluates an expression in the selected namespace', async () => {
    expect(await env.run(['rules', 'eval', 'status.replicas + 1', 'sts/db', '-n', 'shop'])).toEqual({
      code: 0,
      out: '2\n',
      err: '',
    });
  });

  it('masks the values of a Secret', async () => {
    const { out } = await env.run(['rules', 'eval', 'object.data.password', 'secret/login']);
    expect(out).toBe('"********"\n');
  });

  it.each([
    ['explain deploy/none', 'Deployment "none" not found in namespace default; check the name'],
    ['eval spec deploy/none', 'Deployment "none" not found in namespace default; check the name'],
    ['eval spec deploy', '"deploy" is not TYPE/NAME'],
    ['eval spec -f web.yaml', '--kubeconfig cannot be used with -f'],
    ['explain -f web.yaml', '--kubeconfig cannot be used with -f'],
  ])('rejects %s', async (line, message) => {
    expect(await env.run(['rules', ...line.split(' ')])).toEqual({
      code: 2,
      out: '',
      err: expect.stringContaining(message),
    });
  });

  it('exits with 3 if the read is forbidden', async () => {
    env.sandbox.setFault(({ path }) =>
      path.includes('deployments') ? { kind: 'status', reason: 'Forbidden' } : undefined,
    );
    expect(await env.run(['rules', 'explain', 'deploy/web'])).toMatchObject({ code: 3, out: '' });
    env.sandbox.setFault(() => undefined);
  });
});
