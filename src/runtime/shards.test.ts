import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { TransportError } from '../ports/errors.ts';
import type { DirectCluster } from '../sandbox/direct-cluster.fixture.ts';
import { testCluster } from '../sandbox/test-cluster.fixture.ts';
import { FakeClock } from '../testing/fake-clock.ts';
import { PausableProcess } from '../testing/pausable-process.ts';
import { leasesIn } from './lease.ts';
import { metadataOf } from './object-key.ts';
import { quotaOf } from './shard-quota.ts';
import { Shards } from './shards.ts';

class Replica {
  readonly process: PausableProcess;
  readonly shards: Shards;
  readonly errors: string[] = [];
  /** Shards with running work, including work that is being cancelled. */
  readonly working = new Set<number>();
  readonly ended: Promise<void>;
  windDown = 0;
  readonly #stop = new AbortController();

  constructor(clock: FakeClock, cluster: DirectCluster, identity: string, count: number, skew = 0) {
    this.process = new PausableProcess(clock, skew);
    this.shards = new Shards({
      cluster: this.process.wrap(cluster),
      clock: this.process.clock,
      namespace: 'system',
      name: 'convoy',
      identity,
      count,
      onError: (error) => this.errors.push(error.message),
    });
    this.ended = this.shards.run(this.#stop.signal, (shard, signal) => this.#work(shard, signal));
  }

  stop(): Promise<void> {
    this.#stop.abort();
    return this.ended;
  }

  async #work(shard: number, signal: AbortSignal): Promise<void> {
    this.working.add(shard);
    await new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve()));
    if (this.windDown > 0) await this.process.clock.sleep(this.windDown);
    this.working.delete(shard);
  }
}

function start(count: number): { clock: FakeClock; cluster: DirectCluster; replica: (name: string) => Replica } {
  const clock = new FakeClock();
  const cluster = testCluster({ clock, namespaces: ['system'] });
  return { clock, cluster, replica: (name) => new Replica(clock, cluster, name, count) };
}

async function leases(cluster: DirectCluster): Promise<unknown[]> {
  const { items } = await cluster.list(leasesIn('system'));
  return items.map((item) => metadataOf(item)['name']);
}

const sizes = (...replicas: readonly Replica[]): number[] => replicas.map(({ shards }) => shards.held.length);

