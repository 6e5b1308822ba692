import type { CompiledRules } from '../../core/health/index.ts';
import { asMap, asString } from '../../core/object/fields.ts';
import type { ResourceType } from '../../ports/cluster.ts';
import { ApiError } from '../../ports/errors.ts';
import type { ClusterConnection } from '../live/connection.ts';
import { typesWithRules, unknownVersions } from '../live/kinds-with-rules.ts';
import { withRequestTimeout } from '../live/request-timeout.ts';
import type { Check } from '../printers/doctor.ts';
import { type CheckScope, checkInstallation } from './check-installation.ts';
import { checkOperator } from './check-operator.ts';
import { checkServices } from './check-services.ts';

export interface CheckOptions extends CheckScope {
  readonly rules: CompiledRules;
}

/** Tolerated clock skew (ms). It allows for latency and the one-second resolution of the Date header. */
const MAX_CLOCK_SKEW = 5_000;

/** Runs the cluster checks in sequence. @throws ApiError or TransportError if the cluster can't be read at all */
export async function* checkCluster(connection: ClusterConnection, options: CheckOptions): AsyncGenerator<Check> {
  const { cluster, clock } = connection;
  const start = clock.now();
  const version = asMap(await withRequestTimeout(connection, options.timeout, cluster.raw('GET', '/version')));
  const took = Math.round(clock.now() - start);
  yield { state: 'ok', subject: 'server', text: `${asString(version['gitVersion'])}, responded in ${took} ms` };
  yield checkClock(connection.clockSkew());
  const types = await withRequestTimeout(connection, options.timeout, cluster.discovery.all());
  yield* checkKinds(types, options.rules);
  for (const { group, reason } of await cluster.discovery.broken()) {
    const text = `the API group ${group} is unavailable (${reason}); check its APIService: kubectl get apiservices`;
    yield { state: 'warning', subject: 'discovery', text };
  }
  yield* checkInstallation(connection, types, options);
  yield* checkOperator(connection, options);
  yield* checkServices(connection, types, options);
  yield* checkAccess(connection, typesWithRules(types, options.rules), options);
}

function checkClock(skew: number | undefined): Check {
  const subject = 'clock';
  if (skew === undefined) return { state: 'warning', subject, text: 'the server does not report its time' };
  const seconds = Math.round(Math.abs(skew) / 1000);
  if (Math.abs(skew) <= MAX_CLOCK_SKEW) return { state: 'ok', subject, text: 'in sync with the server' };
  const text = `the server is ${seconds} s ${skew > 0 ? 'ahead' : 'behind'}, which skews ages and deadlines`;
  return { state: 'warning', subject, text: `${text}; synchronize both clocks with NTP` };
}

function* checkKinds(types: readonly ResourceType[], rules: CompiledRules): Generator<Check> {
  const unknown = unknownVersions(types, rules);
  for (const { kind, served, known } of unknown) {
    const text = `${kind} is served as ${served.join(', ')}, but its rules support ${known.join(', ')}`;
    yield { state: 'warning', subject: 'versions', text: `${text}; add a rule for it with --rules` };
  }
  const count = typesWithRules(types, rules).length;
  yield { state: 'ok', subject: 'versions', text: `${count} served kinds have health rules` };
}

const VERBS = ['get', 'list', 'watch'] as const;

/** Reports whether the user has a permission, like `kubectl auth can-i`. Returns undefined if the review fails. */
async function canI(
  { cluster }: ClusterConnection,
  { group, resource }: ResourceType,
  verb: string,
  { namespace, timeout }: CheckOptions,
): Promise<boolean | undefined> {
  const review = {
    apiVersion: 'authorization.k8s.io/v1',
    kind: 'SelfSubjectAccessReview',
    spec: { resourceAttributes: { group, resource, verb, ...(namespace === '' ? {} : { namespace }) } },
  };
  const call = timeout === undefined ? {} : { timeout };
  try {
    const path = '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews';
    const response = asMap(await cluster.raw('POST', path, review, call));
    return asMap(response['status'])['allowed'] === true;
  } catch (error) {
    if (error instanceof ApiError) return undefined;
    throw error;
  }
}

async function* checkAccess(
  connection: ClusterConnection,
  types: readonly ResourceType[],
  options: CheckOptions,
): AsyncGenerator<Check> {
  const subject = 'access';
  const where = options.namespace === '' ? 'all namespaces' : `namespace ${options.namespace}`;
  const checked = types.filter((type) => type.namespaced || options.namespace === '');
  let granted = 0;
  for (const type of checked) {
    const allowed = await Promise.all(VERBS.map((verb) => canI(connection, type, verb, options)));
    if (allowed.includes(undefined)) {
      const text = 'cannot check permissions (SelfSubjectAccessReview failed); contact the cluster administrator';
      yield { state: 'warning', subject, text };
      return;
    }
    const missing = VERBS.filter((_, index) => allowed[index] === false);
    if (missing.length === 0) granted += 1;
    else {
      const name = type.group === '' ? type.resource : `${type.resource}.${type.group}`;
      const text = `you cannot ${missing.join(', ')} ${name} in ${where}; ask for a Role or ClusterRole that allows it`;
      yield { state: 'problem', subject, text };
    }
  }
  const text = `you can get, list and watch ${granted} of ${checked.length} kinds in ${where}`;
  yield { state: granted === 0 && checked.length > 0 ? 'problem' : 'ok', subject, text };
}
