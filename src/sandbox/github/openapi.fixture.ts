import { readFileSync } from 'node:fs';
import { Errors } from 'typebox/value';
import { parsePath, type RecordedRequest } from './requests.ts';

interface Payload {
  readonly required?: boolean;
  readonly content: { readonly 'application/json': { readonly schema: object } };
}

interface Operation {
  readonly method: string;
  readonly path: string;
  readonly parameters: readonly { readonly name: string; readonly schema: { readonly type: string } }[];
  readonly requestBody?: Payload;
  readonly responses: Readonly<Record<number, Payload>>;
}

const { operations, $defs }: { operations: Operation[]; $defs: object } = JSON.parse(
  readFileSync(new URL('testdata/openapi.json', import.meta.url), 'utf8'),
);

/** Returns how a request, and the fake's own response to it, differ from GitHub's OpenAPI description. */
export function openApiViolations(request: RecordedRequest): string[] {
  const { pathname, searchParams } = parsePath(request.path);
  for (const operation of operations) {
    const match = pathname.match(`^${operation.path.replace(/\{(\w+)\}/g, '(?<$1>[^/]+)')}$`);
    if (!match || operation.method !== request.method) continue;
    const parameters = [...Object.entries(match.groups ?? {}), ...searchParams];
    return [
      ...parameters.flatMap(([name, value]) => checkParameter(operation, name, value)),
      ...checkBody(operation, request),
      ...checkResponse(operation, request),
    ];
  }
  return [`${request.method} ${pathname} is not described`];
}

function checkParameter({ parameters }: Operation, name: string, value: string): string[] {
  const schema = parameters.find((parameter) => parameter.name === name)?.schema;
  return check(`parameter ${name}`, schema, schema?.type === 'integer' ? Number(value) : value);
}

function checkBody({ requestBody }: Operation, { body }: RecordedRequest): string[] {
  if (body === undefined && !requestBody?.required) return [];
  return check('request', requestBody?.content['application/json'].schema, body);
}

function checkResponse({ responses }: Operation, { response }: RecordedRequest): string[] {
  if (!response) return [];
  const { status, body } = response;
  // Most operations don't describe their errors.
  const fallback = status >= 400 ? { $ref: '#/$defs/basic-error' } : undefined;
  return check(`response ${status}`, responses[status]?.content['application/json'].schema ?? fallback, body);
}

function check(what: string, schema: object | undefined, value: unknown): string[] {
  if (!schema) return [`${what} is not described`];
  return Errors({ ...schema, $defs }, value).map(({ instancePath, message }) => `${what}${instancePath} ${message}`);
}
