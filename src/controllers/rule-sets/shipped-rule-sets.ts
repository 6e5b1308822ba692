import { GLOBAL_HEALTH_RULE_SETS } from '../../core/api/index.ts';
import { type RuleSetChange, ruleSetChanges } from '../../core/health/shipped-rule-sets.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { readMetadata } from '../../core/object/metadata.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { ignoreStale } from '../../ports/errors.ts';
import { DONE, type Result } from '../../runtime/controller.ts';
import { type ControllerContext, newController } from '../../runtime/controller-builder.ts';
import type { Informer } from '../../runtime/informer.ts';
import type { Runnable } from '../../runtime/manager.ts';
import { RENEWAL_DELAY } from '../../runtime/ownership.ts';
import { sha256 } from '../../runtime/sha256.ts';

/** Name of the controller, and its only key. */
const NAME = 'shipped-rule-sets';
const FIELD_MANAGER = `convoy-${NAME}`;
const RULE_SETS = { type: GLOBAL_HEALTH_RULE_SETS, namespace: '' };

export interface ShippedRuleSetsOptions {
  readonly cluster: Pick<Cluster, 'create' | 'update' | 'delete'>;
  /** The GlobalHealthRuleSets of this version of convoy. */
  readonly shipped: readonly KubernetesObject[];
}

/**
 * Returns the controller that keeps the shipped rule sets up to date. Only the replica that owns its key writes, so two
 * versions of the operator don't overwrite each other during a rollout.
 */
export function shippedRuleSetController(
  context: ControllerContext,
  { cluster, shipped }: ShippedRuleSetsOptions,
  informer: Informer,
): Runnable {
  const { ownership, log } = context;
  const reported = new Set<string>();
  const reportKept = (set: KubernetesObject): void => {
    const { name, uid } = readMetadata(set);
    if (reported.has(uid)) return;
    reported.add(uid);
    log.warn({ name }, 'not updating a shipped rule set that was edited or applied by hand; delete it to restore it');
  };
  const reconcile = async (_: string, signal: AbortSignal): Promise<Result> => {
    if (!ownership.owns(NAME)) return DONE;
    for (const change of ruleSetChanges(shipped, informer.store.list(), sha256)) {
      if (change.action === 'keep') reportKept(change.object);
      else if (ownership.mayWrite(NAME)) await ignoreStale(write(cluster, change, signal));
      else return { kind: 'after', ms: RENEWAL_DELAY };
    }
    return DONE;
  };
  return newController(context, NAME)
    .singleton(NAME)
    .watches(informer, () => [NAME])
    .source((enqueue) => ownership.onGain((isGained) => isGained(NAME) && enqueue(NAME)))
    .complete({ reconcile });
}

/** Writes a change. Throws a 404 or 409 if the set has changed meanwhile, which triggers another reconcile. */
async function write(
  cluster: ShippedRuleSetsOptions['cluster'],
  { action, object }: RuleSetChange,
  signal: AbortSignal,
): Promise<void> {
  const { name, resourceVersion } = readMetadata(object);
  const options = { fieldManager: FIELD_MANAGER, signal };
  if (action === 'create') await cluster.create(RULE_SETS, object, options);
  else if (action === 'update') await cluster.update({ ...RULE_SETS, name }, object, options);
  else if (action === 'delete') await cluster.delete({ ...RULE_SETS, name }, { resourceVersion, signal });
}
