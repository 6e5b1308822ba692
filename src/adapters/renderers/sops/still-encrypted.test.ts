import { expect, it } from 'vitest';
import { isStillEncrypted } from '../../../core/source/encrypted.ts';
import { sopsFile } from './sops.fixture.ts';

const [value] = /ENC\[.*\]/.exec(sopsFile('values.yaml')) ?? [];

it.each([
  { kind: 'ConfigMap', data: { a: value } },
  { kind: 'Pod', spec: { containers: [{ args: [`--password=${value}`] }] } },
  { kind: 'Secret', data: { a: '=', b: btoa(`postgres://shop:${value}@db`) } },
])('finds a value without its file in a $kind', (object) => {
  expect(isStillEncrypted(object)).toBe(true);
});

it.each(['values.yaml', 'config.json', 'app.env', 'app.ini', 'key.bin'])('leaves all of %s to the workload', (name) => {
  expect(isStillEncrypted({ kind: 'ConfigMap', data: { a: sopsFile(name) } })).toBe(false);
});
