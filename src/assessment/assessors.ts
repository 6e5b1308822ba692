import type { ConnectedCluster, SharedCluster } from '../clusters/cluster-cache.ts';
import type { Clock } from '../ports/clock.ts';
import type { RuleRunner } from '../ports/rule-runner.ts';
import { Assessor } from './assessor.ts';
import { Causes } from './causes.ts';
import { IsolatedRules, type IsolatedRun, isLocal } from './isolated-rules.ts';
import { RelatedCache, RelatedObjects } from './related-objects.ts';
import type { RuleSetCache } from './rule-set-cache.ts';

export interface AssessorsOptions {
  readonly clock: Clock;
  readonly rules: Pick<RuleSetCache, 'addressOf'>;
  readonly runner: RuleRunner;
}

/** Readers shared by all owners on a cluster. Only global rules, which administrators write, use them. */
interface SharedReaders {
  readonly causes: Causes;
  readonly related: RelatedObjects;
}

/** Creates the operator's Assessors, which share their caches per cluster. */
export class Assessors {
  readonly #clock: Clock;
  readonly #isolated: IsolatedRules;
  readonly #shared = new WeakMap<SharedCluster, SharedReaders>();
  /** Cache for rules of HealthRuleSets. All owners share it, so that its size limit bounds their total memory. */
  readonly #related: RelatedCache;

  constructor({ clock, rules, runner }: AssessorsOptions) {
    this.#clock = clock;
    this.#isolated = new IsolatedRules(clock, runner, rules);
    this.#related = new RelatedCache(clock);
  }

  /** Returns the Assessor for an owner in the namespace. The caller must hold a slot of the cluster's limiter. */
  of({ shared, access }: ConnectedCluster, namespace: string): Assessor {
    const clock = this.#clock;
    const { limiter } = shared;
    const { causes, related } = this.#sharedReaders(shared);
    const owner = `${access.key}\n${access.actsAs}`;
    const local = new RelatedObjects({ clock, cluster: access.cluster, limiter, cache: this.#related, owner });
    const run: Omit<IsolatedRun, 'now' | 'used'> = {
      namespace,
      limiter,
      // Tenants' rules read with the permissions of their ServiceAccount.
      related: (rule, query, signal) => (isLocal(rule) ? local : related).read(query, signal),
    };
    return new Assessor({
      clock,
      discovery: shared.reader.discovery,
      related,
      causes,
      isolated: { rules: this.#isolated, run },
    });
  }

  #sharedReaders(cluster: SharedCluster): SharedReaders {
    const known = this.#shared.get(cluster);
    if (known !== undefined) return known;
    const { reader, limiter } = cluster;
    const clock = this.#clock;
    const readers = {
      causes: new Causes(clock, cluster),
      related: new RelatedObjects({ clock, cluster: reader, limiter, cache: new RelatedCache(clock), owner: '' }),
    };
    this.#shared.set(cluster, readers);
    return readers;
  }
}
