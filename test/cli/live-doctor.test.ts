import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { connectByKubeconfig } from '../../src/apps/connect-cluster.ts';
import { crdOf, OWN_KINDS } from '../../src/core/api/index.ts';
import { k0rdentCrds } from '../../src/sandbox/k0rdent/crds.ts';
import { type LiveHarness, liveHarness } from './live-harness.ts';
import { run } from './memory-io.ts';

let env: LiveHarness;
beforeEach(async () => {
  env = await liveHarness();
});
afterEach(() => env.close());

describe('convoy doctor', () => {
  it('finds no problems in a sandbox', async () => {
    const { code, out, err } = await env.run(['doctor']);
    expect(out.split('\n')).toEqual([
      expect.stringMatching(/^ok {7}rules {7}\d+ rules loaded$/),
      `ok       kubeconfig  ${env.description}, namespace default`,
      expect.stringMatching(/^ok {7}server {6}v1\.\d+\.\d+\S*, responded in \d+ ms$/),
      'ok       clock       in sync with the server',
      expect.stringMatching(/^ok {7}versions {4}\d+ served kinds have health rules$/),
      'ok       convoy      not installed; `convoy health` works without it',
      expect.stringMatching(/^ok {7}access {6}you can get, list and watch (\d+) of \1 kinds in namespace default$/),
      '',
    ]);
    expect([code, err]).toEqual([0, '']);
  });

  it('reports a missing kubeconfig and stops', async () => {
    const { code, out } = await run(['doctor', '--kubeconfig', '/nowhere/config'], {
      connectCluster: connectByKubeconfig,
    });
    expect(out).toMatch(
      /^problem {2}kubeconfig {2}kubeconfig \/nowhere\/config: no such file; check the path of --kubeconfig\n/m,
    );
    expect(code).toBe(2);
  });

  it('reports a refused connection', async () => {
    await env.sandbox.close();
    const { code, out } = await env.run(['doctor']);
    expect(out).toMatch(
      /^problem {2}server {6}context .*: the connection was refused; check that the API server runs/m,
    );
    expect(code).toBe(3);
  });

  it('reports clock skew', async () => {
    const { code, out } = await env.run(['doctor'], {
      connectCluster: async (choice) => ({ ...(await connectByKubeconfig(choice)), clockSkew: () => -90_000 }),
    });
    expect(out).toContain(
      'warning  clock       the server is 90 s behind, which skews ages and deadlines; synchronize both clocks with NTP\n',
    );
    expect(code).toBe(0);
  });

  it('reports a provider whose ServiceSets k0rdent also reconciles', async () => {
    for (const definition of k0rdentCrds()) env.create(definition);
    const services = async (): Promise<readonly string[]> =>
      (await env.run(['doctor'])).out.split('\n').filter((line) => line.includes('  services  '));
    const provider = (name: string, adapter: string, selector: object): void => {
      const place = { apiVersion: 'apps/v1', kind: 'Deployment', namespace: 'some', name: adapter, readinessRule: '' };
      const spec = { selector, adapter: place, provisioner: [], provisionerCRDs: [] };
      const apiVersion = 'k0rdent.mirantis.com/v1beta1';
      env.create({ apiVersion, kind: 'StateManagementProvider', metadata: { name }, spec });
    };
    provider('ksm-projectsveltos', 'kcm-controller-manager', { matchLabels: { adapter: 'kcm' } });
    expect(await services()).toEqual([]);
    const exclusive =
      '{"matchLabels":{"convoy":"true"},"matchExpressions":[{"key":"convoy","operator":"DoesNotExist"}]}';
    provider('good', 'convoy', JSON.parse(exclusive));
    expect(await services()).toEqual(["ok       services    k0rdent's own adapter ignores the ServiceSets of convoy"]);
    provider('bad', 'convoy', { matchLabels: { convoy: 'true' } });
    expect(await services()).toEqual([
      "problem  services    k0rdent's own adapter also reconciles the ServiceSets of the provider bad; to prevent that, set spec.selector of the " +
        `provider to ${exclusive}`,
    ]);
    provider('returned', 'kcm-controller-manager', JSON.parse(exclusive));
    expect((await services()).at(-1)).toContain('no adapter reconciles the ServiceSets of the provider returned');
  });

  it('reports missing permissions per kind', async () => {
    const { code, out } = await env.run(['doctor', '-A'], {
      connectCluster: async (choice) => {
        const connection = await connectByKubeconfig(choice);
        const { cluster } = connection;
        const raw: typeof cluster.raw = async (method, path, body, options) => {
          const forbidden = /"resource":"jobs","verb":"(?:list|watch)"/.test(JSON.stringify(body ?? ''));
          return forbidden ? { status: { allowed: false } } : cluster.raw(method, path, body, options);
        };
        return {
          ...connection,
          cluster: Object.assign(Object.create(cluster), {
            raw,
            get: cluster.get.bind(cluster),
            list: cluster.list.bind(cluster),
            discovery: cluster.discovery,
            description: cluster.description,
          }),
        };
      },
    });
    expect(out).toContain(
      'problem  access      you cannot list, watch jobs.batch in all namespaces; ask for a Role or ClusterRole that allows it\n',
    );
    expect(code).toBe(1);
  });

  it('reports invalid rules and continues', async () => {
    const { code, out } = await env.run(['doctor', '--rules', 'gone.yaml'], { files: {} });
    expect(out).toMatch(/^problem {2}rules {7}gone\.yaml: no such file; check the path\nok {7}kubeconfig/);
    expect(code).toBe(1);
  });

  describe('with convoy installed', () => {
    const convoyLines = (out: string): readonly string[] =>
      out.split('\n').filter((line) => line.includes('  convoy  '));
    const ruleSet = (name: string, conditions?: readonly object[]): void => {
      const rules = [{ apiVersion: 'example.com/v1', resources: ['widgets'], healthy: 'true' }];
      const kind = 'GlobalHealthRuleSet';
      env.create({ apiVersion: 'convoy.kumodo.io/v1alpha1', kind, metadata: { name }, spec: { rules } });
      if (conditions !== undefined) env.setStatus(kind, name, { conditions });
    };
    const ready = (status: string, message: string): object => ({
      type: 'Ready',
      status,
      reason: 'RuleInvalid',
      message,
      lastTransitionTime: '2026-03-02T10:00:00Z',
    });

    it('reports that the CRDs are up to date and the rule sets compile', async () => {
      for (const own of OWN_KINDS) env.create({ ...crdOf(own) });
      ruleSet('good', [ready('True', '1 rule compiles')]);
      const { code, out } = await env.run(['doctor']);
      expect(convoyLines(out)).toEqual([
        'ok       convoy      5 of 5 CRDs are up to date',
        'ok       convoy      1 rule set compiles',
      ]);
      expect(code).toBe(0);
    });

    it('reports older, newer and missing CRDs, and rule sets that do not compile', async () => {
      const [release, inventory, local, global, fleet] = OWN_KINDS.map((own) => structuredClone({ ...crdOf(own) }));
      const properties = (definition: unknown, part: string) =>
        (
          definition as never as {
            spec: {
              versions: {
                schema: { openAPIV3Schema: { properties: Record<string, { properties: Record<string, unknown> }> } };
              }[];
            };
          }
        ).spec.versions[0]?.schema.openAPIV3Schema.properties[part]?.properties ?? {};
      delete properties(release, 'status')['held'];
      properties(inventory, 'spec')['more'] = { type: 'string' };
      for (const definition of [release, inventory, global, fleet]) env.create({ ...definition });
      expect(local).toBeDefined();
      ruleSet('bad', [ready('False', 'bad#0 healthy 1:8: no such field\nstatus.x')]);
      ruleSet('new');
      const { code, out } = await env.run(['doctor']);
      const hint = 'run `convoy install --only crds | kubectl apply --server-side -f -`';
      expect(convoyLines(out)).toEqual([
        `problem  convoy      healthrulesets.convoy.kumodo.io CRD is not installed; ${hint}`,
        `problem  convoy      the releases CRD is outdated and lacks status.held; ${hint}`,
        'warning  convoy      the releaseinventories CRD is newer than this CLI and adds spec.more; upgrade convoy',
        'ok       convoy      2 of 4 CRDs are up to date',
        'problem  convoy      the rule set bad: bad#0 healthy 1:8: no such field; run `kubectl describe` on it for details',
        'warning  convoy      1 rule set not reconciled yet; check that the operator is running: kubectl get pods -A -l app.kubernetes.io/name=convoy',
      ]);
      expect(code).toBe(1);
    });

    it('warns about Releases that select no rule set', async () => {
      for (const own of OWN_KINDS) env.create({ ...crdOf(own) });
      ruleSet('good', [ready('True', '1 rule compiles')]);
      const specs = {
        all: { healthAssessment: { globalRuleSetSelector: {} } },
        empty: { healthAssessment: {} },
        off: {},
        typo: { healthAssessment: { globalRuleSetSelector: { matchLabels: { no: 'match' } } } },
      };
      for (const [name, more] of Object.entries(specs)) {
        const spec = { source: { inline: { manifests: '' } }, ...more };
        const metadata = { name, namespace: 'default' };
        env.create({ apiVersion: 'convoy.kumodo.io/v1alpha1', kind: 'Release', metadata, spec });
      }
      const { code, out } = await env.run(['doctor']);
      expect(convoyLines(out).slice(2)).toEqual([
        expect.stringMatching(/^warning .* Release default\/empty: spec.healthAssessment selects no rule set/),
        expect.stringMatching(/^warning .* Release default\/typo: spec.healthAssessment selects no rule set/),
      ]);
      expect(code).toBe(0);
    });

    it('warns about a rollback without health assessment', async () => {
      for (const own of OWN_KINDS) env.create({ ...crdOf(own) });
      const spec = { source: { inline: { manifests: '' } }, remediation: { rollback: true } };
      const metadata = { name: 'shop', namespace: 'default' };
      env.create({ apiVersion: 'convoy.kumodo.io/v1alpha1', kind: 'Release', metadata, spec });
      expect((await env.run(['doctor'])).out).toMatch(
        /warning .* default\/shop: spec.remediation.rollback has no effect/,
      );
    });

    it('explains how to install rule sets if there are none', async () => {
      for (const own of OWN_KINDS) env.create({ ...crdOf(own) });
      const { code, out } = await env.run(['doctor']);
      expect(convoyLines(out)).toEqual([
        'ok       convoy      5 of 5 CRDs are up to date',
        'warning  convoy      no rule sets found, so no Release is assessed; start the operator, or run `convoy install --only rules | kubectl apply --server-side -f -`',
      ]);
      expect(code).toBe(0);
    });
  });
});
