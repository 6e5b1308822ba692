import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { API_VERSION, crdOf, FLEETS, OWN_KINDS, RELEASES } from '../../core/api/index.ts';
import { asList, asMap, fieldAt, type JsonMap } from '../../core/object/fields.ts';
import { readMetadata } from '../../core/object/metadata.ts';
import { CRDS, SECRETS } from '../../core/object/resource-types.ts';
import { NO_LOG } from '../../ports/logger.ts';
import type { RemoteSource, SourceCredentials, SourceFetcher } from '../../ports/renderer.ts';
import { Indexer } from '../../runtime/indexer.ts';
import { emptyApi } from '../../sandbox/api/object-api.fixture.ts';
import { serveCrds } from '../../sandbox/crd/serve-crds.ts';
import { ObjectApiCluster } from '../../sandbox/object-api-cluster.fixture.ts';
import { FakeClock } from '../../testing/fake-clock.ts';
import { FleetReconciler } from './fleet-reconciler.ts';

const namespace = 'default';
export const FLEET = { type: FLEETS, namespace, name: 'shop' };
export const GIT = { url: 'https://git.example.com/shop', ref: { branch: 'main' } };
export const WAVES = [{ name: 'canary', selector: { matchLabels: { env: 'a' } } }];

export const variable = (name: string): string => `\${{ ${name} }}`;
export const releasePath = (name: string) => ({ type: RELEASES, namespace, name });
export const listOf = (...names: readonly string[]) => ({ generators: [{ list: names.map((env) => ({ env })) }] });

/** A Fleet with the Releases a, b and c. The test simulates the release controller and the repository. */
export class FleetHarness {
  readonly clock = new FakeClock(1, Date.parse('2026-03-02T10:00:00Z'));
  readonly cluster = new ObjectApiCluster(emptyApi(undefined, () => this.clock.now()).api);
  readonly repository = mkdtempSync(join(tmpdir(), 'convoy-fleet-'));
  readonly events: string[] = [];
  readonly resolved: (readonly [RemoteSource, SourceCredentials])[] = [];
  commit = 'a'.repeat(40);
  revision = '';
  onResolve: () => unknown = () => {};
  /** Called after each write. */
  onWrite: () => void = () => {};
  /** Delay (ms) that the last reconcile asked for. */
  requeue: number | undefined;
  mayListSecrets = true;
  readonly #stores = { fleets: new Indexer(), releases: new Indexer(), secrets: new Indexer() };
  #reconciler = this.#start();

  static async create(spec: JsonMap = {}): Promise<FleetHarness> {
    const harness = new FleetHarness();
    const { cluster, repository } = harness;
    onTestFinished(() => rmSync(repository, { recursive: true }));
    serveCrds(cluster.api);
    for (const own of OWN_KINDS) await cluster.create({ type: CRDS, namespace: '' }, crdOf(own));
    const metadata = { name: variable('env'), labels: { env: variable('env') } };
    const template = { metadata, spec: { source: { git: GIT }, healthAssessment: {} } };
    await cluster.create(FLEET, {
      apiVersion: API_VERSION,
      kind: 'Fleet',
      metadata: { name: 'shop' },
      spec: { ...listOf('a', 'b', 'c'), template },
    });
    await harness.change(spec);
    return harness;
  }

  #start(): FleetReconciler {
    const fetcher: Pick<SourceFetcher, 'resolve' | 'fetch'> = {
      resolve: async (source, credentials) => {
        this.resolved.push([source, credentials]);
        await this.onResolve();
        return { id: this.commit, revision: this.revision };
      },
      fetch: async (source) => {
        const path = join(this.repository, String(fieldAt(source, 'git', 'path')));
        return { digest: '', revision: '', path, root: path, release: () => {} };
      },
    };
    return new FleetReconciler({
      ...this.#stores,
      secrets: { store: this.#stores.secrets, covers: () => this.mayListSecrets },
      clock: this.clock,
      cluster: this.cluster,
      fetcher,
      ownership: { mayWrite: () => true },
      events: { record: ({ reason }) => this.events.push(reason), flush: async () => {} },
    });
  }

