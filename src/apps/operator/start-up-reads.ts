import type { JsonMap } from '../../core/object/fields.ts';
import { readMetadata } from '../../core/object/metadata.ts';
import { DEPLOYMENTS, NAMESPACES } from '../../core/object/resource-types.ts';
import type { ObjectPath } from '../../ports/cluster.ts';
import { isUnavailable } from '../../ports/errors.ts';
import { asError } from '../../runtime/as-error.ts';
import { pause } from '../../runtime/pause.ts';
import type { OperatorContext } from './operator-module.ts';

type StartUp = Pick<OperatorContext, 'cluster' | 'clock' | 'log' | 'namespace'> & { readonly signal: AbortSignal };

/** Delay (ms) between attempts. */
const RETRY_DELAY = 2_000;

/** Returns the uid of kube-system, which identifies a cluster for its whole life. Retries until the signal aborts. */
export function readInstallationId(startUp: StartUp): Promise<string> {
  const path = { type: NAMESPACES, namespace: '', name: 'kube-system' };
  return readUid(startUp, path, 'the kube-system namespace', () => true);
}

/** Returns a reference to the operator's Deployment, or undefined if it has none or may not read it. */
export async function readOwnerReferences(
  startUp: StartUp,
  name: string | undefined,
): Promise<readonly JsonMap[] | undefined> {
  if (name === undefined) return undefined;
  const path = { type: DEPLOYMENTS, namespace: startUp.namespace, name };
  const uid = await readUid(startUp, path, 'the Deployment of --owner-deployment', isUnavailable);
  return uid === '' ? undefined : [{ apiVersion: 'apps/v1', kind: 'Deployment', name, uid }];
}

/** Returns an object's uid, or '' if an error isn't retried or the signal aborts. */
async function readUid(
  { cluster, clock, log, signal }: StartUp,
  path: ObjectPath,
  title: string,
  shouldRetry: (error: unknown) => boolean,
): Promise<string> {
  while (!signal.aborted) {
    try {
      return readMetadata(await cluster.get(path, { signal })).uid;
    } catch (error) {
      const isRetried = shouldRetry(error);
      log.warn({ error: asError(error).message }, `cannot read ${title}; ${isRetried ? 'retrying' : 'ignoring it'}`);
      if (!isRetried) break;
      await pause(clock, RETRY_DELAY, signal);
    }
  }
  return '';
}
