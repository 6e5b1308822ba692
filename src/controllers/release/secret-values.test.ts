import { beforeEach, describe, expect, it } from 'vitest';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { SecretNeeded } from '../../ports/renderer.ts';
import { configMap, ReleaseHarness } from './release-harness.fixture.ts';

let harness: ReleaseHarness;
beforeEach(() => {
  harness = new ReleaseHarness();
});

function secret(name: string, data: Readonly<Record<string, string>>, type = 'Opaque'): void {
  const encoded = Object.entries(data).map(([key, text]) => [key, Buffer.from(text).toString('base64')]);
  const metadata = { name, namespace: 'shop' };
  harness.create({ apiVersion: 'v1', kind: 'Secret', metadata, type, data: Object.fromEntries(encoded) });
}

const chart = { chart: 'web', repo: { url: 'https://charts.example' } };
/** An invalid object whose value the server quotes in its error. */
const refused = {
  apiVersion: 'convoy.kumodo.io/v1alpha1',
  kind: 'Release',
  metadata: { name: 'inner' },
  spec: { source: { configMap: { name: 'a' } }, syncPolicy: { conflicts: 'hunter2' } },
};
const valuesFrom = [{ kind: 'Secret', name: 'values' }];

describe('a chart with Secret values', () => {
  beforeEach(() => secret('values', { 'values.yaml': '{"dsn": "hunter2"}' }));

  /** Returns everything that a tenant can see of the Release. */
  const shown = (): string => JSON.stringify([harness.status, harness.events]);

  it.each<[string, readonly KubernetesObject[]]>([
    ['a kind that is not served', [{ apiVersion: 'v1', kind: 'hunter2', metadata: { name: 'a' } }]],
    ['a duplicate name', [configMap('hunter2'), configMap('hunter2', { a: 'b' })]],
    ['an invalid name', [configMap('hunter2/%')]],
  ])('reports only the location of %s', async (_what, objects) => {
    harness.renderer.chart = () => objects;
    harness.releaseOf({ source: { helm: { ...chart, valuesFrom } } });
    await harness.run();
    expect(harness.conditions[0]).toBe('Ready=False RenderFailed');
    expect(harness.readyMessage).toMatch(
      /^chart: document \d is not a valid object; details are hidden .* Secret values$/,
    );
    expect(shown()).not.toContain('hunter2');
  });

  it('keeps the cause of a failure out of the log', async () => {
    harness.renderer.chart = () => [configMap('a')];
    harness.verdicts = { a: { state: 'Degraded', reason: 'Failed', message: 'no PriorityClass hunter2' } };
    harness.releaseOf({ source: { helm: { ...chart, valuesFrom } }, healthAssessment: {} });
    await harness.settle();
    expect(harness.logged.at(-1)).toMatchObject({ message: 'attempt failed', reason: 'WaveDegraded' });
    expect(JSON.stringify(harness.logged)).not.toContain('hunter2');
  });

  it('redacts API server messages, even after a restart', async () => {
    harness.renderer.chart = () => [refused];
    harness.releaseOf({ source: { helm: { ...chart, valuesFrom } } });
    await harness.run();
    expect(harness.conditions[0]).toBe('Ready=False ApplyFailed');
    expect(harness.readyMessage).toContain('its message is hidden because it may contain Secret values');
    harness.restart();
    await harness.clock.advance(60_000);
    await harness.run();
    expect(harness.readyMessage).toContain('its message is hidden because it may contain Secret values');
    expect(shown()).not.toContain('hunter2');
  });

  it('is not redacted if the values do not come from a Secret', async () => {
    harness.renderer.chart = () => [refused];
    harness.releaseOf({ source: { helm: chart } });
    await harness.run();
    expect(harness.readyMessage).toContain('hunter2');
  });

  it('does not quote a Secret that cannot be parsed as values', async () => {
    secret('text', { 'values.yaml': 'hunter2: 1\nhunter2: 2\n' });
    harness.releaseOf({ source: { helm: { ...chart, valuesFrom: [{ kind: 'Secret', name: 'text' }] } } });
    await harness.run();
    expect(harness.conditions[0]).toBe('Ready=False SourceFailed');
    expect(shown()).not.toContain('hunter2');
  });
});