  restart(): void {
    this.#reconciler = this.#start();
  }

  change(spec: JsonMap): Promise<unknown> {
    return this.cluster.patch(FLEET, 'merge', { spec });
  }

  edit(release: string, patch: JsonMap): Promise<unknown> {
    return this.cluster.patch(releasePath(release), 'merge', patch);
  }

  addFolders(...paths: readonly string[]): void {
    for (const path of paths) mkdirSync(join(this.repository, path), { recursive: true });
  }

  addSecret(metadata: JsonMap, rest: JsonMap = {}): Promise<unknown> {
    return this.cluster.create({ type: SECRETS, namespace }, { apiVersion: 'v1', kind: 'Secret', metadata, ...rest });
  }

  async syncCaches(): Promise<void> {
    const { fleets, releases, secrets } = this.#stores;
    for (const [store, type] of [
      [fleets, FLEETS],
      [releases, RELEASES],
      [secrets, SECRETS],
    ] as const) {
      for (const key of store.keys()) store.delete(key);
      for (const object of (await this.cluster.list({ type, namespace: '' })).items) store.set(object);
    }
  }

  /** Advances the clock, updates the caches and reconciles. Returns the writes to Releases. */
  async step(ms = 0): Promise<readonly string[]> {
    await this.clock.advance(ms);
    await this.syncCaches();
    return this.reconcile();
  }

  /** Reconciles with the caches as they are. Returns the writes to Releases. */
  async reconcile(): Promise<readonly string[]> {
    const writes: string[] = [];
    this.cluster.around = ({ verb, resource, name }, moment) => {
      if (moment !== 'after') return;
      if (resource === 'releases') writes.push(`${verb} ${name}`);
      this.onWrite();
    };
    const result = await this.#reconciler.reconcile('default/shop', new AbortController().signal, NO_LOG);
    this.requeue = result.kind === 'after' ? result.ms : undefined;
    return [...writes];
  }

  /** Reports the latest spec of a Release as applied and healthy, except for the given conditions. */
  async report(name: string, overrides: Readonly<Record<string, JsonMap>> = {}): Promise<void> {
    const { generation: observedGeneration } = readMetadata(await this.cluster.get(releasePath(name)));
    const time = new Date(this.clock.now()).toISOString();
    const render = { renderRef: `sha256:${observedGeneration}`, revision: '', time };
    const good = { status: 'True', reason: 'Succeeded', message: '', observedGeneration, lastTransitionTime: time };
    const conditions = ['Ready', 'Healthy'].map((type) => ({ type, ...good, ...overrides[type] }));
    const lastAttempted = { ...render, attempt: 1, total: 1, phase: 'Done' };
    const status = { observedGeneration, conditions, lastAttempted, lastApplied: render, lastHealthy: render };
    await this.cluster.patch(releasePath(name), 'merge', { status }, { subresource: 'status' });
  }

  /** Completes the rollout. */
  async settle(): Promise<this> {
    for (let writes = await this.step(); writes.length > 0; writes = await this.step(10_000)) {
      for (const write of writes) await this.report(write.replace(/^\w+ /, ''));
    }
    return this;
  }

  async release(name: string, ...path: readonly string[]): Promise<unknown> {
    return fieldAt(await this.cluster.get(releasePath(name)), ...path);
  }

  /** Returns the Fleet's Ready condition as `REASON: MESSAGE`. */
  async ready(): Promise<string> {
    const conditions = asList(fieldAt(await this.cluster.get(FLEET), 'status', 'conditions')).map(asMap);
    const { reason, message } = conditions.find(({ type }) => type === 'Ready') ?? {};
    return `${reason}: ${message}`;
  }
}
