import { asList, asMap, asString, isMap } from '../../core/object/fields.ts';
import { ApiError, type StatusCause, TransportError } from '../../ports/errors.ts';
import type { ClusterConfig } from './kubeconfig/cluster-config.ts';
import { ProxyError } from './proxy-tunnel.ts';

/** metav1.Status reasons by HTTP code, for responses without a Status. */
const REASONS: Readonly<Record<number, string>> = {
  400: 'BadRequest',
  401: 'Unauthorized',
  403: 'Forbidden',
  404: 'NotFound',
  405: 'MethodNotAllowed',
  406: 'NotAcceptable',
  409: 'Conflict',
  410: 'Gone',
  413: 'RequestEntityTooLarge',
  415: 'UnsupportedMediaType',
  422: 'Invalid',
  429: 'TooManyRequests',
  500: 'InternalError',
  503: 'ServiceUnavailable',
  504: 'Timeout',
};

const HINTS: Readonly<Record<number, string>> = {
  401: 'log in again, or check the user of the context',
  403: 'request the permission, or use another context',
  409: 'get the latest version and retry the change',
  410: 'start again from a new list',
  413: 'make the object smaller',
  429: 'try again later',
};

function hintFor(code: number, message: string): string | undefined {
  // The server returns 500 for an apply with an unknown field or a value of the wrong type.
  if (/failed to (?:create typed patch|convert new) object/.test(message)) return 'fix the object';
  return HINTS[code] ?? (code >= 500 ? 'try again, and check the API server log if the error persists' : undefined);
}

/** Converts untrusted text to a single line of at most 500 characters. */
function oneLine(text: string): string {
  const flat = text
    .replace(/\s+/g, ' ')
    .replace(/\p{Cc}/gu, '?')
    .trim();
  // Keep the end: the server quotes the rejected object first and gives the reason last.
  return flat.length <= 500 ? flat : `${flat.slice(0, 199)}…${flat.slice(-300)}`;
}

/** Returns the seconds in a Retry-After header. Ignores dates, which the API server never sends. */
function retryAfterSeconds(header: string | undefined): number | undefined {
  return header !== undefined && /^\d{1,6}$/.test(header.trim()) ? Number(header) : undefined;
}

function causesOf(details: unknown): StatusCause[] {
  return asList(asMap(details)['causes']).map((item) => ({
    reason: asString(asMap(item)['reason']),
    message: asString(asMap(item)['message']),
    field: asString(asMap(item)['field']),
  }));
}

/** Converts a Status object to an ApiError. */
export function statusError(status: unknown, description: string, code = 0, retryAfter?: number): ApiError {
  const map = asMap(status);
  const statusCode = typeof map['code'] === 'number' ? map['code'] : code;
  const reason = asString(map['reason']) || REASONS[statusCode] || 'Unknown';
  const seconds = asMap(map['details'])['retryAfterSeconds'];
  const message = oneLine(asString(map['message'])) || `the server returned ${statusCode} (${reason})`;
  const hint = hintFor(statusCode, message);
  return new ApiError(`${message}${hint === undefined ? '' : `; ${hint}`}`, statusCode, reason, {
    cluster: description,
    causes: causesOf(map['details']),
    retryAfter: typeof seconds === 'number' && seconds > 0 ? seconds : retryAfter,
  });
}

export interface ErrorResponse {
  readonly status: number;
  readonly contentType: string;
  readonly retryAfter: string | undefined;
  readonly text: string;
}

export function isHtml(contentType: string, text: string): boolean {
  return contentType.includes('html') || /^\s*<(?:!doctype|html)/i.test(text.slice(0, 100));
}

/** The API server's plain-text response for an unknown path. */
const NO_SUCH_PAGE = /^404 page not found\s*$/;

/** Returns the error for a response with a status of 300 or higher. */
export function responseError(
  response: ErrorResponse,
  { description, untrusted = false }: Pick<ClusterConfig, 'description' | 'untrusted'>,
): ApiError | TransportError {
  const { status, text } = response;
  if (isHtml(response.contentType, text)) return htmlError(status, description);
  const retryAfter = retryAfterSeconds(response.retryAfter);
  let body: unknown;
  try {
    body = JSON.parse(text);
  } catch {
    body = undefined;
  }
  if (isMap(body) && body['kind'] === 'Status') return statusError(body, description, status, retryAfter);
  if (status < 400) {
    const what = `the server returned ${status}, a redirect`;
    return new TransportError(
      'protocol',
      `${description}: ${what}; check that the server URL points to the API server`,
    );
  }
  const quoted = body === undefined && (!untrusted || NO_SUCH_PAGE.test(text));
  return statusError({ message: quoted ? text : '' }, description, status, retryAfter);
}

