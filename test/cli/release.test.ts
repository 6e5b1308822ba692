import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { connectByKubeconfig } from '../../src/apps/connect-cluster.ts';
import { crdOf, OWN_KINDS } from '../../src/core/api/index.ts';
import type { JsonMap } from '../../src/core/object/fields.ts';
import { ApiError } from '../../src/ports/errors.ts';
import { type LiveHarness, liveHarness } from './live-harness.ts';
import { type RunOptions, run } from './memory-io.ts';

const ONE = `sha256:${'1'.repeat(64)}`;
const TWO = `sha256:${'2'.repeat(64)}`;

let env: LiveHarness;
/** Minutes before the time of the test. */
const ago = (minutes: number): string =>
  new Date(env.clock.now() - minutes * 60_000).toISOString().replace(/\.\d+Z$/, 'Z');

beforeEach(async () => {
  env = await liveHarness();
  for (const own of OWN_KINDS) env.create({ ...crdOf(own) });
});
afterEach(() => env.close());

function createRelease(status: JsonMap, spec: JsonMap = { healthAssessment: {} }): void {
  const source = { git: { url: 'https://git.example/shop.git', ref: { branch: 'main' }, path: 'deploy' } };
  env.create({
    apiVersion: 'convoy.kumodo.io/v1alpha1',
    kind: 'Release',
    metadata: { name: 'podinfo' },
    spec: { source, ...spec },
  });
  env.setStatus('Release', 'podinfo', { ...status });
}

function condition(type: string, status: string, reason: string, message: string): JsonMap {
  return { type, status, reason, message, lastTransitionTime: ago(3) };
}

const rendered = (renderRef: string, revision: string, minutes: number): JsonMap => ({
  renderRef,
  revision,
  time: ago(minutes),
});

function createDegraded(): void {
  createRelease({
    conditions: [
      condition('Ready', 'False', 'WaveDegraded', 'wave 1 is Degraded'),
      condition(
        'Healthy',
        'False',
        'Degraded',
        '1 of 2 resources Degraded: Deployment default/web: 0/1 replicas ready',
      ),
    ],
    lastAttempted: {
      ...rendered(TWO, 'main@sha1:2222222', 4),
      attempt: 1,
      total: 2,
      phase: 'Waves',
      wave: 1,
      outcome: 'WaveDegraded',
    },
    lastApplied: rendered(ONE, 'main@sha1:1111111', 60),
    lastHealthy: rendered(ONE, 'main@sha1:1111111', 59),
    healthSummary: { total: 2, healthy: 1, progressing: 0, degraded: 1, unknown: 0 },
    history: [
      { renderRef: TWO, revision: 'main@sha1:2222222', appliedAt: ago(4), outcome: 'WaveDegraded' },
      { renderRef: ONE, revision: 'main@sha1:1111111', appliedAt: ago(60), healthyAt: ago(59), outcome: 'Succeeded' },
    ],
    hooks: [
      {
        name: 'Job migrate',
        phase: 'preSync',
        renderRef: TWO,
        state: 'Succeeded',
        startedAt: ago(4),
        completedAt: ago(3),
      },
    ],
  });
  env.create({
    apiVersion: 'convoy.kumodo.io/v1alpha1',
    kind: 'ReleaseInventory',
    metadata: { name: 'podinfo' },
    spec: {
      release: 'podinfo',
      page: 1,
      entries: [
        {
          kind: 'ConfigMap',
          name: 'web',
          namespace: 'default',
          version: 'v1',
          resource: 'configmaps',
          renderRef: TWO,
          assessedRenderRef: TWO,
          state: 'Healthy',
          reason: 'NoRule',
          stateSince: ago(4),
        },
        {
          group: 'apps',
          kind: 'Deployment',
          name: 'web',
          namespace: 'default',
          version: 'v1',
          resource: 'deployments',
          wave: 1,
          renderRef: TWO,
          assessedRenderRef: TWO,
          state: 'Degraded',
          reason: 'DeadlineExceeded',
          message: '0/1 replicas ready',
          stateSince: ago(3),
        },
      ],
    },
  });
}

const FALLBACK = 'convoy: the aggregated API is not installed; reading the ReleaseInventory instead\n';

