import { generateIdentity } from 'age-encryption';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { parseManifests } from '../../../apps/parse-manifests.ts';
import { readDocuments } from '../../../manifests/index.ts';
import { decryptingParser, decryptorOf } from './decryptor.ts';
import { IDENTITIES, sopsFile } from './sops.fixture.ts';

const decrypt = decryptorOf(IDENTITIES);
const secrets = sopsFile('secrets.yaml');

async function valuesOf(content: Uint8Array | string = ''): Promise<unknown[]> {
  const { documents, problems } = await readDocuments({ name: 'a', content });
  expect(problems).toEqual([]);
  return documents.map(({ value }) => value);
}

describe('a file that sops has encrypted', () => {
  it.each([
    ['secrets.yaml', 'secrets.yaml'],
    ['mac-only.yaml', 'secrets.yaml'],
    ['types.yaml', 'types.yaml'],
    ['types-unencrypted.yaml', 'types.yaml'],
    ['config.json', 'config.json'],
  ])('%s has the values of its original', async (name, original) => {
    expect(await valuesOf(await decrypt(name, sopsFile(name)))).toEqual(await valuesOf(sopsFile(`plain/${original}`)));
  });

  it.each([
    ['app.env', 'PASSWORD=hunter2\nURL=a=b\\nc\nEMPTY=\n'],
    ['key.bin', Buffer.from('\xff\0hunter2', 'latin1')],
  ])('%s has the content of its original', async (name, content) => {
    expect(await decrypt(name, Buffer.from(sopsFile(name)))).toEqual(content);
  });

  it('is decrypted by any of several identities, also with CRLF line ends', async () => {
    const rotated = decryptorOf([await generateIdentity(), ...IDENTITIES]);
    expect(await rotated('a.yaml', secrets.replaceAll('\n', '\r\n'))).toContain('hunter2');
  });

  it.each(['secrets.yaml', 'config.json', 'app.env', 'key.bin'])('%s is rejected without keys', async (name) => {
    await expect(decryptorOf(undefined)(name, sopsFile(name))).rejects.toThrow(
      `${name} is encrypted with SOPS, but the Release has no keys; set spec.decryption.secretRef`,
    );
  });

  it.each([
    ['an unencrypted value is changed', secrets.replace('name: login', 'name: other')],
    ['a value is removed', secrets.replace(/^ +user: .*\n/m, '')],
    ['a value is replaced', secrets.replace(/user: .*/, 'user: root')],
    ['a value is moved', secrets.replace('user:', 'other:')],
    ['a type is changed', secrets.replace('type:str', 'type:bool')],
    ['a tag is shortened', secrets.replace(/(tag:.{16})[^,]+/, '$1')],
    ['a document is removed', secrets.slice(0, secrets.indexOf('\n---\n'))],
    ['a document is added', `kind: Pod\n---\n${secrets}`],
    ['the time is changed', secrets.replace(/lastmodified: "\d/, 'lastmodified: "1')],
    ['the MAC is removed', secrets.replace(/^ +mac: .*\n/gm, '')],
    ['the MAC is narrowed', sopsFile('values.yaml').replace('sops:', 'sops:\n    mac_only_encrypted: true')],
    ['a value under a narrow MAC is replaced', sopsFile('mac-only.yaml').replace(/user: .*/, 'user: root')],
    ['a variable is added', `PASSWORD=a\n${sopsFile('app.env')}`],
  ])('is rejected if %s', async (_what, text) => {
    await expect(decrypt('a', text)).rejects.toThrow('was changed afterwards (MAC mismatch)');
  });

  it.each([
    ['not for an identity in the Secret', sopsFile('other-key.yaml')],
    ['not for age', secrets.replaceAll(' age:', ' hc_vault:')],
    ['has several key groups', secrets.replaceAll(' age:', ' key_groups:')],
    ['as INI', sopsFile('app.ini')],
    ['is damaged', `<<<<<<< HEAD\n${secrets}`],
    ['is damaged', `a: &a [1]\nb: [*a, *a]\n${secrets}`],
  ])('is reported: %s', async (message, text) => {
    await expect(decrypt('a', text)).rejects.toThrow(`a is encrypted with SOPS, but ${message}`);
  });

  it('is not decrypted with a key of the environment', async () => {
    onTestFinished(() => void vi.unstubAllEnvs());
    vi.stubEnv('SOPS_AGE_KEY', IDENTITIES[0]);
    await expect(decryptorOf([await generateIdentity()])('a', secrets)).rejects.toThrow('not for an identity');
  });

  it('has errors that quote neither an identity nor a value', async () => {
    await expect(decryptorOf([`${IDENTITIES[0]}Q`])('a', secrets)).rejects.toMatchObject({
      message:
        'a is encrypted with SOPS, but an identity in the Secret of spec.decryption is invalid; copy it from `age-keygen` again',
    });
    const { problems } = await decryptingParser(parseManifests, decrypt)('a', sopsFile('app.env'));
    expect(problems).toEqual(['a is not a valid manifest; check it with `sops decrypt`']);
  });
});

it.each([
  ['values with a field named sops', 'sops:\n  enabled: true\n'],
  ['YAML that embeds an encrypted file', `data: |\n${sopsFile('config.json').replace(/^/gm, '  ')}`],
  ['JSON that embeds an encrypted file', JSON.stringify({ data: sopsFile('config.json') })],
  ['a SopsSecret', `apiVersion: isindir.github.com/v1alpha3\n${sopsFile('values.yaml')}`],
])('needs no keys for %s', async (_what, text) => {
  expect(await decryptorOf(undefined)('a', text)).toBeUndefined();
});
