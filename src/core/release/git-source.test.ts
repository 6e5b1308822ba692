import { expect, it } from 'vitest';
import { isAffectedBy } from './git-source.ts';

const url = 'https://github.com/acme/shop';

it.each([
  ['https://GitHub.com/Acme/Shop.git/', true],
  ['ssh://git@github.com:22/acme/shop.git', true],
  ['git@github.com:acme/shop.git', true],
  ['https://github.com/acme/shop-2', false],
  ['https://github.com@evil.example/acme/shop', false],
  ['', false],
])('a push to "%s" affects github.com/acme/shop: %s', (pushed, expected) => {
  expect(isAffectedBy({ url }, { urls: [pushed], ref: undefined })).toBe(expected);
});

it.each([
  ['refs/heads/main', { branch: 'main' }, true],
  ['main', { branch: 'main' }, true],
  ['refs/heads/Main', { branch: 'main' }, false],
  ['refs/tags/main', { branch: 'main' }, false],
  ['refs/tags/v1', { tag: 'v1' }, true],
  ['refs/tags/v2', { tag: 'v1' }, false],
  ['refs/tags/v1.2.0', { semver: '^1' }, true],
  ['refs/heads/main', { semver: '^1' }, false],
  ['refs/heads/trunk', {}, true],
  ['refs/tags/v1', {}, false],
  [undefined, { commit: 'abc' }, false],
])('a push to %s affects the ref %j: %s', (pushed, ref, expected) => {
  expect(isAffectedBy({ url, ref }, { urls: [url], ref: pushed })).toBe(expected);
});