describe('shards', () => {
  it('are all held by the only replica', async () => {
    const { clock, replica } = start(5);
    const a = replica('a');
    await clock.advance(1000);
    expect(a.shards.held).toEqual([0, 1, 2, 3, 4]);
    expect([...a.working]).toEqual([0, 1, 2, 3, 4]);
  });

  it("use Leases in client-go's format", async () => {
    const { clock, cluster, replica } = start(1);
    replica('a');
    await clock.advance(60_000);
    const { items } = await cluster.list(leasesIn('system'));
    const time = expect.stringMatching(/^2026-01-01T00:0\d:\d\d\.\d{6}Z$/);
    expect(items.map(({ spec }) => spec)).toContainEqual({
      holderIdentity: 'a',
      leaseDurationSeconds: 10,
      acquireTime: time,
      renewTime: time,
      leaseTransitions: 0,
    });
  });

  it('are rebalanced when a replica joins, each after its work has stopped', async () => {
    const { clock, replica } = start(5);
    const a = replica('a');
    await clock.advance(1000);
    a.windDown = 20_000;
    const b = replica('b');
    await clock.advance(15_000);
    expect([...a.working, ...b.working].sort()).toEqual([0, 1, 2, 3, 4]);
    expect(b.working.size).toBe(0);
    await clock.advance(10_000);
    expect(sizes(a, b)).toEqual([3, 2]);
    expect(new Set([...a.working, ...b.working]).size).toBe(5);
  });

  it.each([
    [1, 16],
    [16, 1],
    [4, 8],
  ])('go from a replica with %i to one with %i only when the first has stopped', async (before, after) => {
    const { clock, cluster, replica } = start(before);
    const old = replica('old');
    await clock.advance(5000);
    const successor = new Replica(clock, cluster, 'new', after);
    await clock.advance(60_000);
    expect(successor.working.size).toBe(0);
    const ended = old.stop();
    await clock.advance(5000);
    await ended;
    expect(successor.working.size).toBe(after);
  });

  it('move immediately from a stopping replica, which leaks no member lease or timer', async () => {
    const { clock, cluster, replica } = start(4);
    const [a, b] = [replica('a'), replica('b')];
    await clock.advance(10_000);
    expect(sizes(a, b)).toEqual([2, 2]);
    const ended = b.stop();
    await clock.advance(2000);
    await ended;
    expect(sizes(a, b)).toEqual([4, 0]);
    expect(await leases(cluster)).not.toContain('convoy-member-b');
    const last = a.stop();
    await clock.advance(1);
    await last;
    expect(clock.sleeping).toBe(0);
    expect(await leases(cluster)).toEqual([0, 1, 2, 3].map((shard) => `convoy-shard-${shard}`));
  });

  it('move within 15 s whenever a replica crashes', async () => {
    for (let moment = 0; moment < 2000; moment += 170) {
      const { clock, cluster, replica } = start(6);
      const replicas = [replica('a'), replica('b'), replica('c')] as const;
      await clock.advance(20_000 + moment);
      expect(sizes(...replicas)).toEqual([2, 2, 2]);
      replicas[2].process.pause();
      cluster.fault = () => clock.sleep(100);
      cluster.responseFault = () => clock.sleep(100);
      await clock.advance(15_000);
      expect(sizes(replicas[0], replicas[1])).toEqual([3, 3]);
    }
  });

  it('delete the member lease of a long-dead replica', async () => {
    const { clock, cluster, replica } = start(2);
    const [, b] = [replica('a'), replica('b')];
    await clock.advance(5000);
    b.process.pause();
    await clock.advance(290_000);
    expect(await leases(cluster)).toContain('convoy-member-b');
    await clock.advance(20_000);
    expect(await leases(cluster)).not.toContain('convoy-member-b');
  });

  it('are lost after a 7 s outage and reacquired afterwards', async () => {
    const { clock, cluster, replica } = start(2);
    const a = replica('a');
    await clock.advance(2000);
    cluster.down = true;
    await clock.advance(7000);
    expect(a.shards.held).toEqual([]);
    expect(a.working.size).toBe(0);
    cluster.down = false;
    await clock.advance(3000);
    expect(a.shards.held).toEqual([0, 1]);
    expect(a.errors).toContain('connection refused');
  });

  it('are lost 7 s after the last renewal was sent, however late its response arrived', async () => {
    const { clock, cluster, replica } = start(1);
    const a = replica('a');
    await clock.advance(1000);
    cluster.responseFault = async ({ verb }) => {
      if (verb === 'update') await clock.sleep(1500);
    };
    await clock.advance(2600);
    cluster.down = true;
    // The renewal was sent at 2 s and answered at 3.5 s.
    await clock.advance(5399);
    expect(a.shards.held).toEqual([0]);
    await clock.advance(1);
    expect(a.shards.held).toEqual([]);
  });

  it('are kept after a lost response, and after another client labels the lease', async () => {
    const { clock, cluster, replica } = start(1);
    const lease = { ...leasesIn('system'), name: 'convoy-shard-0' };
    const a = replica('a');
    const isLost = (): boolean => a.shards.held.length === 0;
    await clock.advance(1000);
    cluster.responseFault = ({ verb }) => {
      if (verb === 'update') throw new TransportError('timeout', 'no answer');
    };
    await clock.advance(1500);
    cluster.responseFault = () => {};
    await clock.advanceUntil(isLost, 20_000);
    expect(isLost()).toBe(false);
    await cluster.patch(lease, 'merge', { metadata: { labels: { x: 'y' } } });
    await clock.advanceUntil(isLost, 60_000);
    expect(isLost()).toBe(false);
    expect(a.errors).toContain('no answer');
    expect(await cluster.get(lease)).toMatchObject({ metadata: { labels: { x: 'y' } } });
  });

  it('cost only the renewals of one Lease with leader election, which a standby takes over', async () => {
    const { clock, cluster, replica } = start(1);
    const b = replica('b');
    await clock.advance(1000);
    const verbs: string[] = [];
    cluster.fault = ({ verb }) => void verbs.push(verb);
    await clock.advance(6000);
    expect(verbs).toEqual(['update', 'update', 'update']);
    const a = replica('a');
    await clock.advance(20_000);
    expect(sizes(a, b)).toEqual([0, 1]);
    b.process.pause();
    await clock.advance(15_000);
    expect(sizes(a, b)).toEqual([1, 0]);
  });

  it('are renewed at the same instants, whatever the latency of each request', async () => {
    const { clock, cluster, replica } = start(4);
    cluster.responseFault = () => clock.sleep(Math.ceil(clock.random() * 300));
    replica('a');
    await clock.advance(5000);
    const instants = new Set<number>();
    cluster.fault = ({ verb }) => {
      if (verb === 'update') instants.add(clock.now());
    };
    await clock.advance(6000);
    expect(instants.size).toBe(3);
  });

  it('stay with their holder when a standby replica stops', async () => {
    const { clock, replica } = start(1);
    const a = replica('a');
    await clock.advance(1000);
    const b = replica('b');
    await clock.advance(10_000);
    await Promise.all([b.stop(), clock.advance(1)]);
    expect(sizes(a, b)).toEqual([1, 0]);
  });
});

