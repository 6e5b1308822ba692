import { beforeEach, describe, expect, it } from 'vitest';
import { Baselines } from '../../src/clusters/baselines.ts';
import { ClusterCache } from '../../src/clusters/cluster-cache.ts';
import { DriftReconciler } from '../../src/controllers/drift/drift-reconciler.ts';
import { ReleaseHarness } from '../../src/controllers/release/release-harness.fixture.ts';
import { asMap, field } from '../../src/core/object/fields.ts';
import type { KubernetesObject } from '../../src/core/object/kubernetes-object.ts';
import { MINUTE, SECOND } from '../../src/core/object/time-units.ts';
import { INVENTORY_INDEXES } from '../../src/core/release/inventory/inventory-index.ts';
import { Indexer } from '../../src/runtime/indexer.ts';
import { sha256 } from '../../src/runtime/sha256.ts';
import { WriteSerializer } from '../../src/runtime/write-serializer.ts';
import type { ApiObject } from '../../src/sandbox/objects/api-object.ts';

const web = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web' },
  spec: {
    replicas: 3,
    selector: { matchLabels: { app: 'web' } },
    template: {
      metadata: { labels: { app: 'web' } },
      spec: { containers: [{ name: 'app', image: 'example.org/web:1' }] },
    },
  },
};
const settings = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'settings' }, data: { mode: 'fast' } };
const migration = {
  apiVersion: 'batch/v1',
  kind: 'Job',
  metadata: { name: 'migrate', annotations: { 'convoy.kumodo.io/hook': 'syncFail' } },
  spec: {
    template: { spec: { restartPolicy: 'Never', containers: [{ name: 'app', image: 'example.org/migrate:1' }] } },
  },
};

/** The release controller and the drift loop on one cluster. */
class Harness {
  readonly env = new ReleaseHarness();
  readonly drift: DriftReconciler;
  syncRequests = 0;
  readonly #releases = new Indexer();
  readonly #inventories = new Indexer(INVENTORY_INDEXES);
  #changes = 0;

  constructor() {
    const { env } = this;
    this.drift = new DriftReconciler({
      baselines: new Baselines(),
      statusWrites: new WriteSerializer(env.clock),
      clock: env.clock,
      home: env.cluster,
      operatorNamespace: env.services.operatorNamespace,
      clusters: new ClusterCache({ clock: env.clock, clients: { of: () => env.target() } }),
      wake: () => {},
      releases: this.#releases,
      inventories: this.#inventories,
      // Every object may have changed.
      contents: {
        of: async (_subscriber, _access, entries) =>
          new Map(entries.map((entry) => [keyOf(entry), `${this.#changes}`])),
        current: () => '',
        unsubscribe: () => {},
      },
      events: env.services.events,
      requestSync: () => {
        this.syncRequests += 1;
        env.request('Drift');
      },
      sha256,
      installation: env.services.installation,
    });
  }

  async start(spec: object = {}): Promise<void> {
    this.env.release([web, settings, migration], { ...spec });
    await this.env.run();
    expect(field(field(this.release()['status'], 'lastAttempted'), 'outcome')).toBe('Succeeded');
    this.env.transcript = [];
  }

  /** Runs a drift check and any correction that it requests. */
  async look(ms = 31 * SECOND): Promise<void> {
    await this.env.clock.advance(ms);
    this.#changes += 1;
    this.#releases.set(this.release());
    for (const page of this.env.api.store.all('convoy.kumodo.io/releaseinventories')) this.#inventories.set(page);
    await this.drift.reconcile('shop/web', new AbortController().signal);
    await this.env.run();
  }

  release(): ApiObject {
    return this.env.api.get(this.env.resource('convoy.kumodo.io/v1alpha1', 'Release'), 'shop', 'web');
  }

  live(object: KubernetesObject): ApiObject {
    const { apiVersion, kind, metadata } = object;
    return this.env.api.get(
      this.env.resource(String(apiVersion), String(kind)),
      'shop',
      String(field(metadata, 'name')),
    );
  }

  edit(object: KubernetesObject, manager: string, change: (draft: ApiObject) => void): void {
    const { apiVersion, kind, metadata } = object;
    const resource = this.env.resource(String(apiVersion), String(kind));
    this.env.api.change(
      resource,
      { namespace: 'shop', name: String(field(metadata, 'name')) },
      (draft) => void change(draft),
      {
        manager,
      },
    );
  }

  replicas(): unknown {
    return field(this.live(web)['spec'], 'replicas');
  }

