import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { API_VERSION, crdOf, GROUP, OWN_KINDS, readRelease, VERSION } from '../../core/api/index.ts';
import { asList, type JsonMap } from '../../core/object/fields.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import type { Cluster, ResourcePath } from '../../ports/cluster.ts';
import { apiErrorOf, at, TYPES } from './cluster/harness.ts';

const NAMESPACE = 'own-kinds';

function pathOf(kind: string): ResourcePath {
  const own = OWN_KINDS.find((one) => one.kind === kind);
  if (own === undefined) throw new Error(`${kind} is not a convoy kind`);
  const type = { group: GROUP, version: VERSION, resource: own.plural };
  return { type, namespace: own.scope === 'Cluster' ? '' : NAMESPACE };
}

const INLINE = { inline: { manifests: 'kind: ConfigMap' } };

function release(spec: JsonMap, name = 'a'): KubernetesObject {
  return { apiVersion: API_VERSION, kind: 'Release', metadata: { name }, spec };
}

function withPolicy(syncPolicy: JsonMap): KubernetesObject {
  return release({ source: INLINE, syncPolicy });
}

function ruleSet(rule: JsonMap, spec: JsonMap = {}): KubernetesObject {
  const rules = [{ apiVersion: 'example.com/v1', resources: ['widgets'], ...rule }];
  return { apiVersion: API_VERSION, kind: 'HealthRuleSet', metadata: { name: 'a' }, spec: { rules, ...spec } };
}

/** Invalid objects: title, object, the field that the error names, and its message. */
const REFUSED: readonly [string, KubernetesObject, string, RegExp][] = [
  [
    'two sources',
    release({ source: { ...INLINE, configMap: { name: 'x' } } }),
    'spec.source',
    /set exactly one of inline, configMap, git, oci and helm/,
  ],
  [
    'an empty source',
    release({ source: {} }),
    'spec.source',
    /set exactly one of inline, configMap, git, oci and helm/,
  ],
  ['a missing source', release({}), 'spec.source', /Required value/],
  [
    'manifests and objects',
    release({ source: { inline: { manifests: 'x', objects: [{}] } } }),
    'spec.source.inline',
    /set either manifests or objects/,
  ],
  [
    'a branch and a tag',
    release({ source: { git: { url: 'https://x', ref: { branch: 'main', tag: 'v1' } } } }),
    'spec.source.git.ref',
    /set at most one of branch, tag, semver and commit/,
  ],
  [
    'kustomize with an inline source',
    release({ source: INLINE, kustomize: { namePrefix: 'a-' } }),
    'spec',
    /kustomize requires a git, oci or helm source/,
  ],
  [
    'kustomize.path with a chart',
    release({ source: { helm: { chart: 'a', repo: { url: 'https://example.com' } } }, kustomize: { path: 'a' } }),
    'spec',
    /kustomize.path does not apply to a helm source/,
  ],
  [
    'a malformed commit SHA',
    release({ source: { git: { url: 'https://x', ref: { commit: 'main' } } } }),
    'spec.source.git.ref.commit',
    /should match/,
  ],
  [
    'an artifact without tag, semver or digest',
    release({ source: { oci: { url: 'oci://registry.example/app' } } }),
    'spec.source.oci',
    /set exactly one of tag, semver and digest/,
  ],
  [
    'an artifact with two of them',
    release({ source: { oci: { url: 'oci://registry.example/app', tag: '1', semver: '^1' } } }),
    'spec.source.oci',
    /set exactly one of tag, semver and digest/,
  ],
  [
    'an artifact URL without oci://',
    release({ source: { oci: { url: 'registry.example/app', tag: '1' } } }),
    'spec.source.oci.url',
    /should match '\^oci:\/\/\.\+'/,
  ],
  [
    'a chart without a repository',
    release({ source: { helm: { chart: 'web', repo: {} } } }),
    'spec.source.helm.repo',
    /set either url or git/,
  ],
  [
    'a name of more than 200 characters',
    release({ source: INLINE }, 'a'.repeat(201)),
    'metadata.name',
    /Too long: may not be more than 200/,
  ],
  ['a duration without a unit', withPolicy({ interval: '5' }), 'spec.syncPolicy.interval', /should match/],
  ['a duration in words', withPolicy({ timeout: 'five minutes' }), 'spec.syncPolicy.timeout', /should match/],
  ['a zero interval', withPolicy({ interval: '0s' }), 'spec.syncPolicy.interval', /must be at least 1s/],
  [
    'an unknown enum value',
    withPolicy({ conflicts: 'Ignore' }),
    'spec.syncPolicy.conflicts',
    /supported values: "Abort", "Force"/,
  ],
  [
    'a drift path that is not a JSON pointer',
    withPolicy({ drift: { ignore: [{ paths: ['spec.replicas'] }] } }),
    'spec.syncPolicy.drift.ignore[0].paths[0]',
    /should match '\^\/'/,
  ],
  [
    'a history limit of 0',
    release({ source: INLINE, historyLimit: 0 }),
    'spec.historyLimit',
    /greater than or equal to 1/,
  ],
  ['a rule without healthy', ruleSet({}), 'spec.rules[0].healthy', /Required value/],
  ['a rule with an empty healthy', ruleSet({ healthy: '' }), 'spec.rules[0].healthy', /at least 1 chars long/],
  ['an unknown preamble', ruleSet({ healthy: 'true' }, { preamble: 'Full' }), 'spec.preamble', /"Standard"/],
];

