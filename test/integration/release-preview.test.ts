import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { IDENTITIES, sopsFile } from '../../src/adapters/renderers/sops/sops.fixture.ts';
import { connectByKubeconfig } from '../../src/apps/connect-cluster.ts';
import { nodeClock } from '../../src/apps/node-clock.ts';
import { API_VERSION, RELEASES } from '../../src/core/api/index.ts';
import type { JsonMap } from '../../src/core/object/fields.ts';
import { CONFIG_MAPS, SECRETS } from '../../src/core/object/resource-types.ts';
import type { Cluster } from '../../src/ports/cluster.ts';
import { skipReason, toolPath } from '../../src/sandbox/kubectl.fixture.ts';
import { type Sandbox, startSandbox } from '../../src/sandbox/start-sandbox.ts';
import { installOwnCrds } from '../../src/testing/contracts/own-kinds.contract.ts';
import { run } from '../cli/memory-io.ts';
import { connect } from './contract-target.ts';
import { type GitServer, startGitServer } from './git-server.ts';
import { type RunningOperator, startOperator } from './running-operator.ts';

const helm = toolPath('helm');
if (helm === undefined) console.log(`previews of charts: skipped, ${skipReason('helm')}`);
vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

const root = mkdtempSync(join(tmpdir(), 'convoy-previews-'));
const kubeconfig = join(root, 'kubeconfig');
const repository = directory({});
const namespace = 'default';
let sandbox: Sandbox;
let cluster: Cluster;
let operator: RunningOperator;
let server: GitServer;

beforeAll(async () => {
  if (helm !== undefined) vi.stubEnv('PATH', `${dirname(helm)}${delimiter}${process.env['PATH']}`);
  server = await startGitServer(repository);
  sandbox = await startSandbox({ clock: nodeClock, token: 'token-of-the-test' });
  writeFileSync(kubeconfig, sandbox.kubeconfig);
  cluster = await connect({ kubeconfig });
  await installOwnCrds(cluster);
  operator = await startOperator(cluster, namespace, { cacheDir: join(root, 'cache') });
});
afterAll(async () => {
  vi.unstubAllEnvs();
  await operator.stop();
  for (const one of [cluster, sandbox, server]) await one.close();
  rmSync(root, { recursive: true, force: true });
});

function directory(files: Readonly<Record<string, string>>, folder = mkdtempSync(join(root, 'files-'))): string {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

const git = (...args: string[]) => String(execFileSync('git', args, { cwd: repository }));
const release = (name: string, spec: JsonMap) => ({
  apiVersion: API_VERSION,
  kind: 'Release',
  metadata: { name },
  spec,
});
const inline = (...objects: JsonMap[]) => ({ source: { inline: { objects } } });
const config = (name: string, text = 'one', metadata = {}) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, ...metadata },
  data: { text },
});
const secret = (name: string, stringData: JsonMap) => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name },
  stringData,
});

/** Runs `convoy release`, with `file` as `-f`. */
function convoy(command: string, file?: JsonMap) {
  const args = ['release', ...command.split(' '), ...(file ? ['-f', '-'] : []), '--kubeconfig', kubeconfig];
  return run(args, { connectCluster: connectByKubeconfig, now: Date.now, files: { '-': JSON.stringify(file ?? {}) } });
}

async function deploy(name: string, spec: JsonMap) {
  await cluster.create({ type: RELEASES, namespace }, release(name, spec));
  return convoy(`sync ${name} --wait`);
}

