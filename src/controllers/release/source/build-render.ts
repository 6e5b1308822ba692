import { ENTRIES_PER_RELEASE } from '../../../core/api/index.ts';
import { asString, field } from '../../../core/object/fields.ts';
import { truncateList } from '../../../core/object/text.ts';
import { isUpgrade } from '../../../core/release/attempt/index.ts';
import { problemText, type Render, type RenderProblem, renderOf } from '../../../core/release/index.ts';
import { entriesOf } from '../../../core/release/inventory/index.ts';
import { targetNamespaceOf } from '../../../core/release/target-cluster.ts';
import { isStillEncrypted } from '../../../core/source/encrypted.ts';
import { type RenderRequest, SourceError } from '../../../ports/renderer.ts';
import { inSlices, mapInSlices } from '../../../runtime/in-slices.ts';
import { kindLookup } from '../kind-lookup.ts';
import { type Documents, renderWithLookups } from './secret-lookups.ts';
import { holdsSecretValues, type SourceContent } from './source-content.ts';
import type { SourceContext } from './source-context.ts';

/** Maximum number of problems listed in a message. */
const MAX_LISTED_PROBLEMS = 3;

/** Renders a source's content, and reports whether the result may contain secret values. Throws a SourceError. */
export async function buildRender(
  context: SourceContext,
  content: SourceContent,
): Promise<{ readonly render: Render; readonly secretValues: boolean }> {
  const output = await documentsOf(context, content);
  const render = await renderContent(context, content, output);
  // A render with only hooks would prune every object, too.
  const isEmpty = render.objects.every(({ directives }) => directives.hooks.length > 0);
  if (isEmpty && !context.release.spec.syncPolicy.allowEmpty) {
    const hint = 'check the path, or set spec.syncPolicy.allowEmpty';
    throw new SourceError(
      `${content.revision} renders no objects except hooks and would prune everything; ${hint}`,
      'terminal',
    );
  }
  return { render, secretValues: output.secretValues };
}

async function renderContent(
  context: SourceContext,
  content: SourceContent,
  { documents, secretValues }: Documents,
): Promise<Render> {
  if (documents.length > ENTRIES_PER_RELEASE) {
    const limit = `a Release holds at most ${ENTRIES_PER_RELEASE}; split it into several Releases`;
    throw new SourceError(`${content.revision} renders ${documents.length} objects; ${limit}`, 'terminal');
  }
  const [encrypted] = (await mapInSlices(documents, (one) => (isStillEncrypted(one.object) ? [one] : []))).flat();
  if (encrypted !== undefined) {
    const hint = 'keep it in a manifest or value file exactly as `sops` wrote it, and set spec.decryption';
    throw new SourceError(
      `${encrypted.source}: document ${encrypted.document} is still encrypted with SOPS; ${hint}`,
      'terminal',
    );
  }
  const { cluster, isHome: home } = await context.target();
  const kinds = await kindLookup(
    cluster.discovery,
    documents.map(({ object }) => object),
  );
  const options = { namespace: targetNamespaceOf(context.release), kinds, sha256: context.services.sha256 };
  const holder = home ? { holder: context.release.metadata } : {};
  const render = await inSlices(renderOf(documents, { ...options, ...holder }));
  if (!('problems' in render)) return render;
  const text = secretValues ? redactedProblem : problemText;
  throw new SourceError(truncateList(render.problems.map(text), MAX_LISTED_PROBLEMS).join('; '), 'terminal');
}

/** Formats only the location of a problem, because even names and kinds may contain Secret values. */
function redactedProblem({ source, document }: RenderProblem): string {
  return `${source}: document ${document} is not a valid object; details are hidden because they may contain Secret values`;
}

async function documentsOf(context: SourceContext, content: SourceContent): Promise<Documents> {
  if (content.kind === 'objects') {
    const documents = content.objects.map((object, index) => ({
      object,
      source: 'inline',
      document: index + 1,
      line: 0,
    }));
    return { documents, secretValues: false };
  }
  const request = {
    ...(await requestOf(context, content)),
    identities: content.identities,
    placeholders: context.placeholders,
  };
  if (request.kind === 'chart') return renderWithLookups(context, request);
  const documents = await context.services.renderer.render(request, context.sourceSignal);
  return { documents, secretValues: holdsSecretValues(content) };
}

/** Returns the request that renders the content. */
export async function requestOf(
  context: SourceContext,
  content: Exclude<SourceContent, { kind: 'objects' }>,
): Promise<RenderRequest> {
  const { metadata, spec } = context.release;
  switch (content.kind) {
    case 'texts':
      return { kind: 'texts', files: content.files };
    case 'folder': {
      const { artifact, path } = content;
      return {
        kind: 'folder',
        artifact,
        path,
        ...(spec.kustomize === undefined ? {} : { kustomize: spec.kustomize }),
      };
    }
    case 'chart':
      return {
        kind: 'chart',
        artifact: content.artifact,
        releaseName: spec.source.helm?.releaseName ?? metadata.name,
        namespace: targetNamespaceOf(context.release),
        values: content.values,
        valueFiles: content.inputs.valueFiles,
        subcharts: content.inputs.subcharts,
        skipCrds: spec.source.helm?.skipCrds,
        kustomize: spec.kustomize,
        secretValues: holdsSecretValues(content),
        upgrade: isUpgrade(context.release, entriesOf(context.pages)),
        ...(await capabilities(context)),
      };
  }
}

/** Returns Helm's `.Capabilities` for the target cluster. */
async function capabilities(context: SourceContext): Promise<{ kubeVersion: string; apiVersions: readonly string[] }> {
  const { cluster } = await context.target();
  const version = await cluster.raw('GET', '/version', undefined, { signal: context.signal });
  const types = await cluster.discovery.all();
  const apiVersions = new Set<string>();
  for (const { group, version: served, kind } of types) {
    const apiVersion = group === '' ? served : `${group}/${served}`;
    apiVersions.add(apiVersion).add(`${apiVersion}/${kind}`);
  }
  return { kubeVersion: asString(field(version, 'gitVersion')), apiVersions: [...apiVersions].sort() };
}
