import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { field } from '../../src/core/object/fields.ts';
import { DEPLOYMENTS, NAMESPACES } from '../../src/core/object/resource-types.ts';
import { startControlPlane } from '../../src/sandbox/real/control-plane.ts';
import { connect } from '../../test/integration/contract-target.ts';
import { buildControlPlane } from '../../test/real-control-plane/build-control-plane.ts';
import type { Repository } from './repository.ts';
import { type Cost, KUBECTL, NAMESPACE, startTestbed } from './testbed.ts';

/** Measures `kubectl apply --server-side` on a new control plane, until every Deployment is available. */
export async function measureKubectl(repository: Repository): Promise<{ install: Cost; upgrade: Cost }> {
  const plane = await startControlPlane(buildControlPlane(console.error));
  const admin = await connect(plane);
  const testbed = startTestbed(plane, admin, DEPLOYMENTS);
  const apply = async (version: number): Promise<Cost> => {
    repository.commit(version);
    const serverCpu = await testbed.serverCpu();
    const start = performance.now();
    const words = [
      '--kubeconfig',
      plane.kubeconfig,
      'apply',
      '--server-side',
      '-n',
      NAMESPACE,
      '-Rf',
      repository.folder,
    ];
    const { stderr } = await promisify(execFile)('bash', [
      '-c',
      'TIMEFORMAT="%U %S"; time "$0" "$@" >/dev/null',
      KUBECTL,
      ...words,
    ]);
    const end = await testbed.until(
      repository.apps.length * 2,
      (one) => field(one['status'], 'availableReplicas') === 1,
    );
    const ownCpu = stderr.split(' ').reduce((sum, time) => sum + Number(time), 0);
    return { seconds: (end - start) / 1000, ownCpu, serverCpu: (await testbed.serverCpu()) - serverCpu, requests: {} };
  };
  try {
    await admin.create(
      { type: NAMESPACES, namespace: '' },
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: NAMESPACE } },
    );
    return { install: await apply(1), upgrade: await apply(2) };
  } finally {
    await testbed.stop();
    await admin.close();
    await plane.down();
  }
}
