import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { isNotFound } from '../../ports/errors.ts';
import { isImpossibleName } from './failures.ts';

/** Resolves with the object that a read returns, or with undefined if there is none, or none can have that name. */
export async function found(read: Promise<KubernetesObject>): Promise<KubernetesObject | undefined> {
  try {
    return await read;
  } catch (error) {
    if (isNotFound(error) || isImpossibleName(error)) return undefined;
    throw error;
  }
}
