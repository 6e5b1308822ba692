import { expect, test } from 'vitest';
import { serverOf, sourceReferences } from './source-kinds.ts';

test.each([
  [{ git: { url: 'https://Git.example.com:8443/team/shop.git' } }, 'git.example.com:8443'],
  [{ git: { url: 'ssh://git@git.example.com/shop' } }, 'git.example.com'],
  [{ git: { url: 'no address' } }, 'no address'],
  [{ oci: { url: 'oci://registry.example.com/shop', tag: '1' } }, 'registry.example.com'],
  [{ helm: { chart: 'a', repo: { url: 'https://charts.example.com' } } }, 'charts.example.com'],
  [{ helm: { chart: 'a', repo: { git: { url: 'https://git.example.com/a' } } } }, 'git.example.com'],
  [{ inline: { manifests: '' } }, undefined],
  [{ configMap: { name: 'a' } }, undefined],
])('the server of %j', (source, server) => {
  expect(serverOf(source)).toBe(server);
});

test.each([
  [{ configMap: { name: 'a' } }, ['ConfigMap/a']],
  [{ git: { secretRef: { name: 'a' } } }, ['Secret/a']],
  [{ oci: { secretRef: { name: 'a' } } }, ['Secret/a']],
  [{ helm: { repo: { git: { secretRef: { name: 'a' } } } } }, ['Secret/a']],
  [
    { helm: { repo: { secretRef: { name: 'a' } }, valuesFrom: [{ kind: 'ConfigMap', name: 'b' }] } },
    ['Secret/a', 'ConfigMap/b'],
  ],
  [
    { helm: { valuesRepo: { secretRef: { name: 'a' } }, dependencyRepos: [{ secretRef: { name: 'b' } }] } },
    ['Secret/a', 'Secret/b'],
  ],
  [{ helm: { valuesFrom: 7 } }, []],
  [null, []],
])('the references of %j', (source, references) => {
  expect(sourceReferences(source)).toEqual(references);
});
