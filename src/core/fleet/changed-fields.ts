import { canonicalJson } from '../object/canonical-json.ts';
import { field, isMap } from '../object/fields.ts';
import type { KubernetesObject } from '../object/kubernetes-object.ts';
import type { Member } from './member.ts';

const MAX_SHOWN = 3;

/** Names the fields that an update changes. It leaves out their values, because inline manifests can hold Secrets. */
export function changedFields(member: Member, live: KubernetesObject): string {
  const paths = differences(live['spec'], member.spec, 'spec').filter((path) => path !== 'spec.suspend');
  const more = paths.length > MAX_SHOWN ? `, and ${paths.length - MAX_SHOWN} more` : '';
  return paths.length === 0 ? 'metadata' : paths.slice(0, MAX_SHOWN).join(', ') + more;
}

function differences(a: unknown, b: unknown, path: string): readonly string[] {
  if (!isMap(a) || !isMap(b)) return canonicalJson(a) === canonicalJson(b) ? [] : [path];
  return Object.keys({ ...a, ...b })
    .sort()
    .flatMap((key) => differences(field(a, key), field(b, key), `${path}.${key}`));
}