/** Returns run options with a fake aggregated API. */
function withAggregatedApi(answer: (method: string, path: string, body: unknown) => unknown): RunOptions {
  return {
    connectCluster: async (choice) => {
      const connection = await connectByKubeconfig(choice);
      const { cluster } = connection;
      const raw: typeof cluster.raw = async (method, path, body) => answer(method, path, body);
      return { ...connection, cluster: Object.assign(cluster, { raw }) };
    },
  };
}

describe('convoy release health', () => {
  it('shows objects worst first, then the Healthy condition', async () => {
    createDegraded();
    const { code, out, err } = await env.run(['release', 'health', 'podinfo']);
    expect(out).toBe(
      [
        'KIND        NAMESPACE  NAME  STATE     SINCE  MESSAGE',
        'Deployment  default    web   Degraded  3m     0/1 replicas ready',
        'ConfigMap   default    web   Healthy   4m     no rule applies',
        '2 objects: 1 degraded, 1 healthy',
        'release podinfo is Degraded: 1 of 2 resources Degraded: Deployment default/web: 0/1 replicas ready',
        '',
      ].join('\n'),
    );
    expect([code, err]).toEqual([1, FALLBACK]);
  });

  it('shows the Ready failure that blocks the first render', async () => {
    createRelease({
      conditions: [
        condition('Ready', 'False', 'RenderFailed', 'inline: document 2, line 12: no object'),
        condition('Healthy', 'Unknown', 'Pending', 'waiting for the first render'),
      ],
    });
    const { code, out } = await env.run(['release', 'health', 'podinfo']);
    expect(out).toBe(
      [
        '0 objects',
        'release podinfo is Pending: waiting for the first render',
        'release podinfo is not ready: RenderFailed: inline: document 2, line 12: no object',
        '',
      ].join('\n'),
    );
    expect(code).toBe(1);
  });

  it('queries the aggregated API with the state filter', async () => {
    createDegraded();
    const requested: string[] = [];
    const answered = withAggregatedApi((method, path) => {
      requested.push(`${method} ${path}`);
      const summary = { total: 2, healthy: 1, progressing: 0, degraded: 1, unknown: 0 };
      return {
        kind: 'ReleaseHealth',
        metadata: { name: 'podinfo', namespace: 'default' },
        summary,
        resources: [],
        healthy: { status: 'True', reason: 'Healthy', message: 'fine' },
      };
    });
    const { code, out, err } = await env.run(['release', 'health', 'podinfo', '--state', 'Degraded'], answered);
    expect(requested).toEqual([
      'GET /apis/subresources.convoy.kumodo.io/v1alpha1/namespaces/default/releases/podinfo/health?state=Degraded',
    ]);
    expect([code, err]).toEqual([0, '']);
    expect(out).toContain('release podinfo is Healthy: fine\n');
  });

  it('prints the /health response as JSON, and supports jsonpath', async () => {
    createDegraded();
    const { out } = await env.run(['release', 'health', 'podinfo', '-o', 'json']);
    expect(JSON.parse(out)).toMatchObject({
      kind: 'ReleaseHealth',
      renderRef: TWO,
      summary: { total: 2, degraded: 1 },
    });
    const names = await env.run(['release', 'health', 'podinfo', '-o', 'jsonpath={.resources[*].kind}', '--exit-zero']);
    expect([names.out, names.code]).toEqual(['Deployment ConfigMap', 0]);
  });

  it('exits with 0 for a Release without health assessment', async () => {
    createRelease(
      { conditions: [condition('Healthy', 'Unknown', 'NotConfigured', 'health assessment is not configured')] },
      {},
    );
    const { code, out } = await env.run(['release', 'health', 'podinfo']);
    expect([code, out]).toEqual([
      0,
      '0 objects\nrelease podinfo is NotConfigured: health assessment is not configured\n',
    ]);
  });

  it('reports a 403 from the aggregated API', async () => {
    createDegraded();
    const { code, err } = await env.run(
      ['release', 'health', 'podinfo'],
      withAggregatedApi(() => {
        throw new ApiError('releases is forbidden: ask for it', 403, 'Forbidden');
      }),
    );
    expect([code, err.includes('releases is forbidden')]).toEqual([3, true]);
  });

  it.each([
    [['release', 'health'], 'convoy: missing required argument <name>'],
    [
      ['release', 'health', 'podinfo', '--state', 'Sick'],
      'convoy: --state "Sick" is not a valid state; use one of Degraded, Unknown, Progressing, Healthy',
    ],
    [['release', 'health', 'podinfo', '--watch', '-o', 'yaml'], 'convoy: --watch does not support -o yaml'],
    [
      ['release', 'health', 'podnifo'],
      'convoy: release "podnifo" not found in namespace default; did you mean podinfo?',
    ],
    [
      ['release', 'health', 'podinfo', '-n', 'other'],
      'convoy: release "podinfo" not found in namespace other; see `convoy release list -A`',
    ],
  ])('rejects %j in one line', async (args, message) => {
    createDegraded();
    const { code, err } = await env.run(args);
    expect([code, err.startsWith(message), err.trimEnd().split('\n')]).toEqual([2, true, [expect.any(String)]]);
  });
});

