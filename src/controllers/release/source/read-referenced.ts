import { credentialsOf } from '../../../clusters/source-credentials.ts';
import { field } from '../../../core/object/fields.ts';
import type { KubernetesObject } from '../../../core/object/kubernetes-object.ts';
import { CONFIG_MAPS, SECRETS } from '../../../core/object/resource-types.ts';
import { isServiceAccountToken } from '../../../core/object/service-account-token.ts';
import { isNotFound } from '../../../ports/errors.ts';
import { type SourceCredentials, SourceError } from '../../../ports/renderer.ts';
import type { SourceContext } from './source-context.ts';

type ReferencedKind = 'ConfigMap' | 'Secret';

interface SpecReference {
  readonly kind: ReferencedKind;
  readonly name: string;
  /** The spec field that holds the reference, for messages. */
  readonly where: string;
}

/** Reads a ConfigMap or Secret, always from the Release's namespace. Throws a SourceError. */
export async function readReferenced(context: SourceContext, reference: SpecReference): Promise<KubernetesObject>;
export async function readReferenced(
  context: SourceContext,
  reference: SpecReference,
  optional: boolean,
): Promise<KubernetesObject | undefined>;
export async function readReferenced(
  { services, release, signal }: SourceContext,
  { kind, name, where }: SpecReference,
  optional = false,
): Promise<KubernetesObject | undefined> {
  const { namespace } = release.metadata;
  let object: KubernetesObject;
  try {
    const type = kind === 'Secret' ? SECRETS : CONFIG_MAPS;
    object = { kind, ...(await services.home.get({ type, namespace, name }, { signal })) };
  } catch (error) {
    if (!isNotFound(error)) throw error;
    if (optional) return undefined;
    throw new SourceError(`${kind} ${namespace}/${name} not found; create it, or fix ${where}`, 'retry');
  }
  if (!isServiceAccountToken(object)) return object;
  const why = 'is a ServiceAccount token, which Releases are forbidden to read';
  throw new SourceError(`Secret ${namespace}/${name} ${why}; use another Secret in ${where}`, 'terminal');
}

/** Returns the decoded text of a key of a ConfigMap or Secret. */
export function textOf(object: KubernetesObject, key: string): string | undefined {
  const value = field(object['data'], key);
  if (typeof value !== 'string') return undefined;
  return object['kind'] === 'Secret' ? Buffer.from(value, 'base64').toString('utf8') : value;
}

/** Reads the credentials in a Secret. Returns none if `name` is unset. */
export async function readCredentials(
  context: SourceContext,
  name: string | undefined,
  where = 'secretRef of the source',
): Promise<SourceCredentials> {
  return name === undefined ? {} : credentialsOf(await readReferenced(context, { kind: 'Secret', name, where }));
}
