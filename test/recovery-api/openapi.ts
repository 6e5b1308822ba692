import { readFileSync } from 'node:fs';
import { load } from 'js-yaml';
import { Errors } from 'typebox/value';
import { asMap, field } from '../../src/core/object/fields.ts';

const document = asMap(load(readFileSync(new URL('../../docs/recovery-openapi.yaml', import.meta.url), 'utf8')));

export const OPERATIONS = Object.entries(asMap(document['paths'])).flatMap(([path, methods]) =>
  Object.entries(asMap(methods)).map(([method, operation]) => ({
    method: method.toUpperCase(),
    path,
    pattern: new RegExp(`^${path.replace(/\{\w+\}/g, '[^/]+')}/?(\\?|$)`),
    responses: asMap(field(operation, 'responses')),
  })),
);

/** Throws unless the published OpenAPI document describes this JSON response. */
export function checkResponse(method: string, path: string, status: number, body: unknown): void {
  const { responses = {} } = OPERATIONS.find((one) => one.method === method && one.pattern.test(path)) ?? {};
  const response = responses[status] ?? responses[`${String(status)[0]}XX`];
  const schema = ['content', 'application/json', 'schema'].reduce(field, response);
  const errors = schema ? Errors({ ...schema, components: document['components'] }, body) : ['undocumented'];
  if (errors.length > 0) throw new Error(`${method} ${path} ${status}: ${JSON.stringify({ body, errors })}`);
}