describe('convoy release health --watch', () => {
  it('prints each change when piped, until the Release is deleted', async () => {
    createDegraded();
    const lines: string[] = [];
    const heard = (text: string): void => {
      lines.push(...text.split('\n').filter((line) => line !== ''));
      if (lines.length === 3) {
        env.change('ReleaseInventory', 'podinfo', (draft) => {
          const { entries } = (draft as { spec: { entries: JsonMap[] } }).spec;
          entries[1] = { ...entries[1], state: 'Healthy', message: '1/1 replicas ready' };
        });
      }
      if (lines.length === 4) env.remove('Release', 'podinfo');
    };
    const { code, err } = await env.run(['release', 'health', 'podinfo', '--watch'], { onStdout: heard });
    expect(lines.map((line) => line.replace(/^\S+ /, ''))).toEqual([
      'Degraded Deployment default/web 0/1 replicas ready',
      'Healthy ConfigMap default/web no rule applies',
      'release podinfo is Degraded: 1 of 2 resources Degraded: Deployment default/web: 0/1 replicas ready',
      'Healthy Deployment default/web 1/1 replicas ready',
    ]);
    expect([code, err]).toEqual([0, 'convoy: release podinfo was deleted\n']);
  });
});

describe('convoy release list', () => {
  it('shows a line for each Release', async () => {
    createDegraded();
    expect((await env.run(['release', 'list', '-A'])).out).toMatch(
      /^NAMESPACE {2}NAME {5}READY {2}HEALTHY {2}REVISION {11}AGE {2}STATUS\ndefault {4}podinfo {2}False {2}False {4}main@sha1:1111111 {2}0s {3}wave 1 is Degraded\n$/,
    );
    expect((await env.run(['release', 'list', '-o', 'name'])).out).toBe('release/podinfo\n');
    expect(JSON.parse((await env.run(['release', 'list', '-o', 'json'])).out)).toMatchObject({
      kind: 'List',
      items: [{ kind: 'Release' }],
    });
    expect((await env.run(['release', 'list', '-l', 'app=x'])).err).toBe(
      `no releases found in namespace default of ${env.description}\n`,
    );
  });

  it('shortens commits unless the output is wide', async () => {
    const revision = `main@sha1:${'a'.repeat(40)}`;
    createRelease({
      conditions: [condition('Ready', 'True', 'Succeeded', `applied ${revision}`)],
      lastApplied: rendered(ONE, revision, 1),
    });
    expect((await env.run(['release', 'list'])).out).toMatch(/ main@sha1:a{12} .* applied main@sha1:a{12}\n$/);
    expect((await env.run(['release', 'list', '-o', 'wide'])).out).toContain(`applied ${revision}`);
  });

  it('explains how to install convoy if the CRD is missing', async () => {
    for (const own of OWN_KINDS) env.remove('CustomResourceDefinition', `${own.plural}.convoy.kumodo.io`);
    const { code, err } = await env.run(['release', 'list']);
    expect(err).toBe(
      `convoy: ${env.description} does not have the Release CRD; install convoy: run \`convoy install --only crds | kubectl apply --server-side -f -\`, then run it again without --only crds\n`,
    );
    expect(code).toBe(2);
  });
});

