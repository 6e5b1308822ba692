import { closestName } from '../../cel/suggestion.ts';
import {
  type BindAddress,
  CONTROLLERS,
  type ControllerName,
  DEFAULT_SERVICE_ACCOUNT,
  isRecoveryOnly,
  LOG_LEVELS,
  type LogLevel,
  type OperatorOptions,
  type ServiceOptions,
} from '../operator.ts';
import type { ClusterFlags } from '../options/cluster-flags.ts';
import { configOverrides } from '../options/cluster-flags.ts';
import { oneOf } from '../options/one-of.ts';
import { parseDuration } from '../options/time.ts';
import { throwUsageError } from '../usage-error.ts';

/** Raw flags of `convoy operator`. */
export interface OperatorFlags extends ClusterFlags {
  readonly controllers: string;
  readonly shards?: string;
  readonly leaderElect?: boolean;
  readonly installationId?: string;
  readonly clusterAdmin?: boolean;
  readonly defaultServiceAccount?: string;
  readonly releaseNamespaces?: string;
  readonly ruleSets?: string;
  readonly ownerDeployment?: string;
  readonly crossNamespaceRefs: boolean;
  readonly insecureKubeconfigExec?: boolean;
  readonly allowLocalAddresses?: boolean;
  readonly aggregatedApi: boolean;
  readonly aggregatedApiBindAddress: string;
  readonly aggregatedApiService: string;
  readonly healthBindAddress?: string;
  readonly cacheDir?: string;
  readonly workers: string;
  readonly k0rdentNamespace?: string;
  readonly servicesMode?: string;
  readonly servicesPlan?: boolean;
  readonly servicesResync?: string;
  readonly servicesDowngradeAfter?: string;
  readonly logLevel: string;
}

