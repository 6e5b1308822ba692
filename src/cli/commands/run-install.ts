import { Command } from 'commander';
import { catalogue } from '../../catalogue/index.ts';
import { ruleSetObjects } from '../../catalogue/rule-set-objects.ts';
import { crdOf, OWN_KINDS } from '../../core/api/index.ts';
import { ConvoyError } from '../../core/errors/index.ts';
import { asMap } from '../../core/object/fields.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { readMetadata } from '../../core/object/metadata.ts';
import { defaultRules } from '../../core/services/default-rules.ts';
import type { CommandContext } from '../command-context.ts';
import { installationLabels, LOCAL_REPOSITORY } from '../install/names.ts';
import type { InstallOptions } from '../install/options.ts';
import { QUALIFIED_RESOURCE, rbacObjects } from '../install/rbac.ts';
import { type RecoveryFlags, recoveryOptionsOf } from '../install/recovery-flags.ts';
import { tenantObjects } from '../install/tenant.ts';
import { MAX_REPLICAS, operatorArguments, RESERVED_FLAGS, workloadObjects } from '../install/workload.ts';
import type { CliIo } from '../io.ts';
import { DEFAULT_SERVICE_ACCOUNT, isRecoveryOnly } from '../operator.ts';
import { chooseOutput } from '../options/choose-output.ts';
import { printYaml } from '../printers/yaml.ts';
import { throwUsageError } from '../usage-error.ts';
import { addOperatorCommand } from './operator.ts';
import {
  appliesShippedRuleSets,
  controllersOf,
  defaultServiceAccountOf,
  observesServices,
  parsePositiveInteger,
  releaseNamespacesOf,
  validateName,
} from './run-operator.ts';

/** Raw flags of `convoy install`. */
export interface InstallFlags extends RecoveryFlags {
  readonly image?: string;
  readonly controllers: string;
  readonly aggregatedApi: boolean;
  readonly k0rdentNamespace: string;
  readonly servicesMode?: string;
  readonly servicesPlan?: boolean;
  readonly defaultServiceAccount?: string;
  readonly serviceAccounts?: string;
  readonly releaseNamespaces?: string;
  readonly read?: readonly string[];
  readonly ruleSets?: string;
  readonly networkPolicy: boolean;
  readonly admissionPolicy: boolean;
  readonly k0rdentProvider?: string;
  readonly tenant?: string;
  readonly only?: string;
  readonly output: string;
}

/** Values of `--only`. */
const PARTS = ['crds', 'rules', 'rbac', 'operator'] as const;

function parseFlags(flags: InstallFlags, operatorFlags: readonly string[], io: CliIo): InstallOptions {
  const {
    image = `${io.imageRepository ?? LOCAL_REPOSITORY}:${io.version}`,
    aggregatedApi,
    clusterAdmin = false,
  } = flags;
  if (image === '' || /\s/.test(image)) {
    throw new ConvoyError('UsageInvalid', {
      reason: `--image "${image}" is not a valid image`,
      hint: 'use the form registry/name:tag',
    });
  }
  const defaultServiceAccount = defaultServiceAccountOf(flags) ?? DEFAULT_SERVICE_ACCOUNT;
  const controllers = controllersOf(flags.controllers);
  const recovery = recoveryOptionsOf(flags, controllers);
  return {
    namespace: validateName('--namespace', flags.namespace) ?? '',
    image,
    replicas: parsePositiveInteger(
      '--replicas',
      flags.replicas ?? (recovery?.store === 'sqlite' ? '1' : '2'),
      MAX_REPLICAS,
    ),
    controllers,
    recovery,
    aggregatedApi: aggregatedApi && !isRecoveryOnly({ controllers }),
    k0rdentNamespace: validateName('--k0rdent-namespace', flags.k0rdentNamespace) ?? '',
    servicesObserved: observesServices(flags),
    servicesPlan: flags.servicesPlan ?? false,
    k0rdentProvider: providerOf(flags, controllers),
    clusterAdmin,
    defaultServiceAccount,
    serviceAccounts: serviceAccountsOf(flags.serviceAccounts, defaultServiceAccount),
    releaseNamespaces: releaseNamespacesOf(flags),
    read: (flags.read ?? []).map(validateResource),
    shippedRuleSets: appliesShippedRuleSets(flags),
    networkPolicy: flags.networkPolicy,
    admissionPolicy: flags.admissionPolicy,
    operatorFlags,
  };
}

function providerOf(flags: InstallFlags, controllers: InstallOptions['controllers']): string | undefined {
  const { k0rdentProvider, k0rdentNamespace, namespace } = flags;
  if (k0rdentProvider === undefined) return undefined;
  if (!controllers.has('services') || observesServices(flags)) {
    throwUsageError(
      '--k0rdent-provider requires a services controller that deploys',
      'use --controllers services, without --services-mode observe',
    );
  }
  if (namespace === k0rdentNamespace) {
    throwUsageError('k0rdent treats an adapter in its namespace as its own', 'choose another --namespace');
  }
  return validateName('--k0rdent-provider', k0rdentProvider);
}

function validateResource(text: string): string {
  if (QUALIFIED_RESOURCE.test(text)) return text;
  return throwUsageError(
    `--read "${text}" is not a resource of an API group`,
    'use RESOURCE.GROUP or *.GROUP, such as widgets.example.com',
  );
}

