import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { nodeClock } from '../../src/apps/node-clock.ts';
import { widget, widgetCrd } from '../../src/sandbox/crd/crd.fixture.ts';
import { deployment, type LiveHarness, liveHarness } from './live-harness.ts';
import type { Run } from './memory-io.ts';

let env: LiveHarness;
beforeEach(async () => {
  env = await liveHarness();
});
afterEach(() => env.close());

/** Advances the cluster's clock at twenty times real speed. */
async function tick(): Promise<void> {
  await nodeClock.sleep(5);
  await env.pass(100);
}

/** Starts a command. `untilExit` advances the cluster's clock until the command exits. */
function start(...args: string[]): { untilExit(): Promise<Run>; untilStderr(text: RegExp): Promise<void> } {
  let ended: Run | undefined;
  let err = '';
  const running = env
    .run(args, {
      onStderr: (text) => {
        err += text;
      },
    })
    .then((result) => {
      ended = result;
      return result;
    });
  return {
    untilExit: async () => {
      while (ended === undefined) await tick();
      return running;
    },
    untilStderr: async (text) => {
      while (!text.test(err) && ended === undefined) await nodeClock.sleep(5);
      expect(err).toMatch(text);
    },
  };
}

function createReadyWidget(): void {
  env.create(widget({}));
  env.setStatus('Widget', 'w', { conditions: [{ type: 'Ready', status: 'True' }] });
}

