import { describe, expect, it, vi } from 'vitest';
import type { assessObjects } from '../../src/core/health/assess-objects.ts';
import type { Verdict } from '../../src/core/health/verdict.ts';
import { field } from '../../src/core/object/fields.ts';
import { type RunOptions, run } from './memory-io.ts';

// These tests cover flags, input and output, not rules: each object carries its own `verdict` and `cause` fields.
vi.mock('../../src/core/health/assess-objects.ts', async (importOriginal) => {
  const assessByField: typeof assessObjects = (objects, _rules, options) =>
    objects.map((object, index) => {
      const given = field(object, 'verdict');
      const verdict: Verdict = {
        state: 'Healthy',
        reason: 'AllRulesPass',
        message: '',
        ...(typeof given === 'object' ? given : {}),
      };
      const cause = field(object, 'cause');
      const message = verdict.message
        .replace('NOW', new Date(options.now).toISOString())
        .replace('DEADLINE', String(options.deadline));
      return {
        index,
        object,
        firstUnhealthy: undefined,
        verdict: { ...verdict, message },
        ...(typeof cause === 'string' ? { cause } : {}),
      };
    });
  return { ...(await importOriginal<object>()), assessObjects: assessByField };
});

function object(kind: string, name: string, state: string, more: object = {}): object {
  const verdict = {
    state,
    reason: state === 'Healthy' ? 'AllRulesPass' : 'RuleFailed',
    message: state === 'Healthy' ? '' : `is ${state}`,
  };
  return { apiVersion: 'apps/v1', kind, metadata: { name, namespace: 'shop', resourceVersion: '1' }, verdict, ...more };
}

function list(...items: object[]): string {
  return JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
}

const healthy = Array.from({ length: 11 }, (_, place) => object('Pod', `p${place}`, 'Healthy'));
const mixed = list(
  object('Deployment', 'web', 'Progressing', { cause: 'pod web-1 ImagePullBackOff' }),
  ...healthy,
  object('Job', 'migrate', 'Degraded'),
  object('Thing', 'odd', 'Unknown'),
);
const env = (content: string | Uint8Array, name = 'f.json'): RunOptions => ({ files: { [name]: content } });

describe('the table', () => {
  it('lists unhealthy objects worst first with causes, and collapses healthy ones', async () => {
    const { code, out, err } = await run(['health', '-f', 'f.json'], env(mixed));
    expect(out).toBe(`STATE        KIND        NAMESPACE  NAME     MESSAGE
Degraded     Job         shop       migrate  is Degraded
Unknown      Thing       shop       odd      is Unknown
Progressing  Deployment  shop       web      is Progressing: pod web-1 ImagePullBackOff
Healthy      11 more                         (-o wide lists them)
14 objects: 1 degraded, 1 unknown, 1 progressing, 11 healthy
`);
    expect([code, err]).toEqual([1, '']);
  });

  it('lists a few healthy objects when nothing is wrong', async () => {
    const { code, out } = await run(['health', '-f', 'f.json'], env(list(object('Pod', 'a', 'Healthy'))));
    expect(out).toBe('STATE    KIND  NAMESPACE  NAME  MESSAGE\nHealthy  Pod   shop       a\n1 object: 1 healthy\n');
    expect(code).toBe(0);
  });

  it('collapses many healthy objects into one line', async () => {
    const { code, out } = await run(['health', '-f', 'f.json'], env(list(...healthy)));
    expect(out.split('\n').slice(1)).toEqual([
      expect.stringMatching(/^Healthy {2}11 objects +\(-o wide lists them\)$/),
      '11 objects: 11 healthy',
      '',
    ]);
    expect(code).toBe(0);
  });

  it('lists every object with reason, rule and source with -o wide', async () => {
    const { out } = await run(['health', '-f', 'f.json', '-o', 'wide'], env(mixed));
    const lines = out.split('\n');
    expect(lines[0]).toMatch(/^STATE +REASON +KIND +NAMESPACE +NAME +RULE +SOURCE +MESSAGE$/);
    expect(lines).toHaveLength(1 + 14 + 2);
    expect(lines[1]).toMatch(/^Degraded +RuleFailed +Job +shop +migrate +f\.json +is Degraded$/);
  });

  it('is coloured on a terminal, unless NO_COLOR is set', async () => {
    const args = ['health', '-f', 'f.json'];
    expect((await run(args, { ...env(mixed), isTerminal: true })).out).toContain('\u001b[31mDegraded\u001b[0m ');
    expect((await run(args, { ...env(mixed), isTerminal: true, environment: { NO_COLOR: '1' } })).out).not.toContain(
      '\u001b',
    );
    expect((await run(args, { ...env(mixed), isTerminal: true, environment: { TERM: 'dumb' } })).out).not.toContain(
      '\u001b',
    );
    expect((await run(args, env(mixed))).out).not.toContain('\u001b');
  });

  it('replaces control characters in names and messages', async () => {
    const evil = object('Pod', 'a\u001b[2J\nb', 'Degraded');
    const { out } = await run(['health', '-f', 'f.json'], { ...env(list(evil)), isTerminal: true });
    expect(out).toContain('a?[2J b');
  });
});

