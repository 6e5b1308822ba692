import { catalogue } from '../../../catalogue/index.ts';
import { ruleSetObjects } from '../../../catalogue/rule-set-objects.ts';
import type { OperatorModule } from '../operator-module.ts';
import { releaseObserver } from '../release-observer.ts';
import { GLOBAL_RULE_SET, INVENTORY, LOCAL_RULE_SET, RELEASE } from './kinds.ts';

/** Assesses the health of Releases and finds their drift. */
export const releaseHealth: OperatorModule<'releases' | 'inventories' | 'globalRuleSets' | 'localRuleSets'> = {
  isEnabled: (controllers) => controllers.has('observer'),
  informers: {
    releases: RELEASE,
    inventories: INVENTORY,
    globalRuleSets: GLOBAL_RULE_SET,
    localRuleSets: LOCAL_RULE_SET,
  },
  setUp: (operator, informers) => {
    const { cluster: home, namespace: operatorNamespace, clusters, ruleRunner, installation, syncs } = operator;
    const controller = releaseObserver(operator, {
      home,
      operatorNamespace,
      shippedRuleSets: operator.options.shippedRuleSets ? ruleSetObjects(catalogue()) : undefined,
      ruleRunner,
      informers,
      clusters,
      baselines: operator.baselines,
      statusWrites: operator.statusWrites,
      events: operator.events('convoy.kumodo.io/observer'),
      installation,
      // Safe to ignore: the failure is logged, and the release controller also watches the inventory.
      requestSync: (key, reason) => void syncs.request(key, reason).catch(() => undefined),
    });
    return { controllers: [controller] };
  },
};
