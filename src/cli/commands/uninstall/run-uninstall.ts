import { STATE_MANAGEMENT_PROVIDERS } from '../../../controllers/services/kinds.ts';
import { isAdapterOf } from '../../../controllers/services/service-set-ownership.ts';
import { plainLine } from '../../../core/errors/index.ts';
import { displayName } from '../../../core/object/display-name.ts';
import { fieldAt } from '../../../core/object/fields.ts';
import { readMetadata } from '../../../core/object/metadata.ts';
import { DEPLOYMENTS } from '../../../core/object/resource-types.ts';
import { plural } from '../../../core/object/text.ts';
import { ignoreNotFound } from '../../../ports/errors.ts';
import type { CommandContext } from '../../command-context.ts';
import { EXIT } from '../../exit-code.ts';
import { NAME } from '../../install/names.ts';
import { operatorNamespace } from '../../live/operator-namespace.ts';
import type { ClusterFlags } from '../../options/cluster-flags.ts';
import { parseDuration } from '../../options/time.ts';
import { throwUsageError } from '../../usage-error.ts';
import { validateName } from '../run-operator.ts';
import { type ClusterSession, withCluster } from '../with-cluster.ts';
import { type FoundObject, findObjects, performStep } from './perform-step.ts';
import { ALL_RELEASES, DEFINITION_STEPS, operatorSteps, type Step, WORKLOAD_STEPS } from './steps.ts';

/** Raw flags of `convoy uninstall`. */
export interface UninstallFlags extends ClusterFlags {
  readonly namespace: string;
  readonly deleteWorkloads?: boolean;
  readonly dryRun?: boolean;
  readonly yes?: boolean;
  readonly timeout: string;
}

interface PlannedStep extends Step {
  readonly objects: readonly FoundObject[];
}

const COMMAND = 'uninstall';
const HELM_RELEASE = 'meta.helm.sh/release-name';

/** Prints what will be deleted, asks for confirmation, and deletes it. Returns the exit code. */
export function runUninstall(flags: UninstallFlags, context: CommandContext): Promise<number> {
  const limit = { timeout: parseDuration('--timeout', flags.timeout, COMMAND), text: flags.timeout };
  validateName('--namespace', flags.namespace);
  return withCluster(COMMAND, flags, context, async (session) => {
    const { io, connection } = session;
    const plan = await planRemoval(session, flags);
    const objects = plan.flatMap((step) => step.objects);
    if (objects.length === 0) {
      await io.out(`convoy is not installed on ${connection.cluster.description}\n`);
      return EXIT.ok;
    }
    await io.out(await describePlan(session, plan, flags));
    await warnAboutProviders(session, flags.namespace);
    if (flags.dryRun) return EXIT.ok;
    if (!(flags.yes || (await isConfirmed(session)))) return EXIT.notHealthy;
    for (const step of plan) {
      if (step.objects.length > 0) await io.err(`deleting ${step.title}\n`);
      await performStep(session, step, limit);
    }
    await io.out(`convoy is uninstalled. The namespace ${flags.namespace} was not deleted.\n`);
    await noteHelmRelease(session, objects, flags.namespace);
    return EXIT.ok;
  });
}

/** Returns the steps with their current objects. Keeps the CRDs if an operator in another namespace uses them. */
async function planRemoval(session: ClusterSession, flags: UninstallFlags): Promise<readonly PlannedStep[]> {
  const { namespace, deleteWorkloads } = flags;
  const planned = (steps: readonly Step[]) =>
    Promise.all(steps.map(async (step) => ({ ...step, objects: await findObjects(session, step.selections) })));
  const operator = await planned(operatorSteps(namespace));
  const installedIn = (await operatorNamespace(session.connection, session.call)) ?? namespace;
  if (installedIn !== namespace) {
    // A recovery engine can run next to the operator.
    if (!deleteWorkloads && operator.some(({ objects }) => objects.length > 0)) return operator;
    throwUsageError(`the operator is installed in namespace ${installedIn}`, `pass --namespace ${installedIn}`);
  }
  const workloads = await planned(deleteWorkloads ? WORKLOAD_STEPS : []);
  if (workloads.some(({ objects }) => objects.length > 0) && !(await isOperatorAvailable(session, namespace))) {
    throwUsageError(
      `--delete-workloads needs the operator, but Deployment ${namespace}/${NAME} has no available replica`,
      'install or fix the operator first, or omit the flag',
    );
  }
  return [...workloads, ...operator, ...(await planned(DEFINITION_STEPS))];
}

async function isOperatorAvailable({ connection, call }: ClusterSession, namespace: string): Promise<boolean> {
  const deployment = await ignoreNotFound(connection.cluster.get({ type: DEPLOYMENTS, namespace, name: NAME }, call));
  return Number(fieldAt(deployment, 'status', 'availableReplicas')) > 0;
}

async function describePlan(
  session: ClusterSession,
  plan: readonly PlannedStep[],
  flags: UninstallFlags,
): Promise<string> {
  const steps = plan
    .filter(({ objects }) => objects.length > 0)
    .flatMap(({ title, objects, isSummarized }) =>
      isSummarized
        ? [`- ${title} (${plural(objects.length, 'object')})`]
        : [`- ${title}:`, ...objects.map((object) => `    ${plainLine(displayName(object))}`)],
    );
  const releases = flags.deleteWorkloads ? [] : await findObjects(session, [ALL_RELEASES]);
  const kept = releases.length === 0 ? [] : [`The objects of ${plural(releases.length, 'Release')} keep running.`];
  return `${[`On ${session.connection.cluster.description}, this deletes`, ...steps, ...kept].join('\n')}\n`;
}

/** Providers are never deleted, because k0rdent's ServiceSets can't move to another one. */
async function warnAboutProviders({ io, connection, call }: ClusterSession, namespace: string): Promise<void> {
  const providers = await ignoreNotFound(connection.listAll({ type: STATE_MANAGEMENT_PROVIDERS, namespace: '' }, call));
  for (const provider of providers?.filter((one) => isAdapterOf(one, { namespace, name: NAME })) ?? []) {
    await io.err(
      `warning: StateManagementProvider ${readMetadata(provider).name} has convoy as its adapter; give it another one, or its ServiceSets are neither updated nor deleted\n`,
    );
  }
}

async function isConfirmed({ io }: ClusterSession): Promise<boolean> {
  if (io.ask === undefined)
    throwUsageError('nothing was deleted, because there is no terminal to ask in', 'pass --yes');
  return /^y(es)?$/i.test((await io.ask('Continue? [y/N] ')).trim());
}

/** Helm's record isn't deleted: the release may be an umbrella chart with other content. */
async function noteHelmRelease(
  { io }: ClusterSession,
  objects: readonly FoundObject[],
  namespace: string,
): Promise<void> {
  const name = objects.find(({ kind }) => kind === 'Deployment')?.annotations[HELM_RELEASE];
  if (name !== undefined)
    await io.err(`note: Helm still lists the release; run \`helm uninstall ${name} -n ${namespace}\`\n`);
}
