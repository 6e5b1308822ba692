import { asMap } from '../../../core/object/fields.ts';
import type { KubernetesObject } from '../../../core/object/kubernetes-object.ts';
import { SECRETS } from '../../../core/object/resource-types.ts';
import { isServiceAccountToken } from '../../../core/object/service-account-token.ts';
import { withPlaceholders } from '../../../core/source/placeholders.ts';
import { ApiError, isForbidden, TransportError } from '../../../ports/errors.ts';
import { type RenderedObject, type RenderRequest, SecretNeeded, SourceError } from '../../../ports/renderer.ts';
import { explainForbidden } from '../explain-forbidden.ts';
import { ifExists } from '../if-exists.ts';
import type { SourceContext } from './source-context.ts';

/** Maximum number of Secrets that a chart can look up. Each costs one more run of Helm. */
const MAX_LOOKUPS = 32;
/** `namespace/name`. No Secret has any other key. */
const KEY = /^([a-z0-9-]{1,63})\/([a-z0-9][a-z0-9.-]{0,252})$/;

/** The output of a renderer. */
export interface Documents {
  readonly documents: readonly RenderedObject[];
  /** Whether they may contain values from Secrets. */
  readonly secretValues: boolean;
}

/** Renders a chart, reading each Secret that it looks up from the target cluster with the Release's permissions. */
export async function renderWithLookups(
  context: SourceContext,
  request: Extract<RenderRequest, { kind: 'chart' }>,
): Promise<Documents> {
  const secrets: Record<string, KubernetesObject> = {};
  let { secretValues } = request;
  for (let count = 0; count <= MAX_LOOKUPS; count += 1) {
    try {
      const documents = await context.services.renderer.render(
        { ...request, secrets, secretValues },
        context.sourceSignal,
      );
      return { documents, secretValues };
    } catch (error) {
      if (!(error instanceof SecretNeeded)) throw error;
      const secret = await readSecret(context, error.key, secretValues);
      secrets[error.key] = asMap(context.placeholders ? withPlaceholders(secret) : secret);
      secretValues ||= secret !== undefined;
    }
  }
  throw new SourceError(
    `the chart looks up more than ${MAX_LOOKUPS} Secrets; split it into several Releases`,
    'terminal',
  );
}

/** Reads a Secret. Throws if the read fails, because a chart would take an empty result as a cue to replace passwords. */
async function readSecret(context: SourceContext, key: string, hidden: boolean): Promise<KubernetesObject | undefined> {
  const [, namespace, name] = KEY.exec(key) ?? [];
  if (namespace === undefined || name === undefined) return undefined;
  const { cluster } = await context.target();
  try {
    const secret = await ifExists(cluster.get({ type: SECRETS, namespace, name }, { signal: context.signal }));
    return secret === undefined || isServiceAccountToken(secret) ? undefined : secret;
  } catch (error) {
    if (!(error instanceof ApiError || error instanceof TransportError)) throw error;
    const cause = explainForbidden(error.message);
    if (!hidden) throw new SourceError(`cannot read Secret ${key}, which the chart looks up: ${cause}`, 'retry');
    // The key may be derived from Secret values.
    const hint = isForbidden(error) ? "allow the Release's ServiceAccount to get it" : 'retrying';
    throw new SourceError(`cannot read a Secret that the chart looks up; ${hint}`, 'retry');
  }
}
