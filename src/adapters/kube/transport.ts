import type { Readable } from 'node:stream';
import type { Dispatcher } from 'undici';
import type { Clock } from '../../ports/clock.ts';
import { ApiError, TransportError } from '../../ports/errors.ts';
import { Deadlines, unlessAborted, withDeadline } from '../../runtime/deadline.ts';
import { CircuitBreaker } from './circuit-breaker.ts';
import { Http1Pools } from './http1-pools.ts';
import { parseJson } from './json.ts';
import type { ClusterConfig } from './kubeconfig/cluster-config.ts';
import type { Credential } from './kubeconfig/credential.ts';
import type { ImpersonationHeaders } from './kubeconfig/impersonation.ts';
import { htmlError, invalidResponse, isHtml, responseError, transportError } from './translate-errors.ts';
import { Warnings } from './warnings.ts';

export interface Call {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** Path and query, relative to the server URL. */
  readonly path: string;
  readonly accept?: string;
  readonly body?: { readonly type: string; readonly text: string };
  readonly signal?: AbortSignal | undefined;
  /** Timeout (ms) of the whole call, including retries. */
  readonly timeout?: number | undefined;
  /** Disables retries of a GET. */
  readonly noRetry?: boolean;
  /** Identity to impersonate. Defaults to the kubeconfig's. */
  readonly as?: ImpersonationHeaders | undefined;
}

export interface BufferedResponse {
  readonly status: number;
  readonly contentType: string;
  readonly bytes: Buffer;
}

export interface TransportOptions {
  readonly config: ClusterConfig;
  readonly clock: Clock;
  /** Called once for each distinct server warning. */
  readonly onWarning?: (text: string) => void;
  /** Called with the Date header of each response (Unix time in ms, with a resolution of one second). */
  readonly onServerTime?: (time: number) => void;
  readonly userAgent?: string;
  /** Timeout (ms) of calls that set none; may be Infinity. Default: one minute. */
  readonly timeout?: number | undefined;
}

/** Default call timeout (ms), the same as the API server's. */
const TIMEOUT = 60_000;
/** Maximum attempts per call, including the first. */
const MAX_ATTEMPTS = 4;
/** Back-off (ms) before the first retry. Doubles with each retry, with 50–100% jitter. */
const FIRST_BACK_OFF = 200;
/** Longest Retry-After (seconds) to wait for. With a longer one, the call fails. */
const MAX_RETRY_AFTER = 30;
/** Maximum number of characters read from a stream's error response. */
const MAX_ERROR_BODY = 64 * 1024;

/** Status codes of transient errors. Only reads are retried; the caller decides whether a write is safe to retry. */
const RETRYABLE_CODES = new Set([429, 502, 503, 504]);

function mutableHeaders(impersonation: ImpersonationHeaders): Record<string, string | string[]> {
  const entries = Object.entries(impersonation).map(([name, value]): [string, string | string[]] => [
    name,
    typeof value === 'string' ? value : [...value],
  ]);
  return Object.fromEntries(entries);
}

function sameCredential(one: Credential, other: Credential): boolean {
  return one.token === other.token && one.certificate?.certificate === other.certificate?.certificate;
}

function header(headers: Dispatcher.ResponseData['headers'], name: string): string {
  const value = headers[name];
  return (Array.isArray(value) ? value[0] : value) ?? '';
}

/** HTTP transport to one API server: authentication, deadlines, retries, circuit breaker and error translation. */
export class Transport {
  readonly config: ClusterConfig;
  readonly clock: Clock;
  readonly breaker: CircuitBreaker;
  readonly #connections: Http1Pools;
  readonly #deadlines: Deadlines;
  readonly #warnings: Warnings;
  readonly #onServerTime: ((time: number) => void) | undefined;
  readonly #userAgent: string;
  readonly #timeout: number;
  readonly #impersonation: Readonly<Record<string, string | string[]>>;
  readonly #closed = new AbortController();

  constructor({ config, clock, onWarning, onServerTime, userAgent = 'convoy', timeout = TIMEOUT }: TransportOptions) {
    this.config = config;
    this.clock = clock;
    this.breaker = new CircuitBreaker(clock);
    this.#connections = new Http1Pools(config, clock);
    this.#deadlines = new Deadlines(clock);
    this.#warnings = new Warnings(onWarning);
    this.#onServerTime = onServerTime;
    this.#userAgent = userAgent;
    this.#timeout = timeout;
    this.#impersonation = mutableHeaders(config.impersonation);
  }