describe('-o json', () => {
  it('prints a summary and the items in input order', async () => {
    const web = object('Deployment', 'web', 'Degraded', { cause: 'pod x' });
    const twin = {
      apiVersion: 'v1',
      kind: 'Node',
      verdict: { state: 'Healthy', reason: 'NoRule', message: '', rule: 'a#b' },
    };
    const { code, out } = await run(['health', '-f', 'a.json', '-f', '-', '-o', 'json'], {
      files: { 'a.json': list(web, twin), '-': JSON.stringify(twin) },
    });
    expect(JSON.parse(out)).toEqual({
      apiVersion: 'convoy.kumodo.io/v1alpha1',
      kind: 'HealthReport',
      summary: { total: 3, healthy: 2, progressing: 0, degraded: 1, unknown: 0 },
      items: [
        {
          index: 0,
          source: 'a.json',
          apiVersion: 'apps/v1',
          kind: 'Deployment',
          namespace: 'shop',
          name: 'web',
          state: 'Degraded',
          reason: 'RuleFailed',
          message: 'is Degraded',
          rule: '',
          cause: 'pod x',
        },
        {
          index: 1,
          source: 'a.json',
          apiVersion: 'v1',
          kind: 'Node',
          namespace: '',
          name: '',
          state: 'Healthy',
          reason: 'NoRule',
          message: '',
          rule: 'a#b',
          cause: '',
        },
        {
          index: 2,
          source: '-',
          apiVersion: 'v1',
          kind: 'Node',
          namespace: '',
          name: '',
          state: 'Healthy',
          reason: 'NoRule',
          message: '',
          rule: 'a#b',
          cause: '',
        },
      ],
    });
    expect(code).toBe(1);
  });

  it('prints a report for an empty list, with a note on stderr', async () => {
    const { code, out, err } = await run(['health', '-f', 'f.json', '-o', 'json'], env(list()));
    expect(JSON.parse(out)).toMatchObject({ summary: { total: 0 }, items: [] });
    expect([code, err]).toEqual([0, 'no objects found\n']);
  });

  it('quotes the filters that matched no object', async () => {
    const say = async (...flags: string[]): Promise<readonly [number, string]> => {
      const { code, err } = await run(['health', '-f', 'f.json', ...flags], env(list(object('Pod', 'a', 'Degraded'))));
      return [code, err];
    };
    const none = 'no objects found: 0 of 1 match';
    expect(await say('-n', 'nope')).toEqual([2, `${none} -n nope\n`]);
    expect(await say('-n', 'nope', '-l', 'a=b')).toEqual([2, `${none} -n nope -l a=b\n`]);
    expect(await say('-n', 'nope', '--exit-zero')).toEqual([0, `${none} -n nope\n`]);
  });
});

