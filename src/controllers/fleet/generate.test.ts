import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { OVERSIZED } from '../../core/object/cached-metadata.ts';
import { FleetHarness, GIT, listOf, variable, WAVES } from './fleet-harness.fixture.ts';

const named = (name: string) => ({ metadata: { name, labels: null } });
const withValues = (values: unknown) => ({
  template: { spec: { source: { git: null, helm: { chart: 'c', repo: { git: GIT }, values } } } },
});
const many = (length: number) => listOf(...Array.from({ length }, (_, index) => `e${index}`));
const clusters = { selector: { matchLabels: { tier: 'edge' } } };

it('matches folders, but no files, symlinks, hidden or excluded folders, at the commit that it pins', async () => {
  const h = await FleetHarness.create({
    generators: [{ folders: { ...GIT, include: ['apps/*/p*o*d', './apps/web/dev/'], exclude: ['apps/old'] } }],
    template: {
      ...named(`${variable('folder.segments.1')}-${variable('folder.name')}`),
      spec: { source: { git: { path: variable('folder.path') } } },
    },
    waves: [{ name: 'all', selector: {} }],
  });
  h.addFolders('apps/web/prod', 'apps/web/dev', 'apps/web/pad', 'apps/web/pods', 'apps/old/prod', 'apps/.ci/prod');
  writeFileSync(join(h.repository, 'apps/web/pod'), '');
  symlinkSync('web', join(h.repository, 'apps/link'));
  expect([await h.step(), await h.step()]).toEqual([['create web-dev', 'create web-prod'], []]);
  expect(await h.release('web-prod', 'spec', 'source', 'git', 'path')).toBe('apps/web/prod');
  expect(h.resolved).toHaveLength(1);
});

it('combines a list with the labelled Secrets, and targets their clusters', async () => {
  const name = ['env', 'cluster.name', 'cluster.labels.tier', 'cluster.vars.zone'].map(variable).join('-');
  const h = await FleetHarness.create({
    generators: [{ ...listOf('a', 'b').generators[0], clusters }],
    defaults: { 'cluster.vars.zone': 'any' },
    template: named(name),
  });
  await h.addSecret({ name: 'other' });
  await h.addSecret({ name: 'eu', labels: { tier: 'edge' }, annotations: { 'vars.convoy.kumodo.io/zone': 'z1' } });
  expect(await h.step()).toEqual(['create a-eu-edge-z1', 'create b-eu-edge-z1']);
  await h.addSecret({ name: 'us', labels: { tier: 'edge' }, annotations: { zone: 'hidden' } });
  expect(await h.step()).toEqual(['create a-us-edge-any', 'create b-us-edge-any']);
  expect(await h.release('a-us-edge-any', 'spec', 'target')).toEqual({ kubeConfig: { secretRef: { name: 'us' } } });
});

it('keeps its Releases if the Secrets of its namespace cannot be listed', async () => {
  const h = await FleetHarness.create({ generators: [{ clusters }], template: named(variable('cluster.name')) });
  await h.addSecret({ name: 'eu', labels: { tier: 'edge' } });
  expect(await h.step()).toEqual(['create eu']);
  h.mayListSecrets = false;
  expect(await h.step()).toEqual([]);
  expect(await h.ready()).toContain('convoy cannot list Secrets in namespace default');
  h.mayListSecrets = true;
  await h.addSecret({ name: 'large', annotations: { [OVERSIZED]: 'true' } });
  expect(await h.step()).toEqual([]);
  expect(await h.ready()).toContain('Secret large has over');
});

it('keeps the type of a whole value, and never interprets what it inserts', async () => {
  const defaults = { count: 0, map: { on: [false] }, text: `"\nx: $& ${variable('env')}` };
  const values = {
    count: variable('count'),
    map: variable('map'),
    text: `>${variable('text')}`,
    literal: `$${variable('x')} {{ .Values.x }}`,
    none: null,
  };
  const h = await FleetHarness.create({ defaults, ...withValues({ all: [values] }) });
  await h.step();
  expect(await h.release('a', 'spec', 'source', 'helm', 'values', 'all')).toMatchObject([
    { ...defaults, text: `>${defaults.text}`, literal: `${variable('x')} {{ .Values.x }}` },
  ]);
  expect(await h.step()).toEqual([]);
});

