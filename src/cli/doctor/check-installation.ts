import {
  GLOBAL_HEALTH_RULE_SETS,
  GROUP,
  HEALTH_RULE_SETS,
  OWN_KINDS,
  type OwnKind,
  RELEASES,
  readRelease,
  VERSION,
} from '../../core/api/index.ts';
import { readConditions } from '../../core/conditions/conditions.ts';
import { selectRuleSets } from '../../core/health/index.ts';
import { asList, asMap, asString, field, isMap, type JsonMap } from '../../core/object/fields.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { isTerminating, readMetadata } from '../../core/object/metadata.ts';
import { CRDS } from '../../core/object/resource-types.ts';
import { ROLLBACK_NEEDS_HEALTH } from '../../core/release/attempt/index.ts';
import { NO_RULE_SET } from '../../core/release/health/healthy-condition.ts';
import type { ResourceType } from '../../ports/cluster.ts';
import { isAccessDenied, isNotFound } from '../../ports/errors.ts';
import type { ClusterConnection } from '../live/connection.ts';
import type { Check } from '../printers/doctor.ts';

const INSTALL_CRDS_HINT = 'run `convoy install --only crds | kubectl apply --server-side -f -`';
const INSTALL_RULES_HINT =
  'start the operator, or run `convoy install --only rules | kubectl apply --server-side -f -`';
const SUBJECT = 'convoy';

export interface CheckScope {
  /** Namespace that is checked; '' for all. */
  readonly namespace: string;
  /** Timeout (ms) of one request. */
  readonly timeout: number | undefined;
}

/** Checks that convoy's CRDs are up to date and that the rule sets in the cluster compile. */
export async function* checkInstallation(
  connection: ClusterConnection,
  types: readonly ResourceType[],
  options: CheckScope,
): AsyncGenerator<Check> {
  const served = OWN_KINDS.filter(({ kind }) => types.some((type) => type.group === GROUP && type.kind === kind));
  if (served.length === 0) {
    yield { state: 'ok', subject: SUBJECT, text: 'not installed; `convoy health` works without it' };
    return;
  }
  for (const { plural } of OWN_KINDS.filter((own) => !served.includes(own))) {
    yield { state: 'problem', subject: SUBJECT, text: `${plural}.${GROUP} CRD is not installed; ${INSTALL_CRDS_HINT}` };
  }
  yield* checkCrds(connection, served, options);
  yield* checkRuleSets(connection, options);
}

async function* checkCrds(
  { cluster }: ClusterConnection,
  served: readonly OwnKind[],
  { timeout }: CheckScope,
): AsyncGenerator<Check> {
  let good = 0;
  for (const own of served) {
    const name = `${own.plural}.${GROUP}`;
    try {
      const path = { type: CRDS, namespace: '', name };
      const crd = await cluster.get(path, timeout === undefined ? {} : { timeout });
      const check = compareCrd(own, crd);
      if (check === undefined) good += 1;
      else yield check;
    } catch (error) {
      if (!isAccessDenied(error) && !isNotFound(error)) throw error;
      const text = 'you cannot get CRDs, so their versions were not checked; ask for permission to get them';
      yield { state: 'warning', subject: SUBJECT, text };
      return;
    }
  }
  yield { state: 'ok', subject: SUBJECT, text: `${good} of ${served.length} CRDs are up to date` };
}

/** Compares an installed CRD's fields with this version's, to detect an older or newer CRD. Undefined if they match. */
function compareCrd({ plural, spec, status }: OwnKind, crd: KubernetesObject): Check | undefined {
  if (isTerminating(crd)) {
    return {
      state: 'problem',
      subject: SUBJECT,
      text: `the ${plural} CRD is being deleted; run \`convoy uninstall\` to finish that`,
    };
  }
  const versions = asList(field(crd['spec'], 'versions')).map(asMap);
  const version = versions.find(({ name }) => name === VERSION);
  const schema = asMap(field(field(field(version, 'schema'), 'openAPIV3Schema'), 'properties'));
  const wanted = [
    ...fieldsOf(spec.openApi, 'spec'),
    ...(status === undefined ? [] : fieldsOf(status.openApi, 'status')),
  ];
  const found = new Set([...fieldsOf(asMap(schema['spec']), 'spec'), ...fieldsOf(asMap(schema['status']), 'status')]);
  const lacking = wanted.find((path) => !found.has(path));
  if (lacking !== undefined) {
    const text = `the ${plural} CRD is outdated and lacks ${lacking}; ${INSTALL_CRDS_HINT}`;
    return { state: 'problem', subject: SUBJECT, text };
  }
  const known = new Set(wanted);
  const more = [...found].find((path) => !known.has(path));
  if (more === undefined) return undefined;
  const text = `the ${plural} CRD is newer than this CLI and adds ${more}; upgrade convoy`;
  return { state: 'warning', subject: SUBJECT, text };
}

