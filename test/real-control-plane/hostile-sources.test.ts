import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { generateIdentity } from 'age-encryption';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { sopsFile } from '../../src/adapters/renderers/sops/sops.fixture.ts';
import { API_VERSION, RELEASES, SUBRESOURCES_GROUP, VERSION } from '../../src/core/api/index.ts';
import type { JsonMap } from '../../src/core/object/fields.ts';
import { CONFIG_MAPS, SECRETS } from '../../src/core/object/resource-types.ts';
import { at, until } from '../../src/testing/contracts/cluster/harness.ts';
import { startHttpServer, type TestHttpServer } from '../../src/testing/http-server/http-server.ts';
import { LAYER, startOciRegistry, type TestRegistry } from '../../src/testing/oci-registry.ts';
import { tarGzip } from '../../src/testing/tar-archive.ts';
import { startGitServer } from '../integration/git-server.ts';
import { helmAndSopsContract } from '../integration/helm-and-sops.contract.ts';
import { expectReleaseError, kubeconfig } from './hostile-release.ts';
import { type InstalledConvoy, installConvoy } from './installed-convoy.ts';

const CHART_LAYER = 'application/vnd.cncf.helm.chart.content.v1.tar+gzip';
const CHART = 'apiVersion: v2\nname: shop\nversion: 1.0.0\n';
const CONFIG_MAP = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n';

let convoy: InstalledConvoy;
let registry: TestRegistry;
/** A server on the operator's host that tenants must not reach. */
let internal: TestHttpServer;

beforeAll(async () => {
  registry = await startOciRegistry();
  internal = await startHttpServer({ protocol: 'plain', handle: (exchange) => exchange.text(200, CONFIG_MAP) });
  // No tenant may use this key.
  const env = { SOPS_AGE_KEY: sopsFile('test.agekey') };
  // The test registry is on localhost.
  convoy = await installConvoy({ operator: ['--allow-local-addresses'], env });
  await convoy.tenant('mallory');
  const secret = (name: string, stringData: JsonMap, type = 'Opaque') => ({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name },
    type,
    stringData,
  });
  await convoy.apply([secret('database', { 'values.yaml': 'dsn: hunter2' })], 'mallory');
  await convoy.apply([secret('right-key', { 'a.agekey': sopsFile('test.agekey') })], 'mallory');
  await convoy.apply([secret('wrong-key', { 'a.agekey': await generateIdentity() })], 'mallory');
}, 45 * 60_000);
afterAll(async () => {
  await convoy?.stop();
  await registry.close();
  await internal.close();
}, 60_000);

function folder(name: string, files: Readonly<Record<string, string>>): JsonMap {
  registry.push(name, '1.0.0', [{ mediaType: LAYER, bytes: tarGzip(files) }]);
  return { source: { oci: { url: `${registry.url}/${name}`, tag: '1.0.0' } } };
}

function chart(name: string, files: Readonly<Record<string, string | Buffer>>, more: JsonMap = {}): JsonMap {
  const all = Object.entries({ 'Chart.yaml': CHART, ...files }).map(([path, text]) => [`shop/${path}`, text]);
  registry.push(`charts/${name}`, '1.0.0', [{ mediaType: CHART_LAYER, bytes: tarGzip(Object.fromEntries(all)) }]);
  return { source: { helm: { chart: name, version: '1.0.0', repo: { url: `${registry.url}/charts` }, ...more } } };
}

const keyIn = (name: string) => ({ decryption: { secretRef: { name } } });

