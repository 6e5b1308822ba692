import { type Release, readRelease } from '../../core/api/index.ts';
import { canonicalJson } from '../../core/object/canonical-json.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { readMetadata } from '../../core/object/metadata.ts';
import { ownConditions, ownStatus } from '../../core/release/attempt/index.ts';
import { isSameOrNewer } from '../../runtime/object-key.ts';

/**
 * Returns the resourceVersion that a status write must find: that of the Release it was decided on, or that of a later
 * version in which only the observer's fields differ.
 */
export function statusPrecondition(decidedOn: Release, versions: readonly (KubernetesObject | undefined)[]): string {
  let newest = decidedOn.metadata.resourceVersion;
  for (const object of versions) {
    if (object === undefined || isSameOrNewer(newest, readMetadata(object).resourceVersion)) continue;
    const read = readRelease(object);
    if ('value' in read && basisOf(read.value) === basisOf(decidedOn)) newest = read.value.metadata.resourceVersion;
  }
  return newest;
}

/** Serializes a Release without the observer's fields. The generation stands for the spec. */
function basisOf({ metadata, status }: Release): string {
  return canonicalJson([{ ...metadata, resourceVersion: '' }, ownStatus(status), ownConditions(status)]);
}
