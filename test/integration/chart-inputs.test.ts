import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { HelmSource } from '../../src/adapters/renderers/helm/fetch-chart.ts';
import { openSources } from '../../src/adapters/renderers/index.ts';
import { IDENTITIES, sopsFile } from '../../src/adapters/renderers/sops/sops.fixture.ts';
import { parseManifests } from '../../src/apps/parse-manifests.ts';
import { loadYamlParser } from '../../src/manifests/index.ts';
import type { RenderRequest } from '../../src/ports/renderer.ts';
import { skipReason, toolPath } from '../../src/sandbox/kubectl.fixture.ts';
import { at } from '../../src/testing/contracts/cluster/harness.ts';
import { FakeClock } from '../../src/testing/fake-clock.ts';
import { tarGzip } from '../../src/testing/tar-archive.ts';
import { below, chartYaml, type Files, startChartSources } from './chart-sources.ts';

const programs = { helm: toolPath('helm') ?? '', kubectl: toolPath('kubectl') ?? '' };
const isSkipped = programs.helm === '' || programs.kubectl === '';
if (isSkipped) console.log(`value files, dependencies and post-rendering: skipped, ${skipReason('helm')}`);

const folder = mkdtempSync(join(tmpdir(), 'convoy-chart-inputs-'));
const { signal } = new AbortController();
const servers = await startChartSources();
const { git, repository, registry } = servers;
const { fetcher, renderer, close } = await openSources({
  folder,
  clock: new FakeClock(),
  parseManifests,
  parseYaml: await loadYamlParser(),
  searchPath: process.env['PATH'] ?? '',
  programs,
  maxBytes: 4 << 20,
});
afterAll(async () => {
  await close();
  await servers.close();
  rmSync(folder, { recursive: true, force: true });
});