describe('Helm and SOPS', () => {
  beforeAll(async () => void (await convoy.tenant('alice')), 60_000);
  helmAndSopsContract(() => convoy.admin, 'alice');

  it("uses neither the operator's key, nor another namespace's, nor a key service that the file names", async () => {
    const services = `sops:
    hc_vault: [{vault_address: "${internal.url}", engine_path: a, key_name: a, enc: a, created_at: "2020-01-01T00:00:00Z"}]`;
    const source = folder('stolen', { 'a.yaml': sopsFile('secrets.yaml').replaceAll('sops:', services) });
    await expectReleaseError(convoy, 'no-key', source, 'the Release has no keys');
    await expectReleaseError(convoy, 'wrong-key', { ...source, ...keyIn('wrong-key') }, 'not for an identity');
    await expectReleaseError(convoy, 'key-of-alice', { ...source, ...keyIn('sops-age') }, 'mallory/sops-age not found');
    expect(internal.requests).toEqual([]);
  });

  it("doesn't apply the encrypted values of a subchart", async () => {
    const source = chart('sops-subchart', {
      'charts/db/Chart.yaml': CHART.replace('shop', 'db'),
      'charts/db/values.yaml': sopsFile('values.yaml'),
      'charts/db/templates/a.yaml': `${CONFIG_MAP}data: {a: "{{ .Values.auth.password }}"}`,
    });
    await expectReleaseError(convoy, 'sops-subchart', { ...source, ...keyIn('right-key') }, 'still encrypted');
  });

  it('keeps decrypted values and keys out of the status, Events and log', async () => {
    const files = { 'templates/a.yaml': '{{ fail .Values.auth.password }}', 'a.yaml': sopsFile('values.yaml') };
    const failing = { ...chart('sops-fail', files, { valueFiles: ['a.yaml'] }), ...keyIn('right-key') };
    const patch = '- {op: copy, from: /data, path: /metadata/labels}';
    const kustomize = { patches: [{ target: { kind: 'ConfigMap' }, patch }] };
    const refused = {
      ...folder('sops-label', { 'a.yaml': sopsFile('secrets.yaml') }),
      kustomize,
      ...keyIn('right-key'),
    };
    const outputs = [
      await expectReleaseError(convoy, 'sops-fail', failing, 'templates/a.yaml:1 cannot be rendered'),
      await expectReleaseError(convoy, 'sops-label', refused, '(Invalid: metadata.labels)'),
    ];
    expect(outputs.join()).not.toMatch(/hunter2|aHVudGVyM|AGE-SECRET-KEY/);
  });
});

describe('remote references are not fetched', () => {
  it('from a Kustomize plugin', async () => {
    const plugin = `apiVersion: builtin\nkind: PatchStrategicMergeTransformer\nmetadata: {name: a}\npaths: ["${internal.url}/x"]\n`;
    const files = { 'kustomization.yaml': 'resources: [a.yaml]\ntransformers: [p.yaml]\n', 'a.yaml': CONFIG_MAP };
    await expectReleaseError(
      convoy,
      'plugin',
      folder('plugin', { ...files, 'p.yaml': plugin }),
      'is remote, which is not fetched',
    );
    expect(internal.requests).toEqual([]);
  });

  it.each<[string, (schema: string) => Readonly<Record<string, string | Buffer>>]>([
    ['marked', (schema) => ({ 'values.schema.json': `\uFEFF${schema}` })],
    ['packed', (schema) => ({ 'charts/db.tgz': tarGzip({ 'db/Chart.yaml': CHART, 'db/values.schema.json': schema }) })],
  ])('from a values schema (%s)', async (how, files) => {
    const schema = `{"$schema": "${internal.url}/x"}`;
    await expectReleaseError(convoy, how, chart(how, files(schema)), 'refers to another schema');
    expect(internal.requests).toEqual([]);
  });
});