describe('convoy release get and history', () => {
  it('show the attempted, applied and healthy renders', async () => {
    createDegraded();
    const { out } = await env.run(['release', 'get', 'podinfo']);
    expect(out.split('\n')).toEqual([
      'Name:       default/podinfo',
      'Source:     git https://git.example/shop.git main deploy',
      'Target:     home cluster, namespace default',
      'Attempted:  main@sha1:2222222 222222222222 4m ago',
      'Phase:      wave 1, attempt 1, WaveDegraded',
      'Next:       attempt 2 is due',
      'Applied:    main@sha1:1111111 111111111111 60m ago',
      'Healthy:    main@sha1:1111111 111111111111 59m ago',
      'Objects:    2: 1 degraded, 0 unknown, 0 progressing, 1 healthy',
      '',
      'CONDITION  STATUS  REASON        SINCE  MESSAGE',
      'Ready      False   WaveDegraded  3m     wave 1 is Degraded',
      'Healthy    False   Degraded      3m     1 of 2 resources Degraded: Deployment default/web: 0/1 replicas ready',
      '',
      'HOOK     NAME         STATE      STARTED  MESSAGE',
      'preSync  Job migrate  Succeeded  4m',
      '',
    ]);
    expect((await env.run(['release', 'history', 'podinfo'])).out.split('\n')).toEqual([
      'RENDER        REVISION           APPLIED  HEALTHY  OUTCOME       NOTES',
      '222222222222  main@sha1:2222222  4m       -        WaveDegraded',
      '111111111111  main@sha1:1111111  60m      59m      Succeeded     applied, last healthy',
      '',
    ]);
  });
});

describe('convoy release get of an attempt that failed', () => {
  const failedWith = async (spec: JsonMap): Promise<string> => {
    createRelease(
      {
        lastAttempted: {
          ...rendered(TWO, 'main@sha1:2222222', 4),
          endedAt: ago(1),
          attempt: 2,
          failures: 2,
          total: 2,
          phase: 'Done',
          outcome: 'WaveDegraded',
        },
      },
      spec,
    );
    return (await env.run(['release', 'get', 'podinfo'])).out;
  };

  it('shows the time of the next attempt, with exponential back-off', async () => {
    expect(await failedWith({ syncPolicy: { retryInterval: '45s' } })).toContain('\nNext:       attempt 3 in 30s\n');
  });

  it.each([
    [{ action: 'Retry', message: 'retry 2 of 2' }, '1 of 2 retries used; retry 2 of 2 in 30s'],
    [{ action: 'Stop', message: 'health is unknown' }, '1 of 2 retries used; stopped: health is unknown'],
  ])('shows the remediation %j', async (decision, text) => {
    createRelease(
      { remediation: { renderRef: TWO, retries: 1, dueAt: ago(-0.5), ...decision } },
      { remediation: { retries: 2 } },
    );
    expect((await env.run(['release', 'get', 'podinfo'])).out).toContain(`\nRemediation:  ${text}\n`);
  });

  it.each([
    ['the Release is suspended', { suspend: true }],
    ['remediation handles the failure', { remediation: { rollback: true } }],
  ])('shows no next attempt if %s', async (_why, spec) => {
    expect(await failedWith(spec)).not.toContain('Next:');
  });
});