export function htmlError(status: number, description: string): TransportError {
  return new TransportError(
    'protocol',
    `${description}: an HTML page (status ${status}) instead of a Kubernetes API response; check that the server URL is correct and no proxy or login page intercepts it`,
  );
}

export function invalidResponse(description: string, what: string, cause?: unknown): TransportError {
  return new TransportError(
    'protocol',
    `${description}: ${what} instead of a Kubernetes API response; try again, and check any proxy in front of the API server`,
    { cause },
  );
}

const TLS_MESSAGES: Readonly<Record<string, string>> = {
  CERT_HAS_EXPIRED: 'the server certificate has expired; renew it on the control plane, and check the local clock',
  CERT_NOT_YET_VALID: 'the server certificate is not yet valid; check the local clock',
  ERR_TLS_CERT_ALTNAME_INVALID:
    'the server certificate is for other names; use one of them in the server URL, or set tls-server-name',
};

/** OpenSSL codes for a certificate that no trusted CA has signed. */
const UNTRUSTED = new Set([
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'CERT_SIGNATURE_FAILURE',
  'INVALID_CA',
]);

function codesOf(error: unknown): string[] {
  const codes: string[] = [];
  for (let one: unknown = error, depth = 0; one instanceof Error && depth < 5; one = one.cause, depth += 1) {
    if ('code' in one && typeof one.code === 'string') codes.push(one.code);
    // Happy eyeballs: one error for each address.
    if (one instanceof AggregateError) codes.push(...one.errors.flatMap(codesOf));
  }
  return codes;
}

function tlsMessage(code: string): string | undefined {
  if (UNTRUSTED.has(code)) {
    return 'the server certificate is not signed by the certificate authority of the kubeconfig; get a new kubeconfig';
  }
  if (code === 'ERR_SSL_WRONG_VERSION_NUMBER' || code === 'EPROTO') {
    return 'the server does not use TLS on this port; check the scheme and port of the server URL';
  }
  if (/^ERR_SSL_.*ALERT.*/.test(code)) {
    return `the server refused the client certificate (${code}); get a new kubeconfig`;
  }
  return (
    TLS_MESSAGES[code] ??
    (/^(?:ERR_SSL_|ERR_TLS_|CERT_)/.test(code) ? `TLS failed (${code}); check both certificates` : undefined)
  );
}

function networkMessage(code: string | undefined, host: string): string {
  switch (code) {
    case 'ERR_IP_BLOCKED':
      return `${host} has a loopback, link-local or metadata address, which is forbidden in a kubeconfig from a Secret; use the address of the API server, or start the operator with --allow-local-addresses`;
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return `the name ${host} does not resolve (${code}); check the server URL, DNS and VPN`;
    case 'ECONNREFUSED':
      return 'the connection was refused; check that the API server runs and the port is right';
    case 'ENETUNREACH':
    case 'EHOSTUNREACH':
    case 'ETIMEDOUT':
      return `no route to ${host} (${code}); check network and VPN`;
    case undefined:
      return 'the connection was lost; try again, and check network and VPN';
    default:
      return `the connection was lost (${code}); try again, and check network and VPN`;
  }
}

/**
 * Converts a socket, TLS, proxy or HTTP parser error to a TransportError. Returns ApiError and TransportError
 * unchanged.
 */
export function transportError(error: unknown, description: string, server: URL): Error {
  if (error instanceof TransportError || error instanceof ApiError) return error;
  const cause = { cause: error };
  for (let one: unknown = error; one instanceof Error; one = one.cause) {
    if (one instanceof ProxyError) {
      return new TransportError(
        'unreachable',
        `${description}: ${oneLine(one.message)}; check proxy-url and HTTPS_PROXY`,
        cause,
      );
    }
    if (one instanceof TransportError) return one;
  }
  const codes = codesOf(error);
  const tls = codes.map(tlsMessage).find((text) => text !== undefined);
  if (tls !== undefined) return new TransportError('tls', `${description}: ${tls}`, cause);
  // undici's parser errors always have this name, but not always a code.
  if ((error instanceof Error && error.name === 'HTTPParserError') || codes.includes('UND_ERR_HEADERS_OVERFLOW')) {
    return invalidResponse(description, 'non-HTTP data', error);
  }
  const code = codes.find((one) => !one.startsWith('UND_ERR')) ?? codes[0];
  return new TransportError('unreachable', `${description}: ${networkMessage(code, server.hostname)}`, cause);
}
