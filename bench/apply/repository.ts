import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { dump } from 'js-yaml';
import { startGitServer } from '../../test/integration/git-server.ts';

export const OBJECTS_PER_FOLDER = 10;

/** Returns two Deployments, two Services and six ConfigMaps. Only the first ConfigMap depends on the version. */
function objectsOf(app: string, version: number): readonly object[] {
  const workloads = [`${app}-web`, `${app}-api`].flatMap((name) => {
    const labels = { app: name };
    const containers = [{ name: 'app', image: 'registry.example.org/app:1' }];
    const spec = {
      replicas: 1,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers } },
    };
    return [
      { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec },
      { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec: { selector: labels, ports: [{ port: 80 }] } },
    ];
  });
  const settings = Array.from({ length: 6 }, (_, index) => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: `${app}-${index}` },
    data: { text: 'x'.repeat(500), version: `v${index === 0 ? version : 1}` },
  }));
  return [...workloads, ...settings];
}

export type Repository = Awaited<ReturnType<typeof serveRepository>>;

/** Serves a Git repository with one folder for each application. */
export async function serveRepository(apps: readonly string[]) {
  const folder = mkdtempSync(join(tmpdir(), 'convoy-bench-'));
  const server = await startGitServer(folder);
  return {
    apps,
    folder: join(folder, 'apps'),
    url: `${server.url}/apps.git`,
    requests: server.requests,
    /** Commits a version of all applications and returns the revision. */
    commit(version: number): string {
      const yamlOf = (app: string): string =>
        objectsOf(app, version)
          .map((object) => dump(object, { noRefs: true }))
          .join('---\n');
      return server.commitFiles(Object.fromEntries(apps.map((app) => [`apps/${app}/objects.yaml`, yamlOf(app)])));
    },
    async close(): Promise<void> {
      await server.close();
      rmSync(folder, { recursive: true });
    },
  };
}