it.each([
  [
    'list[0]: spec.template.metadata.name: variable constructor is not set (known: env)',
    { template: named(variable('constructor')) },
  ],
  ['malformed reference', { template: named(variable('env | upper')) }],
  ['list[0] and list[2] both generate Release a', listOf('a', 'b', 'a')],
  ['"../b" is not a valid name', listOf('a', '../b')],
  ['must be a string; quote', { generators: [{ list: [{ env: 1.1 }] }] }],
  ['variable in a key', withValues({ [variable('env')]: 1 })],
  ['variable map is a list or map', { defaults: { map: {} }, template: named(`a${variable('map')}`) }],
  ['would match every Secret', { generators: [{ clusters: { selector: {} } }] }],
  ['pattern "../*" is not supported', { generators: [{ folders: { ...GIT, include: ['../*'] } }] }],
  ['anyone who can push', { template: { spec: { serviceAccountName: variable('folder.name') } } }],
  ['spec.waves[0].selector', { waves: [{ name: 'x', selector: { matchLabels: { 'a b': '' } } }] }],
  ['1001 Releases exceed', { generators: [...many(1000).generators, ...listOf('a').generators] }],
  [
    'the Release is too large',
    { defaults: { x: 'x'.repeat(100_000) }, ...withValues({ x: variable('x').repeat(10_000) }) },
  ],
  ['too large in total', { ...many(100), ...withValues({ x: 'x'.repeat(100_000) }) }],
])('creates nothing and reports: %s', async (message, spec) => {
  const h = await FleetHarness.create(spec);
  expect(await h.step()).toEqual([]);
  expect(await h.ready()).toContain(message);
});

it('leaves time for other work while it expands a large template', async () => {
  const h = await FleetHarness.create({
    ...many(10),
    defaults: { x: '' },
    ...withValues({ x: variable('x').repeat(100_000) }),
  });
  let iterations = 0;
  let isDone = false;
  const step = h.step().finally(() => {
    isDone = true;
  });
  for (; !isDone; iterations += 1) await setImmediate();
  await step;
  expect(await h.ready()).toContain('too large in total');
  // Without pauses, the event loop turns once for each Release.
  expect(iterations).toBeGreaterThan(100);
});

const digest = `sha256:${'d'.repeat(64)}`;
const url = 'oci://registry.example.com/shop';
const PINNED = { ...GIT, ref: { commit: 'a'.repeat(40) } };

it.each([
  ['an OCI tag', { oci: { url, tag: 'latest' } }, { oci: { url, digest } }],
  ['a chart in Git', { helm: { chart: 'c', repo: { git: GIT } } }, { helm: { chart: 'c', repo: { git: PINNED } } }],
  [
    'a chart range and its values',
    { helm: { chart: 'c', version: '^1', repo: { url }, valuesRepo: GIT } },
    { helm: { chart: 'c', version: '1.2.3', repo: { url }, valuesRepo: PINNED } },
  ],
])('waves pin %s', async (_, source, pinned) => {
  const h = await FleetHarness.create({ waves: WAVES, template: { spec: { source: { git: null, ...source } } } });
  h.revision = `1.2.3@${digest}`;
  await h.step();
  expect(await h.release('a', 'spec', 'source')).toEqual(pinned);
});

it('waits for credentials, and never sends a ServiceAccount token', async () => {
  const using = (name: string) => ({ waves: WAVES, template: { spec: { source: { git: { secretRef: { name } } } } } });
  const h = await FleetHarness.create(using('token'));
  const annotations = { 'kubernetes.io/service-account.name': 'admin' };
  await h.addSecret({ name: 'token', annotations }, { type: 'kubernetes.io/service-account-token' });
  await h.step();
  expect(await h.ready()).toContain('is a ServiceAccount token');
  await h.change(using('git'));
  await h.step();
  expect(await h.ready()).toContain('Secret default/git not found');
  await h.addSecret({ name: 'git' }, { stringData: { username: 'reader' } });
  expect(await h.step(30_000)).toEqual(['create a']);
  expect(h.resolved.map(([, credentials]) => credentials)).toEqual([{ username: 'reader' }]);
});

const secretRef = { name: variable('env') };

it.each([
  ['an OCI tag', { oci: { url, tag: 'latest', secretRef } }],
  ['a chart range', { helm: { chart: 'c', version: '1.x', repo: { url, secretRef } } }],
])('resolves %s once for Releases with different credentials', async (_, source) => {
  const h = await FleetHarness.create({ waves: WAVES, template: { spec: { source: { git: null, ...source } } } });
  h.revision = `1.0.0@${digest}`;
  for (const name of ['a', 'b', 'c']) await h.addSecret({ name });
  expect(await h.step()).toEqual(['create a']);
  expect(h.resolved).toHaveLength(1);
});
