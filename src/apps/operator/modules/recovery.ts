import type { Informer } from '../../../runtime/informer.ts';
import type { ModuleRunnables, OperatorContext, OperatorModule } from '../operator-module.ts';
import { FLEET, RELEASE } from './kinds.ts';

/** Retries, rolls back or reports the failed deployments of pipelines. */
export const recovery: OperatorModule<never> = {
  isEnabled: (controllers) => controllers.has('recovery') && !controllers.has('release'),
  informers: {},
  setUp: (operator) => start(operator, undefined),
};

/** Like `recovery`, and also provides push webhooks and notifications for Releases. */
export const recoveryWithReleases: OperatorModule<'releases' | 'fleets'> = {
  isEnabled: (controllers) => controllers.has('recovery') && controllers.has('release'),
  informers: { releases: RELEASE, fleets: FLEET },
  setUp: (operator, { releases, fleets }) => start(operator, releases, fleets),
};

/** Loads the engine and its libraries only in operators that run it. */
async function start(
  operator: OperatorContext,
  releases: Informer | undefined,
  fleets?: Informer,
): Promise<ModuleRunnables> {
  if (operator.recovery === undefined) throw new Error('the recovery engine has no settings');
  const { startRecovery } = await import('../start-recovery.ts');
  return startRecovery(operator, operator.recovery, releases, fleets);
}
