import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadAll } from 'js-yaml';
import { describe, expect, it } from 'vitest';
import { asMap, isMap } from '../../src/core/object/fields.ts';
import { run } from './memory-io.ts';

const DATA = join(import.meta.dirname, 'testdata', 'import');
const inputOf = (tool: string) => readFileSync(join(DATA, `${tool}.yaml`), 'utf8');
const convert = (tool: string, text: string, ...names: string[]) =>
  run(['import', tool, ...names, '-f', '-'], { files: { '-': text } });

/** Yields a copy of the value for each map in it, with an unknown field in that map. */
function* withUnknownField(value: unknown, path: string): Generator<readonly [path: string, copy: unknown]> {
  if (isMap(value)) yield [path, { ...value, novel: 'x' }];
  if (typeof value !== 'object' || value === null) return;
  for (const [key, part] of Object.entries(value)) {
    for (const [at, copy] of withUnknownField(part, isMap(value) ? `${path}.${key}` : `${path}[${key}]`)) {
      yield [at, Object.assign(structuredClone(value), { [key]: copy })];
    }
  }
}

describe.each(['argocd', 'flux'])('convoy import %s', (tool) => {
  it('prints the conversion, with its notes as comments and on stderr', async () => {
    const { code, out, err } = await convert(tool, inputOf(tool));
    await expect(out).toMatchFileSnapshot(join(DATA, `${tool}.converted.yaml`));
    expect(err).toContain(out.match(/(?<=^# ).*/gm)?.join('\n'));
    expect(code).toBe(1);
  });

  it('carries over or reports an unknown field at any depth', async () => {
    const objects = loadAll(inputOf(tool)).map(asMap);
    const silent: string[] = [];
    for (const [index, object] of objects.entries()) {
      for (const [path, spec] of withUnknownField(object['spec'], 'spec')) {
        const items = objects.with(index, { ...object, spec });
        const { out, err } = await convert(tool, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
        const dropped = err.match(/spec\S+(?=: no counterpart)/g) ?? [];
        if (!(out + err).includes('novel') && !dropped.some((one) => path.startsWith(one))) silent.push(path);
      }
    }
    // A note says what replaces this map as a whole.
    expect(silent).toEqual(tool === 'flux' ? ['spec.install.remediation'] : []);
  }, 30_000);

  it('rejects a name that matches nothing', async () => {
    expect(await convert(tool, inputOf(tool), 'wbe')).toMatchObject({
      code: 2,
      out: '',
      err: expect.stringContaining('named "wbe"'),
    });
  });
});

it.each([
  [
    'argocd',
    'ref: config',
    'path: extras',
    'Application argocd/cache is not converted: spec.sources: a Release has one',
  ],
  ['argocd', 'path: chart', 'plugin: {}', 'spec.source.plugin: convoy runs no plugins'],
  ['argocd', 'user: shop}', 'hunter2: [', 'spec.sources[0].helm.values: write it as a YAML map'],
  ['argocd', 'v1.4.2', '1.4', 'spec.source.targetRevision: set it to a string'],
  ['argocd', 'prune: true, self', 'prune: "true", self', 'dropped spec.syncPolicy.automated.prune'],
  ['argocd', '{{.name}}', '{{.name | upper}}', 'spec.template.metadata.name: a Fleet has only plain variables'],
  ['argocd', '[{list:', '[{pullRequest: {}}, {list:', 'not converted: spec.generators[0].pullRequest: no counterpart'],
  [
    'argocd',
    'name: detected-chart',
    'name: web, namespace: b',
    'Application argocd/web already becomes Release shop/web',
  ],
  ['argocd', 'sourceType: Helm', 'resources: [{group: argoproj.io, kind: Application}]', 'hand over those instead'],
  ['argocd', 'type: RollingSync', '$&\n    deletionOrder: Reverse', 'remove it before you delete the ApplicationSet'],
  ['argocd', 'user: shop}', 'user: null}', 'spec.sources[0].helm: `kubectl apply` drops values that are null'],
  ['argocd', 'https://example.com/values', 'secrets+age-import:///key.txt?values', 'and set spec.decryption'],
  ['flux', 'name: db,', 'name: db-857mh2h2h8,', 'spec.valuesFrom[0].name: in Git, omit the hash'],
  ['flux', 'wait: true', '', 'spec.wait: Ready waits for health'],
  ['flux', 'name: web,', 'name: flux-system,', 'spec.path: if it holds Flux itself'],
  ['flux', 'name: charts}', 'name: lost}', 'HelmRepository shop/lost was not found'],
  ['flux', '{kind: GitRepository', '{kind: Bucket', 'spec.sourceRef: Bucket has no counterpart'],
  ['flux', '{secretRef: {name: east}}', '{configMapRef: {name: east}}', 'not converted: spec.kubeConfig'],
])('import %s explains the change of %s to %s', async (tool, before, after, message) => {
  const { out, err } = await convert(tool, inputOf(tool).replace(before, after));
  expect(err).toContain(message);
  expect(out + err).not.toContain('hunter2');
});

it.each([
  ['GitRepository', 'Revision', true],
  ['GitRepository', 'ChartVersion', false],
  ['HelmRepository', 'Revision', false],
])('for a chart of a %s with the strategy %s, ignores the chart label: %s', async (kind, strategy, ignores) => {
  const source = kind === 'GitRepository' ? 'name: shop, namespace: flux-system' : 'name: charts';
  const input = inputOf('flux').replace(
    /valuesFiles: .*/,
    `reconcileStrategy: ${strategy}, sourceRef: {kind: ${kind}, ${source}}}`,
  );
  const { out } = await convert('flux', input, 'helmrelease/web');
  expect(out).toContain('kind: Release');
  expect(out.includes('helm.sh~1chart')).toBe(ignores);
});

it("doesn't take a RollingSync without `automated` for a manual sync", async () => {
  const input = inputOf('argocd').replace('      syncPolicy: {automated: {prune: true}}\n', '');
  expect((await convert('argocd', input, 'addons')).err).not.toContain('suspend');
  expect((await convert('argocd', input.replace('RollingSync', 'AllAtOnce'), 'addons')).err).toContain('suspend');
});

it('converts a generated Application only if its ApplicationSet is not converted', async () => {
  const input = inputOf('argocd').replace(
    'name: detected-chart',
    '$&, ownerReferences: [{kind: ApplicationSet, name: addons}]',
  );
  expect((await convert('argocd', input)).out).not.toContain('detected-chart');
  expect((await convert('argocd', input.replace('.name}', '.other}'))).out).toContain('detected-chart');
  expect((await convert('argocd', input, 'application/detected-chart')).code).toBe(0);
});