  /**
   * Sends a request and returns the buffered response.
   *
   * @throws ApiError, TransportError, or the signal's reason
   */
  async request(call: Call): Promise<BufferedResponse> {
    const timeout = call.timeout ?? this.#timeout;
    const timeoutMessage = `no complete response to ${call.method} within ${timeout / 1000} s; try again, or increase the timeout`;
    const credential = await this.credential(call.signal);
    return this.#withDeadline(call, timeout, timeoutMessage, async (signal) => {
      for (let attempt = 1; ; attempt += 1) {
        try {
          return await this.breaker.run(() =>
            this.#translated(() => this.#requestOnce(call, signal, attempt === 1 ? credential : undefined), signal),
          );
        } catch (error) {
          const wait =
            attempt < MAX_ATTEMPTS && call.method === 'GET' && !call.noRetry
              ? this.#retryDelay(attempt, error)
              : undefined;
          if (wait === undefined || signal.aborted) throw error;
          await this.clock.sleep(wait, signal).catch(() => {
            throw call.signal?.aborted ? call.signal.reason : error;
          });
        }
      }
    });
  }

  /**
   * Sends a request and returns the parsed body.
   *
   * @throws TransportError (`protocol`) if the body is not JSON, or any error of `request`
   */
  async requestJson(call: Call): Promise<unknown> {
    return this.parse(await this.request(call));
  }

  parse(response: BufferedResponse): unknown {
    return this.decode(response, () => parseJson(response.bytes.toString('utf8')));
  }

  /**
   * Runs a function that parses the response.
   *
   * @throws TransportError (`protocol`) if `read` throws
   */
  decode<Result>(response: BufferedResponse, read: () => Result): Result {
    try {
      return read();
    } catch (error) {
      const { description } = this.config;
      if (isHtml(response.contentType, response.bytes.toString('utf8', 0, 200)))
        throw htmlError(response.status, description);
      throw invalidResponse(description, response.bytes.length === 0 ? 'an empty body' : 'invalid JSON', error);
    }
  }

  /** Opens a streaming response. Doesn't retry, because only the caller knows where to resume. */
  async open(call: Call): Promise<Readable> {
    const timeout = call.timeout ?? this.#timeout;
    const timeoutMessage = `no response within ${timeout / 1000} s; try again`;
    await this.credential(call.signal);
    return this.breaker.run(() =>
      this.#withDeadline(call, timeout, timeoutMessage, async (signal) => {
        const { statusCode, headers, body } = await this.#exchange(call, signal, 'streams');
        // The deadline covers only opening the stream; the caller's signal can still close it later.
        const stop = (): void => void body.destroy();
        body.on('error', () => undefined);
        call.signal?.addEventListener('abort', stop, { once: true });
        body.once('close', () => call.signal?.removeEventListener('abort', stop));
        if (statusCode < 300) return body;
        const text = await readErrorBody(body);
        throw responseError(errorResponse(statusCode, headers, text), this.config);
      }),
    );
  }

  /**
   * Sends one GET and returns any response unread. Used for proxied paths, where a pod's response must not cause
   * retries or open the breaker.
   */
  async forward(path: string, signal: AbortSignal): Promise<Dispatcher.ResponseData> {
    const credential = await this.credential(signal);
    return this.#translated(() => this.#send({ method: 'GET', path }, credential, signal, 'streams'), signal);
  }

  /** Returns a valid credential. Call it before starting a deadline, because it may need an interactive login. */
  credential(signal: AbortSignal | undefined): Promise<Credential> {
    return unlessAborted(this.config.credentials.current(), signal);
  }

  /** Returns a new credential after a 401, or undefined if the source has no different one. */
  async refreshCredential(refused: Credential): Promise<Credential | undefined> {
    if (!this.config.credentials.refused(refused)) return undefined;
    const next = await this.config.credentials.current();
    return sameCredential(next, refused) ? undefined : next;
  }

  headersFor(call: Call, credential: Credential): Record<string, string | string[]> {
    return {
      'user-agent': this.#userAgent,
      ...(call.as ? mutableHeaders(call.as) : this.#impersonation),
      accept: call.accept ?? 'application/json',
      ...(call.body ? { 'content-type': call.body.type } : {}),
      ...(credential.token === undefined ? {} : { authorization: `Bearer ${credential.token}` }),
    };
  }

  /** Prepends the server URL's path, which gateways in front of several clusters use. */
  pathOf(call: Call): string {
    return this.config.server.pathname.replace(/\/$/, '') + call.path;
  }

  translate(error: unknown): Error {
    return transportError(error, this.config.description, this.config.server);
  }

  /** Aborts when the client is closed. */
  get closed(): AbortSignal {
    return this.#closed.signal;
  }

  async close(): Promise<void> {
    this.#closed.abort(new TransportError('unreachable', `${this.config.description}: the client was closed`));
    await this.#connections.close();
  }

  async #requestOnce(call: Call, signal: AbortSignal, prefetched?: Credential): Promise<BufferedResponse> {
    const { statusCode, headers, body } = await this.#exchange(call, signal, 'requests', prefetched);
    const bytes = Buffer.from(await body.arrayBuffer());
    this.#warnings.handle(headers['warning']);
    const time = Date.parse(header(headers, 'date'));
    if (!Number.isNaN(time)) this.#onServerTime?.(time);
    if (statusCode >= 300) throw responseError(errorResponse(statusCode, headers, bytes.toString()), this.config);
    return { status: statusCode, contentType: header(headers, 'content-type'), bytes };
  }

  /** Sends a request, using the prefetched credential if given. After a 401, retries once with a new credential. */
  async #exchange(
    call: Call,
    signal: AbortSignal,
    kind: 'requests' | 'streams',
    prefetched?: Credential,
  ): Promise<Dispatcher.ResponseData> {
    const credential = prefetched ?? (await this.credential(signal));
    const response = await this.#send(call, credential, signal, kind);
    if (response.statusCode !== 401) return response;
    const next = await this.refreshCredential(credential);
    if (next === undefined) return response;
    await response.body.dump();
    return this.#send(call, next, signal, kind);
  }

  #send(call: Call, credential: Credential, signal: AbortSignal, kind: 'requests' | 'streams') {
    return this.#connections[kind](credential.certificate).request({
      method: call.method,
      path: this.pathOf(call),
      headers: this.headersFor(call, credential),
      ...(call.body ? { body: call.body.text } : {}),
      signal,
    });
  }

  /** Runs the work with a deadline and translates its errors. */
  #withDeadline<Result>(
    call: Call,
    timeout: number,
    timeoutMessage: string,
    work: (signal: AbortSignal) => Promise<Result>,
  ): Promise<Result> {
    const deadline = {
      clock: this.clock,
      deadlines: this.#deadlines,
      ms: timeout,
      error: () => new TransportError('timeout', `${this.config.description}: ${timeoutMessage}`),
      signals: [call.signal, this.closed],
    };
    return withDeadline(deadline, (signal) => this.#translated(() => work(signal), signal));
  }

  async #translated<Result>(work: () => Promise<Result>, signal: AbortSignal): Promise<Result> {
    try {
      return await work();
    } catch (error) {
      if (error instanceof ApiError || error instanceof TransportError) throw error;
      throw signal.aborted ? signal.reason : this.translate(error);
    }
  }

  /** Returns the delay (ms) before the next attempt, or undefined if the error is not retryable. */
  #retryDelay(attempt: number, error: unknown): number | undefined {
    const backOff = FIRST_BACK_OFF * 2 ** (attempt - 1) * (0.5 + this.clock.random() / 2);
    if (error instanceof ApiError) {
      if (!RETRYABLE_CODES.has(error.code)) return undefined;
      if (error.retryAfter === undefined) return backOff;
      return error.retryAfter <= MAX_RETRY_AFTER ? Math.max(backOff, error.retryAfter * 1000) : undefined;
    }
    if (!(error instanceof TransportError)) return undefined;
    return error.fault === 'unreachable' || error.fault === 'protocol' ? backOff : undefined;
  }
}

function errorResponse(status: number, headers: Dispatcher.ResponseData['headers'], text: string) {
  return {
    status,
    contentType: header(headers, 'content-type'),
    retryAfter: header(headers, 'retry-after') || undefined,
    text,
  };
}

export async function readErrorBody(body: Readable): Promise<string> {
  let text = '';
  for await (const chunk of body.setEncoding('utf8')) {
    text += String(chunk);
    if (text.length > MAX_ERROR_BODY) break;
  }
  return text;
}
