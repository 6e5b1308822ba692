import { expect, it } from 'vitest';
import { setValue } from './helm-values.ts';

it.each([
  ['a.c', 'x,y=z', { b: 1, c: 'x,y=z' }],
  ['a.b', 'false', { b: false }],
  ['a.b', '12', { b: 12 }],
  ['a.b', '012', { b: '012' }],
  ['a.b', '"12"', { b: '12' }],
  ['a.b', '', { b: '' }],
  ['a.b[1].name', 'x', { b: [null, { name: 'x' }] }],
  ['a.tls\\.crt', 'x\ny\n', { b: 1, 'tls.crt': 'x\ny\n' }],
  ['a.__proto__.b', 'x', JSON.parse('{"b": 1, "__proto__": {"b": "x"}}')],
])('sets %s to %j', (path, text, a) => {
  expect(setValue({ a: { b: 1 } }, path, text)).toEqual({ a });
});

it.each(['', '.a', 'a.', 'a..b', '[0]', 'a[x]', 'a[999999999]', 'a\\'])('rejects the path %j', (path) => {
  expect(setValue({}, path, 'x')).toBeUndefined();
});
