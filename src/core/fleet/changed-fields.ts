import { changedPaths } from '../object/changed-paths.ts';
import type { KubernetesObject } from '../object/kubernetes-object.ts';
import { truncateList } from '../object/text.ts';
import type { Member } from './member.ts';

const MAX_SHOWN = 3;

/** Names the fields that an update changes. It leaves out their values, because inline manifests can hold Secrets. */
export function changedFields(member: Member, live: KubernetesObject): string {
  const paths = changedPaths(live['spec'], member.spec, 'spec').filter((path) => path !== 'spec.suspend');
  return paths.length === 0 ? 'metadata' : truncateList(paths.sort(), MAX_SHOWN).join(', ');
}
