import type { JsonMap } from '../../../core/object/fields.ts';
import type { KubernetesObject } from '../../../core/object/kubernetes-object.ts';
import type { Artifact, ChartInputs, RenderRequest } from '../../../ports/renderer.ts';

/** The content of a source before rendering. */
export type SourceContent = Files & Pick<RenderRequest, 'identities'>;

type Files =
  | { readonly kind: 'objects'; readonly objects: readonly KubernetesObject[]; readonly revision: string }
  | {
      readonly kind: 'texts';
      readonly files: readonly { readonly name: string; readonly text: string }[];
      readonly revision: string;
    }
  | { readonly kind: 'folder'; readonly artifact: Artifact; readonly path: string; readonly revision: string }
  | {
      readonly kind: 'chart';
      readonly artifact: Artifact;
      /** Released with `artifact`. */
      readonly inputs: ChartInputs;
      readonly values: JsonMap;
      /** Whether any values come from Secrets. */
      readonly secretValues: boolean;
      readonly revision: string;
    };

/** Reports whether the rendered output may contain values from Secrets or from encrypted files. */
export function holdsSecretValues(content: SourceContent): boolean {
  return content.identities !== undefined || (content.kind === 'chart' && content.secretValues);
}
