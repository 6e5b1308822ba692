import { releaseObserver } from '../../src/apps/operator/release-observer.ts';
import { catalogue } from '../../src/catalogue/index.ts';
import { Baselines } from '../../src/clusters/baselines.ts';
import { RELEASE_INDEXES, releaseController } from '../../src/controllers/release/index.ts';
import {
  API_VERSION,
  crdOf,
  GLOBAL_HEALTH_RULE_SETS,
  HEALTH_RULE_SETS,
  INVENTORIES,
  OWN_KINDS,
  RELEASES,
} from '../../src/core/api/index.ts';
import { lintStatus, lintStatusChange } from '../../src/core/conditions/status-lint.ts';
import type { RuleSet } from '../../src/core/health/index.ts';
import { asList, asMap, asString, field } from '../../src/core/object/fields.ts';
import type { KubernetesObject } from '../../src/core/object/kubernetes-object.ts';
import { INVENTORY_INDEXES } from '../../src/core/release/inventory/inventory-index.ts';
import type { ResourcePath } from '../../src/ports/cluster.ts';
import type { KubernetesEvent } from '../../src/ports/events.ts';
import type { IndexFunction } from '../../src/runtime/indexer.ts';
import { Informer } from '../../src/runtime/informer.ts';
import { WriteSerializer } from '../../src/runtime/write-serializer.ts';
import { emptyApi } from '../../src/sandbox/api/object-api.fixture.ts';
import { startControllers } from '../../src/sandbox/controllers/start-controllers.ts';
import { serveCrds } from '../../src/sandbox/crd/serve-crds.ts';
import { DirectCluster } from '../../src/sandbox/direct-cluster.fixture.ts';
import type { ApiObject } from '../../src/sandbox/objects/api-object.ts';
import { clientsOf, clustersOf } from '../../src/testing/cluster-clients.ts';
import { controllerContext } from '../../src/testing/controller-context.ts';
import { directRuleRunner } from '../../src/testing/direct-rule-runner.ts';
import { FakeClock, settled } from '../../src/testing/fake-clock.ts';
import { FakeFetcher, FakeRenderer } from '../../src/testing/fake-renderer.ts';

const BY = { manager: 'somebody' };
/** Interval (ms) at which the simulated controllers run. */
const STEP = 250;

/** A sandbox with simulated workloads, the release controller and the observer, all on one fake clock. */
export class RunningReleases {
  readonly clock = new FakeClock(1);
  readonly api = emptyApi(undefined, () => this.clock.now()).api;
  readonly cluster = new DirectCluster(this.api, this.clock);
  readonly events: string[] = [];
  /** Status invariants that any stored Release has violated. */
  readonly violations: string[] = [];
  readonly #stop = new AbortController();
  readonly #simulated = startControllers(this.api, { clock: this.clock, nodes: 3 });
  #ended: Promise<unknown> = Promise.resolve();

  constructor() {
    serveCrds(this.api);
    for (const own of OWN_KINDS) this.create(crdOf(own));
    for (const set of catalogue()) this.create(ruleSetObject(set));
    this.api.store.subscribe(({ object, previous, type }) => {
      if (object.kind !== 'Release' || type === 'DELETED') return;
      const changes = previous === undefined ? [] : lintStatusChange(previous, object);
      this.violations.push(
        ...[...lintStatus(object), ...changes].map(({ invariant, detail }) => `invariant ${invariant}: ${detail}`),
      );
    });
  }