describe('convoy health --wait', () => {
  it('prints progress and exits once the Deployment is healthy', async () => {
    env.create(deployment('web', 'app:slow', 2));
    const waiting = start('health', 'deploy/web', '--wait');
    await waiting.untilStderr(/waiting: Deployment default\/web is Progressing: 0\/2/);
    const { code, out } = await waiting.untilExit();
    expect(out).toBe(
      'STATE    KIND        NAMESPACE  NAME  MESSAGE\nHealthy  Deployment  default    web\n1 object: 1 healthy\n',
    );
    expect(code).toBe(0);
  });

  it('waits for an object that does not exist yet', async () => {
    const waiting = start('health', 'deploy/web', '--wait');
    await waiting.untilStderr(/waiting: Deployment "web" not found in namespace default\n/);
    env.create(deployment('web'));
    expect((await waiting.untilExit()).code).toBe(0);
  });

  it('waits for a kind that is not served yet, then for the object', async () => {
    const waiting = start('health', 'widgets/w', '--wait');
    await waiting.untilStderr(/waiting: context .* has no resource type "widgets"; /);
    env.create(widgetCrd({ properties: { size: { type: 'integer' } } }));
    await waiting.untilStderr(/waiting: Widget "w" not found in namespace default\n/);
    createReadyWidget();
    const { code, out } = await waiting.untilExit();
    expect(out).toMatch(/^Healthy +Widget +default +w$/m);
    expect(code).toBe(0);
  });

  it('keeps waiting for a kind despite forbidden CRDs and server errors', async () => {
    let failures = 0;
    env.sandbox.setFault(({ path }) => {
      if (path.includes('customresourcedefinitions')) return { kind: 'status', reason: 'Forbidden' };
      if (path[0] !== 'apis' || path.length > 1 || failures === 0 || failures > 6) return undefined;
      failures += 1;
      return { kind: 'text', code: 502, body: '<html>' };
    });
    const waiting = start('health', 'widgets/w', '--wait');
    await waiting.untilStderr(/waiting: context .* has no resource type "widgets"; /);
    failures = 1;
    await waiting.untilStderr(/waiting: .* an HTML page \(status 502\)/);
    env.create(widgetCrd({}));
    createReadyWidget();
    expect((await waiting.untilExit()).code).toBe(0);
  });

  it('reports the kind that is still not served on timeout', async () => {
    const { code, err } = await start('health', 'widgets/w', '--wait', '--timeout', '300ms').untilExit();
    expect(err).toMatch(
      /convoy: context .*: timed out after 300ms: resource type "widgets" is still not served; .*--timeout\n$/,
    );
    expect(code).toBe(4);
  });

  it('honours --timeout if the server does not respond', async () => {
    env.sandbox.setFault(({ path }) => (path[0] === 'apis' ? { kind: 'delay', milliseconds: 1e9 } : undefined));
    const { code, err } = await start('health', 'deploy/web', '--wait', '--timeout', '100ms').untilExit();
    expect(err).toMatch(/no response within 5 s; /);
    expect(code).toBe(3);
  });

  it('applies --request-timeout to the requests of its watches too', async () => {
    env.create(deployment('web'));
    env.sandbox.setFault(({ query }) =>
      query.get('watch') === 'true' ? { kind: 'delay', milliseconds: 1e9 } : undefined,
    );
    const args = ['health', 'deploy/web', '--wait', '--request-timeout', '1s', '--timeout', '5s'];
    const waiting = start(...args);
    await waiting.untilStderr(/no response to a watch within 1 s; try again \(retrying\)/);
    expect((await waiting.untilExit()).code).toBe(3);
  });

  it('waits for an object that matches the selector', async () => {
    const waiting = start('health', 'deploy', '-l', 'app=web', '--wait');
    await waiting.untilStderr(/waiting: no objects found yet\n/);
    env.create(deployment('web'));
    expect((await waiting.untilExit()).out).toContain('1 object: 1 healthy');
  });

  it('exits immediately with the cause when a rule reports a failure', async () => {
    env.create({
      apiVersion: 'batch/v1',
      kind: 'Job',
      metadata: { name: 'migrate' },
      spec: {
        backoffLimit: 0,
        template: { spec: { restartPolicy: 'Never', containers: [{ name: 'app', image: 'app:1' }] } },
      },
    });
    const waiting = start('health', 'job/migrate', '--wait');
    await waiting.untilStderr(/waiting: Job/);
    const now = new Date(env.clock.now()).toISOString();
    env.setStatus('Job', 'migrate', {
      conditions: [
        { type: 'Failed', status: 'True', reason: 'BackoffLimitExceeded', message: 'no more', lastTransitionTime: now },
      ],
      failed: 1,
    });
    const { code, out } = await waiting.untilExit();
    expect(out).toMatch(/^Degraded +Job +default +migrate /m);
    expect(code).toBe(1);
  });

  it('exits when the deadline of an object has passed', async () => {
    env.create(deployment('web', 'app:never-ready'));
    const { code, out } = await start('health', 'deploy/web', '--wait', '--deadline', '1s', '-o', 'wide').untilExit();
    expect(out).toMatch(/^Degraded +DeadlineExceeded +Deployment/m);
    expect(code).toBe(1);
  });

  it('counts the deadline from its own start if the timestamps of an object show none', async () => {
    env.create({ ...deployment('web', 'app:never-ready'), kind: 'ReplicaSet' });
    await env.pass(20_000);
    const waiting = start('health', 'rs/web', '--wait', '--deadline', '200ms');
    await waiting.untilStderr(/waiting: ReplicaSet default\/web is Progressing/);
    expect(await waiting.untilExit()).toMatchObject({ code: 1, out: expect.stringContaining('1 degraded') });
  });

  it('has no default deadline, so that an old failure can be fixed', async () => {
    env.create(deployment('web', 'app:never-ready'));
    await env.pass(5000);
    const waiting = start(
      'health',
      'deploy/web',
      '--wait',
      '--now',
      new Date(env.clock.now() + 3_600_000).toISOString(),
    );
    await waiting.untilStderr(/waiting: Deployment default\/web is Progressing/);
    env.change('Deployment', 'web', (draft) => Object.assign(draft, { spec: deployment('web')['spec'] }));
    expect((await waiting.untilExit()).code).toBe(0);
  });

  it('reports unhealthy objects with causes on timeout, and exits with 4', async () => {
    env.create(deployment('api', 'app:broken'));
    env.create(deployment('web'));
    await env.pass(20_000);
    const { code, out, err } = await start('health', 'deploy', '--wait', '--timeout', '300ms').untilExit();
    expect(out).toMatch(/^Progressing +Deployment +default +api .*: pod api-\S+ CrashLoopBackOff/m);
    expect(err).toContain(
      `convoy: ${env.description}: timed out after 300ms: Deployment default/api is Progressing: 0/1`,
    );
    expect(err).toMatch(/; fix the reported problem, or increase --timeout\n$/);
    expect(code).toBe(4);
  });

  it('reports objects that still do not exist on timeout', async () => {
    const one = await start('health', 'deploy/web', '--wait', '--timeout', '300ms').untilExit();
    expect(one.err).toContain('timed out after 300ms: Deployment "web" not found in namespace default; ');
    const none = await start('health', 'deploy', '--wait', '--timeout', '300ms').untilExit();
    expect(none.err).toContain('timed out after 300ms: no objects found in namespace default; ');
    expect([one.code, none.code]).toEqual([4, 4]);
  });

  it('survives dropped connections', async () => {
    env.create(deployment('web', 'app:slow'));
    let lost = 0;
    env.sandbox.setFault(({ path, query }) => {
      const cut = path.includes('deployments') && query.get('watch') === 'true' && lost < 3;
      if (cut) lost += 1;
      return cut ? { kind: 'cut', bytes: 200 * lost } : undefined;
    });
    const waiting = start('health', 'deploy/web', '--wait');
    expect((await waiting.untilExit()).code).toBe(0);
    expect(lost).toBe(3);
  });

  it('exits with 3 when its credentials expire', async () => {
    env.create(deployment('web', 'app:never-ready'));
    const waiting = start('health', 'deploy/web', '--wait');
    await waiting.untilStderr(/waiting: Deployment default\/web is Progressing/);
    env.sandbox.setFault(() => ({ kind: 'status', reason: 'Unauthorized' }));
    // By then the server has closed every watch.
    await env.clock.advance(600_000);
    const { code, err } = await waiting.untilExit();
    expect(err).toMatch(/; log in again, or check the user of the context\n$/);
    expect(code).toBe(3);
  });

  it('exits with 3 when access is forbidden', async () => {
    env.sandbox.setFault(({ path }) =>
      path.includes('deployments') ? { kind: 'status', reason: 'Forbidden' } : undefined,
    );
    const { code, out, err } = await start('health', 'deploy/web', '--wait').untilExit();
    expect(err).toMatch(/; request the permission, or use another context\n$/);
    expect([code, out]).toEqual([3, '']);
  });

  it.each<[string, string[], RegExp]>([
    ['--timeout without --wait', ['deploy', '--timeout', '5m'], /^convoy: --timeout requires --wait; add --wait\n$/],
    [
      'a zero timeout',
      ['deploy', '--wait', '--timeout', '0s'],
      /^convoy: --timeout "0s" has to be greater than zero; /,
    ],
    ['--wait with -f', ['-f', 'x', '--wait'], /^convoy: --wait cannot be used with -f; remove one of them\n$/],
  ])('refuses %s', async (_, args, line) => {
    const { code, err } = await env.run(['health', ...args]);
    expect(err).toMatch(line);
    expect(code).toBe(2);
  });
});