/** Beyond this, renewing the Leases costs more than sharding saves. */
const MAX_SHARDS = 256;
const MAX_WORKERS = 256;
/** A DNS subdomain (RFC 1123), as in the names of Services and ServiceAccounts. */
const NAME = /^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$/;
/** An installation ID; it is used in annotations and hashes. */
const INSTALLATION = /^[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$/;

/** Parses and validates all flags before the operator starts. Throws a ConvoyError. */
export function parseOperatorFlags(flags: OperatorFlags): OperatorOptions {
  const controllers = controllersOf(flags.controllers);
  const { healthBindAddress = isRecoveryOnly({ controllers }) ? undefined : '127.0.0.1:8080' } = flags;
  return {
    cluster: configOverrides(flags),
    controllers,
    shards: shardsOf(flags),
    installation: matching('--installation-id', flags.installationId, INSTALLATION, 'letters, digits, - _ .'),
    defaultServiceAccount: defaultServiceAccountOf(flags),
    releaseNamespaces: releaseNamespacesOf(flags),
    shippedRuleSets: appliesShippedRuleSets(flags),
    ownerDeployment: validateName('--owner-deployment', flags.ownerDeployment),
    crossNamespaceRefs: flags.crossNamespaceRefs,
    insecureKubeconfigExec: flags.insecureKubeconfigExec ?? false,
    allowLocalAddresses: flags.allowLocalAddresses ?? false,
    aggregatedApi: flags.aggregatedApi ? aggregatedApiOf(flags) : undefined,
    operations: healthBindAddress === undefined ? undefined : addressOf('--health-bind-address', healthBindAddress),
    cacheFolder: flags.cacheDir,
    workers: parsePositiveInteger('--workers', flags.workers, MAX_WORKERS),
    services: serviceOptionsOf(flags),
    logLevel: logLevelOf(flags.logLevel),
  };
}

function serviceOptionsOf(flags: OperatorFlags): ServiceOptions {
  const { k0rdentNamespace, servicesPlan = false, servicesResync = '5m', servicesDowngradeAfter } = flags;
  return {
    systemNamespace: validateName('--k0rdent-namespace', k0rdentNamespace) ?? 'kcm-system',
    observes: observesServices(flags),
    plan: servicesPlan,
    resync: parseDuration('--services-resync', servicesResync, 'operator'),
    downgradeAfter:
      servicesDowngradeAfter === undefined
        ? 0
        : parseDuration('--services-downgrade-after', servicesDowngradeAfter, 'operator'),
  };
}

/** Validates the services flags and reports whether the mode is `observe`. */
export function observesServices({
  controllers,
  servicesMode = 'own',
  servicesPlan = false,
}: Pick<OperatorFlags, 'controllers' | 'servicesMode' | 'servicesPlan'>): boolean {
  if ((servicesMode !== 'own' || servicesPlan) && !controllersOf(controllers).has('services')) {
    throwUsageError(
      '--services-mode and --services-plan require the services controller',
      `add --controllers ${controllers},services`,
    );
  }
  oneOf('--services-mode', servicesMode, ['own', 'observe']);
  if (servicesMode === 'observe' && servicesPlan) {
    throwUsageError('--services-mode observe and --services-plan are mutually exclusive', 'remove one of them');
  }
  return servicesMode === 'observe';
}

export function controllersOf(text: string): ReadonlySet<ControllerName> {
  const names = text.split(',').map((one) => one.trim());
  const found = names.map((name) => {
    const known = CONTROLLERS.find((one) => one === name);
    if (known !== undefined) return known;
    const suggestion = closestName(name, CONTROLLERS);
    return throwUsageError(
      `--controllers: unknown controller "${name}"`,
      suggestion === undefined ? `use ${CONTROLLERS.join(', ')}` : `did you mean ${suggestion}?`,
    );
  });
  return new Set(found);
}

/** Returns the default ServiceAccount, or undefined with `--cluster-admin`, which uses the operator's permissions. */
export function defaultServiceAccountOf({
  clusterAdmin = false,
  defaultServiceAccount,
}: Pick<OperatorFlags, 'clusterAdmin' | 'defaultServiceAccount'>): string | undefined {
  if (!clusterAdmin) return validateName('--default-service-account', defaultServiceAccount) ?? DEFAULT_SERVICE_ACCOUNT;
  if (defaultServiceAccount === undefined) return undefined;
  return throwUsageError('--cluster-admin and --default-service-account are mutually exclusive', 'remove one of them');
}

export function releaseNamespacesOf({
  releaseNamespaces,
  controllers,
  clusterAdmin,
}: Pick<OperatorFlags, 'releaseNamespaces' | 'controllers' | 'clusterAdmin'>): readonly string[] | undefined {
  if (releaseNamespaces === undefined) return undefined;
  if (clusterAdmin)
    throwUsageError('--cluster-admin and --release-namespaces are mutually exclusive', 'remove one of them');
  if (controllersOf(controllers).has('services')) {
    throwUsageError(
      'the services controller reads Secrets and ConfigMaps in all namespaces',
      'remove --release-namespaces',
    );
  }
  const names = releaseNamespaces.split(',').map((name) => name.trim());
  for (const name of names) validateName('--release-namespaces', name);
  return [...new Set(names)];
}

export function appliesShippedRuleSets({ ruleSets = 'shipped' }: Pick<OperatorFlags, 'ruleSets'>): boolean {
  return oneOf('--rule-sets', ruleSets, ['shipped', 'none']) === 'shipped';
}

function shardsOf({ shards, leaderElect = false }: OperatorFlags): number | undefined {
  if (shards === undefined) return leaderElect ? 1 : undefined;
  const count = parsePositiveInteger('--shards', shards, MAX_SHARDS);
  if (leaderElect && count !== 1) {
    throwUsageError('--leader-elect implies --shards 1', `remove either it or --shards ${count}`);
  }
  return count;
}

function aggregatedApiOf(flags: OperatorFlags): BindAddress & { readonly service: string } {
  const service = validateName('--aggregated-api-service', flags.aggregatedApiService) ?? '';
  return { ...addressOf('--aggregated-api-bind-address', flags.aggregatedApiBindAddress), service };
}

/** Parses `HOST:PORT`, `[::1]:PORT`, or `:PORT` for all interfaces. */
function addressOf(flag: string, text: string): BindAddress {
  const [, bracketed, plain = '', port = ''] = /^(?:\[([0-9a-fA-F:.]+)\]|([^:\s]*)):(\d{1,5})$/.exec(text) ?? [];
  if (port === '' || Number(port) > 65_535) {
    throwUsageError(
      `${flag} "${text}" is not a valid address`,
      'use HOST:PORT, for example 127.0.0.1:8080, or :8080 for all interfaces',
    );
  }
  const host = bracketed ?? plain;
  return { host: host === '' ? '0.0.0.0' : host, port: Number(port) };
}

export function validateName(flag: string, text: string | undefined): string | undefined {
  return matching(flag, text, NAME, 'lowercase letters, digits, - and .');
}

function matching(flag: string, text: string | undefined, pattern: RegExp, what: string): string | undefined {
  if (text === undefined || pattern.test(text)) return text;
  return throwUsageError(`${flag} "${text}" is not a valid name`, `use ${what}`);
}

export function parsePositiveInteger(flag: string, text: string, max: number): number {
  const value = /^\d{1,6}$/.test(text) ? Number(text) : Number.NaN;
  if (value >= 1 && value <= max) return value;
  return throwUsageError(
    `${flag} must be an integer from 1 to ${max}, got ${text}`,
    `use only digits, for example ${flag} 4`,
  );
}

function logLevelOf(text: string): LogLevel {
  const level = LOG_LEVELS.find((one) => one === text);
  return level ?? throwUsageError(`--log-level "${text}" is not supported`, `use ${LOG_LEVELS.join(', ')}`);
}