  async start(): Promise<void> {
    const { clock, cluster } = this;
    const { signal } = this.#stop;
    const informer = (type: ResourcePath['type'], indexes: Readonly<Record<string, IndexFunction>> = {}): Informer =>
      new Informer({ cluster, clock, path: { type, namespace: '' }, indexes });
    const informers = {
      releases: informer(RELEASES, RELEASE_INDEXES),
      inventories: informer(INVENTORIES, INVENTORY_INDEXES),
      globalRuleSets: informer(GLOBAL_HEALTH_RULE_SETS),
      localRuleSets: informer(HEALTH_RULE_SETS),
    };
    const events = {
      record: ({ type, reason, note }: KubernetesEvent): void => void this.events.push(`${type} ${reason}: ${note}`),
      flush: async (): Promise<void> => {},
    };
    const shared = {
      clock,
      home: cluster,
      operatorNamespace: 'default',
      clients: clientsOf(cluster),
      events,
      baselines: new Baselines(),
      statusWrites: new WriteSerializer(clock),
      installation: 'test',
      informers,
    };
    const release = releaseController(controllerContext(clock), {
      ...shared,
      informers: { releases: informers.releases, inventories: informers.inventories },
      fetcher: new FakeFetcher(),
      renderer: new FakeRenderer(),
      readValues: async () => ({}),
      crossNamespace: true,
    });
    const observing = releaseObserver(controllerContext(clock), {
      ...shared,
      clusters: clustersOf(clock, shared.clients, signal),
      ruleRunner: directRuleRunner(),
      requestSync: (key, reason) => release.requestSync(key, reason),
    });
    this.#ended = Promise.all([
      ...Object.values(informers).map((one) => one.run(signal)),
      release.run(signal),
      observing.run(signal),
    ]);
    await this.pass(0);
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    this.#simulated.stop();
    await this.#ended;
  }

  /** Advances the clock and lets all controllers run. */
  async pass(ms: number): Promise<void> {
    await this.#settle();
    for (let left = ms; left > 0; left -= STEP) {
      await this.clock.advance(Math.min(STEP, left));
      await this.#settle();
    }
  }

  /** Advances the clock until a condition is true. Throws on timeout. */
  async until(what: string, holds: () => boolean, ms = 120_000): Promise<void> {
    for (let left = ms; left > 0 && !holds(); left -= STEP) await this.pass(STEP);
    if (!holds()) throw new Error(`${what}: not within ${ms / 1000} s; it is ${JSON.stringify(this.conditions())}`);
  }

  async #settle(): Promise<void> {
    for (let turn = 0; turn < 6; turn += 1) {
      this.#simulated.settle();
      // Renders are compressed in the thread pool, which takes several event loop iterations.
      for (let more = 0; more < 6; more += 1) await settled();
    }
  }

  create(object: KubernetesObject): ApiObject {
    const resource = this.#resource(asString(object['apiVersion']), asString(object['kind']));
    const namespace = resource.namespaced ? asString(field(object['metadata'], 'namespace')) || 'default' : '';
    return this.api.create(resource, namespace, object, BY);
  }

  release(name: string, objects: readonly KubernetesObject[], spec: KubernetesObject = {}): void {
    const source = { inline: { objects } };
    const healthAssessment = { globalRuleSetSelector: { matchLabels: { 'convoy.kumodo.io/default': 'true' } } };
    this.create({
      apiVersion: API_VERSION,
      kind: 'Release',
      metadata: { name, namespace: 'default' },
      spec: { source, healthAssessment, ...spec },
    });
  }

  change(kind: string, name: string, change: (draft: ApiObject) => void): void {
    const resource = this.api.registry.all().find((one) => one.kind === kind);
    if (resource === undefined) throw new Error(`${kind} is not served`);
    this.api.change(resource, { namespace: 'default', name }, (draft) => void change(draft), BY);
  }

  get(kind: string, name: string): KubernetesObject | undefined {
    const resource = this.api.registry.all().find((one) => one.kind === kind);
    return resource === undefined ? undefined : this.api.find(resource, 'default', name);
  }

  status(name = 'shop'): KubernetesObject {
    return asMap(this.get('Release', name)?.['status']);
  }

  /** `status reason: message` by type. */
  conditions(name = 'shop'): Readonly<Record<string, string>> {
    return Object.fromEntries(
      asList(this.status(name)['conditions']).map((one) => {
        const { type, status, reason, message } = asMap(one);
        return [asString(type), `${status} ${reason}: ${message}`];
      }),
    );
  }

  #resource(apiVersion: string, kind: string) {
    const resource = this.api.registry.byKind(apiVersion, kind);
    if (resource === undefined) throw new Error(`${kind} is not served`);
    return resource;
  }
}

/** Returns a Deployment with one container. */
export function deployment(name: string, image: string, annotations: Readonly<Record<string, string>> = {}) {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'main', image }] } };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, namespace: 'default', annotations },
    spec: { replicas: 1, selector: { matchLabels: labels }, template },
  };
}

/** Converts a shipped rule set to a GlobalHealthRuleSet. */
function ruleSetObject({ name, preamble, generic, rules }: RuleSet): KubernetesObject {
  return {
    apiVersion: API_VERSION,
    kind: 'GlobalHealthRuleSet',
    metadata: { name, labels: { 'convoy.kumodo.io/default': 'true' } },
    spec: {
      preamble,
      generic,
      rules: rules.map(({ apiVersions, kinds: _kinds, ...rule }) => ({ ...rule, apiVersion: apiVersions[0] })),
    },
  };
}
