/** metav1.StatusCause. */
export interface StatusCause {
  readonly reason: string;
  readonly message: string;
  readonly field: string;
}

/** Reasons of metav1.Status, and the HTTP codes that go with them. */
export const STATUS_CODES = {
  BadRequest: 400,
  Unauthorized: 401,
  Forbidden: 403,
  NotFound: 404,
  MethodNotAllowed: 405,
  NotAcceptable: 406,
  AlreadyExists: 409,
  Conflict: 409,
  Expired: 410,
  RequestEntityTooLarge: 413,
  UnsupportedMediaType: 415,
  Invalid: 422,
  TooManyRequests: 429,
  InternalError: 500,
  ServiceUnavailable: 503,
} as const;

export type StatusReason = keyof typeof STATUS_CODES;

interface StatusDetails {
  /** Description of the cluster, which is prepended to the message. */
  readonly cluster?: string;
  readonly causes?: readonly StatusCause[] | undefined;
  readonly retryAfter?: number | undefined;
}

/** An error response from the API server. */
export class ApiError extends Error {
  override readonly name = 'ApiError';
  /** The message without the description of the cluster. */
  readonly detail: string;
  readonly code: number;
  readonly reason: string;
  readonly causes: readonly StatusCause[];
  /** Seconds, from the Status details or the Retry-After header. */
  readonly retryAfter: number | undefined;

  constructor(message: string, code: number, reason: string, { cluster, causes = [], retryAfter }: StatusDetails = {}) {
    super(cluster === undefined ? message : `${cluster}: ${message}`);
    this.detail = message;
    this.code = code;
    this.reason = reason;
    this.causes = causes;
    this.retryAfter = retryAfter;
  }
}

/**
 * - `unreachable`: the connection failed or was reset, or DNS failed
 * - `timeout`: no response in time
 * - `tls`: certificate verification failed
 * - `protocol`: the response is malformed, such as HTML or truncated JSON
 * - `credentials`: the kubeconfig, exec plugin or token file provided no credentials
 * - `open`: the circuit breaker is open after repeated failures
 */
export type TransportFault = 'unreachable' | 'timeout' | 'tls' | 'protocol' | 'credentials' | 'open';

/** A request got no usable response. The message names the context, the cluster and what to do. */
export class TransportError extends Error {
  override readonly name = 'TransportError';
  readonly fault: TransportFault;

  constructor(fault: TransportFault, message: string, options?: ErrorOptions) {
    super(message, options);
    this.fault = fault;
  }
}

/** Reports whether the error is a 404: the object, its kind or its namespace doesn't exist. */
export function isNotFound(error: unknown): error is ApiError & { readonly code: 404 } {
  return error instanceof ApiError && error.code === STATUS_CODES.NotFound;
}

/** Reports whether the error is a 409: the object changed, already exists, or has fields of another manager. */
export function isConflict(error: unknown): error is ApiError & { readonly code: 409 } {
  return error instanceof ApiError && error.code === STATUS_CODES.Conflict;
}

/** Returns whether authorization or admission denied the request. */
export function isForbidden(error: unknown): error is ApiError & { readonly code: 403 } {
  return error instanceof ApiError && error.code === STATUS_CODES.Forbidden;
}

/** Returns whether the server rejected the credentials or denied the request. */
export function isAccessDenied(error: unknown): error is ApiError & { readonly code: 401 | 403 } {
  return isForbidden(error) || (error instanceof ApiError && error.code === STATUS_CODES.Unauthorized);
}

/** Returns the result of a request, or undefined if the server answers 404. */
export async function ignoreNotFound<T>(request: Promise<T>): Promise<T | undefined> {
  try {
    return await request;
  } catch (error) {
    if (isNotFound(error)) return undefined;
    throw error;
  }
}

/** Awaits a request, and ignores 404 and 409: the object was deleted or changed since it was read. */
export async function ignoreStale(request: Promise<unknown>): Promise<void> {
  try {
    await request;
  } catch (error) {
    if (!(isNotFound(error) || isConflict(error))) throw error;
  }
}

/** Returns whether the server was unreachable, overloaded or failing, so that the same request may succeed later. */
export function isUnavailable(error: unknown): boolean {
  if (error instanceof TransportError) return true;
  return error instanceof ApiError && (error.code >= 500 || error.code === 429 || error.code === 408);
}
