import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { expect } from 'vitest';
import { applyObjects } from '../../src/apps/demo/apply-objects.ts';
import { nodeClock } from '../../src/apps/node-clock.ts';
import { version } from '../../src/apps/version.ts';
import { DEFAULT_NAMESPACE, LOCAL_REPOSITORY } from '../../src/cli/install/names.ts';
import type { KubernetesObject } from '../../src/core/object/kubernetes-object.ts';
import { startControlPlane } from '../../src/sandbox/real/control-plane.ts';
import { simulateKubelets } from '../../src/sandbox/real/kubelet-simulator.ts';
import { connect } from '../integration/contract-target.ts';
import { buildControlPlane } from '../real-control-plane/build-control-plane.ts';
import { Kubelet } from './kubelet.ts';
import { API_SERVER_IP } from './pod-process.ts';
import { forward, proxyServices } from './service-proxy.ts';

export const ROOT = join(import.meta.dirname, '..', '..');
export const TOOLS = join(ROOT, '.cache', 'bin');

/** Returns the shell blocks in a section of a page in docs/. */
export function commandsOf(page: string, heading: string): readonly string[] {
  const sections = readFileSync(join(ROOT, 'docs', page), 'utf8').split(/^#+ /m);
  const section =
    sections.find((text) => text.startsWith(`${heading}\n`)) ?? expect.unreachable(`no section ${heading}`);
  return [...section.matchAll(/^```sh\n(.*?)\n```$/gms)].map(([, block = '']) => block);
}

/** Starts a registry on port 5000, and returns a function that stops it. */
async function startRegistry(folder: string): Promise<() => Promise<unknown>> {
  const config = {
    version: '0.1',
    http: { addr: '127.0.0.1:5000' },
    storage: { filesystem: { rootdirectory: folder } },
  };
  writeFileSync(`${folder}.json`, JSON.stringify(config));
  const registry = spawn(join(TOOLS, 'docker-registry'), ['serve', `${folder}.json`], { stdio: 'ignore' });
  const responds = () =>
    fetch('http://127.0.0.1:5000/v2/').then(
      ({ ok }) => ok,
      () => false,
    );
  while (registry.exitCode === null && !(await responds())) await nodeClock.sleep(100);
  return () => (registry.kill() ? once(registry, 'exit') : Promise.resolve());
}

export type TestCluster = Awaited<ReturnType<typeof startCluster>>;

/**
 * Starts a real control plane with RBAC, and a registry with the image. Pods in the operator's namespace run their
 * image; all others are simulated.
 */
export async function startCluster() {
  const folder = mkdtempSync(join(tmpdir(), 'convoy-install-'));
  // The pods' user must reach the unpacked image.
  chmodSync(folder, 0o755);
  const stopRegistry = await startRegistry(join(folder, 'registry'));
  const plane = await startControlPlane(buildControlPlane(console.log));
  const admin = await connect(plane);
  const stop = new AbortController();
  const namespace = DEFAULT_NAMESPACE;
  const kubelet = new Kubelet({ cluster: admin, namespace, authority: plane.authority, folder });
  const apiServer = { host: '127.0.0.1', port: Number(new URL(plane.url).port) };
  forward({ host: API_SERVER_IP, port: 443 }, () => apiServer, stop.signal);
  const components = Promise.all([
    simulateKubelets(
      { cluster: admin, clock: nodeClock, nodes: 1, fieldSelector: `metadata.namespace!=${namespace}` },
      stop.signal,
    ),
    kubelet.run(stop.signal),
    proxyServices(admin, namespace, kubelet, stop.signal),
  ]);
  const PATH = [join(ROOT, 'bin'), TOOLS, process.env['PATH']].join(delimiter);
  const env = { PATH, HOME: folder, KUBECONFIG: plane.kubeconfig };

  /** Runs a script in the checkout, and returns what it prints. Rejects with that and the operator's log. */
  const sh = async (...lines: readonly (string | undefined)[]): Promise<string> => {
    const script = ['exec 2>&1', ...lines.map((line) => line ?? 'false')].join('\n');
    try {
      const running = promisify(execFile)('bash', ['-euo', 'pipefail', '-c', script], {
        cwd: ROOT,
        env,
        maxBuffer: 64 << 20,
      });
      return (await running).stdout;
    } catch (error) {
      const log = kubelet.log.slice(-10).map((line) => JSON.stringify(line));
      throw new Error([script, Object(error).stdout, ...kubelet.failures, ...log].join('\n'));
    }
  };

  await sh(...commandsOf('install.md', 'Build the image'));
  await kubelet.pull(`${LOCAL_REPOSITORY}:${version()}`);
  return {
    plane,
    admin,
    kubelet,
    folder,
    sh,
    apply: (objects: readonly KubernetesObject[]) =>
      applyObjects(admin, nodeClock, objects, AbortSignal.timeout(120_000)),
    stop: async (): Promise<void> => {
      stop.abort();
      await components;
      await admin.close();
      await Promise.all([plane.down(), stopRegistry()]);
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
