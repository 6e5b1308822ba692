import { load, loadAll } from 'js-yaml';
import { describe, expect, it } from 'vitest';
import { asList, asMap, field } from '../../src/core/object/fields.ts';
import { run } from './memory-io.ts';

async function objects(...flags: readonly string[]): Promise<readonly Readonly<Record<string, unknown>>[]> {
  const { code, out, err } = await run(['install', '--image=registry.example.com/convoy:1', ...flags]);
  expect([code, err]).toEqual([0, '']);
  return loadAll(out).map(asMap);
}

const kinds = (all: readonly unknown[]): readonly unknown[] => all.map((object) => field(object, 'kind'));

describe('convoy install', () => {
  it('prints the manifests in apply order', async () => {
    const all = kinds(await objects());
    expect(all.slice(0, 5)).toEqual(Array.from({ length: 5 }, () => 'CustomResourceDefinition'));
    expect(all.indexOf('Namespace')).toBeLessThan(all.indexOf('ServiceAccount'));
    expect(all.indexOf('ServiceAccount')).toBeLessThan(all.indexOf('Deployment'));
    expect(all.slice(-5)).toEqual(['Deployment', 'PodDisruptionBudget', 'NetworkPolicy', 'Service', 'APIService']);
  });

  it('prints the rule sets only on request, because the operator creates them', async () => {
    expect(kinds(await objects())).not.toContain('GlobalHealthRuleSet');
    expect(new Set(kinds(await objects('--only', 'rules')))).toEqual(new Set(['GlobalHealthRuleSet']));
  });

  it('says that no image is published if it uses the default one', async () => {
    const { out, err } = await run(['install']);
    expect(out).toContain('image: localhost:5000/convoy:1.2.3');
    expect(err).toContain('make image-push IMAGE=localhost:5000/convoy');
    expect((await run(['install', '--only', 'crds'])).err).toBe('');
  });

  it('passes only valid flags to the operator', async () => {
    const [deployment] = await objects('--only', 'operator', '--default-service-account', 'deployer');
    const template = field(field(deployment, 'spec'), 'template');
    const [container] = asList(field(field(template, 'spec'), 'containers'));
    const args = asList(field(container, 'args')).map(String);
    let taken: unknown;
    const { err } = await run(args, {
      runOperator: async (options) => {
        taken = options;
      },
    });
    expect(err).toBe('');
    expect(taken).toMatchObject({
      shards: 16,
      defaultServiceAccount: 'deployer',
      operations: { host: '0.0.0.0', port: 8080 },
      aggregatedApi: { host: '0.0.0.0', port: 6443, service: 'convoy' },
      cluster: { namespace: 'convoy-system' },
    });
  });

  it('validates and forwards extra operator flags', async () => {
    const [deployment] = await objects('--only', 'operator', '--', '--log-level', 'debug');
    expect(JSON.stringify(deployment)).toContain('"--log-level","debug"]');
    const refused = async (...flags: readonly string[]): Promise<unknown> => (await run(['install', ...flags])).err;
    expect(await refused('--', '--log-levle', 'debug')).toMatch(/--log-levle.*did you mean --log-level/);
    expect(await refused('--', '--log-level', 'loud')).toContain('--log-level "loud" is not supported');
    expect(await refused('--', '--controllers=services')).toContain('--controllers is not allowed after --');
    expect(await refused('--', '--help')).toContain('--help');
    expect(await refused('crds')).toContain('crds');
  });

  it('grants only the permissions that the selected features need', async () => {
    const granted = async (...flags: readonly string[]): Promise<string> =>
      JSON.stringify(await objects('--only', 'rbac', ...flags));
    expect(await granted()).not.toContain('"cluster-admin"');
    expect(await granted('--cluster-admin')).toContain('"cluster-admin"');
    expect(await granted('--no-aggregated-api')).not.toMatch(/authentication-reader|v1alpha1\.subresources/);
    expect(await granted('--controllers', 'observer')).not.toContain('"delete"],"resourceNames"');
    const observer = await objects('--only', 'rbac', '--controllers', 'observer', '--rule-sets', 'none');
    const role = observer.find(
      ({ kind, metadata }) => kind === 'ClusterRole' && field(metadata, 'name') === 'convoy-operator',
    );
    const verbs = asList(role?.['rules']).flatMap((rule) => asList(field(rule, 'verbs')));
    expect(verbs).not.toContain('delete');
    expect(verbs).not.toContain('*');
  });

  it('allows impersonating only the listed ServiceAccounts, or any with "*"', async () => {
    const accounts = async (...flags: readonly string[]): Promise<unknown> => {
      const all = await objects('--only', 'rbac', ...flags);
      const rules = all.flatMap((object) => asList(object['rules']));
      return field(
        rules.find((rule) => asList(field(rule, 'verbs')).includes('impersonate')),
        'resourceNames',
      );
    };
    expect(await accounts()).toEqual(['deployer']);
    expect(await accounts('--service-accounts', 'ci, admin')).toEqual(['deployer', 'ci', 'admin']);
    expect(await accounts('--default-service-account', 'flux')).toEqual(['flux']);
    expect(await accounts('--service-accounts', '*')).toBeUndefined();
  });

  it('prints the objects for a tenant namespace', async () => {
    const [account, binding, ...more] = await objects('--tenant', 'shop');
    expect(account).toMatchObject({ kind: 'ServiceAccount', metadata: { name: 'deployer', namespace: 'shop' } });
    expect(binding).toMatchObject({
      kind: 'RoleBinding',
      metadata: { namespace: 'shop' },
      roleRef: { name: 'edit' },
      subjects: [{ name: 'deployer', namespace: 'shop' }],
    });
    expect(more).toEqual([]);
  });

  it('prints one List with -o json', async () => {
    const { out } = await run(['install', '--only', 'crds', '-o', 'json']);
    expect(asMap(load(out))).toMatchObject({
      kind: 'List',
      items: [{ kind: 'CustomResourceDefinition' }, {}, {}, {}, {}],
    });
  });

  it.each([
    [['--only', 'all'], '--only "all" is not a valid part; use crds, rules, rbac, operator'],
    [
      ['--replicas', '0'],
      '--replicas must be an integer from 1 to 16, got 0; use only digits, for example --replicas 4',
    ],
    [['--image', 'a b'], '--image "a b" is not a valid image; use the form registry/name:tag'],
    [['--tenant', 'shop', '--only', 'crds'], '--tenant and --only are mutually exclusive; remove one of them'],
    [
      ['--cluster-admin', '--default-service-account', 'x'],
      '--cluster-admin and --default-service-account are mutually exclusive; remove one of them',
    ],
    [['-n', 'Convoy'], '--namespace "Convoy" is not a valid name; use lowercase letters, digits, - and .'],
    [
      ['--read', 'secrets'],
      '--read "secrets" is not a resource of an API group; use RESOURCE.GROUP or *.GROUP, such as widgets.example.com',
    ],
    [
      ['--release-namespaces', ''],
      '--release-namespaces "" is not a valid name; use lowercase letters, digits, - and .',
    ],
    [
      ['--controllers', 'services', '--release-namespaces', 'shop'],
      'the services controller reads Secrets and ConfigMaps in all namespaces; remove --release-namespaces',
    ],
    [
      ['--controllers', 'services', '--k0rdent-provider', 'convoy', '-n', 'kcm-system'],
      'k0rdent treats an adapter in its namespace as its own; choose another --namespace',
    ],
  ])('rejects %j in one line', async (flags, message) => {
    expect(await run(['install', ...flags])).toEqual({ code: 2, out: '', err: `convoy: ${message}\n` });
  });
});