describe('a Release from Git', () => {
  const changed = (text: string) => `@@ update v1 ConfigMap default/web @@\n  .data.text\n-   one\n+   ${text}\n`;
  beforeAll(async () => {
    server.commit(config('web', 'tagged'));
    git('tag', 'v1');
    const revision = server.commit(config('web'));
    expect(await deploy('web', { source: { git: { url: server.url } } })).toMatchObject({
      code: 0,
      out: `release web: sync requested\nrelease web: applied ${revision}\n`,
    });
  });

  it('is rendered, and has no differences at its own branch', async () => {
    expect(JSON.parse((await convoy('render web -o json')).out).items).toEqual([config('web', 'one', { namespace })]);
    expect(await convoy('diff web --revision main')).toMatchObject({ code: 0, out: '' });
  });

  it('is compared at another revision without being changed', async () => {
    const { code, out } = await convoy('diff web --revision v1 -o markdown');
    expect([code, out]).toEqual([
      1,
      expect.stringContaining(`1 to update\n\n\`\`\`diff\n${changed('tagged')}\`\`\`\n`),
    ]);
    expect(await cluster.get({ type: CONFIG_MAPS, namespace, name: 'web' })).toMatchObject(config('web'));
  });

  it('is compared with a working copy, without its ignored files', async () => {
    directory({ 'a.yaml': JSON.stringify(config('web', 'local')), '.gitignore': 'b.yaml', 'b.yaml': '{' }, repository);
    const status = git('status', '--short');
    expect(await convoy(`diff web --local ${repository}`)).toMatchObject({ code: 1, out: changed('local') });
    expect(git('status', '--short')).toBe(status);
  });

  it('does not follow a symlink out of the working copy', async () => {
    const local = directory({});
    symlinkSync(join(repository, 'a.yaml'), join(local, 'a.yaml'));
    expect(await convoy(`render web --local ${local}`)).toMatchObject({
      code: 2,
      err: expect.stringContaining('outside'),
    });
  });

  it('shows the commit that waits while it is suspended', async () => {
    await convoy('suspend web');
    const revision = server.commit(config('web', 'two'));
    expect(await convoy('diff web')).toEqual({
      code: 1,
      out: changed('two'),
      err: `release web at ${revision}: 1 to update; nothing is applied until the Release is resumed\n`,
    });
    expect(await convoy('diff web --applied')).toMatchObject({ code: 0, out: '' });
  });

  it.each([
    ['diff web --revision nope', 'has no branch or tag nope', undefined],
    ['diff web --revision=', '--revision is empty', undefined],
    ['render web --local nowhere', 'nowhere is not a directory', undefined],
    ['render', 'no Release given', undefined],
    ['render', '- has no Release', config('a')],
    ['render', 'convoy fleet preview -o yaml', { ...config('a'), kind: 'Fleet' }],
    ['render', 'unknown field "spec.suspnd"', release('web', { ...inline(), suspnd: true })],
    ['render', 'source.git.url', release('web', { source: { git: { url: `file://${repository}` } } })],
  ])('rejects `%s`: %s', async (command, message, file) => {
    expect(await convoy(command, file)).toEqual({ code: 2, out: '', err: expect.stringContaining(message) });
  });
});

it('diff -f tells what would happen to each object, and masks Secrets', async () => {
  const annotated = (name: string, key: string, value: string) =>
    config(name, 'one', { annotations: { [`convoy.kumodo.io/${key}`]: value } });
  const fixed = (text: string) => ({ ...config('fixed', text), immutable: true });
  await deploy('other', inline(config('taken')));
  await deploy(
    'app',
    inline(
      config('same'),
      config('old'),
      annotated('kept', 'prune', 'false'),
      fixed('1'),
      secret('key', { a: 'hunter1' }),
    ),
  );
  const source = inline(
    config('same'),
    config('taken'),
    fixed('2'),
    annotated('job', 'hook', 'preSync'),
    secret('key', { a: 'hunter2' }),
    secret('new', { a: 'hunter3' }),
    config('lost', 'one', { namespace: 'missing' }),
    config('placed', 'one', { namespace: 'fresh' }),
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'fresh' } },
  );
  const { code, out } = await convoy('diff -o json', release('app', { ...source, syncPolicy: { force: true } }));
  expect(Object.fromEntries(JSON.parse(out).objects.map(({ name, action }: JsonMap) => [name, action]))).toEqual({
    same: 'none',
    old: 'delete',
    kept: 'orphan',
    taken: 'error',
    fixed: 'recreate',
    job: 'hook',
    key: 'update',
    new: 'create',
    lost: 'error',
    placed: 'create',
    fresh: 'create',
  });
  expect([code, /hunter|aHVudGVy/.test(out)]).toEqual([1, false]);
});

