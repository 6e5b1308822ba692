import { describe, expect, it } from 'vitest';
import { parseArchitectures, readSettings } from './settings.ts';

describe('the settings of a build', () => {
  it.each(['localhost:5000/convoy', 'ghcr.io/my-team/tools/convoy'])('accept the image %s', (IMAGE) => {
    expect(readSettings({ IMAGE }).image).toBe(IMAGE);
  });

  it.each(['ghcr.io/team/convoy:1.0', 'ghcr.io/Team/convoy', 'https://ghcr.io/convoy'])(
    'refuse the image %s',
    (IMAGE) => {
      expect(() => readSettings({ IMAGE })).toThrow(/^IMAGE is .* without a tag/);
    },
  );

  it('prefer SOURCE_DATE_EPOCH to the time of the commit', () => {
    expect(readSettings({ SOURCE_DATE_EPOCH: '7' }).time).toBe(7);
    expect(readSettings({ SOURCE_DATE_EPOCH: '' }).time).toBeGreaterThan(1e9);
  });

  it('have the architectures in a fixed order', () => {
    expect(parseArchitectures('arm64, amd64 arm64')).toEqual(['amd64', 'arm64']);
    expect(() => parseArchitectures('x64')).toThrow(/set ARCHS/);
  });
});
