import { Baselines } from '../../clusters/baselines.ts';
import type { ClusterAccess, ClusterRef } from '../../clusters/cluster-access.ts';
import {
  crdOf,
  type InventoryEntry,
  OWN_KINDS,
  type Release,
  readInventory,
  readRelease,
} from '../../core/api/index.ts';
import { lintStatus, lintStatusChange } from '../../core/conditions/status-lint.ts';
import { asMap, asString, field } from '../../core/object/fields.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import type { SyncReason } from '../../core/release/attempt/index.ts';
import { releaseOfPage } from '../../core/release/inventory/inventory-index.ts';
import { ApiError } from '../../ports/errors.ts';
import type { KubernetesEvent } from '../../ports/events.ts';
import { type Logger, NO_LOG } from '../../ports/logger.ts';
import { NO_TELEMETRY } from '../../ports/telemetry.ts';
import { AdaptiveLimiter } from '../../runtime/adaptive-limiter.ts';
import type { Result } from '../../runtime/controller.ts';
import { WriteSerializer } from '../../runtime/write-serializer.ts';
import { emptyApi } from '../../sandbox/api/object-api.fixture.ts';
import { serveCrds } from '../../sandbox/crd/serve-crds.ts';
import { type Effect, ObjectApiCluster } from '../../sandbox/object-api-cluster.fixture.ts';
import type { ApiObject } from '../../sandbox/objects/api-object.ts';
import { FakeClock } from '../../testing/fake-clock.ts';
import { FakeFetcher, FakeRenderer } from '../../testing/fake-renderer.ts';
import { NODE_SERVICES } from './index.ts';
import { ReleaseCaches } from './release-cache.ts';
import { ReleaseReconciler } from './release-reconciler.ts';
import type { Services } from './services.ts';
import { SourcePoller } from './source/source-poller.ts';

const BY = { manager: 'somebody' };
const KEY = 'shop/web';
/** The namespace of the operator, where renders are stored. */
const OPERATOR = 'convoy-system';