it.each([
  ['source', { source: { configMap: { name: 'absent' } } }, /SourceFailed: ConfigMap default\/absent not found.*\n$/],
  [
    'apply',
    inline(config('a', '', { namespace: 'absent' })),
    /ApplyFailed: v1 ConfigMap absent\/a: namespaces "absent" not found.*\n$/,
  ],
])('sync --wait ends with the cause of a failed %s, also the second time', async (name, spec, cause) => {
  const failure = { code: 1, err: expect.stringMatching(cause) };
  expect([await deploy(name, spec), await convoy(`sync ${name} --wait`)]).toMatchObject([failure, failure]);
});

it('render masks decrypted manifests of any kind', async () => {
  await cluster.create({ type: SECRETS, namespace }, secret('age', { 'a.agekey': IDENTITIES[0] }));
  const source = { inline: { manifests: sopsFile('secrets.yaml') } };
  const { out } = await convoy(
    'render -o json',
    release('sops', { source, decryption: { secretRef: { name: 'age' } } }),
  );
  expect(Object.assign({}, ...JSON.parse(out).items.map(({ data }: JsonMap) => data))).toEqual({
    dsn: '***',
    password: '***',
    user: '***',
  });
});

describe.skipIf(helm === undefined)('a chart with secret values', () => {
  const chart = (data: string) => ({
    'Chart.yaml': 'apiVersion: v2\nname: db\nversion: 1.0.0',
    'encrypted.yaml': sopsFile('values.yaml'),
    'templates/a.yaml': `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: db}\ndata:\n${data}`,
  });
  const spec = (values: JsonMap) => ({
    source: {
      helm: {
        chart: 'db',
        repo: { git: { url: server.url } },
        valueFiles: ['encrypted.yaml'],
        values,
        valuesFrom: [
          { kind: 'Secret', name: 'inputs' },
          { kind: 'Secret', name: 'inputs', key: 'pin', targetPath: 'pin' },
        ],
      },
    },
    decryption: { secretRef: { name: 'inputs' } },
    kustomize: { nameSuffix: '-1' },
  });
  beforeAll(async () => {
    const inputs = { 'values.yaml': 'token: hunter1', pin: 'hunter2', 'a.agekey': IDENTITIES[0] };
    await cluster.create({ type: SECRETS, namespace }, secret('inputs', inputs));
    const data = `
  tag: {{ .Values.tag }}
  token: {{ .Values.token | sha256sum }}
  {{ .Values.pin }}: key
  found: {{ (lookup "v1" "Secret" "default" "inputs").data.pin | b64dec | upper }}
  decrypted: {{ omit .Values "tag" "token" "pin" | toJson | b64enc }}`;
    directory(chart(data), join(repository, 'db'));
    git('add', 'db');
    server.commit(config('web'));
    expect(await deploy('db', spec({ tag: 'v1' }))).toMatchObject({ code: 0 });
  });

  it('is rendered without anything that derives from valuesFrom, lookup or SOPS', async () => {
    const [object] = JSON.parse((await convoy('render db -o json')).out).items;
    expect([object.metadata.name, object.data]).toEqual([
      'db-1',
      { tag: 'v1', token: '***', '***': '***', found: '***', decrypted: '***' },
    ]);
  });

  it('prefers a targetPath to an inline value', async () => {
    expect(await convoy('diff', release('db', spec({ tag: 'v1', pin: 'changeme' })))).toMatchObject({
      code: 0,
      out: '',
    });
  });

  it('differs from what the operator applied only in the changed value', async () => {
    expect((await convoy(`diff --local ${repository}`, release('db', spec({ tag: 'v2' })))).out).toBe(
      "@@ update v1 ConfigMap default/db-1 @@\n  .data.tag\n-   '***'\n+   v2\n",
    );
  });

  it('keeps live values and keys masked if the change removes the secret inputs', async () => {
    const { out } = await convoy('diff', release('db', inline({ ...config('db-1'), data: { found: 'plain' } })));
    expect(out).toContain("  .data.found\n-   '***'\n+   plain\n");
    expect(out).not.toMatch(/hunter/i);
  });

  it('is masked entirely if a local chart rejects the placeholders', async () => {
    const local = directory(
      chart('  a: {{ if hasPrefix "hunter" .Values.pin }}{{ .Values.pin }}{{ else }}{{ fail "no" }}{{ end }}'),
    );
    const { code, out, err } = await convoy(`render db --local ${local}`);
    expect([code, err]).toEqual([0, expect.stringContaining('all fields are masked')]);
    expect(out).not.toContain('hunter');
  });
});
