import { describe, expect, it } from 'vitest';
import { nodeFiles } from '../../src/apps/node-files.ts';
import { runCli } from '../../src/cli/run-cli.ts';
import { NOW, noCluster, type RunOptions, run } from './memory-io.ts';

const RULE = `group: example.com
kind: Database
resource: databases
versions: [v1]
name: database-ready
healthy: HEALTHY
`;
const TESTS = { 'Db/rule.test.yaml': 'cases: []' };
const rule = (healthy: string, more = ''): RunOptions => ({
  files: { ...TESTS, 'Db/rule.yaml': RULE.replace('HEALTHY', () => healthy) + more },
});
const lint = (env: RunOptions, ...flags: string[]) => run(['rules', 'lint', 'Db/rule.yaml', ...flags], env);

const CRD = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: databases.example.com}
spec:
  group: example.com
  names: {kind: Database, plural: databases}
  versions:
    - name: v1
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            spec:
              type: object
              required: [replicas]
              properties: {replicas: {type: integer}, mode: {type: string}}
            status:
              type: object
              properties:
                readyReplicas: {type: integer}
                free: {type: object, x-kubernetes-preserve-unknown-fields: true}
                members: {type: array, items: {type: object, properties: {name: {type: string}, ready: {type: boolean}}}}
`;

describe('a clean rule', () => {
  it('prints one line and exits with 0', async () => {
    expect(await lint(rule('status.?ready.orValue(false) == true'))).toEqual({
      code: 0,
      out: '1 rule: no problems found\n',
      err: '',
    });
  });
});

describe('a field that may be absent', () => {
  it('is an error with location, source line, carets and hint', async () => {
    const { code, out } = await lint(rule('status.replica >= 1'));
    expect(out).toBe(`Db/rule.yaml:6:17  error  status.replica may be absent, in which case reading it fails
    status.replica >= 1
           ^^^^^^^  guard it: status.?replica.orValue(0)
1 rule: 1 error
`);
    expect(code).toBe(1);
  });

  it('needs no guard if the schema requires it, except in the status', async () => {
    const env = rule('spec.replicas > 0 && object.spec.replicas > 0');
    expect((await lint(env)).code).toBe(1);
    const files = { ...env.files, 'crd.yaml': CRD };
    expect((await lint({ files }, '--schema', 'crd.yaml')).out).toBe('1 rule: no problems found\n');
    const optional = { ...rule('spec.mode == "x"').files, 'crd.yaml': CRD };
    expect((await lint({ files: optional }, '--schema', 'crd.yaml')).code).toBe(1);
  });
});

describe('a built-in kind', () => {
  it('always has a spec and a status, which may be empty', async () => {
    const rules = (healthy: string): string => `apiVersion: v1
kind: ConfigMap
metadata:
  name: rules
  labels: {k0rdent.mirantis.com/health-rule-target: global}
data:
  rules: |
    - {group: batch, version: v1, kind: Job, scope: Namespaced, message: "'no'", healthy: '${healthy}'}
`;
    const env = (healthy: string): RunOptions => ({ files: { 'r.yaml': rules(healthy) } });
    const lintMap = async (healthy: string) => (await run(['rules', 'lint', 'r.yaml'], env(healthy))).out;
    expect(await lintMap('has(obj.status.succeeded) && obj.status.succeeded > 0')).toBe('1 rule: no problems found\n');
    expect(await lintMap('obj.status.succeeded > 0')).toContain('obj.status.succeeded may be absent');
  });
});

it('a k0rdent rule with the wrong scope is a problem', async () => {
  const rules = `apiVersion: v1
kind: ConfigMap
metadata: {name: rules, labels: {k0rdent.mirantis.com/health-rule-target: global}}
data:
  rules: |
    - {group: batch, version: v1, kind: Job, scope: Cluster, message: "'no'", healthy: true}
    - {group: "", version: v1, kind: Node, scope: Cluster, message: "'no'", healthy: true}
