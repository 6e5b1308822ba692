import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startHttpServer } from '../../src/testing/http-server/http-server.ts';
import { startOciRegistry } from '../../src/testing/oci-registry.ts';
import { tarGzip } from '../../src/testing/tar-archive.ts';
import { startGitServer } from './git-server.ts';

export type Files = Readonly<Record<string, string | Buffer>>;
export type ChartSources = Awaited<ReturnType<typeof startChartSources>>;

/** Returns the files moved into a directory. */
export function below(folder: string, files: Files): Files {
  return Object.fromEntries(Object.entries(files).map(([path, content]) => [`${folder}/${path}`, content]));
}

/** Returns the text of a Chart.yaml. */
export function chartYaml(name: string, version: string, dependencies: readonly object[] = []): string {
  return `apiVersion: v2\nname: ${name}\nversion: ${version}\ndependencies: ${JSON.stringify(dependencies)}\n`;
}

/** Starts a Git server, a public chart repository, and a registry that requires the login bob:hunter2. */
export async function startChartSources() {
  const folder = mkdtempSync(join(tmpdir(), 'convoy-chart-sources-'));
  const git = await startGitServer(folder);
  const registry = await startOciRegistry();
  registry.login = 'basic';
  const entries: Record<string, object[]> = {};
  const archives = new Map<string, Buffer>();
  const repository = await startHttpServer({
    protocol: 'plain',
    handle: ({ path, write, end }) => {
      write(archives.get(path) ?? JSON.stringify({ apiVersion: 'v1', entries }));
      end();
    },
  });
  return {
    git,
    registry,
    repository,
    /** Publishes a chart in the repository and in the registry's `charts`. */
    publish(name: string, version: string, files: Files): void {
      const bytes = tarGzip(below(name, { 'Chart.yaml': chartYaml(name, version), ...files }));
      const path = `/${name}-${version}.tgz`;
      archives.set(path, bytes);
      entries[name] = [...(entries[name] ?? []), { name, version, urls: [path] }];
      registry.push(`charts/${name}`, version, [
        { mediaType: 'application/vnd.cncf.helm.chart.content.v1.tar+gzip', bytes },
      ]);
    },
    async close(): Promise<void> {
      await Promise.all([git.close(), registry.close(), repository.close()]);
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
