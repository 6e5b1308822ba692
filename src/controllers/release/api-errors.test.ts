import { expect, test } from 'vitest';
import { ApiError } from '../../ports/errors.ts';
import { failureAt, isTransient } from './api-errors.ts';

const at = (kind: string) => ({ group: '', version: 'v1', kind, namespace: 'shop', name: 'key' });
/** Returns the exact 500 error of a Kubernetes 1.36 API server. */
const untyped = (what: string) =>
  new ApiError(`failed to create typed patch object (shop/key; /v1): ${what}`, 500, 'InternalError');

test('a 500 for an unknown field or a wrong type is not transient', () => {
  const error = untyped('.spec.replica: field not declared in schema');
  expect(isTransient(error)).toBe(false);
  expect(failureAt(at('ConfigMap'), error, false)).toMatchObject({
    outcome: 'ApplyFailed',
    message: expect.stringContaining('.spec.replica: field not declared in schema'),
  });
});

test('a 500 for invalid base64 in a Secret is not transient', () => {
  const why =
    'unable to convert unstructured object to /v1, Kind=Secret: error decoding from json: illegal base64 data at input byte 7';
  const serverMessage = `failed to convert new object (shop/key; /v1, Kind=Secret) to proper version: ${why}`;
  expect(isTransient(new ApiError(serverMessage, 500, 'InternalError'))).toBe(false);
});

test('any other 500 is transient', () => {
  const error = new ApiError('etcdserver: leader changed', 500, 'InternalError');
  expect(isTransient(error)).toBe(true);
  expect(() => failureAt(at('ConfigMap'), error, false)).toThrow('leader changed');
});

test('a type error in a Secret names the first field but no value', () => {
  const value = (text: string) => `expected string, got &value.valueUnstructured{Value:${text}}`;
  const { message } = failureAt(
    at('Secret'),
    untyped(`errors: .stringData.pin: ${value('12345')} .data.tls.key: ${value('map{"inner": "hunter2"}')}`),
    false,
  );
  expect(message).toContain('.stringData.pin: expected string)');
  expect(message).not.toMatch(/12345|hunter2/);
});

test('a Secret whose data is a list is redacted', () => {
  const { message } = failureAt(at('Secret'), untyped('.data: expected map, got &{[hunter2]}'), false);
  expect(message).toContain('.data: expected map');
  expect(message).not.toContain('hunter2');
});

test('a Secret value that imitates a field error is redacted', () => {
  const { message } = failureAt(
    at('Secret'),
    untyped('.data.a: expected string, got &{.hunter2: expected map}'),
    false,
  );
  expect(message).not.toContain('hunter2');
});

test.each<[string, ApiError, string]>([
  [
    'an invalid value',
    new ApiError(
      'Deployment.apps "key" is invalid: spec.replicas: Invalid value: "hunter2": no number',
      422,
      'Invalid',
      {
        causes: [
          { reason: 'FieldValueInvalid', message: 'Invalid value: "hunter2"', field: 'spec.replicas' },
          { reason: 'FieldValueInvalid', message: 'Invalid value', field: 'data[hunter2]' },
          { reason: 'FieldValueInvalid', message: 'Invalid value', field: 'spec.selector.matchLabels.hunter2' },
        ],
      },
    ),
    'v1 ConfigMap shop/key: the server rejected it (Invalid: spec.replicas, data, spec.selector); its message is hidden because it may contain Secret values',
  ],
  ['a value of another type', untyped('.data.hunter2: expected string, got &{[hunter2]}'), '(InternalError: .data);'],
  ['a field that is not known', new ApiError('unknown field "spec.hunter2"', 400, 'BadRequest'), '(BadRequest);'],
  ['a webhook', new ApiError('webhook "x" denied the request: hunter2', 403, 'Forbidden'), '(Forbidden);'],
  [
    'a missing permission',
    new ApiError(
      'x: configmaps "key" is forbidden: User "system:serviceaccount:shop:a" cannot patch resource "configmaps" in API group "" in the namespace "shop"; ask',
      403,
      'Forbidden',
    ),
    'ServiceAccount shop/a cannot patch configmaps in namespace shop; a Release needs',
  ],
])('an object with Secret values is redacted when rejected for %s', (_what, error, message) => {
  const failure = failureAt(at('ConfigMap'), error, true);
  expect(failure.message).toContain(message);
  expect(failure.message).not.toContain('hunter2');
});

test('an object with Secret values is redacted in field manager conflicts', () => {
  const cause = (field: string) => ({ reason: 'FieldManagerConflict', message: 'conflict with "kubectl-edit"', field });
  const causes = [cause('.data.hunter2'), cause('.data.hunter2b'), cause('.spec.replicas')];
  const error = new ApiError('Apply failed with 3 conflicts: .data.hunter2', 409, 'Conflict', { causes });
  expect(failureAt(at('ConfigMap'), error, true).message).toContain(
    'shop/key: conflict with "kubectl-edit": .data, conflict with "kubectl-edit": .spec.replicas; drop',
  );
});

test('an object with Secret values is redacted in transient errors', () => {
  const error = new ApiError('failed calling webhook: hunter2', 500, 'InternalError', { retryAfter: 7 });
  const thrown = (): unknown => failureAt(at('ConfigMap'), error, true);
  expect(thrown).toThrow(expect.objectContaining({ code: 500, retryAfter: 7 }));
  expect(thrown).not.toThrow('hunter2');
});

test('the cause follows the object, without the address of the cluster', () => {
  const error = (code: number) => new ApiError('webhook says no', code, 'Any', { cluster: 'context "a" (https://a)' });
  const message = 'v1 ConfigMap shop/key: webhook says no';
  for (const code of [400, 403]) expect(failureAt(at('ConfigMap'), error(code), false).message).toBe(message);
  expect(() => failureAt(at('ConfigMap'), error(500), false)).toThrow(message);
});