describe('a Secret value is not exposed', () => {
  const valuesFrom = [{ kind: 'Secret', name: 'database' }];
  const encoded = Buffer.from('hunter2').toString('base64');

  it.each([
    ['fail', '{{ fail (printf "%s %s" .Values.dsn (b64enc .Values.dsn)) }}', 'templates/a.yaml:1 cannot be rendered'],
    ['kind', 'apiVersion: v1\nkind: {{ .Values.dsn }}\nmetadata: {name: a}\n', 'is not a valid object'],
    [
      'refused',
      'apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: a}\nspec: {replicas: {{ .Values.dsn }}}\n',
      'its message is hidden because it may contain Secret values',
    ],
    [
      'invalid',
      'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, labels: {a: "{{ .Values.dsn }} {{ b64enc .Values.dsn }}"}}\n',
      '(Invalid: metadata.labels); its message is hidden',
    ],
  ])('by an error: %s', async (name, template, message) => {
    const spec = chart(name, { 'templates/a.yaml': template }, { valuesFrom });
    const output = await expectReleaseError(convoy, name, spec, message);
    expect(output).not.toContain('hunter2');
    expect(output).not.toContain(encoded);
  });

  it.each([
    ['values', '.Values.dsn', { valuesFrom }],
    ['lookup', '(index (lookup "v1" "Secret" "mallory" "database").data "values.yaml" | b64dec | fromYaml).dsn', {}],
    ['sops', '.Values.auth.password', { valueFiles: ['secrets.yaml'] }],
  ])('by the diff of a ConfigMap: %s', async (how, value, helm) => {
    const name = `diff-${how}`;
    const template = `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\ndata:\n  {{ ${value} }}: {{ ${value} }}\n`;
    const spec = {
      ...chart(name, { 'templates/a.yaml': template, 'secrets.yaml': sopsFile('values.yaml') }, helm),
      ...(how === 'sops' ? keyIn('right-key') : {}),
      syncPolicy: { drift: { mode: 'Warn' } },
    };
    await convoy.apply([{ apiVersion: API_VERSION, kind: 'Release', metadata: { name }, spec }], 'mallory');
    const path = { type: CONFIG_MAPS, namespace: 'mallory', name };
    const url = `/apis/${SUBRESOURCES_GROUP}/${VERSION}/namespaces/mallory/releases/${name}/diff`;
    const diff = await vi.waitFor(
      async () => {
        await convoy.admin.patch(path, 'merge', { data: { hunter2: 'hunter2!' } });
        const response = await convoy.admin.raw('GET', url);
        expect(response).toMatchObject({ objects: [{ state: 'drifted' }] });
        return response;
      },
      { timeout: 30_000, interval: 200 },
    );
    expect(JSON.stringify(diff)).not.toContain('hunter2');
    expect(diff).toMatchObject({ objects: [{ paths: [{ path: '.data', live: '"***"', wanted: '"***"' }] }] });
  });

  it('if it is the token of a ServiceAccount', async () => {
    const account = { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'admin' } };
    const annotations = { 'kubernetes.io/service-account.name': 'admin' };
    const type = 'kubernetes.io/service-account-token';
    const token = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'admin', annotations }, type };
    await convoy.apply([account, token], 'mallory');
    const lookup = chart('token', {
      'templates/a.yaml': '{{ lookup "v1" "Secret" "mallory" "admin" | len | printf "%d fields" | fail }}',
    });
    await expectReleaseError(convoy, 'token', lookup, ': 0 fields');
    const git = { url: internal.url, secretRef: { name: 'admin' } };
    await expectReleaseError(
      convoy,
      'credentials',
      { source: { git } },
      'is a ServiceAccount token, which Releases are forbidden to read',
    );
    const target = { kubeConfig: { secretRef: { name: 'admin', key: 'token' } } };
    await expectReleaseError(
      convoy,
      'target',
      { source: { inline: { manifests: CONFIG_MAP } }, target },
      'holds the token of a ServiceAccount, which cannot be used as',
    );
    expect(internal.requests).toEqual([]);
  });
});

