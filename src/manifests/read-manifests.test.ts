import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { formatProblem, readManifests } from './index.ts';

async function read(content: string | Uint8Array, name = 'f.yaml') {
  const { objects, problems } = await readManifests({ name, content });
  return { objects, problems: problems.map(formatProblem) };
}

/** Expects no errors and returns `INDEX KIND DOCUMENT:LINE` for each object. */
async function locations(content: string | Uint8Array): Promise<string[]> {
  const { objects, problems } = await read(content);
  expect(problems).toEqual([]);
  return objects.map(({ object, document, line, index }) => `${index} ${String(object['kind'])} ${document}:${line}`);
}

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

describe('readManifests accepts', () => {
  it('a YAML stream, and locates each document', async () => {
    const stream = '# head\n---\napiVersion: v1\nkind: A\n---\n# nothing here\n---\n\napiVersion: v1\nkind: B\n';
    expect(await locations(stream)).toEqual(['0 A 1:3', '1 B 3:9']);
  });

  it('a first document without a separator', async () => {
    expect(
      await locations('apiVersion: v1\nkind: A\n---\napiVersion: v1\nkind: B\n...\napiVersion: v1\nkind: C'),
    ).toEqual(['0 A 1:1', '1 B 2:4', '2 C 2:7']);
  });

  it('an indented --- inside a block scalar', async () => {
    expect(await locations('apiVersion: v1\nkind: A\ndata:\n  x: |\n    ---\n    y\n')).toEqual(['0 A 1:1']);
  });

  it('nested YAML Lists', async () => {
    const list = `apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: A
  metadata: {name: a}
- apiVersion: v1
  kind: List
  items:
  - {apiVersion: v1, kind: B}

  - apiVersion: v1
    kind: C
metadata: {}
`;
    expect(await locations(list)).toEqual(['0 A 1:4', '1 B 1:10', '2 C 1:12']);
  });

  it('nested JSON Lists', async () => {
    const list = {
      apiVersion: 'v1',
      kind: 'List',
      metadata: { a: '"[{' },
      items: [
        { apiVersion: 'v1', kind: 'A' },
        { apiVersion: 'v1', kind: 'List', items: [{ apiVersion: 'v1', kind: 'B' }] },
      ],
    };
    expect(await locations(JSON.stringify(list, null, 2))).toEqual(['0 A 1:8', '1 B 1:16']);
  });

  it('a typed list whose items have no kind', async () => {
    const list = '{"kind":"PodList","apiVersion":"v1","items":[{"metadata":{"name":"a"}}]}';
    const { objects } = await read(list);
    expect(objects[0]?.object).toEqual({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a' } });
  });

  it('a List with empty or null items', async () => {
    expect(await locations('apiVersion: v1\nkind: List\nitems: []\n')).toEqual([]);
    expect(await locations('{"apiVersion":"v1","kind":"PodList","items":null}')).toEqual([]);
  });

  it('a custom resource whose kind ends in List', async () => {
    expect(await locations('apiVersion: x.io/v1\nkind: AllowList\nspec: {}\nitems: []\n')).toEqual(['0 AllowList 1:1']);
  });

  it('an array of objects, as printed by jq', async () => {
    expect(await locations('[{"apiVersion":"v1","kind":"A"},\n{"apiVersion":"v1","kind":"B"}]')).toEqual([
      '0 A 1:1',
      '1 B 1:2',
    ]);
  });

  it('concatenated JSON values', async () => {
    expect(
      await locations('{"apiVersion":"v1","kind":"A"}\n{"apiVersion":"v1",\n"kind":"B"}{"apiVersion":"v1","kind":"C"}'),
    ).toEqual(['0 A 1:1', '1 B 2:2', '2 C 3:3']);
  });

  it('JSON documents between YAML separators', async () => {
    expect(await locations('{"apiVersion":"v1","kind":"A"}\n---\n{"apiVersion":"v1","kind":"B"}\n')).toEqual([
      '0 A 1:1',
      '1 B 2:3',
    ]);
  });

  it('a YAML flow mapping', async () => {
    expect(await locations('{apiVersion: v1, kind: A}')).toEqual(['0 A 1:1']);
  });

  it('a byte order mark and CRLF', async () => {
    expect(await locations('\ufeffapiVersion: v1\r\nkind: A\r\n---\r\napiVersion: v1\r\nkind: B\r\n')).toEqual([
      '0 A 1:1',
      '1 B 2:4',
    ]);
    expect(await locations(bytes('\ufeff{"apiVersion":"v1",\r\n"kind":"A"}'))).toEqual(['0 A 1:1']);
    const { objects } = await read('apiVersion: v1\r\nkind: A\r\ndata:\r\n  x: |\r\n    a\r\n    b\r\n');
    expect(objects[0]?.object['data']).toEqual({ x: 'a\nb\n' });
  });

  it('UTF-16, as written by older PowerShell', async () => {
    const text = '\ufeffapiVersion: v1\nkind: A\n';
    const little = new Uint8Array(new Uint16Array([...text].map((character) => character.charCodeAt(0))).buffer);
    expect(await locations(little)).toEqual(['0 A 1:1']);
  });

  it('integers beyond 2^53 in YAML and JSON, without rounding', async () => {
    const json =
      '{"apiVersion":"v1","kind":"A","n":9007199254740993,"text":"9007199254740993","big":18446744073709551616,"f":1.5}';
    const wanted = { n: 9007199254740993n, text: '9007199254740993', big: 18446744073709552000, f: 1.5 };
    expect((await read(json)).objects[0]?.object).toMatchObject(wanted);
    expect((await read(`---\n${json}`)).objects[0]?.object).toMatchObject(wanted);
  });

  it('JSON with colons and quotes in unusual places', async () => {
    const odd = '{"apiVersion" : "v1", "kind":"A", "a":":8080", "b":"\\\\":"x"}'.replace(':"x"', ', "c" :"\\":"');
    const { objects, problems } = await read(odd);
    expect(problems).toEqual([]);
    expect(objects[0]?.object).toEqual({ apiVersion: 'v1', kind: 'A', a: ':8080', b: '\\', c: '":' });
  });

  it('a leading directive, or very many comments and blank lines', async () => {
    expect(await locations('%YAML 1.2\n---\napiVersion: v1\nkind: A\n')).toEqual(['0 A 1:3']);
    expect(await locations(`${'\n# x\n'.repeat(500_000)}---\napiVersion: v1\nkind: A\n`)).toEqual(['0 A 1:1000002']);
  });

  it('null metadata, a string status, and conditions that are a map', async () => {
    expect(
      await locations(
        'apiVersion: v1\nkind: A\nmetadata: null\nstatus: text\n---\napiVersion: v1\nkind: B\nstatus: {conditions: {a: 1}}\n',
      ),
    ).toEqual(['0 A 1:1', '1 B 2:6']);
  });

  it('a closing bracket or quote in the column of its key', async () => {
    const { objects, problems } = await read(
      'apiVersion: v1\nkind: A\nspec:\n  args: [\n    a,\n  b\n]\n  text: "x\n  y"\n',
    );
    expect(problems).toEqual([]);
    expect(objects[0]?.object['spec']).toEqual({ args: ['a', 'b'], text: 'x y' });
  });

  it('a few aliases', async () => {
    const { objects } = await read('apiVersion: v1\nkind: A\np: &x {a: 1}\nq: *x\n');
    expect(objects[0]?.object).toMatchObject({ p: { a: 1 }, q: { a: 1 } });
  });

  it('a rule set that was read from a cluster', async () => {
    expect(
      await locations('apiVersion: convoy.kumodo.io/v1alpha1\nkind: HealthRuleSet\nmetadata: {name: a, uid: x}\n'),
    ).toEqual(['0 HealthRuleSet 1:1']);
  });
});

const bomb = `a: &a [x,x,x,x,x,x,x,x,x]\n${[...'bcdefghi']
  .map((name, place) => `${name}: &${name} [${Array(9).fill(`*${'abcdefghi'[place]}`).join(',')}]`)
  .join('\n')}\n`;
const deepJson = `{"apiVersion":"v1","kind":"A","x":${'['.repeat(600)}${']'.repeat(600)}}`;

describe('invalid input gets a one-line error with location and hint', () => {
  it.each<[string, string | Uint8Array, string]>([
    ['empty', '', 'f.yaml: contains no objects; '],
    ['nothing but comments', '# a\n---\n# b\n', 'f.yaml: contains no objects; '],
    ['compressed', gzipSync('kind: A'), 'f.yaml: is compressed; decompress it first'],
    [
      'binary',
      new Uint8Array([0x7f, 0x45, 0x4c, 0x46, 10, 0]),
      'f.yaml: line 2: is not text (byte 0x00 at offset 5); ',
    ],
    [
      'not UTF-8',
      new Uint8Array([...bytes('kind: A\nx: '), 0xe9, 10]),
      'f.yaml: line 2: is not valid UTF-8 (byte 0xe9 at offset 11); ',
    ],
    [
      'a control character',
      'kind: A\nx: \u0007\n',
      'f.yaml: document 1, line 2: the stream contains non-printable characters; ',
    ],
    [
      'YAML cut off in a quote',
      'kind: A\nx: "abc',
      'f.yaml: document 1, line 2: unclosed quote or bracket; add the missing end of the YAML',
    ],
    [
      'YAML cut off in a bracket',
      'kind: A\n---\nx: [1,\ny: 2\nz: 3',
      'f.yaml: document 2, line 4: unclosed quote or bracket; add the missing end of the YAML',
    ],
    [
      'YAML cut off in a key',
      'apiVersion: v1\nkind: A\nmetad',
      'f.yaml: document 1, line 3: expected "key: value"; add the missing end of the YAML, or fetch the file again',
    ],
    [
      'JSON cut off',
      '{"apiVersion":"v1",\n"kind":"A","x":[',
      'f.yaml: document 1, line 2: unexpected end of JSON input; fetch the file again',
    ],
    [
      'JSON cut off in a string',
      '{"apiVersion":"v1",\n"kind":"A',
      'f.yaml: document 1, line 2: unexpected end of JSON input; ',
    ],
    [
      'JSON cut off in a word',
      '{"apiVersion":"v1","x":tru',
      'f.yaml: document 1, line 1: unexpected end of JSON input; ',
    ],
    ['one brace', '{', 'f.yaml: document 1, line 1: unexpected end of JSON input; '],
    [
      'a JSON syntax error',
      '{"apiVersion":"v1",\n"kind":"A",}',
      'f.yaml: document 1, line 2: invalid JSON: expected a quoted key, found "}"; ',
    ],
    [
      'a syntax error in the second JSON value',
      '{"apiVersion":"v1","kind":"A"}\n{"a":1 "b":2}',
      'f.yaml: document 2, line 2: invalid JSON: expected "," or "}", found """; ',
    ],
    [
      'a tab',
      'kind: A\nmetadata:\n\tname: x\n',
      'f.yaml: document 1, line 3: found a tab in the indentation; indent with spaces',
    ],
    [
      'a tab before the first key',
      '\tkind: A\n',
      'f.yaml: document 1, line 1: found a tab in the indentation; indent with spaces',
    ],
    [
      'a duplicate key in YAML',
      'kind: A\nmetadata:\n  name: x\n  name: y\n',
      'f.yaml: document 1, line 4: duplicate key name; remove one',
    ],
    [
      'a duplicate key in JSON',
      '{"apiVersion":"v1","kind":"A",\n"m":{"n":1,"n":2}}',
      'f.yaml: document 1, line 2: duplicate key "n"; ',
    ],
    [
      'a duplicate JSON key next to a key with a space before its colon',
      '{"apiVersion" : "v1", "kind":"Pod",\n"kind":"Service"}',
      'f.yaml: document 1, line 2: duplicate key "kind"; ',
    ],
    [
      'a duplicate JSON key next to a key that ends in a backslash',
      '{"apiVersion":"v1", "a\\\\":1, "kind":"Pod",\n"kind":"Service"}',
      'f.yaml: document 1, line 2: duplicate key "kind"; ',
    ],
    [
      'a small alias bomb',
      bomb.split('\n').slice(0, 5).join('\n'),
      'f.yaml: document 1, line 2: aliases (*name) expand ',
    ],
    [
      'many aliases of a long string',
      `a: &a ${'x'.repeat(8000)}\nb: [${'*a,'.repeat(2000)}]`,
      'f.yaml: document 1, line 2: aliases (*name) expand ',
    ],
    ['an alias bomb', `kind: A\n${bomb}`, 'f.yaml: document 1, line 3: aliases (*name) expand '],
    [
      'a circular alias',
      'kind: A\nx: &x\n  y: *x\n',
      'f.yaml: document 1, line 3: the alias *x is used inside its own anchor; ',
    ],
    [
      'an undefined alias',
      'kind: A\nx: *y\n',
      'f.yaml: document 1, line 2: alias (*name) has no matching anchor (&name); ',
    ],
    ['infinity', 'kind: A\nx:\n- .inf\n', 'f.yaml: document 1, line 3: .inf cannot be represented in JSON; '],
    ['a null key', '~: 1\n', 'f.yaml: document 1, line 1: null cannot be a key; '],
    [
      'a template',
      'kind: A\nname: {{ .Values.name }}\n',
      'f.yaml: document 1, line 2: found an unrendered template ({{ … }}); render it first',
    ],
    [
      'a template from its first line',
      '{{- if .x }}\nkind: A\n{{- end }}\n',
      'f.yaml: document 1, line 1: found an unrendered template',
    ],
    ['bad indentation', 'kind: A\n  x: 1\n', 'f.yaml: document 1, line 2: this line is indented differently'],
    ['deep JSON', deepJson, 'f.yaml: document 1, line 1: nested more than 500 levels deep; '],
    ['deep YAML', `---\n${deepJson}`, 'f.yaml: document 1, line 2: nested more than 500 levels deep; '],
    ['a scalar', 'just words\n', 'f.yaml: document 1, line 1: expected a Kubernetes object, found a string; '],
    [
      'the table output of kubectl',
      'NAME   READY   STATUS    RESTARTS   AGE\nweb-1  1/1     Running   0          3d\n',
      'f.yaml: document 1, line 1: expected a Kubernetes object, found a string; pass the output of `kubectl get … -o yaml`: ',
    ],
    [
      'a kubectl error message',
      'Error from server (Forbidden): pods is forbidden: User "x" cannot list resource\n',
      'f.yaml: document 1, line 1: expected a Kubernetes object, found a kubectl error message; ',
    ],
    [
      'a Status response',
      '{"kind":"Status","apiVersion":"v1","metadata":{},"status":"Failure","message":"pods \\"x\\" not found","code":404}',
      'f.yaml: document 1, line 1: expected a Kubernetes object, found an API Status response (pods "x" not found); ',
    ],
    [
      'a Status response without a message',
      'apiVersion: v1\nkind: Status\nstatus: Success\n',
      'f.yaml: document 1, line 1: expected a Kubernetes object, found an API Status response (Success); ',
    ],
    [
      'a Table response',
      '{"kind":"Table","apiVersion":"meta.k8s.io/v1","columnDefinitions":[],"rows":[]}',
      'f.yaml: document 1, line 1: expected a Kubernetes object, found an API Table response; ',
    ],
    ['a JSON scalar', '"word"', 'f.yaml: document 1, line 1: expected a Kubernetes object, found a string; '],
    ['a number', '42', 'f.yaml: document 1, line 1: expected a Kubernetes object, found a number; '],
    ['a list of words', '- a\n- b\n', 'f.yaml: document 1, line 1: expected a Kubernetes object, found a string; '],
    [
      'an object without kind',
      'apiVersion: v1\n---\napiVersion: v1\nmetadata: {}\n',
      'f.yaml: document 1, line 1: object has no kind; add apiVersion: and kind:',
    ],
    [
      'an object without kind in a JSON list',
      '{"apiVersion":"v1","kind":"List","items":[\n{"kind":"A","apiVersion":"v1"},\n{"apiVersion":"v1"}]}',
      'f.yaml: document 1, line 3: object has no kind; ',
    ],
    ['an object without apiVersion', 'kind: A\n', 'f.yaml: document 1, line 1: A has no apiVersion; '],
    [
      'a kind that is a number',
      'apiVersion: v1\nkind: 1\n',
      'f.yaml: document 1, line 1: kind is a number, not a string; ',
    ],
    [
      'a null in a list',
      '{"apiVersion":"v1","kind":"List","items":[null]}',
      'f.yaml: document 1, line 1: expected a Kubernetes object, found null; ',
    ],
    [
      'a List whose items are a string',
      'apiVersion: v1\nkind: List\nitems: text\n',
      'f.yaml: document 1, line 1: items of List is a string, not a list; ',
    ],
    [
      'a rule set',
      'apiVersion: convoy.kumodo.io/v1alpha1\nkind: GlobalHealthRuleSet\nmetadata: {name: a}\nspec: {rules: []}\n',
      'f.yaml: document 1, line 1: this GlobalHealthRuleSet contains health rules, not an object to assess; pass the file with --rules',
    ],
    [
      'a rule.yaml',
      'group: apps\nkind: Deployment\nhealthy: "true"\n',
      'f.yaml: document 1, line 1: this rule file contains health rules',
    ],
  ])('%s', async (_, content, line) => {
    const { problems } = await read(content);
    expect(problems[0]?.slice(0, line.length)).toBe(line);
    expect(problems[0]).toMatch(/; \S/);
    expect(problems[0]).not.toContain('\n');
  });

  it('treats health rules as ordinary objects when reading to apply', async () => {
    const content =
      'apiVersion: convoy.kumodo.io/v1alpha1\nkind: HealthRuleSet\nmetadata: {name: a}\nspec: {rules: []}\n';
    expect(await readManifests({ name: 'f.yaml', content }, 'apply')).toMatchObject({ objects: [{}], problems: [] });
    const file = await readManifests({ name: 'f.yaml', content: 'rules: []' }, 'apply');
    expect(file.problems.map(({ code }) => code)).toEqual(['KindMissing']);
  });

  it('still reads the documents around an invalid one', async () => {
    const { objects, problems } = await read('apiVersion: v1\nkind: A\n---\na: b: c\n---\napiVersion: v1\nkind: B\n');
    expect(objects.map(({ document }) => document)).toEqual([1, 3]);
    expect(problems).toHaveLength(1);
  });

  it('stops after ten errors', async () => {
    const { problems } = await read(`[${Array(100_000).fill('1').join(',')}]`);
    expect(problems).toHaveLength(10);
  });

  it('rejects an oversized YAML document before parsing it', async () => {
    const { problems } = await read(`kind: A\nx: "${'y'.repeat(41_000_000)}"`);
    expect(problems[0]).toBe(
      'f.yaml: document 1, line 1: the YAML document is too large (41 MB, the limit is 40 MB); use JSON (`kubectl get … -o json`), which needs far less memory',
    );
  });

  it.each<[string, string, string]>([
    [
      'a huge string before a syntax error',
      `{"a":"${'x'.repeat(8_000_000)}",}`,
      'invalid JSON: expected a quoted key, found "}"',
    ],
    ['a quote that swallows the file', `a: "${'x\n'.repeat(100_000)}`, 'unclosed quote or bracket'],
    ['a number of millions of digits', `{"n":${'1'.repeat(3_000_000)}}`, 'object has no kind'],
    ['many aliases of one word', `a: &a x\nb:\n${'- *a\n'.repeat(200_000)}`, 'object has no kind'],
  ])('handles %s in linear time', async (_, content, reason) => {
    const { problems } = await read(content);
    expect(problems[0]).toContain(reason);
  });

  it('does not leak the values of a Secret', async () => {
    const { problems } = await read('{"apiVersion":"v1","kind":"Secret","data":{"password":hunter2}}');
    expect(problems[0]).toContain('invalid JSON: expected a value, found "h"');
    expect(problems[0]).not.toContain('hunter');
  });
});
