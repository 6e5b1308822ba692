import { describe, expect, it } from 'vitest';
import { fullRepository, parseImage } from './image-reference.ts';

const DIGEST = `sha256:${'a'.repeat(64)}`;

describe('an image reference', () => {
  it.each([
    ['app', { repository: 'app' }],
    ['app:5000', { repository: 'app', tag: '5000' }],
    ['host:5000/team/app', { repository: 'host:5000/team/app' }],
    [`host:5000/team/app:v2@${DIGEST}`, { repository: 'host:5000/team/app', tag: 'v2', digest: DIGEST }],
    [`app@${DIGEST}`, { repository: 'app', digest: DIGEST }],
    ['[2001:db8::1]:5000/my__app:v1', { repository: '[2001:db8::1]:5000/my__app', tag: 'v1' }],
  ])('%s is split into its parts', (text, parts) => {
    expect(parseImage(text)).toEqual(parts);
  });

  it.each([
    '',
    'app:',
    ':v1',
    'app:v1+b',
    'host/App:v1',
    'app:v1\n',
    'a//b',
    'app@sha256:abc',
    `app@${DIGEST}@${DIGEST}`,
    'a'.repeat(256),
  ])('%j is invalid', (text) => {
    expect(parseImage(text)).toBeUndefined();
  });

  it.each([
    ['nginx', 'docker.io/library/nginx'],
    ['index.docker.io/nginx', 'docker.io/library/nginx'],
    ['team/app', 'docker.io/team/app'],
    ['localhost/app', 'localhost/app'],
  ])('%s is pulled from %s', (text, repository) => {
    expect(fullRepository(parseImage(text)!)).toBe(repository);
  });
});
