import { expect, test } from 'vitest';
import { readRelease } from '../../api/index.ts';
import { localSource, sourcesAt } from './source-overrides.ts';

const commit = 'abcd'.repeat(10);
const url = 'https://example.com/a';
const helm = { chart: 'web', repo: { url } };

test.each([
  ['abcdabc', { git: { url } }, { git: { url, ref: { commit } } }],
  [`main@sha1:${commit}`, { git: { url } }, { git: { url, ref: { commit } } }],
  ['refs/heads/a', { git: { url, ref: { tag: 'b' } } }, { git: { url, ref: { branch: 'a' } } }],
  ['v2', { oci: { url, semver: '1' } }, { oci: { url, tag: 'v2' } }],
  ['v2@sha256:ab', { oci: { url, tag: '1' } }, { oci: { url, digest: 'sha256:ab' } }],
  ['2.0.0', { helm }, { helm: { ...helm, version: '2.0.0' } }],
  [commit, { helm: { ...helm, valuesRepo: { url } } }, { helm: { ...helm, valuesRepo: { url, ref: { commit } } } }],
  ['v2', { inline: {} }, undefined],
])('the revision %s overrides %j', (revision, source, expected) => {
  const history = [{ renderRef: '', revision: `main@sha1:${commit}`, appliedAt: '' }];
  const read = readRelease({ spec: { source }, status: { history } });
  expect('value' in read && sourcesAt(read.value, revision).at(-1)).toEqual(expected);
});

test('a local directory keeps the path, and needs neither credentials nor a version', () => {
  const local = { url: 'file:///a' };
  const git = { url, path: 'prod', ref: { tag: 'a' }, secretRef: { name: 'a' } };
  expect(localSource({ git }, { ...local, isChart: false })).toEqual({ git: { ...local, path: 'prod' } });
  expect(localSource({ helm }, { ...local, isChart: false })).toBeUndefined();
  expect(localSource({ helm: { ...helm, version: '1' } }, { ...local, isChart: true })).toEqual({
    helm: { chart: '.', repo: { git: local } },
  });
});
