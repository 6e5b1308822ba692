import { KubeConfigError } from '../../clusters/cluster-access.ts';
import { ConvoyError } from '../../core/errors/index.ts';
import { ApiError, TransportError } from '../../ports/errors.ts';

/** Splits a client's error message of the form `WHAT; HINT`. */
export function errorParts(
  message: string,
  hint = 'try `convoy doctor`',
): { readonly what: string; readonly hint: string } {
  const end = message.lastIndexOf('; ');
  return end < 0 ? { what: message, hint } : { what: message.slice(0, end), hint: message.slice(end + 2) };
}

/** Converts a cluster client's error to a ConvoyError. Returns any other error unchanged. */
export function asConvoyError(error: unknown): unknown {
  if (error instanceof TransportError) {
    // Drop the note about the open circuit breaker: the command is exiting anyway.
    const message = error.fault === 'open' ? error.message.replace(/ \([^()]*\)$/, '') : error.message;
    return new ConvoyError(error.fault === 'credentials' ? 'KubeconfigUnusable' : 'ClusterUnreachable', {
      ...errorParts(message),
    });
  }
  if (error instanceof KubeConfigError) return new ConvoyError('ClusterUnreachable', { ...errorParts(error.message) });
  if (error instanceof ApiError) return new ConvoyError('ClusterRefused', { ...errorParts(error.message) });
  return error;
}

/** Runs `work` and rethrows cluster errors as KubeconfigUnusable, ClusterUnreachable or ClusterRefused. */
export async function withClusterErrors<Result>(work: () => Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    throw asConvoyError(error);
  }
}