describe('the other outputs', () => {
  it('yaml has the same content as json', async () => {
    const [yaml, json] = await Promise.all(
      ['yaml', 'json'].map((format) => run(['health', '-f', 'f.json', `-o=${format}`], env(mixed))),
    );
    const { load } = await import('js-yaml');
    expect(load(yaml?.out ?? '')).toEqual(JSON.parse(json?.out ?? ''));
  });

  it('junit counts failures and errors, and escapes text', async () => {
    const odd = object('Pod', 'a<b>&"\u0001', 'Degraded');
    const { out } = await run(
      ['health', '-f', 'f.json', '-o', 'junit'],
      env(list(odd, object('Pod', 'u', 'Unknown'), object('Pod', 'h', 'Healthy'))),
    );
    expect(out).toContain('<testsuite name="convoy health" tests="3" failures="1" errors="1">');
    expect(out).toContain('name="shop/a&lt;b&gt;&amp;&quot;?"');
    expect(out).toContain('<failure type="Degraded.RuleFailed" message="is Degraded">');
    expect(out).toContain('<error type="Unknown.RuleFailed"');
    expect(out).toContain('<testcase classname="apps/v1.Pod" name="shop/h"/>');
  });

  it('name lists unhealthy objects in the format of kubectl', async () => {
    const { out } = await run(['health', '-f', 'f.json', '-o', 'name'], env(mixed));
    expect(out).toBe('deployment.apps/web\njob.apps/migrate\nthing.apps/odd\n');
  });

  it('jsonpath picks from the report', async () => {
    const { out } = await run(
      ['health', '-f', 'f.json', '-o', 'jsonpath={.items[?(@.state=="Degraded")].name}'],
      env(mixed),
    );
    expect(out).toBe('migrate');
  });
});

describe('a flag', () => {
  it('--now and --deadline are passed to the assessment; --now defaults to the current time', async () => {
    const content = JSON.stringify({ apiVersion: 'v1', kind: 'A', verdict: { message: 'NOW DEADLINE' } });
    const message = async (...flags: string[]): Promise<string> =>
      (await run(['health', '-f', 'f.json', '-o', 'jsonpath={.items[0].message}', ...flags], env(content))).out;
    expect(await message()).toBe('2026-03-02T10:00:00.000Z 600000');
    for (const zero of ['0', '0s'])
      expect(await message('--deadline', zero)).toBe('2026-03-02T10:00:00.000Z undefined');
    expect(await message('--now', '2026-01-01T01:00:00+01:00', '--deadline', '1m30s')).toBe(
      '2026-01-01T00:00:00.000Z 90000',
    );
  });

  it('--exit-zero prints the report and exits with 0', async () => {
    const { code, out } = await run(['health', '-f', 'f.json', '--exit-zero'], env(mixed));
    expect(code).toBe(0);
    expect(out).toContain('1 degraded');
  });

  it('-n and -l filter the report and keep the input indexes', async () => {
    const other = {
      ...object('Pod', 'b', 'Degraded'),
      metadata: { name: 'b', namespace: 'other', labels: { app: 'b' } },
    };
    const content = list(object('Pod', 'a', 'Degraded'), other);
    const names = async (...flags: string[]): Promise<string> =>
      (await run(['health', '-f', 'f.json', '-o', 'jsonpath={.items[*].index}', ...flags], env(content))).out;
    expect(await names('-n', 'other')).toBe('1');
    expect(await names('-l', 'app in (a, b)')).toBe('1');
    expect(await names('--selector=app!=b')).toBe('0');
    expect(await names('-l', '!app')).toBe('0');
  });

  it.each<[string, string[], string]>([
    ['a misspelt flag', ['-f', 'x', '--nwo', 'y'], 'unknown flag --nwo; did you mean --now?'],
    ['a kubectl-only flag', ['-R', '-f', 'x'], 'unknown flag -R; directories are always read recursively\n'],
    ['a flag without its value', ['-f'], 'flag -f, --filename requires a value; '],
    ['the year 0', ['-f', 'x', '--now', '0000-12-31T00:00:00Z'], '--now "0000-12-31T00:00:00Z" is not a valid time; '],
    ['a bad time', ['-f', 'x', '--now', 'yesterday'], '--now "yesterday" is not a valid time; use RFC 3339'],
    [
      'a day that does not exist',
      ['-f', 'x', '--now', '2026-02-29T00:00:00Z'],
      '--now "2026-02-29T00:00:00Z" is not a valid time; ',
    ],
    [
      'a bad duration',
      ['-f', 'x', '--deadline', '5 minutes'],
      '--deadline "5 minutes" is not a duration: write it like 90s',
    ],
    ['a negative duration', ['-f', 'x', '--deadline=-1s'], '--deadline "-1s" is not a duration: '],
    ['a bad output', ['-f', 'x', '-o', 'xml'], 'unknown output format "xml"; use one of table, wide'],
    ['a bad template', ['-f', 'x', '-o', 'jsonpath={.a'], 'jsonpath "{.a": "{" without "}"; '],
    ['a bad selector', ['-f', 'x', '-l', 'a in b'], 'selector "a in b": "a in b" is not a valid requirement; '],
  ])('%s is reported in one line before any input is read', async (_, flags, line) => {
    const { code, out, err } = await run(['health', ...flags]);
    expect(err.slice(0, `convoy: ${line}`.length)).toBe(`convoy: ${line}`);
    expect(err.trimEnd()).not.toContain('\n');
    expect([code, out]).toEqual([2, '']);
  });
});

