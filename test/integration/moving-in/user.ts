import { execFile, execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished } from 'vitest';
import { connectByKubeconfig } from '../../../src/apps/connect-cluster.ts';
import { applyObjects } from '../../../src/apps/demo/apply-objects.ts';
import { nodeClock } from '../../../src/apps/node-clock.ts';
import type { KubernetesObject } from '../../../src/core/object/kubernetes-object.ts';
import type { Cluster } from '../../../src/ports/cluster.ts';
import { run } from '../../cli/memory-io.ts';
import { startGitServer } from '../git-server.ts';

const ROOT = join(import.meta.dirname, '..', '..', '..');
export const TOOLS = join(ROOT, '.cache', 'bin');

/** A cluster with a running operator. */
export interface Site {
  readonly admin: Cluster;
  readonly kubeconfig: string;
}

export type User = Awaited<ReturnType<typeof userOf>>;

/** Returns the code blocks of one language in the guide for a tool. */
export function guide(tool: string, language: string): readonly string[] {
  const page = readFileSync(join(ROOT, 'docs', 'spec', `from-${tool}.md`), 'utf8');
  return [...page.matchAll(/```(\w+)\n(.*?)```/gs)].flatMap(([, name, text = '']) => (name === language ? [text] : []));
}

/** Creates a namespace and a served Git repository with the test data, and returns a shell in that repository. */
export async function userOf({ admin, kubeconfig }: Site, namespace: string) {
  const folder = mkdtempSync(join(tmpdir(), 'convoy-moving-'));
  cpSync(join(import.meta.dirname, 'testdata'), folder, { recursive: true });
  const git = await startGitServer(folder);
  onTestFinished(() => git.close().then(() => rmSync(folder, { recursive: true, force: true })));
  const env = { PATH: TOOLS + delimiter + process.env['PATH'], HOME: folder, KUBECONFIG: join(folder, 'kubeconfig') };
  const read = (file: string) => readFileSync(join(folder, file), 'utf8');
  const write = (file: string, text: string) => writeFileSync(join(folder, file), text, { mode: 0o600 });
  const commit = () => {
    execFileSync('git', ['add', 'plain', 'store'], { cwd: folder });
    git.commit({});
  };
  const apply = (objects: readonly KubernetesObject[]) =>
    applyObjects(admin, nodeClock, objects, AbortSignal.timeout(60_000));
  const localize = (line: string) => line.replace(/(-n|--tenant) (shop|argocd)/, `$1 ${namespace}`);
  const convoy = (line: string) => {
    const access = line.startsWith('install') ? [] : ['--kubeconfig', env.KUBECONFIG];
    return run([...localize(line).split(' '), ...access], { connectCluster: connectByKubeconfig, now: Date.now });
  };
  /** Runs lines in this namespace, and returns the last output. convoy runs in this process, which is faster. */
  const sh = async (script: string | undefined): Promise<string> => {
    let output = '';
    for (const line of (script ?? 'false').trim().split('\n')) {
      const [, words, rest = ''] = /^convoy (.*?)( [|>].*)?$/.exec(line) ?? [];
      if (words !== undefined) {
        const { code, out, err } = await convoy(words);
        expect(code, `${line}: ${err}`).toBe(0);
        write('output', out);
      }
      const command = words === undefined ? localize(line) : `cat output${rest}`;
      output = (await promisify(execFile)('sh', ['-c', command], { cwd: folder, env })).stdout;
    }
    return output;
  };
  /** Commits the removal of an environment variable from the workloads. */
  const removeVariable = (name: string): void => {
    for (const file of ['plain/workloads.yaml', 'store/templates/workloads.yaml']) {
      write(file, read(file).replace(new RegExp(`.*name: ${name},.*\n`), ''));
    }
    commit();
  };
  const list = async (resource: string) => {
    const type = (await admin.discovery.find(resource)) ?? expect.unreachable(`${resource} is not served`);
    return (await admin.list({ type, namespace })).items;
  };
  write('kubeconfig', kubeconfig);
  commit();
  await apply([{ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } }]);
  return { namespace, url: git.url, read, write, apply, convoy, sh, list, removeVariable };
}