/** Parses `--service-accounts`. The result always includes the default ServiceAccount. */
function serviceAccountsOf(text: string | undefined, defaultServiceAccount: string): readonly string[] {
  const names = text === undefined ? [] : text.split(',').map((name) => name.trim());
  for (const name of names) if (name !== '*') validateName('--service-accounts', name);
  return [...new Set([defaultServiceAccount, ...names])];
}

/** Returns the objects to install, in apply order. */
export function installObjects(options: InstallOptions): Readonly<Record<(typeof PARTS)[number], KubernetesObject[]>> {
  const labels = installationLabels(options.namespace);
  const labelled = (object: KubernetesObject): KubernetesObject => ({
    ...object,
    metadata: { ...asMap(object['metadata']), labels: { ...labels, ...readMetadata(object).labels } },
  });
  const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: options.namespace } };
  const rbac = [namespace, ...rbacObjects(options).map(labelled)];
  const operator = workloadObjects(options).map(labelled);
  if (isRecoveryOnly(options)) return { crds: [], rules: [], rbac, operator };
  return {
    crds: OWN_KINDS.map((own) => ({ ...crdOf(own) })),
    rules: [...ruleSetObjects(catalogue()), ...(options.servicesPlan ? k0rdentRules(options) : [])],
    rbac,
    operator,
  };
}

/** Returns k0rdent's default rules, for a cluster where k0rdent's controllers don't run. */
function k0rdentRules({ k0rdentNamespace: name }: InstallOptions): readonly KubernetesObject[] {
  return [{ apiVersion: 'v1', kind: 'Namespace', metadata: { name } }, defaultRules(name)];
}

/** Prints the install manifests. Throws a ConvoyError or CommanderError for invalid flags. */
export async function runInstall(
  flags: InstallFlags,
  operatorFlags: readonly string[],
  context: CommandContext,
): Promise<void> {
  const { io } = context;
  const format = chooseOutput(flags.output, ['yaml', 'json']);
  const options = parseFlags(flags, operatorFlags, io);
  if (operatorFlags.length > 0) await checkOperatorFlags(options, context);
  const objects = chosenObjects(flags, options);
  if (
    flags.image === undefined &&
    io.imageRepository === undefined &&
    objects.some(({ kind }) => kind === 'Deployment')
  ) {
    await io.err(unpublishedImageNote(options.image));
  }
  if (format === 'json') {
    const list = { apiVersion: 'v1', kind: 'List', metadata: {}, items: objects };
    await io.out(`${JSON.stringify(list, null, 2)}\n`);
  } else {
    await io.out(objects.map((object) => `---\n${printYaml(object)}`).join(''));
  }
}

function unpublishedImageNote(image: string): string {
  return (
    `note: no image of convoy is published yet, so the manifests use ${image}. To build it and push it to a\n` +
    `local registry, run \`make image-push IMAGE=${LOCAL_REPOSITORY}\`. For another registry, pass --image.\n`
  );
}

/** Validates the operator's arguments with its own parser, to catch mistakes before installation. */
async function checkOperatorFlags(options: InstallOptions, context: CommandContext): Promise<void> {
  const { operatorFlags } = options;
  if (!operatorFlags[0]?.startsWith('-')) {
    throw new ConvoyError('TooManyArguments', {
      names: operatorFlags.join(' '),
      hint: 'see `convoy install --help`',
    });
  }
  const nameOfFlag = (flag: string): string => flag.replace(/=.*/s, '');
  const taken = operatorFlags.map(nameOfFlag).find((flag) => RESERVED_FLAGS.includes(flag));
  if (taken !== undefined) {
    throw new ConvoyError('UsageInvalid', {
      reason: `${taken} is not allowed after --, because \`convoy install\` sets it`,
      hint: 'move it before --, or remove it',
    });
  }
  const program = new Command().exitOverride().configureOutput({ outputError: () => {} });
  addOperatorCommand(program, { ...context, runOperator: async () => {} });
  for (const command of program.commands) command.helpOption(false);
  await program.parseAsync(operatorArguments(options), { from: 'user' });
}

function chosenObjects({ only, tenant }: InstallFlags, options: InstallOptions): readonly KubernetesObject[] {
  if (tenant !== undefined) {
    if (only !== undefined) {
      throw new ConvoyError('UsageInvalid', {
        reason: '--tenant and --only are mutually exclusive',
        hint: 'remove one of them',
      });
    }
    return tenantObjects(validateName('--tenant', tenant) ?? '', options.defaultServiceAccount);
  }
  const all = installObjects(options);
  if (only !== undefined) return all[chosenPart(only)];
  // The operator creates the rule sets. kubectl couldn't do so together with their CRD.
  return PARTS.flatMap((part) => all[part]).filter(({ kind }) => kind !== 'GlobalHealthRuleSet');
}

function chosenPart(text: string): (typeof PARTS)[number] {
  const part = PARTS.find((one) => one === text);
  if (part !== undefined) return part;
  throw new ConvoyError('UsageInvalid', {
    reason: `--only "${text}" is not a valid part`,
    hint: `use ${PARTS.join(', ')}`,
  });
}
