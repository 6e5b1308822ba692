import { asMap, type JsonMap } from '../object/fields.ts';
import { TRACKING_KEYS } from '../release/attempt/take-over.ts';
import { IMPORTED_FROM, ORPHAN, TAKE_OVER } from '../release/names.ts';
import { compact, type Input } from './input.ts';

/** An object to print, without its type. */
export interface Draft {
  readonly metadata: JsonMap;
  readonly spec: JsonMap;
}

export const DEFAULT_HEALTH = { globalRuleSetSelector: { matchLabels: { 'convoy.kumodo.io/default': 'true' } } };

export const NAMESPACE_NOTE = 'on a new cluster, create the namespace first';

const TOOL_KEY = /(argoproj|fluxcd)\.io\//;
/** Keys that record state instead of configuring anything. */
const STATE_KEY = /^(reconcile\.fluxcd\.io\/|notified\.notifications\.|argocd\.argoproj\.io\/refresh$)/;

/** Returns the labels or annotations that aren't addressed to Argo CD or Flux. */
export function portableKeys(map: Input): JsonMap | undefined {
  const keys = Object.keys(asMap(map.raw));
  if (keys.length === 0) map.map();
  const internal = keys.filter((key) => TRACKING_KEYS.has(key) || STATE_KEY.test(key));
  map.pick(...internal);
  for (const key of keys.filter((one) => TOOL_KEY.test(one))) map.at(key).drop('it configures the old tool');
  const kept = keys.filter((key) => !internal.includes(key) && !TOOL_KEY.test(key));
  return compact(Object.fromEntries(kept.map((key) => [key, map.at(key).accept('') ? '' : map.at(key).text()])));
}

/** Returns the metadata of a Release that waits to take over from `origin` (`KIND/NAMESPACE/NAME`). */
export function releaseMetadata(metadata: Input, identity: JsonMap, origin: string): JsonMap {
  return {
    ...identity,
    ...compact({ labels: portableKeys(metadata.at('labels')) }),
    annotations: { ...portableKeys(metadata.at('annotations')), [TAKE_OVER]: 'Check', [IMPORTED_FROM]: origin },
  };
}

/** Returns a path within a source without `./` and outer slashes, or undefined for the root. */
export function sourcePath(path: string | undefined): string | undefined {
  return (
    path
      ?.split('/')
      .filter((part) => part !== '' && part !== '.')
      .join('/') || undefined
  );
}

/** Returns the Helm values, and adds a note to `input` if they contain a null, which a client-side apply drops. */
export function checkNulls(input: Input, values: JsonMap | undefined): JsonMap | undefined {
  if (hasNull(values)) input.check('`kubectl apply` drops values that are null; add --server-side');
  return values;
}

function hasNull(value: unknown): boolean {
  return value === null || Object.values(asMap(value)).some(hasNull);
}

/** Converts Kustomize patches, which all three tools write alike. */
export function patchesOf(patches: Input): readonly JsonMap[] {
  return patches.items().flatMap((one) => {
    const patch = one.at('patch').text();
    if (patch === undefined) return [];
    const target = one.at('target');
    const selector = target.pick(
      'group',
      'version',
      'kind',
      'name',
      'namespace',
      'labelSelector',
      'annotationSelector',
    );
    return [target.isSet ? { target: selector, patch } : { patch }];
  });
}

/** Converts `refs/heads/NAME` or `refs/tags/NAME`. Throws NotConvertible for other references. */
export function qualifiedRef(ref: Input): JsonMap {
  const [, kind, name] =
    /^refs\/(heads|tags)\/(.+)$/.exec(ref.requiredText()) ?? ref.fail('use a branch, tag or commit');
  return kind === 'heads' ? { branch: name } : { tag: name };
}

/** Splits `oci://REGISTRY/PATH/CHART` into the repository and the chart. */
export function ociChart(address: string): { readonly url: string; readonly chart: string } {
  const parts = address.replace(/\/$/, '').split('/');
  return { url: parts.slice(0, -1).join('/'), chart: parts.at(-1) ?? '' };
}

/** Returns the metadata with the annotation that keeps the objects when the Release is deleted. */
export function orphaning(metadata: JsonMap): JsonMap {
  return { ...metadata, annotations: { ...asMap(metadata['annotations']), [ORPHAN]: 'true' } };
}

/** Reads a number, and notes if it has to be moved into the range. A negative number means no limit. */
export function bounded(input: Input, min: number, max: number): number | undefined {
  const value = input.number();
  if (value === undefined) return undefined;
  const result = value < 0 ? max : Math.min(Math.max(value, min), max);
  if (result !== value) input.check(`set to ${result}, because it must be between ${min} and ${max}`);
  return result;
}
