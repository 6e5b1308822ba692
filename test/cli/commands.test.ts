import { describe, expect, it } from 'vitest';
import { run } from './memory-io.ts';

describe('version', () => {
  it('prints one line, JSON or YAML', async () => {
    expect(await run(['version'])).toEqual({ code: 0, out: 'convoy 1.2.3\n', err: '' });
    expect(await run(['--version'])).toEqual({ code: 0, out: 'convoy 1.2.3\n', err: '' });
    expect(JSON.parse((await run(['version', '-o', 'json'])).out)).toEqual({ version: '1.2.3' });
    expect((await run(['version', '-o=yaml'])).out).toBe('version: 1.2.3\n');
    expect(await run(['version', '-o', 'xml'])).toEqual({
      code: 2,
      out: '',
      err: 'convoy: unknown output format "xml"; use one of json, yaml\n',
    });
  });
});

describe('help', () => {
  it('goes to stdout when requested', async () => {
    for (const args of [['--help'], ['help'], ['health', '-h'], ['help', 'health']]) {
      const { code, out, err } = await run(args);
      expect([code, err], args.join(' ')).toEqual([0, '']);
      expect(out, args.join(' ')).toContain('Usage: convoy');
    }
  });

  it('accepts nested commands', async () => {
    expect(await run(['help', 'rules', 'lint'])).toEqual(await run(['rules', 'lint', '--help']));
    expect(await run(['rules', 'help', 'lint'])).toEqual(await run(['rules', 'lint', '--help']));
    expect((await run(['help', 'rules'])).out).toContain('Usage: convoy rules ');
    expect(await run(['help', 'version', '-o'])).toEqual(await run(['version', '--help']));
    expect((await run(['rules', 'eval', 'help'])).err).toContain("undeclared reference to 'help'");
  });

  it('reports an unknown command', async () => {
    expect(await run(['help', 'helth'])).toEqual(await run(['helth']));
    expect(await run(['help', 'rules', 'zzz'])).toEqual(await run(['rules', 'zzz']));
    expect(await run(['rules', 'help', 'zzz'])).toEqual(await run(['rules', 'zzz']));
  });

  it('goes to stderr as a usage error when the command is missing', async () => {
    const { code, out, err } = await run([]);
    expect([code, out]).toEqual([2, '']);
    expect(err).toContain('Usage: convoy');
  });
});

describe('an unknown command', () => {
  it('is reported in one line with a suggestion', async () => {
    expect(await run(['helth'])).toEqual({
      code: 2,
      out: '',
      err: 'convoy: unknown command "helth"; did you mean health?\n',
    });
    expect((await run(['rules', 'lst'])).err).toBe('convoy: unknown command "lst"; did you mean list?\n');
    expect((await run(['rules', 'zzz'])).err).toBe('convoy: unknown command "zzz"; see `convoy rules --help`\n');
    expect((await run(['rules', 'list', '--zzz'])).err).toBe(
      'convoy: unknown flag --zzz; see `convoy rules list --help`\n',
    );
    expect((await run(['frobnicate'])).err).toBe('convoy: unknown command "frobnicate"; see `convoy --help`\n');
  });
});

const COMMANDS =
  'health rules release fleet import service recovery install uninstall operator doctor sandbox completion version'.split(
    ' ',
  );

describe('the __complete protocol', () => {
  const complete = async (...words: string[]): Promise<string[]> => {
    const { code, out } = await run(['__completeNoDesc', ...words]);
    expect(code).toBe(0);
    return out.trimEnd().split('\n');
  };

  it.each<[string[], string[]]>([
    [[''], [...COMMANDS, 'help', ':4']],
    [['he'], ['health', 'help', ':4']],
    [
      ['rules', 'show', 'De'],
      ['Deployment', ':4'],
    ],
    [
      ['rules', 'show', 'de'],
      ['deployment', ':4'],
    ],
    [
      ['health', '--na'],
      ['--namespace', ':4'],
    ],
    [
      ['health', '-'],
      [
        '--filename',
        '-f',
        '--namespace',
        '-n',
        '--all-namespaces',
        '-A',
        '--selector',
        '-l',
        '--all-kinds',
        '--output',
        '-o',
        '--rules',
        '--now',
        '--deadline',
        '--exit-zero',
        '--wait',
        '--timeout',
        '--watch',
        '-w',
        '--logs',
        '--context',
        '--kubeconfig',
        '--as',
        '--as-group',
        '--request-timeout',
        '--help',
        '-h',
        ':4',
      ],
    ],
    [['health', ''], [':4']],
    [
      ['health', '-f', ''],
      ['yaml', 'yml', 'json', ':8'],
    ],
    [
      ['health', '--rules', 'ru'],
      ['yaml', 'yml', 'json', ':8'],
    ],
    [
      ['health', '-o', 'j'],
      ['json', 'junit', 'jsonpath=', ':4'],
    ],
    [
      ['health', '-f', 'x', '-o', 'jsonp'],
      ['jsonpath=', ':6'],
    ],
    [
      ['health', '--output=w'],
      ['wide', ':4'],
    ],
    [['health', '--now', ''], [':4']],
    [['health', '--', '-'], [':4']],
    [
      ['version', '-o', ''],
      ['json', 'yaml', ':4'],
    ],
    [
      ['completion', ''],
      ['bash', 'zsh', 'fish', ':4'],
    ],
    [['completion', 'bash', ''], [':4']],
    [['nonsense', ''], [':4']],
    [[], [...COMMANDS, 'help', ':4']],
  ])('%j', async (words, lines) => {
    expect(await complete(...words)).toEqual(lines);
  });

  it.each([
    ['health'],
    ['version'],
    ['rules', 'list'],
    ['rules', 'lint'],
    ['rules', 'test'],
    ['rules', 'eval'],
    ['rules', 'explain'],
    ['recovery', 'list'],
    ['recovery', 'hold'],
    ['service', 'list'],
    ['service', 'verify'],
  ])('%s %s: the help lists every suggested output format', async (...command) => {
    const offered = (await complete(...command, '-o', '')).slice(0, -1);
    expect(offered.length).toBeGreaterThan(1);
    const { out } = await run([...command, '--help']);
    for (const value of offered) expect(out).toContain(value);
  });

  it('appends descriptions after a tab', async () => {
    const { out } = await run(['__complete', 'vers']);
    expect(out).toBe('version\tPrint the version\n:4\n');
  });
});

describe('completion', () => {
  it.each(['bash', 'zsh', 'fish'])('prints a %s script that calls __complete', async (shell) => {
    const { code, out } = await run(['completion', shell]);
    expect(code).toBe(0);
    expect(out).toContain('__complete ');
    expect(out).not.toContain('@{');
  });

  it('lists the supported shells', async () => {
    expect((await run(['completion', 'tcsh'])).err).toBe('convoy: unsupported shell "tcsh"; use bash, zsh or fish\n');
    expect(await run(['completion'])).toEqual({
      code: 2,
      out: '',
      err: 'convoy: missing required argument <shell>; see `convoy completion --help`\n',
    });
  });
});