/** Test harness for the Release `shop/web` on an in-process API server. Tests simulate the health observer. */
export class ReleaseHarness {
  readonly clock = new FakeClock();
  readonly fetcher = new FakeFetcher();
  readonly renderer = new FakeRenderer();
  readonly cluster: ObjectApiCluster;
  readonly events: string[] = [];
  /** The first Event of each series, which is all that a cluster shows. */
  readonly series = new Map<string, string>();
  /** `VERB resource name` of each write, except to Releases, inventories and stored renders. */
  transcript: string[] = [];
  /** All writes. */
  writes: Effect[] = [];
  /** Violations of the status invariants in any stored Release. */
  readonly violations: string[] = [];
  /** The state of each reconcile step. */
  states: unknown[] = [];
  /** The fields and `message` of each info line. */
  readonly logged: object[] = [];
  readonly api = emptyApi(undefined, () => this.clock.now()).api;
  /** Default overrides of `observe`, by name. */
  verdicts: Readonly<Record<string, Partial<InventoryEntry>>> = {};
  target: (ref?: ClusterRef) => Promise<ClusterAccess>;
  mayAct = true;
  /** The uid of a Release that another replica owns. */
  foreign = '';
  crossNamespace = true;
  fetchesAreFull = false;
  rendersAreFull = false;
  #caches = new ReleaseCaches();
  readonly #poller = new SourcePoller({
    clock: this.clock,
    fetcher: this.fetcher,
    wake: (key) => this.#caches.peek(key)?.invalidateSource(),
  });
  #reconciler: ReleaseReconciler;

  constructor() {
    serveCrds(this.api);
    for (const own of OWN_KINDS) this.create(crdOf(own));
    for (const name of ['shop', OPERATOR]) this.create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
    this.cluster = new ObjectApiCluster(this.api);
    this.target = async () => ({
      key: 'home',
      isHome: true,
      reader: this.cluster,
      cluster: this.cluster,
      actsAs: '',
    });
    this.#lintEverything();
    this.#record();
    this.#reconciler = this.#start();
  }

  #lintEverything(): void {
    const last = new Map<string, ApiObject>();
    this.api.store.subscribe(({ key, object, type }) => {
      if (!key.endsWith('/releases')) return;
      const name = `${object.metadata.namespace}/${object.metadata.name}`;
      const before = last.get(name);
      last.set(name, object);
      if (type === 'DELETED') last.delete(name);
      const violations = [...lintStatus(object), ...(before === undefined ? [] : lintStatusChange(before, object))];
      this.violations.push(...violations.map(({ invariant, detail }) => `${invariant}: ${detail}`));
    });
  }

  #record(): void {
    this.cluster.around = (effect, moment) => {
      if (moment !== 'after') return;
      this.writes.push(effect);
      const { verb, resource, name } = effect;
      if (resource !== 'releases' && resource !== 'releaseinventories' && !name.startsWith('convoy-render-')) {
        this.transcript.push(`${verb} ${resource} ${name}`);
      }
    };
  }

  /** Rejects every read and write of these resources. Returns a function that allows them again. */
  forbid(...resources: readonly string[]): () => void {
    const check = (resource: string): void => {
      if (resources.includes(resource)) throw new ApiError('it is forbidden', 403, 'Forbidden');
    };
    const { read, around } = this.cluster;
    this.cluster.read = (_, { type }) => check(type.resource);
    this.cluster.around = (effect, moment) => {
      check(effect.resource);
      around(effect, moment);
    };
    return () => void Object.assign(this.cluster, { read, around });
  }

  get services(): Services {
    const listed = (plural: string) => [...this.api.store.all(`convoy.kumodo.io/${plural}`)];
    return {
      ...NODE_SERVICES,
      clock: this.clock,
      home: this.cluster,
      operatorNamespace: OPERATOR,
      clients: { of: (ref) => this.target(ref) },
      fetcher: this.fetcher,
      renderer: this.renderer,
      readValues: async (text) => asMap(JSON.parse(text)),
      baselines: new Baselines(),
      statusWrites: new WriteSerializer(this.clock),
      events: { record: (event) => this.#recordEvent(event), flush: async () => {} },
      installation: 'home-1',
      releases: {
        get: (namespace, name) =>
          listed('releases').find(({ metadata }) => metadata.namespace === namespace && metadata.name === name),
      },
      inventories: {
        indexed: (_, release) => listed('releaseinventories').filter((page) => releaseOfPage(page) === release),
      },
      poller: this.#poller,
      fetches: { acquire: async () => (this.fetchesAreFull ? undefined : () => {}) },
      renders: { tryAcquire: () => (this.rendersAreFull ? undefined : () => {}) },
      crossNamespace: this.crossNamespace,
      telemetry: NO_TELEMETRY,
      attempts: new AdaptiveLimiter(this.clock),
      mayAct: (uid) => this.mayAct && uid !== this.foreign,
    };
  }

  #start(): ReleaseReconciler {
    return new ReleaseReconciler({ services: this.services, caches: this.#caches });
  }

  /** Simulates a restart, which drops all cached state. */
  restart(): void {
    this.#poller.clear();
    this.#caches = new ReleaseCaches();
    this.#reconciler = this.#start();
  }

  #recordEvent(event: KubernetesEvent): void {
    this.events.push(eventText(event));
    const key = [event.reason, event.action, event.about].join();
    if (!this.series.has(key)) this.series.set(key, eventText(event));
  }

  request(reason: SyncReason): void {
    this.#caches.peek(KEY)?.requests.add(reason);
  }

  /** Simulates a watch event for a ConfigMap or Secret of the source. */
  sourceChanged(): void {
    this.#caches.peek(KEY)?.invalidateSource();
  }

  /** Simulates a watch event for the Release. */
  releaseChanged(): void {
    this.#caches.peek(KEY)?.onGeneration?.(this.stored?.metadata.generation ?? 0);
  }

  reconcile(key = KEY): Promise<Result> {
    const log: Logger = {
      ...NO_LOG,
      info: (fields, message) => void this.logged.push({ ...fields, message }),
      debug: ({ state }) => void this.states.push(state),
    };
    return this.#reconciler.reconcile(key, new AbortController().signal, log);
  }

  /** Reconciles, advancing the clock, until no requeue is due within a second. */
  async run(key = KEY): Promise<Result> {
    for (let rounds = 0; rounds < 50; rounds += 1) {
      const result = await this.reconcile(key);
      if (result.kind === 'done' || (result.kind === 'after' && result.ms > 1000)) return result;
      if (result.kind === 'after') await this.clock.advance(result.ms);
    }
    throw new Error('the Release did not settle');
  }

  create(object: KubernetesObject): ApiObject {
    const { apiVersion, kind, metadata } = object;
    return this.api.create(
      this.resource(String(apiVersion), String(kind)),
      asString(field(metadata, 'namespace')),
      object,
      BY,
    );
  }

  resource(apiVersion: string, kind: string) {
    const found = this.api.registry.byKind(apiVersion, kind);
    if (found === undefined) throw new Error(`${kind} is not served`);
    return found;
  }

  /** Creates or updates the Release with an inline source. */
  release(objects: readonly KubernetesObject[], spec: KubernetesObject = {}, metadata: KubernetesObject = {}): void {
    this.releaseOf({ source: { inline: { objects } }, ...spec }, metadata);
  }

  releaseOf(spec: KubernetesObject, metadata: KubernetesObject = {}): void {
    const resource = this.resource('convoy.kumodo.io/v1alpha1', 'Release');
    const name = asString(metadata['name']) || 'web';
    if (this.api.find(resource, 'shop', name) === undefined) {
      this.create({
        apiVersion: 'convoy.kumodo.io/v1alpha1',
        kind: 'Release',
        metadata: { name, namespace: 'shop', ...metadata },
        spec,
      });
    } else
      this.change('convoy.kumodo.io/v1alpha1', 'Release', 'shop', name, (draft) => {
        draft['spec'] = spec;
      });
  }

  change(apiVersion: string, kind: string, namespace: string, name: string, change: (draft: ApiObject) => void): void {
    this.api.change(this.resource(apiVersion, kind), { namespace, name }, (draft) => void change(draft), BY);
  }

  annotate(annotations: Readonly<Record<string, string | undefined>>): void {
    this.change('convoy.kumodo.io/v1alpha1', 'Release', 'shop', 'web', (draft) => {
      const all = { ...draft.metadata.annotations, ...annotations };
      const kept = Object.entries(all).filter((pair): pair is [string, string] => pair[1] !== undefined);
      draft.metadata.annotations = Object.fromEntries(kept);
    });
  }

  find(apiVersion: string, kind: string, name: string, namespace = 'shop'): ApiObject | undefined {
    return this.api.find(this.resource(apiVersion, kind), namespace, name);
  }

  remove(apiVersion: string, kind: string, name: string, namespace = 'shop'): void {
    this.api.remove(this.resource(apiVersion, kind), namespace, name, { propagation: 'Background' });
  }

  deleteRelease(): void {
    this.remove('convoy.kumodo.io/v1alpha1', 'Release', 'web');
  }

  /** The stored Release; undefined if it doesn't exist. */
  get stored(): Release | undefined {
    const object = this.find('convoy.kumodo.io/v1alpha1', 'Release', 'web');
    const read = object === undefined ? undefined : readRelease(object);
    return read === undefined || 'problem' in read ? undefined : read.value;
  }

  get status(): Release['status'] {
    return this.stored?.status ?? {};
  }

  /** Conditions in the form `Ready=True Succeeded`. */
  get conditions(): string[] {
    return (this.status.conditions ?? []).map(({ type, status, reason }) => `${type}=${status} ${reason}`);
  }

  get readyMessage(): string {
    return this.status.conditions?.find(({ type }) => type === 'Ready')?.message ?? '';
  }

  /** Secrets in which renders are stored. */
  get renders(): ApiObject[] {
    return [...this.api.store.all('/secrets', OPERATOR)];
  }

  get pages(): ApiObject[] {
    return [...this.api.store.all('convoy.kumodo.io/releaseinventories', 'shop')];
  }

  get entries(): InventoryEntry[] {
    return this.pages.flatMap((page) => {
      const read = readInventory(page);
      return 'problem' in read ? [] : read.value.spec.entries;
    });
  }

  entry(name: string): InventoryEntry | undefined {
    return this.entries.find((entry) => entry.name === name);
  }

  /** Simulates the health observer: sets every applied entry to `state`, with overrides by name in `others`. */
  observe(state: InventoryEntry['state'] = 'Healthy', others = this.verdicts): void {
    const stateSince = new Date(this.clock.now()).toISOString();
    for (const page of this.pages) {
      this.change('convoy.kumodo.io/v1alpha1', 'ReleaseInventory', 'shop', page.metadata.name, (draft) => {
        const spec = asMap(draft['spec']);
        const entries = (spec['entries'] as InventoryEntry[]).map((entry) => {
          if (entry.renderRef === undefined) return entry;
          const assessed = { state, stateSince, reason: 'AllRulesPass', assessedRenderRef: entry.renderRef };
          const hook = entry.hook === undefined ? {} : { assessedUid: entry.uid };
          return { ...entry, ...assessed, ...hook, ...others[entry.name] };
        });
        draft['spec'] = { ...spec, entries };
      });
    }
  }

  /** Reconciles and marks all objects healthy until nothing changes. */
  async settle(): Promise<void> {
    for (let rounds = 0; rounds < 20; rounds += 1) {
      const before = this.api.store.revision;
      await this.run();
      this.observe();
      if (this.api.store.revision === before) return;
    }
    throw new Error('the Release did not settle');
  }
}

function eventText({ type, reason, note }: KubernetesEvent): string {
  return `${type} ${reason}: ${note}`;
}

export function configMap(
  name: string,
  data: Record<string, string> = {},
  annotations: Record<string, string> = {},
): KubernetesObject {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, annotations: prefixed(annotations) }, data };
}

/** Returns a Job with one container. */
export function job(name: string, annotations: Record<string, string> = {}): KubernetesObject {
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name, annotations: prefixed(annotations) },
    spec: { template: { spec: { restartPolicy: 'Never', containers: [{ name: 'run', image: 'run:1' }] } } },
  };
}

export function deployment(
  name: string,
  spec: KubernetesObject = {},
  annotations: Record<string, string> = {},
): KubernetesObject {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'app', image: 'app:1' }] } };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, annotations: prefixed(annotations) },
    spec: { selector: { matchLabels: labels }, template, ...spec },
  };
}

/** Adds convoy's prefix to annotation names that have none. */
function prefixed(annotations: Record<string, string>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(annotations).map(([name, value]) => [name.includes('/') ? name : `convoy.kumodo.io/${name}`, value]),
  );
}
