import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { API_VERSION, RELEASES } from '../../src/core/api/index.ts';
import { asList, asMap, asString, field, type JsonMap } from '../../src/core/object/fields.ts';
import type { Cluster, ObjectPath } from '../../src/ports/cluster.ts';
import { at, configMap, until } from '../../src/testing/contracts/cluster/harness.ts';
import { startHttpServer, type TestHttpServer } from '../../src/testing/http-server/http-server.ts';
import { tarGzip } from '../../src/testing/tar-archive.ts';
import { type InstalledConvoy, installConvoy } from './installed-convoy.ts';

/** Indexes of the Releases in each noisy namespace, which outnumber its share of the workers. */
const MANY = Array.from({ length: 20 }, (_, index) => index);

let convoy: InstalledConvoy;
let noisy: Cluster;
/** Enough namespaces for their shares to add up to all workers. */
let manyNoisy: ReadonlyMap<string, Cluster>;
let quiet: Cluster;
let charts: TestHttpServer;
let cluster: SilentServer;
let repository: SilentServer;

/** Accepts connections but never responds. */
class SilentServer {
  readonly connections = new Set<Socket>();
  /** Connections that the other end has closed. */
  closed = 0;
  readonly #server = createServer((socket) => {
    this.connections.add(socket);
    socket
      .on('error', () => undefined)
      .on('close', () => {
        this.closed += 1;
      });
  });

  async start(): Promise<this> {
    this.#server.listen(0, '127.0.0.1');
    await once(this.#server, 'listening');
    return this;
  }

  /** `127.0.0.1:PORT` */
  get address(): string {
    const address = this.#server.address();
    return `127.0.0.1:${typeof address === 'object' && address !== null ? address.port : 0}`;
  }

  stop(): void {
    this.#server.close();
    for (const socket of this.connections) socket.destroy();
  }
}

const template = (text: string): Buffer =>
  tarGzip({
    'noisy/Chart.yaml': 'apiVersion: v2\nname: noisy\nversion: 1.0.0\n',
    'noisy/templates/a.yaml': text,
  });
const CHARTS: Readonly<Record<string, Buffer>> = {
  endless: template('{{ range until 100000 }}{{ range until 100000 }}{{ $_ := sha256sum "a" }}{{ end }}{{ end }}'),
  huge: template('{{ range until 3000 }}{{ repeat 10000 "abcdefghij" }}{{ end }}'),
};

beforeAll(async () => {
  charts = await startHttpServer({
    protocol: 'plain',
    handle: (exchange) => {
      const [, name = '', , file] = exchange.path.split('/');
      if (file === 'index.yaml') {
        const entry = { name: 'noisy', version: '1.0.0', urls: ['noisy-1.0.0.tgz'] };
        exchange.text(200, JSON.stringify({ apiVersion: 'v1', entries: { noisy: [entry] } }));
        return;
      }
      exchange.start();
      exchange.write(CHARTS[name] ?? '');
      exchange.end();
    },
  });
  [cluster, repository] = [await new SilentServer().start(), await new SilentServer().start()];
  convoy = await installConvoy({ operator: ['--allow-local-addresses'] });
  noisy = await convoy.tenant('noisy');
  const others = ['noisy-2', 'noisy-3', 'noisy-4'];
  const tenants = await Promise.all(others.map(async (name) => [name, await convoy.tenant(name)] as const));
  manyNoisy = new Map([['noisy', noisy], ...tenants]);
  quiet = await convoy.tenant('quiet');
}, 45 * 60_000);
afterAll(async () => {
  await convoy?.stop();
  cluster?.stop();
  repository?.stop();
  await charts?.close();
}, 60_000);

function pathOf(namespace: string, name: string): ObjectPath {
  return { type: RELEASES, namespace, name };
}

async function create(cluster: Cluster, namespace: string, name: string, spec: JsonMap): Promise<void> {
  await cluster.create(pathOf(namespace, name), { apiVersion: API_VERSION, kind: 'Release', metadata: { name }, spec });
}

function ready(release: unknown): JsonMap {
  return asMap(asList(at(release, 'status', 'conditions')).find((one) => field(one, 'type') === 'Ready'));
}

