import { describe, expect, it } from 'vitest';
import { run } from './memory-io.ts';

function health(objects: readonly object[], ...flags: string[]) {
  return run(['health', '-f', '-', ...flags], { files: { '-': JSON.stringify(objects) } });
}

function object(kind: string, name: string, owner = '', phase = 'Pending') {
  const metadata = { name, namespace: 'shop', uid: name, labels: { kind }, ownerReferences: [{ uid: owner }] };
  return { apiVersion: 'example.test/v1', kind, metadata, status: { phase } };
}

describe('-o tree', () => {
  /** Returns the lines without their messages. */
  async function tree(objects: readonly object[], ...flags: string[]): Promise<string[]> {
    return (await health(objects, '-o', 'tree', ...flags)).out.replace(/: .*/g, '').trimEnd().split('\n');
  }

  it('nests objects below their nearest unhealthy owner, worst first, and limits the pods', async () => {
    const pods = ['a', 'b', 'c'].map((name) => object('Pod', name, 'db'));
    const owners = [object('App', 'app'), object('Tier', 'tier', 'app', 'Ready'), object('Database', 'db', 'tier')];
    expect(
      await tree([...pods, object('Pod', 'd', 'db', 'Failed'), ...owners, object('Cache', 'cache', 'app')]),
    ).toEqual([
      'Progressing  App shop/app',
      '             ├─ Database db',
      'Degraded     │  ├─ Pod d',
      '             │  ├─ Pod a',
      '             │  ├─ Pod b',
      '             │  └─ and 1 more pod',
      '             └─ Cache cache',
      '1 problem in 8 objects',
    ]);
  });

  it('shows unselected objects only below selected ones', async () => {
    const objects = [object('App', 'app'), object('Database', 'db', 'app'), object('Pod', 'a', 'db')];
    expect(await tree(objects, '-l', 'kind=Database')).toEqual([
      'Progressing  Database shop/db',
      '             └─ Pod a',
      '1 problem in 1 object',
    ]);
  });

  it('nests an object below the Release that applied it', async () => {
    const app = object('App', 'app');
    const annotations = { 'convoy.kumodo.io/release-id': 'home/shop/web' };
    const release = { ...object('Release', 'web'), apiVersion: 'convoy.kumodo.io/v1alpha1' };
    expect(await tree([{ ...app, metadata: { ...app.metadata, annotations } }, release])).toEqual([
      'Progressing  Release shop/web',
      '             └─ App app',
      '1 problem in 2 objects',
    ]);
  });

  it('nests a Release below its Fleet', async () => {
    const fleet = { ...object('Fleet', 'web'), apiVersion: 'convoy.kumodo.io/v1alpha1' };
    const metadata = { name: 'web', namespace: 'shop', labels: { 'convoy.kumodo.io/fleet': 'web' } };
    expect(await tree([{ ...fleet, kind: 'Release', metadata }, fleet])).toEqual([
      'Progressing  Fleet shop/web',
      '             └─ Release web',
      '1 problem in 2 objects',
    ]);
  });

  it('loses no object in a cycle of owners', async () => {
    expect(await tree([object('App', 'a', 'b'), object('App', 'b', 'a')])).toEqual([
      'Progressing  App shop/a',
      'Progressing  App shop/b',
      '2 problems in 2 objects',
    ]);
  });

  it('prints only the summary if all objects are healthy', async () => {
    expect(await tree([object('App', 'a', '', 'Ready')])).toEqual(['no problems in 1 object']);
  });
});

describe('manifests that were never applied', () => {
  const deployment = { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web', creationTimestamp: null } };
  const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, status: { loadBalancer: {} } };

  it('are reported on stderr, with the command that checks the live objects', async () => {
    const { code, out, err } = await health([deployment, service], '-o', 'json');
    expect(err).toMatch(/^note: these objects were never applied .*kubectl get -f - -o yaml/);
    expect([code, JSON.parse(out).summary.total]).toEqual([1, 2]);
  });

  it('do not include objects with a uid or a status', async () => {
    const applied = [
      { ...deployment, status: { replicas: 1 } },
      { ...service, metadata: { name: 'web', uid: '1' } },
    ];
    expect((await health(applied)).err).toBe('');
    expect((await health([...applied, service])).err).toMatch(/^note: 1 of 3 objects was never applied /);
  });
});
