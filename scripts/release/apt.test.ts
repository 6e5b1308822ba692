import { describe, expect, it } from 'vitest';
import { sourcesList } from './apt.ts';

const addresses = (lines: readonly string[]): string[] => lines.map((line) => line.replace(/^deb \[.*\] /, ''));

describe('sourcesList', () => {
  const mirrors = ['trixie http://other.example.com/', 'bookworm-security http://mirror.example.com/security/'];

  it("uses this machine's mirror of a suite, else Debian's", () => {
    expect(addresses(sourcesList(undefined, mirrors))).toEqual([
      'http://deb.debian.org/debian bookworm main',
      'http://deb.debian.org/debian bookworm-updates main',
      'http://mirror.example.com/security/ bookworm-security main',
    ]);
  });

  it('uses only the snapshot if there is one', () => {
    expect(addresses(sourcesList('20260301T000000Z', mirrors))).toEqual([
      'https://snapshot.debian.org/archive/debian/20260301T000000Z/ bookworm main',
      'https://snapshot.debian.org/archive/debian/20260301T000000Z/ bookworm-updates main',
      'https://snapshot.debian.org/archive/debian-security/20260301T000000Z/ bookworm-security main',
    ]);
  });
});
