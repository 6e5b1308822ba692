import { API_VERSION } from '../api/index.ts';
import { displayName } from '../object/display-name.ts';
import { asList, asMap, asString, field, fieldAt, refOf } from '../object/fields.ts';
import type { KubernetesObject } from '../object/kubernetes-object.ts';
import { convertApplication, sourceTypes } from './application.ts';
import { convertApplicationSet } from './application-set.ts';
import type { ParseYaml } from './argo-values.ts';
import { FluxSources } from './flux-source.ts';
import { convertHelmRelease } from './helm-release.ts';
import { Input, NotConvertible, type Note } from './input.ts';
import { convertKustomization } from './kustomization.ts';
import { ARGO_GROUP, applicationSetOf, HELM_GROUP, KUSTOMIZE_GROUP, resumed } from './origin.ts';
import type { Draft } from './release-parts.ts';
import { withFleetVariables } from './template-variables.ts';

/** The kinds that are converted, by tool. */
export const TOOL_KINDS = {
  argocd: [
    { group: ARGO_GROUP, kind: 'ApplicationSet' },
    { group: ARGO_GROUP, kind: 'Application' },
  ],
  flux: [
    { group: KUSTOMIZE_GROUP, kind: 'Kustomization' },
    { group: HELM_GROUP, kind: 'HelmRelease' },
  ],
} as const;
export type Tool = keyof typeof TOOL_KINDS;

/** The result for one object. `from` is its kind, namespace and name. */
export type Conversion = { readonly from: string } & (
  | { readonly object: KubernetesObject; readonly notes: readonly Note[] }
  | { readonly problem: string }
);

interface ConvertOptions {
  /** All objects of the input, in which references are resolved. */
  readonly objects: readonly KubernetesObject[];
  readonly parseYaml: ParseYaml;
}

/** Converts the objects to Releases and Fleets. Leaves out the Applications whose ApplicationSet becomes a Fleet. */
export function convertAll(selected: readonly KubernetesObject[], options: ConvertOptions): readonly Conversion[] {
  const results = selected.map((input) => ({ input, result: convert(input, options) }));
  const converted = new Set(results.flatMap(({ result }) => ('object' in result ? [result.from] : [])));
  const taken = new Map<string, string>();
  return results.flatMap(({ input, result }): readonly Conversion[] => {
    if (converted.has(displayName({ ...refOf(input), kind: 'ApplicationSet', name: applicationSetOf(input) })))
      return [];
    if ('problem' in result) return [result];
    const name = displayName(refOf(result.object));
    const other = taken.get(name);
    taken.set(name, other ?? result.from);
    return [
      other === undefined
        ? result
        : { from: result.from, problem: `${other} already becomes ${name}; import them separately` },
    ];
  });
}

function convert(object: KubernetesObject, options: ConvertOptions): Conversion {
  const ref = refOf(object);
  const from = displayName(ref);
  const sources = new FluxSources(options.objects, ref.namespace);
  try {
    const input = inputOf(object);
    if (ref.kind !== 'ApplicationSet' && isParent(object['status']))
      input.at('spec').check("it deploys the old tool's own resources; hand over those instead");
    const draft = draftOf(object, input, sources, options);
    const kind = ref.kind === 'ApplicationSet' ? 'Fleet' : 'Release';
    return {
      from,
      object: { apiVersion: API_VERSION, kind, ...draft },
      notes: [input, ...sources.specs].flatMap((one) => one.notes()),
    };
  } catch (error) {
    if (error instanceof NotConvertible) return { from, problem: error.message };
    throw error;
  }
}

/** Returns what a user has written: no status, server-set metadata or pause. */
function inputOf(object: KubernetesObject): Input {
  const { apiVersion: _, status: __, kind, metadata, spec, ...rest } = resumed(object);
  const { name, labels, annotations, finalizers } = asMap(metadata);
  return new Input({
    ...rest,
    metadata: { name, labels, annotations, ...(kind === 'Application' ? { finalizers } : {}) },
    spec: kind === 'ApplicationSet' ? withFleetVariables(asMap(spec)) : spec,
  });
}

function draftOf(
  object: KubernetesObject,
  input: Input,
  sources: FluxSources,
  { objects, parseYaml }: ConvertOptions,
): Draft {
  const { kind, namespace, name } = refOf(object);
  switch (kind) {
    case 'Application':
      return convertApplication(input, { namespace, parseYaml, types: sourceTypes(object['status']) });
    case 'ApplicationSet': {
      const generated = objects.filter((one) => applicationSetOf(one) === name && refOf(one).namespace === namespace);
      return convertApplicationSet(input, {
        namespace,
        parseYaml,
        types: generated.flatMap(({ status }) => sourceTypes(status).slice(0, 1)),
      });
    }
    case 'Kustomization':
      return convertKustomization(input, { namespace, sources, releaseName: (_, same) => same });
    default:
      return convertHelmRelease(input, {
        namespace,
        sources,
        releaseName: (...ref) => chartReleaseName(objects, ...ref),
      });
  }
}

/** Returns the name of a HelmRelease's Release, which must differ from that of a Kustomization. */
function chartReleaseName(objects: readonly KubernetesObject[], namespace: string, name: string): string {
  const collides = objects
    .map(refOf)
    .some((one) => one.group === KUSTOMIZE_GROUP && one.namespace === namespace && one.name === name);
  return collides ? `${name}-chart` : name;
}

function isParent(status: unknown): boolean {
  const kinds = [
    ...asList(field(status, 'resources')).map((one) => `_${field(one, 'group')}_${field(one, 'kind')}`),
    ...asList(fieldAt(status, 'inventory', 'entries')).map((one) => asString(field(one, 'id'))),
  ];
  return Object.values(TOOL_KINDS)
    .flat()
    .some(({ group, kind }) => kinds.some((id) => id.endsWith(`_${group}_${kind}`)));
}