describe('commands that modify a Release', () => {
  const annotations = async (): Promise<JsonMap> => {
    const { out } = await env.run(['release', 'get', 'podinfo', '-o', 'json']);
    return JSON.parse(out).metadata.annotations ?? {};
  };

  it('sync uses the aggregated API and falls back to the annotation', async () => {
    createDegraded();
    const { out } = await env.run(['release', 'sync', 'podinfo']);
    expect(out).toBe('release podinfo: sync requested\n');
    expect((await annotations())['convoy.kumodo.io/sync-requested']).toMatch(/^20\d\d-\S+Z Manual$/);
    const requested: unknown[] = [];
    await env.run(
      ['release', 'sync', 'podinfo'],
      withAggregatedApi((...call) => requested.push(call)),
    );
    expect(requested).toEqual([
      [
        'POST',
        '/apis/subresources.convoy.kumodo.io/v1alpha1/namespaces/default/releases/podinfo/sync',
        { reason: 'Manual' },
      ],
    ]);
  });

  it.each([
    [[], ONE],
    [['--to', '1111'], ONE],
    [['--to', TWO], TWO],
    [['--to', 'main@sha1:2222222'], TWO],
  ])('rollback %j sets the annotation, and --undo removes it', async (flags, renderRef) => {
    createDegraded();
    const { out } = await env.run(['release', 'rollback', 'podinfo', ...flags]);
    expect(out).toMatch(/^release podinfo is rolling back to \d{12} \(main@sha1:\d+\); it stays there until /);
    expect((await annotations())['convoy.kumodo.io/rollback-to']).toBe(renderRef);
    await env.run(['release', 'rollback', 'podinfo', '--undo']);
    expect(await annotations()).toEqual({});
  });

  it('sync explains how to end a rollback', async () => {
    createRelease({ held: { renderRef: ONE, from: TWO } });
    expect((await env.run(['release', 'sync', 'podinfo'])).err).toContain('`convoy release rollback podinfo --undo`');
  });

  it('rollback rejects an unknown render and the current one', async () => {
    createDegraded();
    expect((await env.run(['release', 'rollback', 'podinfo', '--to', '9999'])).err).toBe(
      'convoy: release podinfo has no render "9999"; see `convoy release history podinfo`\n',
    );
    createdHealthy();
    expect((await env.run(['release', 'rollback', 'podinfo'])).err).toMatch(
      /^convoy: the release is already at its last healthy render \(111111111111\); select a render with --to; see/,
    );
  });

  function createdHealthy(): void {
    env.setStatus('Release', 'podinfo', {
      lastAttempted: { ...rendered(ONE, '1', 4), attempt: 1, total: 2, phase: 'Done', outcome: 'Succeeded' },
      lastHealthy: rendered(ONE, '1', 4),
    });
  }

  it('suspend and resume set spec.suspend idempotently', async () => {
    createDegraded();
    expect((await env.run(['release', 'suspend', 'podinfo'])).out).toBe('release podinfo suspended\n');
    expect((await env.run(['release', 'suspend', 'podinfo'])).out).toBe('release podinfo is already suspended\n');
    expect((await env.run(['release', 'sync', 'podinfo'])).err).toContain('is suspended, so nothing is fetched');
    expect((await env.run(['release', 'resume', 'podinfo'])).out).toBe('release podinfo resumed\n');
  });
});

/** Creates a Release whose wave 1 waits for a Deployment, with an object of wave 2 that isn't applied. */
function createHeld(): void {
  createDegraded();
  env.setStatus('Release', 'podinfo', {
    conditions: [condition('Ready', 'Unknown', 'Progressing', 'waiting for wave 1 to become healthy')],
    lastAttempted: { ...rendered(TWO, '2', 4), attempt: 1, total: 3, phase: 'Waves', wave: 1 },
  });
  env.change('ReleaseInventory', 'podinfo', (draft) => {
    const { entries } = (draft as { spec: { entries: JsonMap[] } }).spec;
    entries.push({ kind: 'Service', name: 'web', namespace: 'default', version: 'v1', resource: 'services', wave: 2 });
  });
}

describe('a held wave', () => {
  beforeEach(createHeld);

  it('is explained by get with the object and its message', async () => {
    const { out } = await env.run(['release', 'get', 'podinfo']);
    expect(out.match(/^Waiting.*/gm)).toEqual(['Waiting for:  Deployment default/web: 0/1 replicas ready']);
  });

  it('lists objects that are not applied yet last', async () => {
    const { out } = await env.run(['release', 'health', 'podinfo', '-o', 'jsonpath={.resources[*].kind}']);
    expect(out).toBe('Deployment ConfigMap Service');
  });

  it('is named when sync --wait times out', async () => {
    const { code, err } = await env.run(['release', 'sync', 'podinfo', '--wait'], {
      connectCluster: async (choice) => ({ ...(await connectByKubeconfig(choice)), clock: env.clock }),
      onStderr: (text) => void (text.startsWith('release') && env.clock.advance(300_000)),
    });
    expect(err).toContain(
      'after 5m: release podinfo: waiting for wave 1 to become healthy: Deployment default/web: 0/1',
    );
    expect(code).toBe(4);
  });
});

