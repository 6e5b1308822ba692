import { expect, it } from 'vitest';
import { DAY, HOUR } from '../../../core/object/time-units.ts';
import { StoreError } from '../../../ports/recovery-store.ts';
import { CHANGES, countChanges, names, type SetUp } from './harness.ts';

export function keysContract(setUp: SetUp): void {
  it.each([
    ['an empty string', ''],
    ['digits', '007'],
    ['Unicode and control characters', '\ufeffä😀\u0000\r\n"\\\ufffd'],
    ['256 KiB', 'x'.repeat(256 * 1024)],
  ])('a value of %s is read, compared and deleted', async (_, value) => {
    const { store, start } = await setUp();
    const key = 'a:ü {b}';
    await store.commit({ writes: [{ key, value }] });
    expect(await store.read(['missing', key])).toEqual({ now: start, values: [undefined, value] });
    expect(await store.commit({ expect: [{ key, value }], writes: [{ key, value: undefined }] })).toBe('committed');
    expect((await store.read([key])).values).toEqual([undefined]);
  });

  it('half a surrogate pair is stored as a replacement character', async () => {
    const { store } = await setUp();
    await store.commit({ writes: [{ key: 'k', value: 'a\ud83d' }] });
    expect((await store.read(['k'])).values).toEqual(['a\ufffd']);
  });

  it.each([
    ['new', 'old'],
    ['', undefined],
    [undefined, ''],
  ])('a commit that finds %j instead of %j changes nothing', async (found, expected) => {
    const { store } = await setUp();
    await store.commit({ writes: [{ key: 'k', value: found }] });
    const unchanged = { key: 'other', value: undefined };
    expect(await store.commit({ ...CHANGES, expect: [unchanged, { key: 'k', value: expected }] })).toBe('conflict');
    expect(await countChanges(store)).toBe(0);
  });

  it('of 100 concurrent commits that create a key, one wins', async () => {
    const { store } = await setUp();
    const results = await Promise.all(
      names(100).map((value) =>
        store.commit({ expect: [{ key: 'k', value: undefined }], writes: [{ key: 'k', value }] }),
      ),
    );
    expect(results.filter((result) => result === 'conflict')).toHaveLength(99);
    expect((await store.read(['k'])).values).toEqual([`n${results.indexOf('committed')}`]);
  });

  it.each([
    ['key', { writes: [...CHANGES.writes, { key: 'bad', value: 'v', ttl: Number.NaN }] }],
    ['timer', { timers: [{ queue: 'bad', id: 'a', dueAt: Number.POSITIVE_INFINITY }] }],
    ['log', { logs: [{ log: 'bad', value: 'v', ttl: 1e30 }] }],
    ['index', { indexes: [{ index: 'bad', member: 'a', ttl: Number.NaN }] }],
  ])("a commit with an invalid %s changes nothing and doesn't fail a concurrent one", async (_, invalid) => {
    const { store } = await setUp();
    const other = store.commit({ writes: [{ key: 'k', value: 'v' }] });
    await expect(store.commit({ ...CHANGES, ...invalid })).rejects.toThrow(StoreError);
    expect(await other).toBe('committed');
    expect(await countChanges(store)).toBe(0);
  });

  it('a key expires by the TTL of its last write', async () => {
    const { store, advance } = await setUp();
    const keys = ['untouched', 'refreshed', 'permanent', 'zero'];
    const write = (key: string, ttl?: number) => ({ key, value: 'v', ttl });
    await store.commit({ writes: keys.map((key) => write(key, DAY)) });
    await advance(HOUR);
    await store.commit({ writes: [write('refreshed', DAY + 0.5), write('permanent'), write('zero', 0)] });
    await advance(DAY - HOUR);
    expect((await store.read(keys)).values).toEqual([undefined, 'v', 'v', undefined]);
    expect(await store.commit({ expect: [{ key: 'untouched', value: undefined }] })).toBe('committed');
  });

  it('a scan yields the live keys with a literal prefix, in batches', async () => {
    const { store, advance } = await setUp();
    const keys = names(1200).map((name) => `a*[%:${name}`);
    await store.commit({ writes: [...keys, 'a', 'ab[%:x', 'z'].map((key) => ({ key, value: 'v' })) });
    await store.commit({ writes: [{ key: 'a*[%:expired', value: 'v', ttl: HOUR }] });
    await advance(HOUR);
    const batches = [];
    for await (const batch of store.scan('a*[%:')) batches.push(batch);
    expect(batches.length).toBeGreaterThan(1);
    expect([...new Set(batches.flat())].sort()).toEqual(keys.sort());
  });

  it('a commit in flight at close is kept, and later calls fail', async () => {
    const { store, reopen } = await setUp();
    const [result, reopened] = await Promise.all([store.commit(CHANGES), reopen()]);
    expect(result).toBe('committed');
    expect(await countChanges(reopened)).toBe(4);
    await expect(store.read(['k'])).rejects.toThrow(StoreError);
    await expect(store.commit(CHANGES)).rejects.toThrow(StoreError);
  });

  it("the store's time follows a clock that is set back, also after a restart", async () => {
    const { store, start, advance, reopen } = await setUp();
    await store.commit(CHANGES);
    await advance(-HOUR);
    expect((await store.read([])).now).toBe(start - HOUR);
    expect((await (await reopen()).read([])).now).toBe(start - HOUR);
  });
}