describe('a chart that looks up Secrets', () => {
  it('stays redacted and is not rendered again after a restart', async () => {
    secret('db', { password: 'hunter2' });
    harness.renderer.chart = (request) => {
      if (request.kind === 'chart' && request.secrets?.['shop/db'] === undefined) throw new SecretNeeded('shop/db');
      return [refused];
    };
    harness.releaseOf({ source: { helm: chart } });
    await harness.run();
    harness.restart();
    await harness.clock.advance(60_000);
    await harness.run();
    expect(harness.readyMessage).toContain('its message is hidden');
    expect(harness.renderer.renders).toBe(2);
  });

  it('fails if the lookups never end', async () => {
    harness.renderer.chart = () => {
      throw new SecretNeeded(`shop/s${harness.renderer.renders}`);
    };
    harness.releaseOf({ source: { helm: chart } });
    await harness.run();
    expect(harness.readyMessage).toContain('looks up more than 32 Secrets');
  });
});

describe('the token of a ServiceAccount', () => {
  it.each<[string, KubernetesObject]>([
    ['values', { helm: { ...chart, valuesFrom: [{ kind: 'Secret', name: 'admin', key: 'token' }] } }],
    ['optional values', { helm: { ...chart, valuesFrom: [{ kind: 'Secret', name: 'admin', optional: true }] } }],
    ['credentials', { git: { url: 'https://git.example/web', secretRef: { name: 'admin' } } }],
  ])('is not read for %s', async (_what, source) => {
    secret('admin', { token: 'ey.hunter2' }, 'kubernetes.io/service-account-token');
    harness.releaseOf({ source });
    await harness.run();
    expect(harness.conditions[0]).toBe('Ready=False SourceFailed');
    expect(harness.readyMessage).toContain('is a ServiceAccount token, which Releases are forbidden to read');
    expect(harness.fetcher.fetched).toEqual([]);
  });
});

describe('SOPS', () => {
  const ciphertext = 'ENC[AES256_GCM,data:a,iv:b,tag:c,type:str]';
  const sops = { mac: ciphertext };
  const stripped = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'a' } };

  it.each<[string, KubernetesObject]>([
    ['its metadata', { ...configMap('a'), sops }],
    ['ciphertext in stringData', { ...stripped, stringData: { a: ciphertext } }],
    ['encoded ciphertext', { ...stripped, data: { a: btoa(ciphertext) } }],
  ])('an object with %s is not applied', async (_what, object) => {
    harness.release([object]);
    await harness.run();
    expect(harness.conditions[0]).toBe('Ready=False RenderFailed');
    expect(harness.readyMessage).toContain('inline: document 1 is still encrypted with SOPS');
  });

  it.each([
    ['values', { values: { sops } }],
    ['valuesFrom[0]', { valuesFrom }],
  ])('encrypted %s is rejected', async (where, helm) => {
    secret('values', { 'values.yaml': JSON.stringify({ sops }) });
    harness.releaseOf({ source: { helm: { ...chart, ...helm } } });
    await harness.run();
    expect(harness.readyMessage).toContain(
      `spec.source.helm.${where} is encrypted with SOPS; list the file in valueFiles`,
    );
  });

  it('a plugin identity, or one under another key, is not used', async () => {
    secret('keys', { 'a.agekey': '# AGE-SECRET-KEY-1A\nAGE-PLUGIN-SH-1A', 'keys.txt': 'AGE-SECRET-KEY-1A' });
    harness.releaseOf({ source: { helm: chart }, decryption: { secretRef: { name: 'keys' } } });
    await harness.run();
    expect(harness.readyMessage).toContain('Secret keys has no age identity');
  });
});
