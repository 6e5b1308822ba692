import type { ObjectRef } from '../../core/object/kubernetes-object.ts';
import { objectName } from '../../core/release/index.ts';
import { definedPath } from '../../core/release/secret-values.ts';
import { ApiError, isConflict, isUnavailable } from '../../ports/errors.ts';
import { explainForbidden } from './explain-forbidden.ts';
import type { StepResult } from './step-result.ts';

/** The API server's 500 message for an apply with an unknown field, a wrong type, or invalid base64 in a Secret. */
const SCHEMA_ERROR =
  /failed to (?:create typed patch object|convert new object) \([^)]*\)(?:: (?:errors: )?(?<first>\.[^\s:]+: expected \w+))?/;

/** Reports whether a GET failed because of an invalid name, the only cause of a 400 on a read. */
export function isInvalidName(error: unknown): error is ApiError {
  return error instanceof ApiError && error.code === 400;
}

/** Reports whether a retry may succeed, because the server is unreachable or overloaded. */
export function isTransient(error: unknown): boolean {
  return isUnavailable(error) && !(error instanceof ApiError && SCHEMA_ERROR.test(error.message));
}

/** Reports whether a write failed because the object has changed since it was read. */
export function isStale(error: unknown): boolean {
  if (!(error instanceof ApiError)) return false;
  return isContended(error) || isFailedTest(error);
}

/** Reports whether a 409 comes from concurrent writes. Unlike a field manager conflict, it has no causes. */
export function isContended(error: unknown): boolean {
  return isConflict(error) && error.reason === 'Conflict' && error.causes.length === 0;
}

/** Reports whether a 422 comes from a failed JSON patch `test`. Unlike a validation error, it has no causes. */
function isFailedTest(error: ApiError): boolean {
  return error.code === 422 && error.causes.length === 0;
}

/** Status codes of requests that are invalid, forbidden or too large. Retrying alone doesn't help. */
const REJECTION_CODES: ReadonlySet<number> = new Set([400, 401, 403, 405, 413, 415, 422]);

export function isRejection(error: unknown): error is ApiError {
  return error instanceof ApiError && REJECTION_CODES.has(error.code) && !isStale(error);
}

/** Reports whether a response has no other meaning, such as a 404 from a server that isn't a Kubernetes API. */
export function isUnexpected(error: unknown): boolean {
  return error instanceof ApiError && error.code < 500 && !isConflict(error) && !REJECTION_CODES.has(error.code);
}

/**
 * Converts an API error about an object to a failed step, without revealing Secret values. Rethrows transient errors.
 *
 * @param secretValues whether Secret values may appear anywhere in the object
 */
export function failureAt(
  ref: ObjectRef,
  error: unknown,
  secretValues: boolean,
): Extract<StepResult, { readonly kind: 'failed' }> {
  if (!(error instanceof ApiError)) throw error;
  if (isTransient(error)) throw errorAt(ref, error, secretValues);
  const owners = error.causes.filter(({ reason }) => reason === 'FieldManagerConflict');
  if (error.code === 409 && owners.length > 0) {
    const conflicts = owners.map(({ message, field }) => `${message}: ${secretValues ? definedPath(field) : field}`);
    const fields = [...new Set(conflicts)];
    const more = fields.length > 3 ? `, and ${fields.length - 3} more` : '';
    const hint = 'drop the fields, or set spec.syncPolicy.conflicts to Force';
    return {
      kind: 'failed',
      outcome: 'Conflict',
      message: `${objectName(ref)}: ${fields.slice(0, 3).join(', ')}${more}; ${hint}`,
    };
  }
  const message = `${objectName(ref)}: ${errorMessage(ref, error, secretValues)}`;
  // A 401 is about the credentials, not the object.
  const rejected = SCHEMA_ERROR.test(error.message) || (error.code !== 401 && REJECTION_CODES.has(error.code));
  return {
    kind: 'failed',
    outcome: 'ApplyFailed',
    message,
    rejected,
    ...(error.code === 403 ? { forbidden: true } : {}),
  };
}

/** Returns a copy of the error that names the object instead of the cluster. */
function errorAt(ref: ObjectRef, { detail, code, reason, causes, retryAfter }: ApiError, redact: boolean): ApiError {
  const message = redact ? redactedMessage(reason, []) : detail;
  return new ApiError(`${objectName(ref)}: ${message}`, code, reason, { causes, retryAfter });
}

function redactedMessage(reason: string, fields: readonly string[]): string {
  const what = fields.length === 0 ? reason : `${reason}: ${fields.join(', ')}`;
  return `the server rejected it (${what}); its message is hidden because it may contain Secret values`;
}

/** Returns the message of an API error about an object, without Secret values. */
export function errorMessage({ group, kind }: ObjectRef, error: ApiError, secretValues: boolean): string {
  if (error.code === 403) {
    const denial = explainForbidden(error.detail);
    // Any message other than an RBAC denial may come from a webhook, which can quote the object.
    return secretValues && denial === error.detail ? redactedMessage(error.reason, []) : denial;
  }
  const mayContainSecrets = secretValues || (group === '' && kind === 'Secret');
  if (!mayContainSecrets || error.code === 404) return error.detail;
  // Use only the first field: its value follows in the message and could imitate further field errors.
  const first = SCHEMA_ERROR.exec(error.message)?.groups?.['first'];
  const fields = first === undefined ? error.causes.map(({ field }) => field) : [first];
  if (!secretValues) return redactedMessage(error.reason, fields);
  return redactedMessage(
    error.reason,
    [...new Set(fields.map(definedPath))].filter((path) => path !== ''),
  );
}