describe('a chart that looks up a Secret', () => {
  const lookup = (namespace: string, name: string) => `{{ $old := lookup "v1" "Secret" "${namespace}" "${name}" }}\n`;

  it('keeps its generated password in an upgrade', async () => {
    const password = '{{ if $old }}{{ $old.data.password }}{{ else }}{{ randAlphaNum 20 | b64enc }}{{ end }}';
    const secret = `apiVersion: v1\nkind: Secret\nmetadata: {name: kept, labels: {v: {{ .Values.v }} }}\ndata: {password: ${password} }`;
    const path = { type: SECRETS, namespace: 'mallory', name: 'kept' };
    const dataOf = async (v: string) => {
      const spec = chart('kept', { 'templates/a.yaml': lookup('mallory', 'kept') + secret }, { values: { v } });
      await convoy.apply([{ apiVersion: API_VERSION, kind: 'Release', metadata: { name: 'kept' }, spec }], 'mallory');
      await until({ cluster: convoy.admin }, path, (object) => at(object, 'metadata', 'labels', 'v') === v);
      return (await convoy.admin.get(path))['data'];
    };
    expect(await dataOf('one')).toEqual(await dataOf('two'));
  });

  it('cannot read more than its ServiceAccount', async () => {
    const spec = chart('foreign', { 'templates/a.yaml': lookup('convoy-system', 'a') + CONFIG_MAP });
    await expectReleaseError(convoy, 'foreign', spec, 'ServiceAccount mallory/deployer cannot');
  });

  it.each([
    ['template', '{{ fail $value }}', 'cannot be rendered'],
    ['kind', 'apiVersion: v1\nkind: {{ quote $value }}\nmetadata: {name: a}', 'is not a valid object'],
    ['server', 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: b, labels: {a: {{ quote $value }} }}', 'is hidden'],
    ['name', '{{ lookup "v1" "Secret" (trimPrefix "dsn: " $value) "a" }}', 'cannot read'],
  ])('does not expose it by an error: %s', async (how, template, message) => {
    const value = `${lookup('mallory', 'database')}{{ $value := index $old.data "values.yaml" | b64dec }}\n`;
    const spec = chart(`lookup-${how}`, { 'templates/a.yaml': value + template });
    expect(await expectReleaseError(convoy, `lookup-${how}`, spec, message)).not.toContain('hunter2');
  });
});

it('responses from non-Kubernetes servers are not exposed', async () => {
  const server = await startHttpServer({ handle: (exchange) => exchange.text(403, 'password: hunter2') });
  const stringData = { value: kubeconfig({ server: `${server.url}/x` }) };
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'other' }, stringData };
  await convoy.apply([secret], 'mallory');
  const target = { kubeConfig: { secretRef: { name: 'other' } } };
  const output = await expectReleaseError(
    convoy,
    'other',
    { source: { inline: { manifests: CONFIG_MAP } }, target },
    'returned 403',
  );
  expect(output).not.toContain('hunter2');
  await server.close();
});

it("the poll of a private repository doesn't serve a tenant whose Secret has the same name", async () => {
  const directory = mkdtempSync(join(tmpdir(), 'convoy-private-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const server = await startGitServer(directory, 'right');
  onTestFinished(() => server.close());
  const commit = (name: string) => server.commit({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } });
  const login = (token: string) => ({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'git' },
    stringData: { token },
  });
  const spec = {
    source: { git: { url: `${server.url}/x`, secretRef: { name: 'git' } } },
    syncPolicy: { interval: '1s' },
  };
  const path = { type: RELEASES, namespace: 'owner', name: 'private' };
  const applied = (revision: string) =>
    until({ cluster: convoy.admin }, path, (one) => at(one, 'status', 'lastApplied', 'revision') === revision);
  const first = commit('first');
  await convoy.tenant('owner');
  await convoy.apply(
    [login('right'), { apiVersion: API_VERSION, kind: 'Release', metadata: { name: 'private' }, spec }],
    'owner',
  );
  await applied(first);
  await convoy.apply([login('wrong')], 'mallory');
  await expectReleaseError(convoy, 'private', spec, 'denied access');
  await applied(commit('second'));
  expect(JSON.stringify(await convoy.admin.get({ ...path, namespace: 'mallory' }))).not.toContain('sha1:');
});
