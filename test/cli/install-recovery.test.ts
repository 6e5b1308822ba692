import { describe, expect, it } from 'vitest';
import { run } from './memory-io.ts';

const ALONE = '--controllers recovery --recovery-namespace shop';

async function install(flags: string) {
  const { out, err } = await run(['install', '--image=convoy', '-o', 'json', ...flags.split(' ')]);
  expect(err).toBe('');
  const { items } = JSON.parse(out);
  const kinds: string[] = items.map(({ kind }: { kind: string }) => kind);
  const { spec } = items[kinds.indexOf('Deployment')];
  return { kinds, spec, rules: items[kinds.lastIndexOf('Role')].rules, container: spec.template.spec.containers[0] };
}

describe('convoy install --controllers recovery', () => {
  it('prints no CRDs and no cluster-wide permissions without other controllers', async () => {
    const { kinds, rules, container } = await install(`${ALONE} --recovery-namespace bank`);
    expect(kinds.join(' ')).toBe(
      'Namespace ServiceAccount ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding Role RoleBinding Role RoleBinding Deployment NetworkPolicy Service PersistentVolumeClaim',
    );
    expect(rules).toEqual([
      { apiGroups: ['apps'], resources: ['deployments'], verbs: ['get', 'patch'] },
      { apiGroups: ['apps'], resources: ['replicasets'], verbs: ['list'] },
      { apiGroups: [''], resources: ['pods'], verbs: ['get', 'list'] },
      { apiGroups: ['events.k8s.io'], resources: ['events'], verbs: ['create', 'patch'] },
    ]);
    expect(container.env).toContainEqual({ name: 'ALLOWED_NAMESPACES', value: 'shop,bank' });
    expect(container.args.join()).not.toMatch(/--leader-elect|--shards/);
  });

  it('with SQLite runs one pod at a time on a writable volume, even with the release controller', async () => {
    const { kinds, spec } = await install('--controllers release,recovery --recovery-namespace shop');
    expect(kinds).toEqual(expect.arrayContaining(['CustomResourceDefinition', 'APIService', 'PersistentVolumeClaim']));
    expect(spec).toMatchObject({ replicas: 1, strategy: { type: 'Recreate' } });
    expect(spec.template.spec).toMatchObject({ enableServiceLinks: false, securityContext: { fsGroup: 65532 } });
  });

  it('with Redis runs two replicas without a volume', async () => {
    const { kinds, spec, container } = await install(`${ALONE} --recovery-store redis`);
    expect(kinds).not.toContain('PersistentVolumeClaim');
    expect(spec.replicas).toBe(2);
    expect(container.env).toContainEqual({ name: 'RECOVERY_STORE', value: 'redis' });
  });

  it('with probes through the API server grants pods/proxy', async () => {
    const { rules, container } = await install(`${ALONE} --recovery-probe-via apiserver`);
    expect(rules).toContainEqual({ apiGroups: [''], resources: ['pods/proxy'], verbs: ['get'] });
    expect(container.env).toContainEqual({ name: 'PROBE_VIA', value: 'apiserver' });
  });

  it.each([
    ['--controllers recovery', 'pass --recovery-namespace NAME'],
    ['--recovery-namespace shop', 'add --controllers release,observer,recovery'],
    [`${ALONE},bank`, 'not a valid namespace name'],
    [`${ALONE} --recovery-namespace kube-system`, 'never rolls back'],
    [`${ALONE} -n shop`, 'never rolls back'],
    [`${ALONE} --replicas 2`, 'add --recovery-store redis'],
    [`${ALONE} --recovery-store etcd`, 'use sqlite or redis'],
    [`${ALONE} --cluster-admin`, 'does not use --cluster-admin'],
  ])('rejects %s', async (flags, message) => {
    expect(await run(['install', ...flags.split(' ')])).toMatchObject({
      out: '',
      err: expect.stringContaining(message),
    });
  });
});
