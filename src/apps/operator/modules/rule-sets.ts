import { catalogue } from '../../../catalogue/index.ts';
import { ruleSetObjects } from '../../../catalogue/rule-set-objects.ts';
import { ruleSetControllers } from '../../../controllers/rule-sets/index.ts';
import { shippedRuleSetController } from '../../../controllers/rule-sets/shipped-rule-sets.ts';
import type { OperatorModule } from '../operator-module.ts';
import { GLOBAL_RULE_SET, LOCAL_RULE_SET } from './kinds.ts';

/** Checks rule sets, and installs the shipped ones. */
export const ruleSets: OperatorModule<'globalRuleSets' | 'localRuleSets'> = {
  isEnabled: (controllers) => controllers.has('observer'),
  informers: { globalRuleSets: GLOBAL_RULE_SET, localRuleSets: LOCAL_RULE_SET },
  setUp: (operator, { globalRuleSets: global, localRuleSets: local }) => {
    const { cluster, ruleRunner, options } = operator;
    const controllers = ruleSetControllers(operator, { cluster, ruleRunner, informers: { global, local } });
    if (!options.shippedRuleSets) return { controllers };
    const sets = { cluster, shipped: ruleSetObjects(catalogue()) };
    return { controllers: [...controllers, shippedRuleSetController(operator, sets, global)] };
  },
};
