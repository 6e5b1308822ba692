import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import { directory, file, readArchive, symlink, writeArchive, writeTar } from './archive.ts';
import { sha256 } from './files.ts';

const cache = mkdtempSync(join(tmpdir(), 'convoy-archive-'));
afterAll(() => rmSync(cache, { recursive: true }));

describe('an archive', () => {
  const entries = [
    symlink('bin/sh', 'dash'),
    file('bin/dash', 'program', 0o755),
    directory('tmp', 0o1777),
    file('a/b/empty', ''),
  ];

  it('has its entries and their parents, sorted', () => {
    const [sh, dash, tmp, empty] = entries;
    expect(readArchive(writeTar(entries, 0))).toEqual([
      directory('a'),
      directory('a/b'),
      empty,
      directory('bin'),
      dash,
      sh,
      tmp,
    ]);
  });

  it("doesn't depend on the order of the entries", () => {
    expect(writeTar(entries.toReversed(), 7).equals(writeTar(entries, 7))).toBe(true);
  });

  it('loses setuid and setgid bits when read', () => {
    expect(readArchive(writeTar([file('su', '', 0o6755)], 0))).toEqual([file('su', '', 0o755)]);
  });

  it("refuses a name that it can't store", () => {
    expect(() => writeTar([file('x'.repeat(101), '')], 0)).toThrow(/too long/);
  });

  it('is the same with a large file from the cache', async () => {
    const withLarge = [...entries, file('bin/node', Buffer.alloc(16 * 1024 * 1024 + 1, 'node'))];
    const cold = await writeArchive(withLarge, { time: 7, cache });
    expect(readdirSync(cache)).toHaveLength(1);
    const warm = await writeArchive(withLarge, { time: 7, cache });
    expect(sha256(warm.gzip)).toBe(sha256(cold.gzip));
    expect([sha256(gunzipSync(warm.gzip)), warm.tarSha256]).toEqual(Array(2).fill(sha256(writeTar(withLarge, 7))));
  });
});
