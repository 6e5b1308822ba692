import type { JsonMap } from '../object/fields.ts';
import {
  commonFields,
  type FluxOptions,
  ignoreRules,
  imagesOf,
  metadataPatches,
  shortestInterval,
} from './flux-common.ts';
import { compact, type Input } from './input.ts';
import { DEFAULT_HEALTH, type Draft, orphaning, patchesOf, releaseMetadata, sourcePath } from './release-parts.ts';

/** Converts a Flux Kustomization. Throws NotConvertible. */
export function convertKustomization(kustomization: Input, options: FluxOptions): Draft {
  const { namespace, sources } = options;
  const spec = kustomization.at('spec');
  const name = kustomization.at('metadata').at('name').requiredText();
  const prune = spec.at('prune').flag() ?? false;
  if (name === 'flux-system') spec.at('path').check("if it holds Flux itself, don't apply this Release");
  spec.at('postBuild').drop('variables are not substituted, so set their values with patches');
  spec.at('components').drop('move them into the kustomization.yaml');
  spec.at('healthChecks').replace('every applied object is assessed, and no others');
  if (spec.at('wait').flag() !== true && !spec.at('healthChecks').isSet)
    spec.at('wait').check('Ready waits for health unless you remove healthAssessment');
  spec.at('deletionPolicy').accept('MirrorPrune', ...(prune ? ['Delete', 'WaitForTermination'] : []));
  const converted = {
    source: sources.folder(spec.at('sourceRef'), sourcePath(spec.at('path').text())),
    kustomize: compact({
      ...spec.pick('namePrefix', 'nameSuffix'),
      namespace: spec.at('targetNamespace').text(),
      images: imagesOf(spec.at('images')),
      patches: [...patchesOf(spec.at('patches')), ...metadataPatches(spec.at('commonMetadata'))],
    }),
    decryption: decryptionOf(spec.at('decryption')),
    ...commonFields(spec, options),
    syncPolicy: compact({
      interval: shortestInterval([spec, ...sources.specs]),
      ...spec.pick('retryInterval', 'timeout'),
      prune,
      force: spec.at('force').flag() || undefined,
      drift: compact({ ignore: ignoreRules(spec.at('ignore')) }),
    }),
    healthAssessment: DEFAULT_HEALTH,
  };
  const metadata = releaseMetadata(
    kustomization.at('metadata'),
    { name, namespace },
    `Kustomization/${namespace}/${name}`,
  );
  return {
    metadata: spec.at('deletionPolicy').accept('Orphan') ? orphaning(metadata) : metadata,
    spec: { ...compact(converted) },
  };
}

function decryptionOf(decryption: Input): JsonMap | undefined {
  const name = decryption.at('secretRef').at('name').text();
  if (name === undefined) {
    decryption.drop('encrypt the files for an age key, and set decryption.secretRef');
    return undefined;
  }
  decryption.at('provider').accept('sops');
  decryption.check('only age keys are supported');
  return { secretRef: { name } };
}
