import { expect, it } from 'vitest';
import { DAY, HOUR, MINUTE } from '../../../core/object/time-units.ts';
import { CHANGES, countChanges, names, PAGE, type SetUp } from './harness.ts';

const append = (...values: string[]) => ({ logs: values.map((value) => ({ log: 'l', value, ttl: DAY })) });
const member = (name: string, ttl: number) => ({ index: 'i', member: name, ttl });

export function collectionsContract(setUp: SetUp): void {
  it('a log is read in pages, in the order of its appends', async () => {
    const { store } = await setUp();
    for (const commit of [append('c', 'a'), CHANGES, append('a', 'ü')]) await store.commit(commit);
    expect(await store.readLog('l', PAGE)).toEqual(['c', 'a', 'a', 'ü']);
    expect(await store.readLog('l', { offset: 1, limit: 2 })).toEqual(['a', 'a']);
    expect(await store.readLog('l', { offset: 4, limit: 2 })).toEqual([]);
    expect(await store.readLog('l', { offset: 0, limit: 0 })).toEqual([]);
  });

  it('a log expires as a whole after its last append, and then starts empty', async () => {
    const { store, advance } = await setUp();
    for (const value of ['a', 'b']) {
      await store.commit(append(value));
      await advance(DAY - HOUR);
    }
    expect(await store.readLog('l', PAGE)).toEqual(['a', 'b']);
    await advance(HOUR);
    expect(await store.readLog('l', PAGE)).toEqual([]);
    await store.commit(append('c'));
    expect(await store.readLog('l', PAGE)).toEqual(['c']);
  });

  it('an index lists its live members, the one that expires last first', async () => {
    const { store, advance } = await setUp();
    await store.commit({ indexes: ['a', 'b', 'c', 'd'].map((name) => member(name, HOUR)) });
    await advance(MINUTE);
    await store.commit({ indexes: [member('b', HOUR), member('d', 0)] });
    expect(await store.readIndex('i', 2)).toEqual(['b', 'c']);
    expect(await store.countIndex('i')).toBe(3);
    await advance(HOUR - MINUTE);
    expect(await store.readIndex('i', 10)).toEqual(['b']);
    expect(await store.countIndex('i')).toBe(1);
  });

  it('sweeps take 500 expired items at a time and leave the live ones', async () => {
    const { store, advance } = await setUp();
    await store.commit(CHANGES);
    await store.commit({ indexes: [...names(1200).map((name) => member(name, MINUTE)), member('live', DAY)] });
    expect(await store.sweep()).toBe(false);
    await advance(MINUTE);
    expect([await store.sweep(), await store.sweep(), await store.sweep()]).toEqual([true, true, false]);
    expect(await store.readIndex('i', 10)).toEqual(['live']);
    expect(await countChanges(store)).toBe(4);
  });
}
