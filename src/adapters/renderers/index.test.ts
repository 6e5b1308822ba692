import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseManifests } from '../../apps/parse-manifests.ts';
import { loadYamlParser } from '../../manifests/index.ts';
import type { RemoteSource } from '../../ports/renderer.ts';
import { skipReason, toolPath } from '../../sandbox/kubectl.fixture.ts';
import { FakeClock } from '../../testing/fake-clock.ts';
import { startHttpServer } from '../../testing/http-server/http-server.ts';
import { LAYER, startOciRegistry, type TestRegistry } from '../../testing/oci-registry.ts';
import { tarGzip } from '../../testing/tar-archive.ts';
import { openSources, type Sources, type SourcesOptions } from './index.ts';

const helm = toolPath('helm');
const kubectl = toolPath('kubectl');
if (helm === undefined || kubectl === undefined)
  console.log(`charts and kustomizations from end to end: skipped, ${skipReason('helm')}`);

const base = mkdtempSync(join(tmpdir(), 'convoy-sources-'));
const clock = new FakeClock();
const { signal } = new AbortController();
const open: Sources[] = [];
let registry: TestRegistry;
let count = 0;

async function sourcesOf(more: Partial<SourcesOptions> = {}): Promise<Sources> {
  count += 1;
  const sources = await openSources({
    folder: join(base, String(count)),
    clock,
    parseManifests,
    parseYaml: await loadYamlParser(),
    searchPath: process.env['PATH'] ?? '',
    programs: { helm: helm ?? 'helm', kubectl: kubectl ?? 'kubectl' },
    allowFileSources: true,
    ...more,
  });
  open.push(sources);
  return sources;
}

const object = (name: string) => `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\n`;
const repository = join(base, 'app.git');

beforeAll(async () => {
  registry = await startOciRegistry();
  registry.push('team/app', 'v1', [{ mediaType: LAYER, bytes: tarGzip({ 'prod/a.yaml': object('oci') }) }]);
  const tree = join(base, 'tree');
  mkdirSync(join(tree, 'shop', 'templates'), { recursive: true });
  mkdirSync(join(tree, 'base'));
  mkdirSync(join(tree, 'over'));
  writeFileSync(join(tree, 'shop', 'Chart.yaml'), 'apiVersion: v2\nname: shop\nversion: 1.0.0\n');
  writeFileSync(join(tree, 'shop', 'templates', 'a.yaml'), object('{{ .Release.Name }}'));
  writeFileSync(join(tree, 'base', 'a.yaml'), object('git'));
  writeFileSync(join(tree, 'base', 'kustomization.yaml'), 'resources: [a.yaml]\n');
  writeFileSync(join(tree, 'over', 'kustomization.yaml'), 'resources: [../base]\nnamePrefix: over-\n');
  const identity = ['-c', 'user.name=a', '-c', 'user.email=a@example.com'];
  const git = (...args: string[]) => execFileSync('git', args, { cwd: tree, stdio: 'pipe' });
  git('init', '--quiet', '-b', 'main');
  git('add', '-A');
  git(...identity, 'commit', '--quiet', '-m', 'one');
  git('clone', '--quiet', '--bare', tree, repository);
});
afterAll(async () => {
  await Promise.all(open.map((sources) => sources.close()));
  await registry.close();
  rmSync(base, { recursive: true, force: true });
});

async function namesOf(sources: Sources, source: RemoteSource, path = ''): Promise<unknown[]> {
  const artifact = await sources.fetcher.fetch(source, {}, signal);
  try {
    const capabilities = { kubeVersion: '', apiVersions: [], upgrade: false };
    const chart = { releaseName: 'web', namespace: 'a', values: {}, secretValues: false, ...capabilities };
    const objects = await sources.renderer.render(
      source.kind === 'helm' ? { kind: 'chart', artifact, ...chart } : { kind: 'folder', artifact, path },
      signal,
    );
    return objects.map(({ object: { metadata }, source: file }) => [(metadata as { name: string }).name, file]);
  } finally {
    artifact.release();
  }
}

describe('from a source to its objects', () => {
  const url = `file://${repository}`;
  it('texts', async () => {
    const { renderer } = await sourcesOf();
    const objects = await renderer.render({ kind: 'texts', files: [{ name: 'inline', text: object('a') }] }, signal);
    expect(objects).toMatchObject([{ source: 'inline', document: 1, line: 1 }]);
  });

  it('an artifact of a registry', async () => {
    const source = { kind: 'oci', oci: { url: `${registry.url}/team/app`, tag: 'v1' } } as const;
    const sources = await sourcesOf();
    expect(await namesOf(sources, source)).toEqual([['oci', 'prod/a.yaml']]);
    await expect(namesOf(sources, source, '../..')).rejects.toThrow('there is no folder ../.. in the source');
  });

  it.skipIf(kubectl === undefined)('a kustomization in Git, with its base beside it', async () => {
    const source = { kind: 'git', git: { url, path: 'over' } } as const;
    expect(await namesOf(await sourcesOf(), source)).toEqual([['over-git', 'kustomization.yaml as built']]);
  });

  it.skipIf(helm === undefined)('a chart in Git', async () => {
    const source = { kind: 'helm', helm: { chart: 'shop', repo: { git: { url } } }, namespace: 'shop' } as const;
    expect(await namesOf(await sourcesOf(), source)).toEqual([['web', 'shop/templates/a.yaml']]);
  });
});

