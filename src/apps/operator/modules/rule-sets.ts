import { ruleSetControllers } from '../../../controllers/rule-sets/index.ts';
import type { OperatorModule } from '../operator-module.ts';
import { GLOBAL_RULE_SET, LOCAL_RULE_SET } from './kinds.ts';

/** Checks rule sets. */
export const ruleSets: OperatorModule<'globalRuleSets' | 'localRuleSets'> = {
  isEnabled: (controllers) => controllers.has('observer'),
  informers: { globalRuleSets: GLOBAL_RULE_SET, localRuleSets: LOCAL_RULE_SET },
  setUp: (operator, { globalRuleSets: global, localRuleSets: local }) => {
    const { cluster, ruleRunner } = operator;
    return { controllers: ruleSetControllers(operator, { cluster, ruleRunner, informers: { global, local } }) };
  },
};
