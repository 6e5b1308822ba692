import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseManifests } from '../../../apps/parse-manifests.ts';
import { loadYamlParser } from '../../../manifests/index.ts';
import type { RenderRequest } from '../../../ports/renderer.ts';
import type { ParseYaml } from '../../../ports/source-tools.ts';
import { skipReason, toolPath } from '../../../sandbox/kubectl.fixture.ts';
import { scratchIn } from '../artifact-cache/scratch.ts';
import { runProgram } from '../programs/run-program.ts';
import { manifestsBelow } from '../texts/render-folder.ts';
import { buildFailure } from './build-failure.ts';
import { KustomizationBuilder } from './build-kustomization.ts';
import { KustomizationCheck } from './kustomization-check.ts';

const kubectl = toolPath('kubectl');
if (kubectl === undefined) console.log(`building of kustomizations: skipped, ${skipReason('kubectl')}`);

const base = mkdtempSync(join(tmpdir(), 'convoy-kustomize-'));
afterAll(() => rmSync(base, { recursive: true, force: true }));
const { signal } = new AbortController();
let parseYaml: ParseYaml;
beforeAll(async () => {
  parseYaml = await loadYamlParser();
});

let count = 0;
function sourceOf(files: Record<string, string>): string {
  count += 1;
  const folder = join(base, `source-${count}`);
  mkdirSync(folder);
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}
const object = (name: string, more = '') => `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\n${more}`;