/** Creates a Release with one ConfigMap in the namespace `quiet`, and waits until it is Ready. */
async function quietIsReady(name: string): Promise<void> {
  await create(quiet, 'quiet', name, { source: { inline: { objects: [configMap(name)] } }, healthAssessment: {} });
  await until({ cluster: quiet }, pathOf('quiet', name), (release) => ready(release)['status'] === 'True');
}

function chart(name: string, number = 0): JsonMap {
  return { source: { helm: { chart: 'noisy', repo: { url: `${charts.url}/${name}/${number}` } } } };
}

async function removeAll(cluster: Cluster, namespace: string): Promise<void> {
  const { items } = await cluster.list({ type: RELEASES, namespace });
  const names = items.map((item) => asString(at(item, 'metadata', 'name')));
  for (const name of names) await cluster.delete(pathOf(namespace, name));
  for (const name of names) await until({ cluster }, pathOf(namespace, name), (release) => release === undefined);
}

describe('a Release is applied while other namespaces are full of Releases', () => {
  it('whose charts never finish rendering', async () => {
    for (const index of MANY) {
      for (const [namespace, tenant] of manyNoisy) {
        await create(tenant, namespace, `endless-${index}`, chart('endless', index));
      }
    }
    await expect
      .poll(() => charts.requests.filter((one) => one.endsWith('index.yaml')).length, { timeout: 30_000 })
      .toBeGreaterThan(40);
    await quietIsReady('beside-endless');
    const { items } = await noisy.list({ type: RELEASES, namespace: 'noisy' });
    const ended = items.filter((release) => ready(release)['status'] === 'False');
    expect(ended.length, 'most of them are still being rendered').toBeLessThan(MANY.length / 2);
    for (const [namespace, tenant] of manyNoisy) await removeAll(tenant, namespace);
  });

  it('whose clusters accept connections but never respond', async () => {
    const kubeconfig = JSON.stringify({
      clusters: [{ name: 'a', cluster: { server: `https://${cluster.address}` } }],
      users: [{ name: 'a', user: { token: 'a' } }],
      contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
      'current-context': 'a',
    });
    for (const index of MANY) {
      const name = `silent-${index}`;
      const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name }, stringData: { value: kubeconfig } };
      await convoy.apply([secret], 'noisy');
      const target = { kubeConfig: { secretRef: { name } } };
      await create(noisy, 'noisy', name, {
        source: { inline: { objects: [configMap(name)] } },
        target,
        healthAssessment: {},
      });
    }
    await expect.poll(() => cluster.connections.size, { timeout: 30_000 }).toBeGreaterThan(10);
    await quietIsReady('beside-silent');
    // Home-cluster Releases in the same namespace aren't blocked either.
    await create(noisy, 'noisy', 'near', { source: { inline: { objects: [configMap('near')] } } });
    await until({ cluster: noisy }, pathOf('noisy', 'near'), (release) => ready(release)['status'] === 'True');
    expect(cluster.closed, 'most of them are still waiting for a response').toBeLessThan(MANY.length / 2);
  });
});

describe('a Release', () => {
  it('whose chart needs too much memory reports the limit', async () => {
    await create(quiet, 'quiet', 'huge', chart('huge'));
    let message: unknown;
    await until({ cluster: quiet }, pathOf('quiet', 'huge'), (release) => {
      message = ready(release)['message'];
      return ready(release)['status'] === 'False';
    });
    expect(message).toBe('the chart cannot be rendered: helm needs more than the 320 MiB of memory allowed');
  });

  it('with an unresponsive source can be deleted while another Release waits for that source', async () => {
    const source = { git: { url: `http://${repository.address}/app.git` } };
    for (const name of ['waiting', 'deleted']) {
      await create(quiet, 'quiet', name, { source });
      // The fetch is the step after the finalizer, and both Releases share one poll.
      await until(
        { cluster: quiet },
        pathOf('quiet', name),
        (release) => at(release, 'metadata', 'finalizers') !== undefined,
      );
    }
    await expect.poll(() => repository.connections.size, { timeout: 30_000 }).toBe(1);
    await quiet.delete(pathOf('quiet', 'deleted'));
    await until({ cluster: quiet }, pathOf('quiet', 'deleted'), (release) => release === undefined);
    expect(ready(await quiet.get(pathOf('quiet', 'waiting')))).toEqual({});
  });
});