  drifted(): string {
    const conditions = (field(this.release()['status'], 'conditions') ?? []) as readonly Record<string, string>[];
    const { status, reason } = conditions.find(({ type }) => type === 'Drifted') ?? {};
    return `${status} ${reason}`;
  }
}

function keyOf({
  group,
  kind,
  namespace,
  name,
}: {
  group: string;
  kind: string;
  namespace: string;
  name: string;
}): string {
  return `${group}|${kind}|${namespace}|${name}`;
}

function scale(replicas: number): (draft: ApiObject) => void {
  return (draft) => {
    draft['spec'] = { ...asMap(draft['spec']), replicas };
  };
}

let harness: Harness;
beforeEach(() => {
  harness = new Harness();
});

describe('a change by kubectl', () => {
  it('is corrected once, without hooks or an attempt', async () => {
    await harness.start();
    const attempted = field(harness.release()['status'], 'lastAttempted');
    harness.edit(web, 'kubectl-edit', scale(9));
    await harness.look();
    expect(harness.replicas()).toBe(3);
    await harness.look();
    await harness.look(60 * MINUTE);
    expect(harness.syncRequests).toBe(1);
    expect(harness.drifted()).toBe('False InSync');
    expect(harness.env.transcript.filter((line) => line.includes('jobs'))).toEqual([]);
    expect(field(harness.release()['status'], 'lastAttempted')).toEqual(attempted);
    expect(harness.env.violations).toEqual([]);
  });

  it('that deletes an object is corrected by recreating it', async () => {
    await harness.start();
    harness.env.api.remove(harness.env.resource('v1', 'ConfigMap'), 'shop', 'settings');
    await harness.look();
    expect(harness.live(settings)['data']).toEqual({ mode: 'fast' });
    await harness.look();
    expect(harness.drifted()).toBe('False InSync');
  });

  it('to an ignored field survives the correction of another field', async () => {
    await harness.start({ syncPolicy: { drift: { ignore: [{ kind: 'Deployment', paths: ['/spec/replicas'] }] } } });
    harness.edit(web, 'kubectl-scale', scale(6));
    harness.edit(settings, 'kubectl-edit', (draft) => Object.assign(draft, { data: { mode: 'slow' } }));
    await harness.look();
    expect([harness.replicas(), harness.live(settings)['data']]).toEqual([6, { mode: 'fast' }]);
    await harness.look();
    expect(harness.drifted()).toBe('False InSync');
  });

  it('to autoscaled replicas survives the correction of another field', async () => {
    await harness.start();
    const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
    harness.env.create({
      apiVersion: 'autoscaling/v2',
      kind: 'HorizontalPodAutoscaler',
      metadata: { name: 'web', namespace: 'shop' },
      spec: { maxReplicas: 9, scaleTargetRef },
    });
    harness.edit(web, 'kube-controller-manager', scale(7));
    harness.edit(settings, 'kubectl-edit', (draft) => Object.assign(draft, { data: { mode: 'slow' } }));
    await harness.look();
    expect([harness.replicas(), harness.live(settings)['data']]).toEqual([7, { mode: 'fast' }]);
    await harness.look();
    expect(harness.drifted()).toBe('False InSync');
  });

  it('is reported but not corrected if conflicts abort', async () => {
    await harness.start({ syncPolicy: { conflicts: 'Abort' } });
    harness.edit(web, 'kubectl-edit', scale(9));
    await harness.look();
    await harness.look();
    expect([harness.replicas(), harness.syncRequests, harness.drifted()]).toEqual([9, 0, 'True Drifted']);
  });
});

describe('a competing controller', () => {
  it('stops the corrections of its object only', async () => {
    await harness.start();
    for (let count = 0; count < 7; count += 1) {
      harness.edit(web, 'rival', scale(1));
      await harness.look();
    }
    expect([harness.syncRequests, harness.drifted(), harness.replicas()]).toEqual([5, 'True DriftFight', 1]);
    harness.edit(settings, 'kubectl-edit', (draft) => Object.assign(draft, { data: { mode: 'slow' } }));
    await harness.look();
    expect([harness.syncRequests, harness.live(settings)['data']]).toEqual([6, { mode: 'fast' }]);
    harness.edit(web, 'rival', scale(1));
    await harness.look();
    expect([harness.syncRequests, harness.drifted()]).toEqual([6, 'True DriftFight']);
    expect(harness.env.violations).toEqual([]);
  });
});