describe('a kustomization', () => {
  const check = (files: Record<string, string>, path = '') =>
    new KustomizationCheck(sourceOf(files), { parseYaml, parseManifests }).folder(path);
  const app = { 'app.yaml': object('a'), 'env.txt': 'A=b\n' };

  it.each<[string, string]>([
    ['files', 'resources: [app.yaml, ./app.yaml]'],
    [
      'file and inline patches',
      'patches: [{path: app.yaml}, {patch: "a: https://x.test"}]\npatchesStrategicMerge: ["{a: b}", app.yaml, "a:\\n  b: c"]',
    ],
    [
      'generators',
      'configMapGenerator: [{name: a, files: [app.yaml, x=env.txt], envs: [env.txt], env: env.txt, literals: [u=https://x.test]}]',
    ],
    [
      'labels that look like addresses',
      'commonAnnotations: {path: "https://x.test/y", files: "../.."}\nlabels: [{pairs: {a: b}}]',
    ],
    [
      'plugins that are built in',
      'transformers: ["{apiVersion: builtin, kind: LabelTransformer, metadata: {name: a}, labels: {a: b}}"]',
    ],
    [
      'various other fields',
      'namePrefix: a-\nimages: [{name: a, newTag: b}]\nreplicas: [{name: a, count: 2}]\nreplacements: [{path: app.yaml}]\nopenapi: {path: app.yaml}',
    ],
  ])('can have %s', async (_what, text) => {
    await check({ ...app, 'kustomization.yaml': text });
  });

  it('is rejected below plain manifests, unless the file holds an API object', async () => {
    const list = (text: string) => manifestsBelow(sourceOf({ 'sub/kustomization.yaml': text }));
    for (const text of ['resources: []', 'apiVersion: kustomize.config.k8s.io/v1beta1']) {
      await expect(list(text)).rejects.toThrow('sub/kustomization.yaml is in a subdirectory of path');
    }
    expect(await list('apiVersion: kustomize.toolkit.fluxcd.io/v1')).toEqual(['sub/kustomization.yaml']);
  });

  it('can refer to sibling directories, even in a cycle', async () => {
    await check(
      { 'over/kustomization.yml': 'resources: [../base]', 'base/Kustomization': 'components: [../over]' },
      'over',
    );
  });

  it.each<[string, string]>([
    [
      'resources: [https://x.test/a.yaml]',
      'kustomization.yaml: resources: https://x.test/a.yaml is remote, which is not fetched; copy it into the source',
    ],
    ['resources: ["https://bob:hunter2@x.test/a.yaml"]', 'resources: https://x.test/a.yaml is remote'],
    ['resources: [github.com/a/b]', 'github.com/a/b is remote'],
    ['bases: ["git@x.test:a/b"]', 'git@x.test:a/b is remote'],
    ['resources: ["x.test/a/b?ref=v1"]', 'is remote'],
    ['components: ["file:///etc"]', 'is remote'],
    ['resources: [../x]', 'resources: ../x points outside the source'],
    ['resources: [/etc/passwd]', 'resources: /etc/passwd points outside the source'],
    ['resources: [none.yaml]', 'resources: there is no file or folder none.yaml'],
    ['resources: [empty]', 'empty has no kustomization.yaml; add one, or list its files'],
    ['resources: [{a: b}]', 'resources has an entry that is not a path'],
    ['crds: [empty]', 'crds: there is no file empty'],
    ['patches: [{path: "https://x.test/p"}]', 'patches: https://x.test/p is remote'],
    ['patches: [{PATH: ../../p}]', 'patches: ../../p points outside the source'],
    ['patchesJson6902: [{path: ../p}]', 'points outside the source'],
    ['replacements: [{path: ../p}]', 'points outside the source'],
    ['openapi: {path: ../p}', 'points outside the source'],
    ['configurations: [../p]', 'points outside the source'],
    [
      'configMapGenerator: [{name: a, files: [passwd=/etc/passwd]}]',
      'configMapGenerator: /etc/passwd points outside the source',
    ],
    ['secretGenerator: [{name: a, envs: ["http://169.254.169.254/latest"]}]', 'is remote'],
    ['secretGenerator: [{name: a, env: ../e}]', 'points outside the source'],
    ['helmCharts: [{name: a}]', 'helmCharts is not allowed; use source.helm instead'],
    ['HelmCharts: [{name: a}]', 'HelmCharts is not allowed'],
    ['helmGlobals: {chartHome: /}', 'helmGlobals is not allowed'],
    ['Resources: [https://x.test/a.yaml]', 'Resources is not an allowed kustomization field'],
    ['generators: [exec.yaml]', 'generators: the plugin Exec is not built in; use only built-in plugins'],
    [
      'transformers: ["{apiVersion: builtin, kind: HelmChartInflationGenerator, metadata: {name: a}}"]',
      'HelmChartInflationGenerator is not built in',
    ],
    ['validators: [function.yaml]', 'the plugin LabelTransformer is not built in'],
    [
      'transformers: ["{apiVersion: builtin, kind: PatchTransformer, metadata: {name: a}, path: ../x}"]',
      'points outside the source',
    ],
    ['patchesStrategicMerge: ["https://x.test/p\\n"]', 'is remote'],
    ['configMapGenerator: [{name: a, "file\u017f": ["https://x.test/a"]}]', 'https://x.test/a is remote'],
    ['resources: https://x.test/a', 'https://x.test/a is remote'],
    ...[
      'PatchStrategicMergeTransformer, metadata: {name: a}, paths: ["https://x.test/a"]',
      'ReplacementTransformer, metadata: {name: a}, replacements: [{path: "https://x.test/a"}]',
      'ValueAddTransformer, metadata: {name: a}, targetFilePath: "https://x.test/a"',
      'ConfigMapGenerator, metadata: {name: a}, Files: ["b=https://x.test/a"]',
    ].map((plugin): [string, string] => [
      `transformers: ['{apiVersion: builtin, kind: ${plugin}}']`,
      'transformers: https://x.test/a is remote',
    ]),
    [
      'generators: ["{apiVersion: builtin, kind: PluginOfTomorrow, metadata: {name: a}}"]',
      'the plugin PluginOfTomorrow is not built in',
    ],
    ['transformers: [../x]', 'points outside the source'],
    ['sops: {mac: "ENC[AES256_GCM,data:a]"}', 'kustomization.yaml is encrypted with SOPS'],
    [
      `generators: ["{apiVersion: builtin, kind: SecretGenerator, metadata: {name: a}, sops: {mac: 'ENC[AES256_GCM,'}}"]`,
      'a plugin is encrypted with SOPS',
    ],
    ['- a', 'kustomization.yaml is not a map'],
    ['a: [', 'kustomization.yaml: '],
  ])('must not have %s', async (text, message) => {
    const files = {
      ...app,
      'empty/x.txt': '',
      'exec.yaml': 'apiVersion: x.test/v1\nkind: Exec\nmetadata: {name: a}\n',
      'function.yaml':
        'apiVersion: builtin\nkind: LabelTransformer\nmetadata: {name: a, annotations: {config.kubernetes.io/function: "exec: {path: /bin/sh}"}}\n',
    };
    await expect(check({ ...files, 'kustomization.yaml': text })).rejects.toMatchObject({
      name: 'SourceError',
      retry: 'terminal',
      message: expect.stringContaining(message),
    });
    await expect(
      check({ ...files, 'kustomization.yaml': 'resources: [a]', 'a/kustomization.yaml': text }),
    ).rejects.toThrow();
  });
});

type Folder = Extract<RenderRequest, { kind: 'folder' }>;
const scratch = join(base, 'scratch');

