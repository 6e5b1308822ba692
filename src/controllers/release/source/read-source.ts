import { credentialsOf } from '../../../clusters/source-credentials.ts';
import { asMap, asString, field, type JsonMap } from '../../../core/object/fields.ts';
import type { KubernetesObject } from '../../../core/object/kubernetes-object.ts';
import { CONFIG_MAPS, SECRETS } from '../../../core/object/resource-types.ts';
import { isServiceAccountToken } from '../../../core/object/service-account-token.ts';
import { SOURCE_KIND_NAMES, type SourceSpecs, sourceInfo } from '../../../core/source/source-kinds.ts';
import { isNotFound } from '../../../ports/errors.ts';
import { type Artifact, type RemoteSource, SourceError } from '../../../ports/renderer.ts';
import type { ReconcileContext } from '../reconcile-context.ts';
import { fetchPolled } from './fetch-polled.ts';
import type { SourceContent } from './source-content.ts';

/**
 * Reads or fetches a Release's source.
 *
 * @throws SourceError with a hint
 */
export async function readSource(context: ReconcileContext): Promise<SourceContent> {
  const { metadata, spec } = context.release;
  const info = sourceInfo(spec.source);
  if (info === undefined) {
    throw new SourceError(`spec.source is empty; set one of ${SOURCE_KIND_NAMES.join(', ')}`, 'terminal');
  }
  const { source, secretName } = info;
  switch (source.kind) {
    case 'inline':
      return inlineContent(source.inline, metadata.generation);
    case 'configMap':
      return configMapContent(context, source.configMap);
    case 'helm':
      return chartContent(context, source.helm, secretName);
    default: {
      const artifact = await fetchArtifact(context, source, secretName);
      return { kind: 'folder', artifact, path: spec.kustomize?.path ?? '', revision: artifact.revision };
    }
  }
}

function inlineContent(inline: SourceSpecs['inline'], generation: number): SourceContent {
  const revision = `inline@${generation}`;
  if (inline.objects !== undefined) return { kind: 'objects', objects: inline.objects, revision };
  return { kind: 'texts', files: [{ name: 'inline', text: inline.manifests ?? '' }], revision };
}

/** The extensions that `kubectl apply -f DIR` reads. */
const MANIFEST = /\.(yaml|yml|json)$/;

async function configMapContent(
  context: ReconcileContext,
  { name, key }: SourceSpecs['configMap'],
): Promise<SourceContent> {
  const object = await readReferenced(context, { kind: 'ConfigMap', name, where: 'spec.source.configMap' });
  const data = asMap(object['data']);
  const keys =
    key === undefined
      ? Object.keys(data)
          .filter((one) => MANIFEST.test(one))
          .sort()
      : [key];
  const missing = keys.find((one) => typeof field(data, one) !== 'string');
  if (missing !== undefined) {
    throw new SourceError(`ConfigMap ${name} has no key ${missing}; fix spec.source.configMap.key`, 'retry');
  }
  const files = keys.map((one) => ({ name: `${name}/${one}`, text: asString(data[one]) }));
  const revision = `${name}@${asString(field(object['metadata'], 'resourceVersion'))}`;
  return { kind: 'texts', files, revision };
}

async function chartContent(
  context: ReconcileContext,
  helm: SourceSpecs['helm'],
  secret: string | undefined,
): Promise<SourceContent> {
  // Read the values first, so that invalid values don't cost a download.
  const values = await chartValues(context, helm);
  const artifact = await fetchArtifact(
    context,
    { kind: 'helm', helm, namespace: context.release.metadata.namespace },
    secret,
  );
  const secretValues = helm.valuesFrom?.some(({ kind }) => kind === 'Secret') ?? false;
  return { kind: 'chart', artifact, values, secretValues, revision: artifact.revision };
}

/** Merges `valuesFrom` in order, then `values`. Later fields win; lists are replaced. */
async function chartValues(context: ReconcileContext, helm: SourceSpecs['helm']): Promise<JsonMap> {
  let values: JsonMap = {};
  const slot = { group: context.release.metadata.namespace, signal: context.sourceSignal };
  for (const [index, { kind, name, key, optional }] of (helm.valuesFrom ?? []).entries()) {
    const where = `spec.source.helm.valuesFrom[${index}]`;
    const object = await readReferenced(context, { kind, name, where }, optional);
    const text = object === undefined ? undefined : textOf(object, key);
    if (text === undefined) {
      if (optional) continue;
      throw new SourceError(`${kind} ${name} has no key ${key}; fix ${where}`, 'retry');
    }
    try {
      values = mergeValues(values, await context.services.readValues(text, slot));
    } catch (error) {
      context.sourceSignal.throwIfAborted();
      const serverMessage = error instanceof Error ? error.message : 'they cannot be read';
      // The parser's message could quote a Secret's content as a key.
      const reason =
        kind === 'Secret'
          ? `${/^line \d+/.exec(serverMessage)?.[0] ?? 'the text'} is not valid YAML; fix it there`
          : serverMessage;
      throw new SourceError(`the values in ${kind} ${name}, key ${key}: ${reason}`, 'retry', { cause: error });
    }
  }
  return mergeValues(values, helm.values ?? {});
}

/** Merges values as Helm does. Keeps nulls, which remove a chart's defaults. */
export function mergeValues(base: JsonMap, overrides: JsonMap): JsonMap {
  const result: Record<string, unknown> = { ...base };
  for (const [name, value] of Object.entries(overrides)) {
    const known = field(base, name);
    const both = isPlain(known) && isPlain(value);
    result[name] = both ? mergeValues(asMap(known), asMap(value)) : value;
  }
  return result;
}

function isPlain(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function textOf(object: KubernetesObject, key: string): string | undefined {
  const value = field(object['data'], key);
  if (typeof value !== 'string') return undefined;
  return object['kind'] === 'Secret' ? Buffer.from(value, 'base64').toString('utf8') : value;
}

async function fetchArtifact(
  context: ReconcileContext,
  source: RemoteSource,
  secret: string | undefined,
): Promise<Artifact> {
  const object =
    secret === undefined
      ? undefined
      : await readReferenced(context, { kind: 'Secret', name: secret, where: 'secretRef of the source' });
  return fetchPolled(context, source, object === undefined ? {} : credentialsOf(object));
}

type ReferencedKind = 'ConfigMap' | 'Secret';

interface SpecReference {
  readonly kind: ReferencedKind;
  readonly name: string;
  /** The spec field that holds the reference, for messages. */
  readonly where: string;
}

async function readReferenced(context: ReconcileContext, reference: SpecReference): Promise<KubernetesObject>;
async function readReferenced(
  context: ReconcileContext,
  reference: SpecReference,
  optional: boolean,
): Promise<KubernetesObject | undefined>;
/** Reads a ConfigMap or Secret, always from the Release's namespace. */
async function readReferenced(
  { services, release, signal }: ReconcileContext,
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