describe('an input', () => {
  it('that is a directory is read in file name order', async () => {
    const files = {
      'd/b.yaml': 'apiVersion: v1\nkind: B\n',
      'd/a.yml': 'apiVersion: v1\nkind: A\n',
      'd/sub/c.json': '{"apiVersion":"v1","kind":"C"}',
      'd/README.md': '# no manifest',
    };
    const { out } = await run(['health', '-f', 'd', '-o', 'jsonpath={.items[*].kind} {.items[*].source}'], { files });
    expect(out).toBe('A B C d/a.yml d/b.yaml d/sub/c.json');
  });

  it.each<[string, RunOptions, string[], string]>([
    ['that is missing', {}, ['-f', 'nope.yaml'], 'nope.yaml: no such file; check the path\n'],
    ['that is empty', env(''), ['-f', 'f.json'], 'f.json: contains no objects; check the command'],
    ['from an empty stdin', { files: { '-': '' } }, ['-f', '-'], 'stdin: contains no objects; '],
    [
      'that is a folder without manifests',
      { files: { 'd/x.txt': '' } },
      ['-f', 'd'],
      'd: contains no *.yaml, *.yml or *.json file; ',
    ],
    ['that is broken', env('a: b: c'), ['-f', 'f.json'], 'f.json: document 1, line 1: '],
    [
      'that is too large',
      env(new Uint8Array(100_000_001)),
      ['-f', 'f.json'],
      'f.json: is too large (x, the limit is y); ',
    ],
    [
      'that is a rule',
      env('apiVersion: convoy.kumodo.io/v1alpha1\nkind: HealthRuleSet\n'),
      ['-f', 'f.json'],
      'f.json: document 1, line 1: this HealthRuleSet contains health rules, not an object to assess; pass the file with --rules\n',
    ],
  ])('%s fails with one line and exit code 2', async (_, files, flags, line) => {
    const { code, out, err } = await run(['health', ...flags], files);
    expect(err.slice(0, line.length)).toBe(line);
    expect(err.trimEnd()).not.toContain('\n');
    expect([code, out]).toEqual([2, '']);
  });

  it('that is invalid prevents any assessment, and every error is reported', async () => {
    const files = { a: list(object('Pod', 'a', 'Healthy')), b: 'x', c: '{' };
    const { code, out, err } = await run(['health', '-f', 'a', '-f', 'b', '-f', 'c'], { files });
    expect(err.split('\n')).toEqual([expect.stringMatching(/^b: /), expect.stringMatching(/^c: /), '']);
    expect([code, out]).toEqual([2, '']);
  });

  it('with many errors shows only the first ten', async () => {
    const { err } = await run(['health', '-f', 'f.yaml'], env('a: b: c\n---\n'.repeat(50), 'f.yaml'));
    expect(err.trimEnd().split('\n')).toHaveLength(11);
    expect(err).toContain('and 40 more problems');
  });
});