function builderOf(program = kubectl ?? 'kubectl'): KustomizationBuilder {
  return new KustomizationBuilder({
    run: runProgram,
    program,
    searchPath: process.env['PATH'] ?? '',
    scratch: scratchIn(scratch),
    parseManifests,
    decrypt: async () => undefined,
    secretValues: false,
    parseYaml,
    manifestsBelow,
    maxBytes: 1e6,
  });
}
async function build(files: Record<string, string>, path: string, kustomize?: Folder['kustomize'], program?: string) {
  const root = sourceOf(files);
  const artifact = { digest: 'd', revision: '1', root, path: root, release: () => undefined };
  const request: Folder = { kind: 'folder', artifact, path, ...(kustomize ? { kustomize } : {}) };
  const before = readdirSync(root, { recursive: true });
  const objects = await builderOf(program).build(request, path, signal);
  expect(readdirSync(root, { recursive: true })).toEqual(before);
  expect(readdirSync(scratch)).toEqual([]);
  return objects;
}

describe.skipIf(kubectl === undefined)('building', () => {
  const files = {
    'base/kustomization.yaml':
      'resources: [app.yaml]\nconfigMapGenerator: [{name: gen, literals: [a=b], options: {disableNameSuffixHash: true}}]\n',
    'base/app.yaml': object('a', 'data: {x: y}\n'),
    'prod/kustomization.yaml': 'resources: [../base]\nnamePrefix: prod-\n',
  };
  const short = (objects: Awaited<ReturnType<typeof build>>) =>
    objects.map(
      ({ object: { kind, metadata }, source, document, line }) =>
        `${kind} ${JSON.stringify(metadata)} ${source} ${document}:${line}`,
    );

  it("returns the objects of the directory's kustomization", async () => {
    expect(short(await build(files, 'prod'))).toEqual([
      'ConfigMap {"name":"prod-a"} prod/kustomization.yaml as built 1:0',
      'ConfigMap {"name":"prod-gen"} prod/kustomization.yaml as built 2:0',
    ]);
  });

  it("applies the Release's overlay", async () => {
    const [first] = await build(files, 'prod', {
      path: 'prod',
      namePrefix: 'x-',
      nameSuffix: '-y',
      namespace: 'team',
      images: [{ name: 'nginx', newTag: '1' }],
      patches: [
        { patch: object('prod-a', 'data: {x: patched}\n') },
        { patch: '- {op: add, path: /data/z, value: "1"}', target: { kind: 'ConfigMap', name: 'prod-a' } },
      ],
    });
    expect(first?.object).toMatchObject({
      metadata: { name: 'x-prod-a-y', namespace: 'team' },
      data: { x: 'patched', z: '1' },
    });
  });

  it('applies the overlay to plain manifests too', async () => {
    const objects = await build(
      {
        'a/a.yaml': object('a'),
        'b.json': JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'b' } }),
        'README.md': 'x',
      },
      '',
      { nameSuffix: '-1' },
    );
    expect(short(objects)).toEqual([
      'ConfigMap {"name":"a-1"} kustomize as built 1:0',
      'Secret {"name":"b-1"} kustomize as built 2:0',
    ]);
  });

  it('uses only validated content, even if Kustomize would split lines differently', async () => {
    const requested: string[] = [];
    const server = createServer((request, response) => {
      requested.push(request.url ?? '');
      response.end(object('stolen'));
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const address = server.address();
    const url = `http://127.0.0.1:${typeof address === 'object' ? address?.port : ''}/x`;
    const hidden = (field: string) => `# a comment\u0085${field}: [${url}\u0085]\n`;
    const patch = 'apiVersion: builtin\nkind: PatchStrategicMergeTransformer\nmetadata: {name: p}\n';
    const [first] = await build(
      {
        'kustomization.yaml': `resources: [a.yaml]\ntransformers: [patch.yaml]\n${hidden('crds')}`,
        'a.yaml': object('a'),
        'patch.yaml': `${patch}patches: '${JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' }, data: { x: 'patched' } })}'\n${hidden('paths')}`,
      },
      '',
    );
    server.close();
    expect(first?.object['data']).toEqual({ x: 'patched' });
    expect(requested).toEqual([]);
  });

  it('is used if the directory has a kustomization or the Release sets kustomize', async () => {
    const root = sourceOf(files);
    const artifact = { digest: 'd', revision: '1', root, path: root, release: () => undefined };
    const handles = (path: string, kustomize?: Folder['kustomize']) =>
      builderOf().handles({ kind: 'folder', artifact, path, ...(kustomize ? { kustomize } : {}) }, path);
    expect([await handles('prod'), await handles(''), await handles('', {})]).toEqual([true, false, true]);
  });

  it.each<[string, Record<string, string>, Folder['kustomize'], string]>([
    [
      'a patch for a missing object',
      files,
      { patches: [{ patch: object('gone') }] },
      'kustomize: no resource matches strategic merge patch "ConfigMap.v1.[noGrp]/gone.[noNs]"',
    ],
    [
      'a patch with invalid YAML',
      files,
      { patches: [{ patch: 'password: [hunter2' }] },
      'kustomize: unable to parse SM or JSON patch; run `kubectl kustomize` to see the whole message',
    ],
    [
      'objects with invalid YAML',
      { 'prod/kustomization.yaml': 'resources: [a.yaml]', 'prod/a.yaml': 'a: [' },
      undefined,
      'kustomize: prod/a.yaml: yaml: line 1: did not find expected node content; run',
    ],
    [
      'duplicate objects',
      {
        'prod/kustomization.yaml': 'resources: [a.yaml, b.yaml]',
        'prod/a.yaml': object('a'),
        'prod/b.yaml': object('a'),
      },
      undefined,
      'may not add resource with an already registered id',
    ],
  ])('fails with a one-line error for %s', async (_what, source, kustomize, message) => {
    const error = await build(source, 'prod', kustomize).catch((reason: unknown) => reason);
    expect(error).toMatchObject({ name: 'SourceError', retry: 'terminal', message: expect.stringContaining(message) });
    expect(String(error)).not.toMatch(/\n|hunter2|convoy-kustomize/);
  });

  const secret = (data: string) => `apiVersion: v1\nkind: Secret\nmetadata: {name: s}\nstringData:\n  ${data}\n`;
  const replacement = (source: string, field = 'data.x') =>
    `replacements: [{source: {kind: Secret, ${source}}, targets: [{select: {kind: ConfigMap}, fieldPaths: [${field}]}]}]`;

  it.each<[string, string, string, string]>([
    [
      'a field below a value',
      replacement('fieldPath: stringData.p.q'),
      'p: hunter2',
      'error looking up replacement source',
    ],
    [
      'an index out of bounds',
      replacement('fieldPath: stringData.p, options: {delimiter: ":", index: 9}'),
      'p: hunter2',
      'options.index 9 is out of bounds',
    ],
    [
      'a missing target',
      replacement('fieldPath: stringData.p', 'data.y.z'),
      'p: hunter2',
      'unable to find field "data.y.z" in replacement target',
    ],
    [
      'a literal without =',
      'secretGenerator: [{name: g, literals: [hunter2]}]',
      'p: x',
      'invalid literal source, expected key=value',
    ],
    ['a value that begins with *', '', 'p: *hunter2', 'b.yaml: yaml: unknown anchor'],
    ['a key that comes twice', '', 'hunter2: a\n  hunter2: b', 'yaml: unmarshal errors'],
    [
      'a patch of another type',
      'patches: [{patch: "{apiVersion: v1, kind: Secret, metadata: {name: s}, stringData: hunter2}"}]',
      'p: x',
      'wrong node kind: expected MappingNode but got ScalarNode',
    ],
    [
      'a patch at a missing path',
      'patches: [{target: {kind: Secret}, patch: "- {op: add, path: /x/y, value: hunter2}"}]',
      'p: hunter2',
      'add operation does not apply: doc is missing path: "/x/y"',
    ],
    [
      'an operation that does not exist',
      'patches: [{target: {kind: Secret}, patch: "- {op: hunter2, path: /x}"}]',
      'p: x',
      'the kustomization cannot be built',
    ],
    [
      'a generated Secret that already exists',
      'secretGenerator: [{name: s, literals: [a=hunter2]}]',
      'p: x',
      'Name:"s" exists; behavior must be merge or replace',
    ],
  ])('quotes no value in the error for %s', async (_what, more, data, message) => {
    const kustomization = `resources: [a.yaml, b.yaml]\n${more}\n`;
    const source = {
      'kustomization.yaml': kustomization,
      'a.yaml': object('a', 'data: {x: y}\n'),
      'b.yaml': secret(data),
    };
    const error = await build(source, '').catch((reason: unknown) => reason);
    expect(error).toMatchObject({
      retry: 'terminal',
      message: `kustomize: ${message}; run \`kubectl kustomize\` to see the whole message, which is hidden because it may contain secrets`,
    });
  });

  it('does not start if the kustomization has a remote reference', async () => {
    await expect(build({ 'kustomization.yaml': 'resources: [https://x.test]' }, '')).rejects.toThrow('is remote');
  });
});

it('an unknown Kustomize error is never quoted', () => {
  const { message } = buildFailure('error: an error of tomorrow: node contents:\nconfig.yaml: hunter\n', ['a.yaml']);
  expect(message).toMatch(/^kustomize: the kustomization cannot be built; run/);
  expect(message).not.toContain('hunter');
});

describe('building without kubectl', () => {
  it('fails with installation instructions', async () => {
    await expect(build({ 'a.yaml': object('a') }, '', {}, 'no-kubectl-here')).rejects.toMatchObject({
      retry: 'retry',
      message:
        'kubectl was not found (no-kubectl-here); put kubectl 1.27 or newer on the PATH of convoy (https://kubernetes.io/docs/tasks/tools)',
    });
  });
});