const configMap = (metadata: string, data = '{}') =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: ${metadata}\ndata: ${data}\n`;
const TEMPLATE = {
  'templates/a.yaml': configMap('{name: {{ .Chart.Name }}-{{ .Chart.Version }} }', '{{ toJson .Values }}'),
};
const LOGIN = { username: 'bob', password: 'hunter2' };
for (const version of ['1.0.0', '1.1.0', '2.0.0']) servers.publish('db', version, { ...TEMPLATE, 'ha.yaml': 'a: ha' });

let count = 0;
/** Commits a new chart named app. */
function app(files: Files, dependencies: readonly object[] = []): HelmSource {
  count += 1;
  git.commitFiles(
    below(`charts/${count}`, { 'Chart.yaml': chartYaml('app', '1.0.0', dependencies), ...TEMPLATE, ...files }),
  );
  return { chart: String(count), repo: { git: { url: git.url, path: 'charts' } } };
}

async function fetchAll(helm: HelmSource, between: () => unknown = () => undefined) {
  const chart = await fetcher.fetch({ kind: 'helm', helm, namespace: 'a' }, LOGIN, signal);
  between();
  const dependencies = (helm.dependencyRepos ?? []).map(({ url }) => ({ url, credentials: LOGIN }));
  const credentials = { chart: LOGIN, values: {}, dependencies };
  return { artifact: chart, ...(await fetcher.fetchChartInputs({ helm, namespace: 'a', chart, credentials }, signal)) };
}

async function render(helm: HelmSource, more: Partial<Extract<RenderRequest, { kind: 'chart' }>> = {}) {
  const settings = { releaseName: 'web', namespace: 'a', kubeVersion: '', apiVersions: [], upgrade: false };
  const request = { ...settings, values: {}, secretValues: false, ...(await fetchAll(helm)), ...more };
  return (await renderer.render({ kind: 'chart', ...request }, signal)).map(({ object }) => object);
}

const names = async (...args: Parameters<typeof render>) =>
  (await render(...args)).map((object) => at(object, 'metadata', 'name')).sort();

describe.skipIf(isSkipped)('value files', () => {
  git.commitFiles({
    'charts/beside.yaml': 'b: beside\nc: beside',
    'envs/prod.yaml': 'c: prod\nd: prod',
    'envs/empty.yaml': '',
  });
  const chart = app({
    'values.yaml': 'a: default\ngone: default',
    'own.yaml': 'a: own\nb: own\ngone: null',
    'bad.yaml': 'a: 1\nb: [hunter2',
    'large.yaml': '#'.repeat(100_000),
    'secrets.yaml': sopsFile('values.yaml'),
  });
  const packaged = { chart: 'db', repo: { url: repository.url } };

  it('override the defaults in order, and are overridden by values', async () => {
    const valueFiles = ['own.yaml', '../beside.yaml', '/envs/prod.yaml', '/envs/empty.yaml', '/no/such.yaml'];
    const [object] = await render({ ...chart, valueFiles, ignoreMissingValueFiles: true }, { values: { d: 'inline' } });
    expect(object?.['data']).toEqual({ a: 'own', b: 'beside', c: 'prod', d: 'inline' });
  });

  it('of a packaged chart come from the package and from valuesRepo', async () => {
    const helm = {
      ...packaged,
      valueFiles: ['ha.yaml', '$values/prod.yaml'],
      valuesRepo: { url: git.url, path: 'envs' },
    };
    expect(await render(helm)).toMatchObject([{ data: { a: 'ha', c: 'prod' } }]);
  });

  it("come from the chart's commit although the branch has moved", async () => {
    git.commitFiles({ 'moving.yaml': 'a: old' });
    const move = () => git.commitFiles({ 'moving.yaml': 'a: new' });
    expect(await fetchAll({ ...chart, valueFiles: ['/moving.yaml'] }, move)).toMatchObject({
      valueFiles: [{ text: 'a: old' }],
    });
  });

  it.each([
    ['none.yaml', 'valueFiles[0]: there is no file none.yaml at '],
    ['templates', 'there is no file templates'],
    ['/etc/passwd', 'there is no file /etc/passwd'],
    ['../../../x', 'points outside the source'],
    ['/../x', 'points outside the source'],
    ['$values/a.yaml', 'set spec.source.helm.valuesRepo'],
    ['https://example.com/a.yaml', 'is a URL, which is not fetched'],
    ['bad.yaml', /^bad.yaml: line \d: the values are not a valid YAML map; fix the file$/],
    ['secrets.yaml', 'secrets.yaml is encrypted with SOPS, but the Release has no keys'],
  ])('report %s', async (file, message) => {
    await expect(render({ ...chart, valueFiles: [file] })).rejects.toThrow(message);
  });

  it.each(['../x', '/etc/passwd', '$values/../x'])('of a packaged chart cannot reach %s', async (file) => {
    const helm = { ...packaged, valueFiles: [file], valuesRepo: { url: git.url }, ignoreMissingValueFiles: true };
    await expect(fetchAll(helm)).rejects.toThrow('points outside the source');
  });

  it('are limited in size', async () => {
    await expect(fetchAll({ ...chart, valueFiles: Array(32).fill('large.yaml') })).rejects.toThrow('exceed 2 MiB');
  });

  it("include a chart's own encrypted values.yaml, and leave no plaintext on disk", async () => {
    const helm = app({ 'values.yaml': sopsFile('values.yaml') });
    await expect(render(helm)).rejects.toThrow('values.yaml is encrypted with SOPS');
    expect(await render(helm, { identities: IDENTITIES })).toMatchObject([{ data: { auth: { password: 'hunter2' } } }]);
    expect(readdirSync(join(folder, 'scratch'))).toEqual([]);
  });
});

describe.skipIf(isSkipped)('dependencies', () => {
  const db = { name: 'db', version: '1.x.x', repository: repository.url };
  const listing = (...dependencies: object[]) => JSON.stringify({ dependencies });
  const locked = { ...db, version: '1.0.0' };
  const lock = { 'Chart.lock': listing(locked) };
  const vendored = { 'Chart.yaml': chartYaml('db', '1.5.0'), ...TEMPLATE };
  const legacy = {
    'Chart.yaml': 'apiVersion: v1\nname: app\nversion: 1.0.0',
    'requirements.yaml': listing(db),
    'requirements.lock': listing(locked),
  };

  it.each<[string, Files, object[], string[]]>([
    ['the locked version', lock, [db], ['db-1.0.0']],
    ['the newest in the range without a lock', {}, [db], ['db-1.1.0']],
    ["the lock's URL for a named repository", lock, [{ ...db, repository: '@stable' }], ['db-1.0.0']],
    ['requirements.lock', legacy, [], ['db-1.0.0']],
    [
      'aliases',
      {},
      [
        { ...db, alias: 'x' },
        { ...db, alias: 'y' },
        { ...db, alias: 'z', version: '^2' },
      ],
      ['x-1.1.0', 'y-1.1.0', 'z-2.0.0'],
    ],
    ['a vendored directory', below('charts/other', vendored), [db], ['db-1.5.0']],
    ['a vendored package', { 'charts/db-1.5.0.tgz': tarGzip(below('db', vendored)) }, [db], ['db-1.5.0']],
  ])('use %s', async (_what, files, dependencies, expected) => {
    expect(await names(app(files, dependencies))).toEqual(['app-1.0.0', ...expected]);
  });

  it('in the same repository have their own dependencies', async () => {
    git.commitFiles(below('shared', { 'Chart.yaml': chartYaml('shared', '0.1.0', [db]), ...lock, ...TEMPLATE }));
    const helm = app({}, [{ name: 'shared', version: '0.1.0', repository: 'file://../../shared' }]);
    expect(await names(helm)).toEqual(['app-1.0.0', 'db-1.0.0', 'shared-0.1.0']);
  });

  it.each<[string, Files, object[]]>([
    ['Chart.lock is out of date for db ^2; run `helm dependency update`', lock, [{ ...db, version: '^2' }]],
    ['Chart.lock is out of date for db 1.x.x', lock, [{ ...db, repository: 'https://example.com' }]],
    ['Chart.lock: line ', { 'Chart.lock': 'dependencies: [' }, [db]],
    [
      'dependency db: chart db has no version in the range ^3; the newest is 2.0.0; fix it in Chart.yaml',
      {},
      [{ ...db, version: '^3' }],
    ],
    ['dependency db: its repository ', {}, [{ ...db, repository: 's3://bucket' }]],
    ['file:///etc points outside the repository', {}, [{ ...db, repository: 'file:///etc' }]],
    ['file://../../.. points outside the repository', {}, [{ ...db, repository: 'file://../../..' }]],
    ['depends on itself', {}, [{ ...db, repository: 'file://.' }]],
    ['more than 64 dependencies', {}, Array(65).fill(db)],
  ])('report: %s', async (message, files, dependencies) => {
    await expect(fetchAll(app(files, dependencies))).rejects.toThrow(message);
  });

  it('are limited in their combined size', async () => {
    for (const name of ['a', 'b']) servers.publish(name, '1.0.0', { zeros: Buffer.alloc(3 << 20) });
    const helm = app(
      {},
      ['a', 'b'].map((name) => ({ ...db, name })),
    );
    await expect(fetchAll(helm)).rejects.toThrow('dependency b: the dependencies exceed');
  });

  it('are inspected like the chart', async () => {
    servers.publish('schema', '1.0.0', { 'values.schema.json': '{"$ref": "file:///etc/passwd"}' });
    await expect(render(app({}, [{ ...db, name: 'schema' }]))).rejects.toThrow('refers to another schema');
  });

  it('get only the credentials that are listed for their repository', async () => {
    const helm = app({}, [{ ...db, repository: `${registry.url}/charts` }]);
    const listed = (path: string) => ({
      ...helm,
      dependencyRepos: [{ url: registry.url + path, secretRef: { name: 'a' } }],
    });
    expect(await names(listed('/charts/'))).toContain('db-1.1.0');
    await expect(fetchAll(listed('/chart'))).rejects.toThrow(/denied access.*dependencyRepos/);
  });
});

describe.skipIf(isSkipped)('the output of a chart', () => {
  it('is post-rendered with its unnamed hooks, identical copies and unusual strings', async () => {
    const hook = configMap('{generateName: hook-, annotations: {helm.sh/hook: pre-install}}');
    const copy = configMap('{name: copy, annotations: null}', '{a: "on", b: "010", c: "x\\u2028 y"}');
    const patches = [{ target: { annotationSelector: 'helm.sh/hook' }, patch: '- {op: add, path: /data/a, value: b}' }];
    const helm = app({ 'templates/a.yaml': [copy, copy, hook].join('---\n') });
    const objects = await render(helm, { kustomize: { patches, nameSuffix: '-x' } });
    expect(objects.map(({ metadata, data }) => [metadata, data])).toEqual([
      [{ name: 'copy-x' }, { a: 'on', b: '010', c: 'x\u2028 y' }],
      [{ generateName: 'hook-', annotations: { 'helm.sh/hook': 'pre-install' } }, { a: 'b' }],
    ]);
  });

  it('leaves out crds/ on request', async () => {
    const helm = app({ 'crds/a.yaml': configMap('{name: crd}') });
    expect(await names(helm)).toContain('crd');
    expect(await names(helm, { skipCrds: true })).toEqual(['app-1.0.0']);
  });
});
