import { canonicalJson } from '../../../core/object/canonical-json.ts';
import { SECRET_VALUES } from '../../../core/release/secret-values.ts';
import { targetNamespaceOf } from '../../../core/release/target-cluster.ts';
import { sourceInfo } from '../../../core/source/source-kinds.ts';
import type { ReconcileContext } from '../reconcile-context.ts';
import { holdsSecretValues, type SourceContent } from './source-content.ts';

/**
 * Returns a digest of a render's inputs. The stored render is reused while the digest is unchanged, so that a chart with
 * random values doesn't roll out on every reconcile. The versions of convoy, Helm and kubectl are deliberately no
 * inputs: upgrading the operator must not roll out anything.
 */
export function inputsDigest(context: ReconcileContext, content: SourceContent): string {
  const { release, services } = context;
  const { source, kustomize, decryption } = release.spec;
  const chartInputs = content.kind === 'chart' ? content.inputs : undefined;
  const inputs = {
    content: contentOf(content),
    kustomize,
    namespace: targetNamespaceOf(release),
    folder: sourceInfo(source)?.path,
    chart:
      source.helm === undefined ? undefined : [source.helm.chart, source.helm.releaseName ?? release.metadata.name],
    // Omitted when unused, so that an upgrade of the operator doesn't render every Release again.
    valueFiles: chartInputs?.valueFiles.length ? chartInputs.valueFiles : undefined,
    dependencies: chartInputs?.digests.length ? chartInputs.digests : undefined,
    skipCrds: source.helm?.skipCrds || undefined,
    // Every key that works gives the same objects.
    decryption: decryption?.provider,
  };
  return `sha256:${services.sha256(canonicalJson(inputs))}${holdsSecretValues(content) ? SECRET_VALUES : ''}`;
}

/** Returns the content without its cache path and revision, which don't affect the render. */
function contentOf(content: SourceContent): unknown {
  switch (content.kind) {
    case 'objects':
      return content.objects;
    case 'texts':
      return content.files;
    case 'folder':
      return [content.artifact.digest, content.path];
    case 'chart':
      return [content.artifact.digest, content.values];
  }
}