describe('--watch', () => {
  beforeEach(createDegraded);

  /** Runs one step after each output, and then interrupts the command. */
  async function watched(args: readonly string[], isTerminal: boolean, steps: readonly (() => unknown)[]) {
    const stop = new AbortController();
    const outputs: string[] = [];
    const timeouts: unknown[] = [];
    await env.run(['release', ...args, '--watch', '--request-timeout', '7s'], {
      isTerminal,
      now: () => env.clock.now() + outputs.length * 600_000,
      connectCluster: async (choice) => {
        const connection = await connectByKubeconfig(choice);
        const watch: typeof connection.watch = (...call) => {
          timeouts.push(call[3]);
          return connection.watch(...call);
        };
        return { ...connection, watch, interrupted: () => stop.signal };
      },
      onStdout: (text) => void (steps[outputs.push(text) - 1] ?? (() => stop.abort()))(),
    });
    return { outputs, timeouts };
  }

  it.each([
    [['list'], ' 20m ', [7000]],
    [['health', 'podinfo'], ' 23m ', [7000, 7000]],
  ])('of %j advances ages without a change, and uses --request-timeout', async (args, age, expected) => {
    const { outputs, timeouts } = await watched(args, true, [() => {}, () => {}]);
    expect([outputs[2], timeouts]).toEqual([expect.stringContaining(age), expected]);
  });

  it('of list prints only changed rows in a pipe', async () => {
    const spec = { source: { inline: { objects: [] } } };
    const { outputs } = await watched(['list'], false, [
      () => env.create({ apiVersion: 'convoy.kumodo.io/v1alpha1', kind: 'Release', metadata: { name: 'a' }, spec }),
      () => env.setStatus('Release', 'a', { conditions: [condition('Ready', 'True', 'Succeeded', 'applied 1')] }),
      () => env.remove('Release', 'a'),
    ]);
    expect(outputs).toEqual([
      expect.stringMatching(/^NAME .*\npodinfo .*\n$/),
      expect.stringMatching(/^a +Unknown .*\n$/),
      expect.stringMatching(/^a +True .* applied 1\n$/),
      'default/a is no longer listed\n',
    ]);
  });
});

describe('a history with several renders of one revision', () => {
  beforeEach(() => {
    const row = (digit: string, commit: string, generation: number) => ({
      renderRef: `sha256:${digit.repeat(64)}`,
      revision: `main@sha1:${commit.repeat(20)}`,
      generation,
      appliedAt: ago(5),
    });
    const history = [row('1', 'ab', 2), row('4', 'cd', 2), row('3', 'cd', 2), row('2', 'cd', 1), row('1', 'ab', 1)];
    const source = { helm: { chart: 'web', repo: { git: { url: 'https://git.example/shop.git' } } } };
    createRelease({ history, lastApplied: rendered(ONE, '1', 5) }, { source });
  });

  it('says what has changed', async () => {
    const { out } = await env.run(['release', 'history', 'podinfo']);
    expect([...out.matchAll(/Running *(.*)/g)].map(([, notes]) => notes)).toEqual([
      'restored, applied',
      'values changed outside the spec',
      'values changed in generation 2',
      '',
      '',
    ]);
  });

  it('accepts short commits', async () => {
    const shown = await env.run(['release', 'history', 'podinfo', '--revision', 'cdcdcdc', '-o', 'json']);
    expect(JSON.parse(shown.out)).toHaveLength(3);
    expect((await env.run(['release', 'rollback', 'podinfo', '--to', 'abababa'])).out).toContain('to 111111111111');
    expect((await env.run(['release', 'rollback', 'podinfo', '--to', 'cdcdcdc'])).err).toContain('ambiguous');
  });
});

describe('completion', () => {
  it('suggests the Releases in the selected cluster and namespace', async () => {
    createDegraded();
    // The harness's `run` would append a flag after the word being completed.
    const complete = async (...words: readonly string[]): Promise<string> => {
      const connected = { connectCluster: connectByKubeconfig };
      return (await run(['__complete', 'release', 'health', '--kubeconfig', env.kubeconfig, ...words], connected)).out;
    };
    expect(await complete('pod')).toBe('podinfo\n:4\n');
    expect(await complete('-n=other', 'pod')).toBe(':4\n');
    expect(await complete('podinfo', '')).toBe(':4\n');
  });

  it('suggests the renders of a Release with their revisions', async () => {
    createDegraded();
    const words = ['__complete', 'release', 'rollback', '--kubeconfig', env.kubeconfig, 'podinfo', '--to', ''];
    const { out } = await run(words, { connectCluster: connectByKubeconfig });
    expect(out).toBe('222222222222\tmain@sha1:2222222\n111111111111\tmain@sha1:1111111\n:4\n');
  });

  it('suggests nothing and prints no error if the cluster is unreachable', async () => {
    await env.sandbox.close();
    const connected = { connectCluster: connectByKubeconfig };
    const words = ['__complete', 'release', 'sync', '--kubeconfig', env.kubeconfig, ''];
    expect(await run(words, connected)).toEqual({ code: 0, out: ':4\n', err: '' });
  });
});