`;
  const { code, out } = await run(['rules', 'lint', 'r.yaml'], { files: { 'r.yaml': rules } });
  expect(code).toBe(1);
  expect(out.match(/data\.rules.*/g)).toEqual([
    'data.rules[0].scope is Cluster, but Job is Namespaced: no service would be Deployed',
  ]);
});

it('a k0rdent rule without a group is for the core group, which is a warning', async () => {
  const rules = `apiVersion: v1
kind: ConfigMap
metadata: {name: rules, labels: {k0rdent.mirantis.com/health-rule-target: global}}
data:
  rules: |
    - {version: v1, kind: Pod, scope: Namespaced, message: "'no'", healthy: true}
`;
  const { code, out } = await run(['rules', 'lint', 'r.yaml'], { files: { 'r.yaml': rules } });
  expect(code).toBe(0);
  expect(out).toContain('r.yaml:6:7  warning  data.rules[0].group is missing, which means the core group');
});

describe('the reported location', () => {
  it.each([
    ['plain', 'status.?a.orValue(1) == 1 && status.bad == 1'],
    ['single-quoted', `'status.?a.orValue('''') == "" && status.bad == 1'`],
    ['double-quoted', `"status.?a.orValue(\\"\\") == \\"\\" && status.bad == 1"`],
    ['a literal block', '|\n  status.?a.orValue(1) == 1\n    && status.bad == 1'],
    ['a folded block', '>-\n  status.?a.orValue(1) == 1\n\n  && status.bad\n  == 1'],
    ['plain over two lines', 'status.?a.orValue(1) == 1\n  && status.bad == 1'],
  ])('is right in a scalar that is %s', async (_, healthy) => {
    const env = rule(healthy);
    const lines = String(env.files?.['Db/rule.yaml']).split('\n');
    const line = lines.findIndex((one) => one.includes('status.bad'));
    const column = (lines[line] ?? '').indexOf('bad') + 1;
    const { out } = await lint(env);
    expect(out.split('\n')[0]).toMatch(
      new RegExp(`^Db/rule\\.yaml:${line + 1}:${column} {2}error {2}status\\.bad may`),
    );
  });

  it('is right in a rule set of several documents and in the text of a ConfigMap', async () => {
    const set = `apiVersion: convoy.kumodo.io/v1alpha1
kind: GlobalHealthRuleSet
metadata: {name: mine}
spec:
  rules:
    - name: web
      apiVersion: apps/v1
      resources: [deployments]
      healthy: status.?readyReplicas.orValue(0) > 0
      failed: |
        has(status.fooo)
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: rules
  labels: {k0rdent.mirantis.com/health-rule-target: "true"}
data:
  rules: |
    - {group: apps, version: v1, kind: Deployment, scope: Namespaced, message: "'no'", healthy: "true"}
    - group: apps
      version: v1
      kind: Deployment
      scope: Namespaced
      message: "'no'"
      healthy: |
        obj.kind != "" &&
          obj.spec.replicas > 0
`;
    const { out } = await run(['rules', 'lint', 's.yaml'], { files: { 's.yaml': set } });
    expect(out.split('\n').filter((line) => line.startsWith('s.yaml'))).toEqual([
      's.yaml:11:20  error  Deployment has no field fooo here',
      's.yaml:28:20  error  obj.spec.replicas may be absent, in which case reading it fails',
    ]);
  });
});

describe('a misspelt field', () => {
  const files = (healthy: string) => ({ ...rule(healthy).files, 'crd.yaml': CRD });

  it('is found through the schema, and the suggested guard uses the right name', async () => {
    const { code, out } = await lint({ files: files('status.redyReplicas >= 1') }, '--schema', 'crd.yaml');
    expect(out.split('\n').slice(0, 3)).toEqual([
      'Db/rule.yaml:6:17  error  Database has no field redyReplicas here',
      '    status.redyReplicas >= 1',
      '           ^^^^^^^^^^^^  did you mean readyReplicas?    guard it: status.?readyReplicas.orValue(0)',
    ]);
    expect(code).toBe(1);
  });

  it.each([
    ['behind a guard', 'status.?redyReplicas.orValue(0) > 0', 'redyReplicas'],
    ['in has()', 'has(status.redyReplicas)', 'redyReplicas'],
    ['in the elements of a list', 'status.?members.orValue([]).all(m, has(m.redy))', 'redy'],
    ['below the whole object', 'object.?stauts.hasValue()', 'stauts'],
  ])('is found %s', async (_, healthy, name) => {
    const { out } = await lint({ files: files(healthy) }, '--schema', 'crd.yaml');
    expect(out.split('\n')[0]).toContain(`Database has no field ${name} here`);
  });

  it.each([
    ['where unknown fields are kept', 'has(status.free) && has(status.free.anything)'],
    ['in size() or type() of a map', 'size(status) > 0 && type(spec) == map && status != {}'],
    [
      'in fields common to all objects',
      'has(metadata.generation) || has(metadata.labels) || object.kind == "Database"',
    ],
  ])('is not reported %s', async (_, healthy) => {
    expect((await lint({ files: files(healthy) }, '--schema', 'crd.yaml')).out).toBe('1 rule: no problems found\n');
  });

  it('is found by OpenAPI and JSON schemas as well', async () => {
    const kinds = [{ group: 'example.com', version: 'v1', kind: 'Database' }];
    const schema = {
      type: 'object',
      'x-kubernetes-group-version-kind': kinds,
      properties: { status: { $ref: '#/definitions/DbStatus' } },
    };
    const DbStatus = { type: 'object', properties: { ready: { type: 'boolean' } } };
    const documents = [
      { swagger: '2.0', definitions: { Db: schema, DbStatus } },
      { openapi: '3.0.0', components: { schemas: { Db: schema, DbStatus } } },
      { ...schema, definitions: { DbStatus } },
      {
        $defs: { DbStatus },
        type: 'object',
        properties: {
          apiVersion: { const: 'example.com/v1' },
          kind: { enum: ['Database'] },
          status: { $ref: '#/$defs/DbStatus' },
        },
      },
    ];
    for (const document of documents) {
      const env = { files: { ...rule('has(status.raedy)').files, 'schema.json': JSON.stringify(document) } };
      const { out } = await lint(env, '--schema', 'schema.json');
      expect(out).toContain('did you mean ready?');
    }
  });
});

describe('other findings', () => {
  const heads = async (env: RunOptions): Promise<string[]> =>
    (await lint(env)).out.split('\n').filter((line) => line.startsWith('Db/'));

  it('a compile error, at the last non-empty line', async () => {
    expect(await heads(rule('|\n  true &&\n    status.\n\n'))).toEqual([
      expect.stringMatching(/^Db\/rule\.yaml:8:12 {2}error /),
    ]);
  });

  it('a non-bool result and a non-string message, as warnings', async () => {
    const { code, out } = await lint(rule('size(status)', 'message: "1"\n'));
    expect(out.match(/^Db.*/gm)).toEqual([
      'Db/rule.yaml:6:10  warning  healthy returns int, not bool: every object it is evaluated on is Unknown',
      'Db/rule.yaml:7:11  warning  message returns int, not string: it is not used',
    ]);
    expect(code).toBe(0);
  });

  it('names that are not used or not declared', async () => {
    const more = 'variables:\n  - {name: used, expression: "1"}\n  - name: spare\n    expression: "2"\n';
    expect(await heads(rule('variables.used == 1 && variables.usd == 1', more))).toEqual([
      'Db/rule.yaml:6:43  error  no variable usd is declared',
      'Db/rule.yaml:9:5  warning  variable spare is not used by any expression',
    ]);
  });

  it('nested loops that may exceed the cost limit', async () => {
    const source = 'status.?a.orValue([]).all(x, status.?b.orValue([]).exists(y, x == y))';
    expect(await heads(rule(source))).toEqual([
      expect.stringMatching(/^Db\/rule\.yaml:6:39 {2}warning {2}nested loop inside the loop over /),
    ]);
  });

  it('unknown and missing fields of the document', async () => {
    expect(await heads(rule('"true"', 'prembale: Standard\n'))).toEqual([
      expect.stringMatching(/^Db\/rule\.yaml:7:1 {2}error {2}prembale is an unknown field; valid fields: group, /),
    ]);
    const { out } = await run(['rules', 'lint', 'rule.yaml'], { files: { 'rule.yaml': 'kind: X\nhealty: "true"\n' } });
    expect(out).toContain('rule.yaml:1:1  error  is not a rule set: ');
  });

  it('a rule folder without tests, as a note', async () => {
    const { code, out } = await lint({ files: { 'Db/rule.yaml': RULE.replace('HEALTHY', '"true"') } });
    expect(out.split('\n').slice(0, 2)).toEqual([
      'Db/rule.yaml:1:1  note  this rule has no tests',
      '    add test cases in Db/rule.test.yaml',
    ]);
    expect(code).toBe(0);
  });
});

describe('the other outputs', () => {
  it('JSON has the same findings', async () => {
    const { code, out } = await lint(rule('status.replica >= 1'), '-o', 'json');
    expect(JSON.parse(out)).toEqual({
      apiVersion: 'convoy.kumodo.io/v1alpha1',
      kind: 'RuleLintReport',
      summary: { rules: 1, errors: 1, warnings: 0, notes: 0 },
      items: [
        {
          source: 'Db/rule.yaml',
          line: 6,
          column: 17,
          severity: 'error',
          code: 'unguarded_field',
          rule: 'example.com#database-ready',
          field: 'healthy',
          message: 'status.replica may be absent, in which case reading it fails',
          hints: ['guard it: status.?replica.orValue(0)'],
        },
      ],
    });
    expect(code).toBe(1);
  });

  it('a terminal gets colour', async () => {
    expect((await lint({ ...rule('status.a'), isTerminal: true })).out).toContain('  \u001b[31merror\u001b[0m  ');
  });

  it('stdin is read once', async () => {
    const { code, out } = await run(['rules', 'lint', '-'], { files: { '-': RULE.replace('HEALTHY', 'status.a') } });
    expect([code, out.split('\n')[0]]).toEqual([
      1,
      'stdin:6:17  error  status.a may be absent, in which case reading it fails',
    ]);
  });
});

describe('invalid usage or input', () => {
  const files = { 'o.yaml': 'apiVersion: v1\nkind: Pod\n', 'bad.yaml': 'a: b: c', 'd/x.yaml': 'kind: Pod' };
  it.each([
    ['no path', [], 'convoy: missing required argument <path>; '],
    ['a missing file', ['no.yaml'], 'no.yaml: no such file; check the path\n'],
    ['a file without rules', ['o.yaml'], 'o.yaml: contains no health rules; '],
    ['a folder without rules', ['d'], 'd: contains no health rules; '],
    ['broken YAML', ['bad.yaml'], 'bad.yaml: document 1, line 1: '],
    ['a missing schema', ['o.yaml', '--schema', 'no.yaml'], 'no.yaml: no such file; check the path\n'],
    [
      'a file that is not a schema',
      ['o.yaml', '--schema', 'o.yaml'],
      'o.yaml: contains no schema for any kind; pass a CustomResourceDefinition, ',
    ],
  ])('%s is reported in one line', async (_, args, line) => {
    const { code, out, err } = await run(['rules', 'lint', ...args], { files });
    expect(err.slice(0, line.length)).toBe(line);
    expect(err.trimEnd()).not.toContain('\n');
    expect([code, out]).toEqual([2, '']);
  });
});

describe('the built-in rules', () => {
  it('have no findings', async () => {
    let out = '';
    const io = {
      args: ['rules', 'lint', 'rules', 'examples'],
      environment: {},
      isTerminal: false,
      version: '1.2.3',
      files: nodeFiles,
      now: () => NOW,
      out: async (text: string) => {
        out += text;
      },
      err: async (text: string) => {
        out += text;
      },
    };
    const code = await runCli(io, {
      runSandbox: async () => {},
      connectCluster: noCluster,
      kubeconfigContexts: async () => [],
      withPreviewTools: () => Promise.reject(new Error('unused')),
      runOperator: async () => {},
    });
    expect(out).toMatch(/^\d+ rules: no problems found\n$/);
    expect(code).toBe(0);
  });
});