function fieldsOf(schema: JsonMap, path: string): readonly string[] {
  const items = schema['items'];
  if (isMap(items)) return fieldsOf(items, `${path}[]`);
  const properties = Object.entries(asMap(schema['properties']));
  return properties.flatMap(([name, property]) => {
    const below = `${path}.${name}`;
    return [below, ...(isMap(property) ? fieldsOf(property, below) : [])];
  });
}

async function* checkRuleSets(
  connection: ClusterConnection,
  { namespace, timeout }: CheckScope,
): AsyncGenerator<Check> {
  const call = timeout === undefined ? {} : { timeout };
  let good = 0;
  let waiting = 0;
  const seen: KubernetesObject[] = [];
  let refused = false;
  for (const path of [
    { type: GLOBAL_HEALTH_RULE_SETS, namespace: '' },
    { type: HEALTH_RULE_SETS, namespace },
  ]) {
    const sets = await listIfAllowed(connection, path, call);
    refused ||= sets === undefined;
    seen.push(...(sets ?? []));
    for (const set of sets ?? []) {
      const ready = readConditions(field(set['status'], 'conditions')).find(({ type }) => type === 'Ready');
      const metadata = asMap(set['metadata']);
      const where = asString(metadata['namespace']);
      const name = `${where === '' ? '' : `${where}/`}${asString(metadata['name'])}`;
      if (ready?.status === 'True') good += 1;
      else if (ready === undefined) waiting += 1;
      else {
        const text = `the rule set ${name}: ${ready.message.split('\n')[0] ?? ''}; run \`kubectl describe\` on it for details`;
        yield { state: 'problem', subject: SUBJECT, text };
      }
    }
  }
  if (waiting > 0) {
    const text = `${waiting === 1 ? '1 rule set' : `${waiting} rule sets`} not reconciled yet; check that the operator is running: kubectl get pods -A -l app.kubernetes.io/name=convoy`;
    yield { state: 'warning', subject: SUBJECT, text };
  }
  if (good > 0) {
    yield { state: 'ok', subject: SUBJECT, text: good === 1 ? '1 rule set compiles' : `${good} rule sets compile` };
  } else if (seen.length === 0 && !refused) {
    const text = `no rule sets found, so no Release is assessed; ${INSTALL_RULES_HINT}`;
    yield { state: 'warning', subject: SUBJECT, text };
  }
  const releases = (await listIfAllowed(connection, { type: RELEASES, namespace }, call)) ?? [];
  if (seen.length > 0 && !refused) yield* checkSelectors(releases, seen);
  yield* checkRollbacks(releases);
}

/** Warns about each Release that asks for rollbacks but never records a healthy render. */
function* checkRollbacks(releases: readonly KubernetesObject[]): Generator<Check> {
  for (const object of releases) {
    const read = readRelease(object);
    if ('problem' in read) continue;
    const { spec, metadata } = read.value;
    if (spec.remediation?.rollback !== true || spec.healthAssessment !== undefined) continue;
    const text = `Release ${metadata.namespace}/${metadata.name}: ${ROLLBACK_NEEDS_HEALTH}`;
    yield { state: 'warning', subject: SUBJECT, text };
  }
}

/** Warns about each Release whose health assessment selects none of the rule sets. */
function* checkSelectors(releases: readonly KubernetesObject[], sets: readonly KubernetesObject[]): Generator<Check> {
  const labelled = sets.map(readMetadata);
  for (const object of releases) {
    const read = readRelease(object);
    if ('problem' in read || read.value.spec.healthAssessment === undefined) continue;
    const { namespace, name } = read.value.metadata;
    const selected = selectRuleSets(read.value.spec.healthAssessment, namespace, labelled);
    if ('reason' in selected || selected.length > 0) continue;
    yield { state: 'warning', subject: SUBJECT, text: `Release ${namespace}/${name}: ${NO_RULE_SET}` };
  }
}

/** Lists objects. Returns undefined if access is denied; permissions are checked separately. */
async function listIfAllowed(
  { listAll }: ClusterConnection,
  path: Parameters<ClusterConnection['listAll']>[0],
  call: { readonly timeout?: number },
): Promise<readonly KubernetesObject[] | undefined> {
  try {
    return await listAll(path, call);
  } catch (error) {
    if (isAccessDenied(error)) return undefined;
    if (isNotFound(error)) return [];
    throw error;
  }
}