/** Objects that the API server must accept. Any mistakes in them are reported in status instead. */
const ACCEPTED: readonly [string, KubernetesObject][] = [
  [
    'an invalid selector',
    release({
      source: INLINE,
      healthAssessment: { globalRuleSetSelector: { matchExpressions: [{ key: 'a b', operator: 'Like' }] } },
    }),
  ],
  ['a malformed deadline', release({ source: INLINE, healthAssessment: { deadline: 'soon' } })],
  ['a zero deadline', release({ source: INLINE, healthAssessment: { deadline: '0s' } })],
  ['a rule that does not compile', ruleSet({ healthy: 'status.' })],
  ['a health assessment without a selector', release({ source: INLINE, healthAssessment: {} })],
  ['a name of 200 characters', release({ source: INLINE }, 'a'.repeat(200))],
];

/** Installs convoy's CRDs and waits until they are served. */
export async function installOwnCrds(cluster: Cluster): Promise<void> {
  const path = { type: TYPES.customResourceDefinitions, namespace: '' };
  for (const own of OWN_KINDS) {
    const object = crdOf(own) as KubernetesObject;
    await cluster.apply({ ...path, name: `${own.plural}.${GROUP}` }, object, { fieldManager: 'convoy', force: true });
  }
  const limit = AbortSignal.timeout(30_000);
  for (const own of OWN_KINDS) {
    const fieldSelector = `metadata.name=${own.plural}.${GROUP}`;
    for await (const event of cluster.watch(path, { fieldSelector, signal: limit })) {
      const established = asList('object' in event ? at(event.object, 'status', 'conditions') : []).some(
        (condition) => at(condition, 'type') === 'Established' && at(condition, 'status') === 'True',
      );
      if (established) break;
    }
    while ((await cluster.discovery.kind(GROUP, own.kind)) === undefined && !limit.aborted) {
      cluster.discovery.invalidate();
    }
  }
}

/** Registers tests of how an API server validates and defaults convoy's kinds. */
export function ownKindsContract(name: string, clusterOf: () => Cluster): void {
  describe(`convoy's kinds on ${name}`, () => {
    let cluster: Cluster;
    const create = (object: KubernetesObject): Promise<KubernetesObject> =>
      cluster.create(pathOf(String(object['kind'])), object);

    beforeAll(async () => {
      cluster = clusterOf();
      await installOwnCrds(cluster);
      await cluster.create(
        { type: TYPES.namespaces, namespace: '' },
        { apiVersion: 'v1', kind: 'Namespace', metadata: { name: NAMESPACE } },
      );
    });

    afterAll(async () => {
      for (const { kind } of OWN_KINDS) await cluster.deleteCollection(pathOf(kind));
    });

    it.each(REFUSED)('%s is rejected with the field and the reason', async (_, object, where, why) => {
      const { code, causes } = await apiErrorOf(create(object));
      expect(code).toBe(422);
      const cause = causes.find(({ field }) => field === where);
      expect(cause, JSON.stringify(causes)).toBeDefined();
      expect(cause?.message).toMatch(why);
    });

    it('a misspelled field is rejected by name', async () => {
      const { code, message } = await apiErrorOf(create(release({ source: INLINE, syncPolcy: {} })));
      expect(code).toBe(400);
      expect(message).toContain('unknown field "spec.syncPolcy"');
    });

    it.each(ACCEPTED)('%s is accepted', async (_, object) => {
      const path = pathOf(String(object['kind']));
      const created = await create(object);
      await cluster.delete({ ...path, name: String(at(object, 'metadata', 'name')) });
      expect(at(created, 'metadata', 'uid')).toBeDefined();
    });

    it('the server and readRelease apply the same defaults', async () => {
      const created = await create(release({ source: INLINE, healthAssessment: {} }, 'defaults'));
      const stored = readRelease(created);
      const unstored = readRelease(release({ source: INLINE, healthAssessment: {} }, 'defaults'));
      if (!('value' in stored && 'value' in unstored)) throw new Error('a Release cannot be read');
      expect(unstored.value.spec).toEqual(stored.value.spec);
      expect(at(created, 'spec', 'syncPolicy')).toEqual({
        interval: '5m',
        retryInterval: '30s',
        timeout: '10m',
        prune: true,
        allowEmpty: false,
        force: false,
        conflicts: 'Force',
        drift: { mode: 'Correct' },
      });
    });

    it('embedded objects keep their unknown fields', async () => {
      const objects = [{ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'x' }, data: { a: '1' } }];
      const created = await create(release({ source: { inline: { objects } } }, 'objects'));
      expect(at(created, 'spec', 'source', 'inline', 'objects')).toEqual(objects);
    });
  });
}