type Action =
  | { readonly do: 'pause' | 'resume' | 'stop' | 'crash'; readonly who: number }
  | { readonly do: 'advance' | 'latency'; readonly ms: number }
  | { readonly do: 'outage' | 'loseAnswers'; readonly on: boolean };

const who = fc.nat(2);
const action: fc.Arbitrary<Action> = fc.oneof(
  { weight: 5, arbitrary: fc.record({ do: fc.constantFrom('pause' as const, 'resume' as const), who }) },
  { weight: 2, arbitrary: fc.record({ do: fc.constantFrom('stop' as const, 'crash' as const), who }) },
  { weight: 8, arbitrary: fc.record({ do: fc.constant('advance' as const), ms: fc.nat(12_000) }) },
  { weight: 2, arbitrary: fc.record({ do: fc.constant('latency' as const), ms: fc.nat(8_000) }) },
  {
    weight: 1,
    arbitrary: fc.record({ do: fc.constantFrom('outage' as const, 'loseAnswers' as const), on: fc.boolean() }),
  },
);

const COUNT = 5;

/** Three replicas with skewed clocks. A new process replaces each one that stops or crashes. */
class Fleet {
  readonly clock: FakeClock;
  readonly cluster: DirectCluster;
  readonly all: Replica[] = [];
  readonly places: Replica[] = [];
  latency = 0;
  loseAnswers = false;

  constructor(seed: number) {
    this.clock = new FakeClock(seed);
    this.cluster = testCluster({ clock: this.clock, namespaces: ['system'] });
    const delay = async (): Promise<void> => {
      if (this.latency > 0) await this.clock.sleep(this.clock.random() * this.latency);
    };
    this.cluster.fault = delay;
    this.cluster.responseFault = async () => {
      await delay();
      if (this.loseAnswers && this.clock.random() < 0.5) {
        throw new TransportError('timeout', 'no answer');
      }
    };
    for (const place of [0, 1, 2]) this.#fill(place);
  }

  async perform(one: Action): Promise<void> {
    if ('ms' in one) {
      if (one.do === 'advance') await this.advance(one.ms);
      else this.latency = one.ms;
    } else if ('on' in one) {
      if (one.do === 'outage') this.cluster.down = one.on;
      else this.loseAnswers = one.on;
    } else {
      const replica = this.places[one.who] as Replica;
      if (one.do === 'pause' || one.do === 'resume') replica.process[one.do]();
      else {
        // A crash is simulated as a permanent pause.
        if (one.do === 'crash') replica.process.pause();
        else void replica.stop();
        this.#fill(one.who);
      }
    }
    await this.advance(0);
  }

  /** Advances the clock, checking after every timer that no shard has two holders. */
  async advance(ms: number): Promise<void> {
    await this.clock.advanceUntil(() => {
      const acting = this.all.flatMap(({ shards }) => shards.held);
      expect(acting.length).toBe(new Set(acting).size);
      return false;
    }, ms);
  }

  #fill(place: number): void {
    const skew = (this.clock.random() - 0.5) * 7_200_000;
    const replica = new Replica(this.clock, this.cluster, `p${this.all.length}`, COUNT, skew);
    this.places[place] = replica;
    this.all.push(replica);
  }
}

describe('shards under random faults', () => {
  it('have at most one holder each, and are evenly distributed once the faults stop', async () => {
    await fc.assert(
      fc.asyncProperty(fc.array(action, { maxLength: 30 }), fc.integer(), async (actions, seed) => {
        const fleet = new Fleet(seed);
        for (const one of actions) await fleet.perform(one);
        fleet.latency = 0;
        fleet.loseAnswers = false;
        fleet.cluster.down = false;
        for (const { process } of fleet.places) process.resume();
        await fleet.advance(40_000);
        expect(sizes(...fleet.places).sort()).toEqual([1, 2, 2]);
        expect(fleet.places.flatMap(({ working }) => [...working]).sort()).toEqual([0, 1, 2, 3, 4]);
      }),
      { numRuns: 60 },
    );
  });
});

describe('quotaOf', () => {
  it('differs by at most one between members', () => {
    expect(['a', 'b', 'c'].map((member) => quotaOf(member, ['c', 'a', 'b'], 5))).toEqual([2, 2, 1]);
    expect(['a', 'b', 'c'].map((member) => quotaOf(member, ['c', 'a', 'b'], 2))).toEqual([1, 1, 0]);
  });
});
