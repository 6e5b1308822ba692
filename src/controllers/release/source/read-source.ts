import { asMap, asString, field } from '../../../core/object/fields.ts';
import { SOURCE_KIND_NAMES, type SourceSpecs, sourceInfo } from '../../../core/source/source-kinds.ts';
import { SourceError } from '../../../ports/renderer.ts';
import { chartContent } from './chart-content.ts';
import { readIdentities } from './read-identities.ts';
import { readCredentials, readReferenced } from './read-referenced.ts';
import type { SourceContent } from './source-content.ts';
import type { FetchSource, SourceContext } from './source-context.ts';

/**
 * Reads or fetches a Release's source.
 *
 * @throws SourceError with a hint
 */
export async function readSource(context: SourceContext, fetch: FetchSource): Promise<SourceContent> {
  const identities = await readIdentities(context);
  return { ...(await readContent(context, fetch)), identities };
}

async function readContent(context: SourceContext, fetch: FetchSource): Promise<SourceContent> {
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
      return chartContent(context, source.helm, secretName, fetch);
    default: {
      const artifact = await fetch(source, await readCredentials(context, secretName));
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
  context: SourceContext,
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
