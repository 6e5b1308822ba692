import { RELEASES, type Release } from '../../../core/api/index.ts';
import { refOf } from '../../../core/object/fields.ts';
import type { KubernetesObject } from '../../../core/object/kubernetes-object.ts';
import { readMetadata } from '../../../core/object/metadata.ts';
import { formatProblem } from '../../../manifests/index.ts';
import { ApiError, ignoreNotFound } from '../../../ports/errors.ts';
import { readObjects } from '../../read-inputs.ts';
import { throwUsageError } from '../../usage-error.ts';
import type { ClusterSession } from '../with-cluster.ts';
import { findRelease, parseRelease } from './read-release.ts';
import type { Invocation } from './target-cluster.ts';

/** The Release to render, and the one of that name on the cluster. */
export interface Subject {
  readonly release: Release;
  readonly live: Release | undefined;
}

/** Reads a Release from the cluster, or its spec from `--filename`. Throws ConvoyError. */
export async function readSubject({ session, flags }: Invocation, name: string | undefined): Promise<Subject> {
  const empty = (['filename', 'revision', 'local'] as const).find((flag) => flags[flag] === '');
  if (empty !== undefined) throwUsageError(`--${empty} is empty`, 'give it a value, or remove it');
  if (flags.filename === undefined) {
    if (name === undefined) throwUsageError('no Release given', 'name one, or use -f FILE');
    const { release } = await findRelease(session, name);
    return { release, live: release };
  }
  const object = await releaseInFile(session, flags.filename, name);
  const ref = refOf(object);
  const metadata = { name: ref.name, namespace: ref.namespace || session.connection.namespace };
  if ((flags.namespace ?? metadata.namespace) !== metadata.namespace) {
    throwUsageError(`the Release in ${flags.filename} is in namespace ${ref.namespace}`, 'remove --namespace');
  }
  const { annotations } = readMetadata(object);
  const wanted = {
    apiVersion: object['apiVersion'],
    kind: ref.kind,
    metadata: { ...metadata, annotations },
    spec: object['spec'],
  };
  const { release } = parseRelease(wanted);
  await validate(session, wanted, flags.filename);
  const found = await ignoreNotFound(session.connection.cluster.get({ type: RELEASES, ...metadata }, session.call));
  const live = found && parseRelease(found).release;
  return { release: { ...(live ?? release), spec: release.spec }, live };
}

async function releaseInFile(
  { io }: ClusterSession,
  path: string,
  name: string | undefined,
): Promise<KubernetesObject> {
  const {
    objects,
    problems: [problem],
  } = await readObjects([path], io.files);
  if (problem !== undefined) throwUsageError(formatProblem(problem), 'check --filename');
  const [first, ...others] = objects.filter(({ object }) => {
    const ref = refOf(object);
    return ref.group === RELEASES.group && ref.kind === 'Release' && ref.name === (name ?? ref.name);
  });
  if (first === undefined) {
    const hint = objects.some(({ object }) => object['kind'] === 'Fleet')
      ? 'for a Fleet, pass the output of `convoy fleet preview -o yaml`'
      : 'for plain manifests, use --local';
    throwUsageError(`${path} has no Release${name ? ` ${name}` : ''}`, hint);
  }
  if (others.length > 0)
    throwUsageError(`${path} has ${others.length + 1} Releases`, 'pass the name of one as an argument');
  return first.object;
}

/** Checks a Release for misspelled fields with a dry run, if the user may create one. */
async function validate({ connection, call }: ClusterSession, object: KubernetesObject, path: string): Promise<void> {
  const { namespace } = refOf(object);
  try {
    await connection.cluster.create({ type: RELEASES, namespace }, object, {
      ...call,
      dryRun: true,
      fieldValidation: 'Strict',
    });
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    if (error.code === 400 || error.code === 422) throwUsageError(error.detail, `fix ${path}`);
  }
}