describe('a large input', () => {
  const renderCommand = [process.execPath, join(import.meta.dirname, '../../apps/cli.ts'), 'render_process'] as const;
  const texts = (text: string) => ({ kind: 'texts', files: [{ name: 'inline', text }] }) as const;

  it('renders the same in a subprocess as in-process', async () => {
    const request = texts(`${object('a')}n: 12345678901234567890\n---\n${object('b')}text: "${'é'.repeat(20_000)}"\n`);
    const [here, apart] = [await sourcesOf(), await sourcesOf({ renderCommand: [...renderCommand] })];
    const objects = await apart.renderer.render(request, signal);
    expect(objects).toHaveLength(2);
    expect(objects).toEqual(await here.renderer.render(request, signal));
    await expect(apart.renderer.render(texts(`a: b: c #${'x'.repeat(20_000)}`), signal)).rejects.toMatchObject({
      name: 'SourceError',
      retry: 'terminal',
      message: expect.stringContaining('inline: document 1, line 1'),
    });
  });

  it('is also parsed in a subprocess if it is a chart index', async () => {
    const versions = Array.from(
      { length: 300 },
      (_, patch) => `  - {version: 1.0.${patch}, urls: [shop-1.0.${patch}.tgz]}`,
    );
    const chart = tarGzip({
      'shop/Chart.yaml': 'apiVersion: v2\nname: shop\nversion: 1.0.299\n',
      'shop/values.yaml': '',
    });
    const server = await startHttpServer({
      protocol: 'plain',
      handle: (exchange) => {
        exchange.start();
        exchange.write(
          exchange.path === '/index.yaml'
            ? `apiVersion: v1\nentries:\n  shop:\n${versions.join('\n')}\n${'#'.repeat(20_000)}\n`
            : chart,
        );
        exchange.end();
      },
    });
    const groups: string[] = [];
    const { fetcher, parseYaml } = await sourcesOf({
      renderCommand: [...renderCommand],
      withSlot: (work, { group }) => {
        groups.push(group);
        return work();
      },
    });
    const artifact = await fetcher.fetch(
      { kind: 'helm', helm: { chart: 'shop', repo: { url: server.url } }, namespace: 'shop' },
      {},
      signal,
    );
    expect(artifact.revision).toBe('1.0.299');
    artifact.release();
    await server.close();
    expect(readdirSync(join(base, String(count), 'scratch'))).toEqual([]);
    const values = (length: number): string => `a: ${'x'.repeat(length)}`;
    expect(await parseYaml(values(20_000), { group: 'bank', signal })).toEqual({ a: 'x'.repeat(20_000) });
    await parseYaml(values(10), { group: 'small', signal });
    expect(groups, 'parsing is queued by namespace').toEqual(['shop', 'bank']);
  });

  it('kills only the subprocess if it needs too much memory', async () => {
    const { renderer } = await sourcesOf({ renderCommand: [...renderCommand] });
    const text = `${object('a')}x: [${'[],'.repeat(4_000_000)}[]]\n`;
    await expect(renderer.render(texts(text), signal)).rejects.toThrow(
      'reading the objects needs more than the 192 MiB of memory that are allowed',
    );
  });
});

describe('a slow source', () => {
  it('times out and leaves no files', async () => {
    const requested = Promise.withResolvers<void>();
    const { fetcher } = await sourcesOf({ fetchTimeout: 5000 });
    registry.intercept = (exchange) => {
      if (!exchange.path.includes('/blobs/')) return false;
      exchange.start();
      exchange.write('drip');
      requested.resolve();
      return true;
    };
    const fetching = fetcher.fetch({ kind: 'oci', oci: { url: `${registry.url}/team/app`, tag: 'v1' } }, {}, signal);
    const failed = expect(fetching).rejects.toMatchObject({
      name: 'SourceError',
      retry: 'retry',
      message: 'fetching source.oci timed out after 5 s; retrying',
    });
    await requested.promise;
    await clock.advance(5000);
    await failed;
    registry.intercept = undefined;
    expect(readdirSync(join(base, String(count), 'entries'))).toEqual([]);
  });

  it('stops when the caller aborts', async () => {
    const { fetcher } = await sourcesOf();
    const reason = new Error('stopped');
    const source = { kind: 'git', git: { url: `file://${repository}` } } as const;
    await expect(fetcher.fetch(source, {}, AbortSignal.abort(reason))).rejects.toBe(reason);
  });
});

describe('a directory', () => {
  it.each([
    ['a few manifests', { 'sub/a.yaml': object('a'), 'README.md': 'x'.repeat(20_000) }, false],
    ['large manifests', { 'a.yaml': '#'.repeat(9000), 'sub/b.yaml': '#'.repeat(9000) }, true],
    ['many files', Object.fromEntries(Array.from({ length: 101 }, (_, n) => [`${n}.yaml`, ''])), true],
    ['a kustomization', { Kustomization: 'resources: []' }, true],
  ])('with %s is rendered in the right process', async (_, files, needsProcess) => {
    registry.push('team/sized', 'v1', [{ mediaType: LAYER, bytes: tarGzip(files) }]);
    const sources = await sourcesOf({ renderCommand: ['/bin/false'] });
    const names = namesOf(sources, { kind: 'oci', oci: { url: `${registry.url}/team/sized`, tag: 'v1' } });
    if (needsProcess) await expect(names).rejects.toThrow('the render subprocess exited');
    else expect(await names).toEqual([['a', 'sub/a.yaml']]);
  });

  it('in Git is fetched at the polled version without resolving its ref again', async () => {
    const { fetcher } = await sourcesOf();
    const url = `file://${repository}`;
    const version = await fetcher.resolve({ kind: 'git', git: { url } }, {}, signal);
    const git = { url, ref: { branch: 'gone' } };
    const chart = { kind: 'helm', namespace: 'a', helm: { chart: 'shop', repo: { git } } } as const;
    for (const source of [{ kind: 'git', git } as const, chart])
      expect(await fetcher.fetch(source, {}, signal, version)).toMatchObject({ revision: version.revision });
  });
});
