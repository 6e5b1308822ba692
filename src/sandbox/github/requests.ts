import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';

const REPOSITORY = '/repos/(?<repository>[^/]+/[^/]+)';
const RUN = `${REPOSITORY}/actions/runs/(?<id>\\d+)`;

const ROUTES = [
  ['getRun', `GET ${RUN}`],
  ['listJobs', `GET ${RUN}/jobs`],
  ['rerun', `POST ${RUN}/rerun(-(?<mode>failed-jobs))?`],
  ['createStatus', `POST ${REPOSITORY}/statuses/(?<sha>[^/]+)`],
  ['createToken', 'POST /app/installations/(?<id>\\d+)/access_tokens'],
] as const;

export type Operation = (typeof ROUTES)[number][0];

export interface FakeResponse {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: unknown;
}

export interface RecordedRequest {
  readonly operation: Operation | undefined;
  readonly method: string;
  /** With the query. */
  readonly path: string;
  /** From the path and the query. */
  readonly parameters: Readonly<Record<string, string | undefined>>;
  readonly headers: IncomingHttpHeaders;
  readonly body: unknown;
  /** The fake's own response. Undefined if a script kept it from processing the request. */
  response?: FakeResponse;
}

export function errorResponse(status: number, message: string): FakeResponse {
  return { status, body: { message, status: String(status) } };
}

/** Parses a path and drops the prefix of GitHub Enterprise Server. */
export function parsePath(path: string): URL {
  return new URL(path.replace(/^\/api\/v3\//, '/'), 'http://localhost');
}

/** Throws if the body isn't JSON or the client has gone. */
export async function readRequest(message: IncomingMessage): Promise<RecordedRequest> {
  const { method = '', url: path = '', headers } = message;
  const content = await text(message);
  const request = { method, path, headers, body: content === '' ? undefined : JSON.parse(content) };
  const { pathname, searchParams } = parsePath(path);
  for (const [operation, pattern] of ROUTES) {
    const match = `${method} ${pathname}`.match(`^${pattern}$`);
    if (match) return { ...request, operation, parameters: { ...Object.fromEntries(searchParams), ...match.groups } };
  }
  return { ...request, operation: undefined, parameters: {} };
}
