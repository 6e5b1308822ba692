import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import { parseManifests } from '../../../apps/parse-manifests.ts';
import type { JsonMap } from '../../../core/object/fields.ts';
import type { RenderRequest } from '../../../ports/renderer.ts';
import type { RunProgram } from '../../../ports/source-tools.ts';
import { skipReason, toolPath } from '../../../sandbox/kubectl.fixture.ts';
import { TAR_END, tarEntry, tarGzip } from '../../../testing/tar-archive.ts';
import { unpack } from '../archives/unpack.ts';
import { unpackingInto } from '../artifact-cache/folder-writer.ts';
import { scratchIn } from '../artifact-cache/scratch.ts';
import { runProgram } from '../programs/run-program.ts';
import { ChartRenderer } from './render-chart.ts';
import { splitOutput } from './split-output.ts';

const helm = toolPath('helm');
if (helm === undefined) console.log(`rendering of charts: skipped, ${skipReason('helm')}`);

const base = mkdtempSync(join(tmpdir(), 'convoy-helm-'));
afterAll(() => rmSync(base, { recursive: true, force: true }));
const { signal } = new AbortController();

let count = 0;
function chartOf(files: Record<string, string | Buffer>): string {
  count += 1;
  const folder = join(base, `chart-${count}`);
  const all = { 'Chart.yaml': 'apiVersion: v2\nname: shop\nversion: 1.0.0\n', 'values.yaml': 'tag: one\n', ...files };
  for (const [path, text] of Object.entries(all)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

const calls: { args: readonly string[]; mode: number }[] = [];
const scratch = join(base, 'scratch');
function rendererOf(program = helm ?? 'helm', maxBytes = 1e6): ChartRenderer {
  const run: RunProgram = (name, args, call) => {
    calls.push({ args, mode: statSync(join(call.cwd, 'values.json')).mode & 0o777 });
    return runProgram(name, args, call);
  };
  return new ChartRenderer({
    run,
    program,
    searchPath: process.env['PATH'] ?? '',
    scratch: scratchIn(scratch),
    parseManifests,
    decrypt: async () => undefined,
    unpackInto: unpackingInto(unpack),
    maxBytes,
  });
}

type ChartRequest = Extract<RenderRequest, { kind: 'chart' }>;
function render(files: Record<string, string | Buffer>, more: Partial<ChartRequest> = {}, renderer = rendererOf()) {
  const folder = chartOf(files);
  const artifact = { digest: 'd', revision: '1.0.0', root: folder, path: folder, release: () => undefined };
  const request: ChartRequest = {
    kind: 'chart',
    artifact,
    releaseName: 'web',
    namespace: 'prod',
    values: {},
    secretValues: false,
    kubeVersion: 'v1.36.3',
    apiVersions: ['v1', 'example.com/v1/Widget'],
    upgrade: false,
    ...more,
  };
  return renderer.render(request, signal);
}
const config = (data: string) => `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: c}\ndata:\n  x: ${data}\n`;
const dataOf = async (data: string, more: Partial<ChartRequest> = {}) => {
  const [first] = await render({ 'templates/c.yaml': config(data) }, more);
  return (first?.object['data'] as JsonMap | undefined)?.['x'];
};

describe.skipIf(helm === undefined)('a chart', () => {
  it.each<[string, string, Partial<ChartRequest>]>([
    ['{{ .Release.Name }}/{{ .Release.Namespace }}', 'web/prod', {}],
    ['{{ .Values.tag }}', 'one', {}],
    ['{{ .Values.tag }}', 'two', { values: { tag: 'two' } }],
    ['{{ .Release.IsUpgrade }}-{{ .Release.IsInstall }}', 'true-false', { upgrade: true }],
    ['{{ .Release.IsUpgrade }}-{{ .Release.IsInstall }}', 'false-true', {}],
    ['{{ .Capabilities.KubeVersion.Version }}', 'v1.36.3', {}],
    ['h-{{ .Capabilities.APIVersions.Has "example.com/v1/Widget" }}', 'h-true', {}],
    ['h-{{ .Capabilities.APIVersions.Has "example.com/v1/Other" }}', 'h-false', {}],
    ['n-{{ lookup "v1" "Secret" "prod" "x" | len }}', 'n-0', {}],
    ['n-{{ getHostByName "localhost" }}', 'n-', {}],
    ['e-{{ .Values.big }}', 'e-12', { values: { big: 12n } }],
  ])('renders %s as %s', async (template, seen, more) => {
    expect(await dataOf(template, more)).toBe(seen);
  });

  const secrets = { 'prod/db': { data: { key: 'old', next: 'db' } }, 'prod/none': {} };

  it.each([
    ['{{ (lookup "v1" "Secret" .Release.Namespace "db").data.key }}', 'old'],
    ['{{ with $s := lookup "v1" "Secret" "prod" (print "d" "b" | trim) -}} {{ $s.data.key }}{{ end }}', 'old'],
    ['{{"db"|lookup "v1" "Secret" "prod"|dig "data" "key" ")}}"}}', 'old'],
    ['{{ (lookup "v1" "Secret" "prod"\n(lookup "v1" "Secret" "prod" "db").data.next).data.key }}', 'old'],
    ['n{{ lookup "v1" "Secret" "prod" "none" | len }}{{ lookup "v1" "Pod" "prod" "db" | len }}', 'n00'],
    ['lookup {{/* it\'s a lookup */}}{{ $lookup := "lookup" }}{{ $lookup }}{{ .Values.lookup }}', 'lookup lookup'],
  ])('answers the lookups in %s', async (template, seen) => {
    expect(await dataOf(template, { secrets })).toBe(seen);
  });

  it('requests a Secret that a packaged subchart with many templates looks up', async () => {
    const subchart = tarGzip({
      ...Object.fromEntries(Array.from({ length: 600 }, (_, index) => [`db/templates/${index}.yaml`, ''])),
      'db/Chart.yaml': 'apiVersion: v2\nname: db\nversion: 1.0.0\n',
      'db/templates/a.yaml': '{{ lookup "v1" "Secret" "prod" "other" }}',
    });
    await expect(render({ 'charts/db.tgz': subchart }, { secrets })).rejects.toMatchObject({ key: 'prod/other' });
  });

  it('returns CRDs, objects and hooks with their templates, and skips tests', async () => {
    const hook = (kind: string) =>
      `apiVersion: v1\nkind: Pod\nmetadata: {name: ${kind}, annotations: {helm.sh/hook: ${kind}}}\n`;
    const objects = await render({
      'crds/crd.yaml':
        'apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {name: a}\n---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: b}\n',
      'templates/all.yaml': `${config('one')}---\n# nothing\n---\n${hook('pre-install')}---\n${hook('test')}---\n${config('"---"')}`,
      'templates/empty.yaml': '{{ if false }}x: 1{{ end }}',
      'templates/list.yaml':
        'apiVersion: v1\nkind: List\nitems:\n- {apiVersion: v1, kind: A, metadata: {name: a}}\n- {apiVersion: v1, kind: B, metadata: {name: b}}\n',
    });
    expect(
      objects.map(({ object: { kind }, source, document, line }) => `${kind} ${source} ${document}:${line}`),
    ).toEqual([
      'CustomResourceDefinition shop/crds/crd.yaml 1:0',
      'ConfigMap shop/crds/crd.yaml 2:0',
      'ConfigMap shop/templates/all.yaml 1:0',
      'ConfigMap shop/templates/all.yaml 2:0',
      'A shop/templates/list.yaml 1:0',
      'B shop/templates/list.yaml 1:0',
      'Pod shop/templates/all.yaml 3:0',
    ]);
  });

  it('gets its values in a private file that is removed afterwards', async () => {
    calls.length = 0;
    await render({ 'templates/c.yaml': config('one') }, { values: { password: 'hunter2' } });
    expect(calls[0]?.mode).toBe(0o600);
    expect(JSON.stringify(calls)).not.toContain('hunter2');
    expect(readdirSync(scratch)).toEqual([]);
  });

  it.each<[string, Record<string, string>, string]>([
    [
      'a missing value',
      { 'templates/b.yaml': 'x: {{ .Values.a.b }}' },
      'helm: shop/templates/b.yaml:1:13 executing "shop/templates/b.yaml" at <.Values.a.b>: nil pointer evaluating interface {}.b',
    ],
    [
      'an invalid template',
      { 'templates/b.yaml': '\n{{ if }}' },
      'helm: parse error at (shop/templates/b.yaml:2): missing value for if',
    ],
    [
      'invalid YAML',
      { 'templates/b.yaml': 'x: [' },
      'helm: YAML parse error on shop/templates/b.yaml: error converting YAML to JSON: yaml: line 1',
    ],
    [
      'a call to fail',
      { 'templates/b.yaml': '{{ fail "name is needed" }}' },
      'helm: execution error at (shop/templates/b.yaml:1:3): name is needed',
    ],
    [
      'a missing dependency',
      {
        'Chart.yaml':
          'apiVersion: v2\nname: shop\nversion: 1.0.0\ndependencies:\n- {name: db, version: 1.0.0, repository: "https://charts.example.test"}\n',
      },
      'the chart needs db, which is missing from charts/; run `helm dependency build`',
    ],
    [
      'a cluster that is too old',
      { 'Chart.yaml': 'apiVersion: v2\nname: shop\nversion: 1.0.0\nkubeVersion: ">=1.99"\n' },
      'helm: chart requires kubeVersion: >=1.99 which is incompatible with Kubernetes v1.36.3',
    ],
    [
      'a library',
      { 'Chart.yaml': 'apiVersion: v2\nname: shop\nversion: 1.0.0\ntype: library\n' },
      'helm: library charts are not installable',
    ],
    [
      'an external schema',
      { 'values.schema.json': '{"properties": {"a": {"\\u0024ref": "file:///etc/passwd"}}}' },
      'values.schema.json of the chart refers to another schema (file:///etc/passwd), which is not fetched',
    ],
    [
      'an external schema in a dependency',
      {
        'charts/db/Chart.yaml': 'apiVersion: v2\nname: db\nversion: 1.0.0\n',
        'charts/db/values.schema.json': '{"allOf": [{"$ref": "https://x.test/a.json"}]}',
      },
      'refers to another schema (https://x.test/a.json)',
    ],
    [
      'no kind',
      { 'templates/b.yaml': 'apiVersion: v1\nmetadata: {name: a}\n' },
      'shop/templates/b.yaml as rendered: document 1, line 2: object has no kind',
    ],
  ])('fails with a one-line error for %s', async (_what, files, message) => {
    await expect(render(files)).rejects.toMatchObject({
      name: 'SourceError',
      retry: 'terminal',
      message: expect.stringContaining(message),
    });
    await expect(render(files)).rejects.toThrow(/^[^\n]*$/);
  });

  it('does not quote secrets when it fails', async () => {
    const schema = '{"properties": {"db": {"properties": {"password": {"type": "string", "pattern": "^x"}}}}}';
    const failing = [
      () => render({ 'values.schema.json': schema }, { values: { db: { password: 'hunter2' } } }),
      () => render({ 'templates/b.yaml': '{{ fail .Values.token }}' }, { values: { token: 'hunter2' } }),
    ];
    for (const one of failing) {
      const error = await one().catch((reason: unknown) => reason);
      expect(String(error)).toMatch(/helm: .*\*\*\*/);
      expect(String(error)).not.toContain('hunter2');
    }
  });

  it('has no network access', async () => {
    const schema = '{"$schema": "https://json-schema.org/draft-of-tomorrow"}';
    await expect(render({ 'values.schema.json': schema })).rejects.toThrow(/127\.0\.0\.1:9/);
  });

  it('is stopped if it renders too much or too long', async () => {
    const large = { 'templates/b.yaml': config('{{ repeat 100000 "x" }}') };
    await expect(render(large, {}, rendererOf(helm, 50_000))).rejects.toThrow('renders to more than the 50000 bytes');
    const stop = new AbortController();
    const reason = new Error('too late');
    const run: RunProgram = (...args) => {
      const running = runProgram(...args);
      stop.abort(reason);
      return running;
    };
    const renderer = new ChartRenderer({
      run,
      program: helm ?? '',
      searchPath: '',
      scratch: scratchIn(scratch),
      parseManifests,
      decrypt: async () => undefined,
      unpackInto: unpackingInto(unpack),
      maxBytes: 1e6,
    });
    const folder = chartOf({ 'templates/b.yaml': '{{ range untilStep 1 1000000000 1 }}x{{ end }}' });
    const artifact = { digest: 'd', revision: '1', root: folder, path: folder, release: () => undefined };
    const request = {
      kind: 'chart',
      artifact,
      releaseName: 'a',
      namespace: 'a',
      values: {},
      secretValues: false,
      kubeVersion: '',
      apiVersions: [],
      upgrade: false,
    } as const;
    await expect(renderer.render(request, stop.signal)).rejects.toBe(reason);
  });
});

describe('a values schema', () => {
  const chart = 'apiVersion: v2\nname: db\nversion: 1.0.0\n';
  const foreign = '{"items": [{"$schema": "http://127.0.0.1:1/x"}]}';
  const packed = (name: string, files: Record<string, string | Buffer>) =>
    tarGzip(Object.fromEntries(Object.entries(files).map(([path, text]) => [`${name}/${path}`, text])));

  it.each<[string, Record<string, string | Buffer>, string]>([
    ['after a byte-order mark', { 'values.schema.json': `\uFEFF{"$ref": "file:///etc/passwd"}` }, 'file:///etc/passwd'],
    ['by its dialect', { 'values.schema.json': foreign }, 'http://127.0.0.1:1/x'],
    [
      'by a dynamic reference',
      { 'values.schema.json': '{"not": {"$dynamicRef": "http://[::1]/x"}}' },
      'http://[::1]/x',
    ],
    ['by a recursive reference', { 'values.schema.json': '{"not": {"$recursiveRef": "other.json"}}' }, 'other.json'],
    [
      'in a packed subchart',
      { 'charts/db-1.0.0.tgz': packed('db', { 'Chart.yaml': chart, './values.schema.json': foreign }) },
      'values.schema.json of the subchart db-1.0.0 refers to another schema (http://127.0.0.1:1/x)',
    ],
    [
      'in a packed subchart of a packed subchart',
      {
        'charts/db.tgz': packed('db', {
          'Chart.yaml': chart,
          'charts/inner/charts/c.tgz': packed('.', { 'Chart.yaml': chart, 'values.schema.json': foreign }),
        }),
      },
      'values.schema.json of the subchart c refers',
    ],
    [
      'followed by trailing data',
      { 'values.schema.json': '{} {"$ref": "file:///x"}' },
      'values.schema.json of the chart is not valid JSON',
    ],
  ])('must not have an external reference %s', async (_what, files, message) => {
    await expect(render(files, {}, rendererOf('no-helm-here'))).rejects.toMatchObject({
      retry: 'terminal',
      message: expect.stringContaining(message),
    });
  });

  it('can use a standard dialect and internal references', async () => {
    const schema = '{"$schema": "http://json-schema.org/schema#", "$id": "https://x.test/a", "$ref": "#/$defs/a"}';
    await expect(render({ 'values.schema.json': schema }, {}, rendererOf('no-helm-here'))).rejects.toThrow(
      'helm was not found',
    );
  });
});

describe.skipIf(helm === undefined)('packaged subcharts', () => {
  const chart = (name: string, more = '') => `apiVersion: v2\nname: ${name}\nversion: 1.0.0\n${more}`;
  const named = (name: string) => `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: "${name}"}\n`;
  const names = async (files: Record<string, string | Buffer>, more: Partial<ChartRequest> = {}) =>
    (await render(files, more))
      .map(({ object, source }) => `${(object['metadata'] as JsonMap)['name']} ${source}`)
      .sort();
  /** A record of a PAX header: its length, key and value. */
  const record = (key: string, value: string) => {
    const rest = ` ${key}=${value}\n`;
    const length = rest.length + String(rest.length + 2).length;
    return `${length}${rest}`;
  };

  it.each<[string, (schema: string) => Buffer[]]>([
    [
      "by a name that only Go's tar reader uses",
      (schema) => {
        const map = `1\n0\n${schema.length}\n`.padEnd(512, '\0');
        const pax = [
          record('GNU.sparse.major', '1'),
          record('GNU.sparse.minor', '0'),
          record('GNU.sparse.name', 'db/values.schema.json'),
          record('GNU.sparse.realsize', String(schema.length)),
        ];
        return [
          tarEntry({ path: 'db/Chart.yaml', type: 'File' }, chart('db')),
          tarEntry({ path: 'db/PaxHeader', type: 'ExtendedHeader' }, pax.join('')),
          tarEntry({ path: 'db/README', type: 'File' }, map + schema),
        ];
      },
    ],
    [
      'by a global size header',
      (schema) => [
        tarEntry({ path: 'g', type: 'GlobalExtendedHeader' }, record('size', '1024')),
        tarEntry({ path: 'db/Chart.yaml', type: 'File' }, chart('db').padEnd(1024, '\n')),
        tarEntry({ path: 'db/README', type: 'File' }),
        tarEntry({ path: 'db/values.schema.json', type: 'File' }, schema),
        tarEntry({ path: 'db/values.yaml', type: 'File' }, '#'.padEnd(1024, '\n')),
      ],
    ],
  ])('cannot smuggle in a schema hidden %s', async (_how, entriesOf) => {
    const requested: string[] = [];
    const server = createServer((request, response) => {
      requested.push(request.url ?? '');
      response.end('{}');
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const address = server.address();
    const schema = `{"$ref": "http://127.0.0.1:${typeof address === 'object' ? address?.port : ''}/x"}`;
    const archive = gzipSync(Buffer.concat([...entriesOf(schema), TAR_END]));
    await render({ 'charts/db.tgz': archive, 'templates/a.yaml': named('a') }).catch(() => undefined);
    server.close();
    expect(requested).toEqual([]);
  });

  it('render like directories, including alias and condition', async () => {
    const dependencies = [
      'dependencies:',
      '- {name: db, version: 1.0.0, alias: main, repository: "https://charts.example.test"}',
      '- {name: db, version: 1.0.0, alias: spare, condition: spare.enabled, repository: "https://charts.example.test"}',
      '- {name: cache, version: 1.0.0, condition: cache.enabled, repository: "https://charts.example.test"}',
    ];
    const inner = tarGzip({ 'inner/Chart.yaml': chart('inner'), 'inner/templates/i.yaml': named('inner') });
    const files = {
      'Chart.yaml': chart('shop', `${dependencies.join('\n')}\n`),
      'Chart.lock': 'dependencies: []\ndigest: sha256:0\ngenerated: "2026-01-01T00:00:00Z"\n',
      'templates/a.yaml': named('a'),
      'charts/db-1.0.0.tgz': tarGzip({
        'any/Chart.yaml': chart('db'),
        'any/values.yaml': 'size: small\n',
        'any/templates/d.yaml': named('{{ .Chart.Name }}-{{ .Values.size }}'),
        'any/charts/inner.tgz': inner,
      }),
      'charts/cache/Chart.yaml': chart('cache'),
      'charts/cache/templates/c.yaml': named('cache'),
      'charts/cache/charts/inner-1.0.0.tgz': inner,
      'charts/._db-1.0.0.tgz': 'what macOS leaves behind',
    };
    const values = { main: { size: 'large' }, spare: { enabled: false } };
    expect(await names(files, { values })).toEqual([
      'a shop/templates/a.yaml',
      'cache shop/charts/cache/templates/c.yaml',
      'inner shop/charts/cache/charts/inner/templates/i.yaml',
      'inner shop/charts/main/charts/inner/templates/i.yaml',
      'main-large shop/charts/main/templates/d.yaml',
    ]);
  });

  it('have a combined size limit', async () => {
    const large = tarGzip({ 'db/Chart.yaml': chart('db'), 'db/x': Buffer.alloc(60 << 20) });
    await expect(render({ 'charts/a.tgz': large, 'charts/b.tgz': large })).rejects.toMatchObject({
      retry: 'terminal',
      message: expect.stringMatching(/more than the .* that are allowed/),
    });
  });

  it('need a Chart.yaml', async () => {
    await expect(render({ 'charts/db.tgz': tarGzip({ 'db/x': '' }) })).rejects.toThrow(
      'the subchart db.tgz is not a chart: it has no Chart.yaml',
    );
  });

  it('cannot contain the parent chart', async () => {
    const folder = chartOf({ 'charts/db/Chart.yaml': chart('db') });
    symlinkSync('..', join(folder, 'charts', 'again'));
    const artifact = { digest: 'd', revision: '1.0.0', root: folder, path: folder, release: () => undefined };
    await expect(render({}, { artifact })).rejects.toThrow('the chart is a subchart of itself; remove the link');
  });
});

describe.skipIf(helm === undefined)('a chart with values from Secrets', () => {
  const values = { database: { dsn: 'Hunter2: [x' } };
  const hint = 'run `helm template` for details, which are hidden because some values come from a Secret';

  it.each<[string, Record<string, string | Buffer>, string]>([
    ...['.Values.database.dsn', '.Values.database.dsn | b64enc', '.Values.database.dsn | upper | quote'].map(
      (value): [string, Record<string, string>, string] => [
        value,
        { 'templates/b.yaml': `a: 1\n{{ fail (${value}) }}` },
        'templates/b.yaml:2 cannot be rendered',
      ],
    ),
    [
      'a value that looks like a template location',
      { 'templates/b.yaml': '{{ fail (printf "\\nError: templates/%s:1" .Values.database.dsn) }}' },
      'templates/b.yaml:1 cannot be rendered',
    ],
    [
      'an error so long that its start is truncated',
      { 'templates/b.yaml': '{{ fail (printf "%s templates/%s:1" (repeat 70000 "x") .Values.database.dsn) }}' },
      'the chart cannot be rendered',
    ],
    ['broken YAML', { 'templates/b.yaml': 'a: {{ .Values.database.dsn }}' }, 'templates/b.yaml cannot be rendered'],
    [
      'an object without apiVersion',
      { 'templates/b.yaml': 'kind: {{ .Values.database.dsn | quote }}\nmetadata: {name: a}' },
      'templates/b.yaml:2 cannot be rendered',
    ],
    [
      'its schema',
      { 'values.schema.json': '{"properties": {"database": {"properties": {"dsn": {"pattern": "^x"}}}}}' },
      'the values do not match values.schema.json of the chart',
    ],
    [
      'a packed subchart',
      {
        'charts/db.tgz': tarGzip({
          'db/Chart.yaml': 'apiVersion: v2\nname: db\nversion: 1.0.0\n',
          'db/templates/c.yaml': '{{ fail .Values.global.dsn }}',
        }),
      },
      'templates/c.yaml:1 cannot be rendered',
    ],
  ])('reports only the template and line of a failure: %s', async (_what, files, message) => {
    const all = { ...values, global: values.database };
    await expect(render(files, { values: all, secretValues: true })).rejects.toMatchObject({
      retry: 'terminal',
      message: `helm: ${message}; ${hint}`,
    });
  });

  it("reports an object's template only if the chart has it", async () => {
    // Helm splits its output only at line feeds.
    const second = [
      '#',
      '---',
      '# Source: {{ .Values.database.dsn | b64enc }}',
      'apiVersion: v1',
      'kind: B',
      'metadata: {name: b}',
    ].join('\r');
    const files = { 'templates/b.yaml': `${config('one')}${second}` };
    const objects = await render(files, { values, secretValues: true });
    expect(objects.map((one) => one.source).sort()).toEqual(['templates/b.yaml', 'the chart']);
  });
});

describe('a chart without helm', () => {
  it('fails with installation instructions', async () => {
    await expect(render({}, {}, rendererOf('no-helm-here'))).rejects.toMatchObject({
      retry: 'retry',
      message:
        'helm was not found (no-helm-here); put Helm 3.14 or newer on the PATH of convoy (https://helm.sh/docs/intro/install)',
    });
  });

  it('needs a map of values', async () => {
    // Parsed YAML can have any type.
    const values = ['a'] as unknown as JsonMap;
    await expect(render({}, { values })).rejects.toThrow('the values of the chart are not a map; use key: value pairs');
  });
});

describe("helm's output", () => {
  it('is split into documents with the template that each comes from', () => {
    const text =
      '---\n# Source: a/crds/x.yaml\n# words\nkind: A\n---\nkind: B\n---\n# Source: a/templates/y.yaml\n\n---\n# Source: a/templates/z.yaml\nkind: C\ntext: |\n  ---\n';
    expect(splitOutput(text)).toEqual([
      { source: 'a/crds/x.yaml', text: '# Source: a/crds/x.yaml\n# words\nkind: A\n' },
      { source: 'a/crds/x.yaml', text: 'kind: B\n' },
      { source: 'a/templates/z.yaml', text: '# Source: a/templates/z.yaml\nkind: C\ntext: |\n  ---\n' },
    ]);
  });
});
