import { API_VERSION, INVENTORIES, RELEASES } from '../../src/core/api/index.ts';
import { CONFIG_MAPS } from '../../src/core/object/resource-types.ts';
import type { Cluster } from '../../src/ports/cluster.ts';
import { NAMESPACE, type Testbed } from './testbed.ts';

/** Returns the API server's CPU time (ms) for the smallest write of each kind. No operator may be running. */
export async function measureWriteCosts(
  admin: Cluster,
  testbed: Testbed,
  apps: readonly string[],
): Promise<Readonly<Record<string, number>>> {
  const namespace = NAMESPACE;
  const options = { fieldManager: 'bench', force: true };
  const writes: Readonly<Record<string, (name: string) => Promise<unknown>>> = {
    'a ConfigMap': (name) =>
      admin.apply(
        { type: CONFIG_MAPS, namespace, name },
        { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } },
        options,
      ),
    "a Release's status": (name) => {
      const object = {
        apiVersion: API_VERSION,
        kind: 'Release',
        metadata: { name },
        status: { lastSyncRequest: 'bench' },
      };
      return admin.apply({ type: RELEASES, namespace, name }, object, { ...options, subresource: 'status' });
    },
    'an inventory': (name) =>
      admin.patch({ type: INVENTORIES, namespace, name }, 'json', [
        { op: 'add', path: '/spec/entries/0/message', value: 'bench' },
      ]),
  };
  const costs: Record<string, number> = {};
  for (const [what, write] of Object.entries(writes)) {
    const before = await testbed.serverCpu();
    for (const app of apps) await write(app);
    costs[what] = (1000 * ((await testbed.serverCpu()) - before)) / apps.length;
  }
  return costs;
}
