import { expect, test } from 'vitest';
import { FakeClock } from '../../testing/fake-clock.ts';
import { ReleaseLimiter } from './release-limiter.ts';

function limiterOf(count: number, perServer: number, perNamespace = count) {
  const woken: string[] = [];
  const clock = new FakeClock();
  const wake = (release: string): void => void woken.push(release);
  return { woken, clock, limiter: new ReleaseLimiter({ clock, count, perNamespace, perServer, wake }) };
}

test('a hanging server only occupies its own slots', () => {
  const { limiter, woken } = limiterOf(4, 2);
  const first = limiter.tryAcquire('shop/a', 'hangs');
  expect(limiter.tryAcquire('shop/b', 'hangs')).toBeDefined();
  expect(limiter.tryAcquire('shop/c', 'hangs')).toBeUndefined();
  expect(limiter.tryAcquire('shop/d', 'answers')).toBeDefined();
  expect(woken).toEqual([]);
  first?.();
  expect(woken).toEqual(['shop/c']);
  expect(limiter.tryAcquire('shop/c', 'hangs')).toBeDefined();
});

test('a namespace whose servers all hang leaves slots for other namespaces, even on the same servers', () => {
  const { limiter, woken } = limiterOf(8, 2, 3);
  const freeSlot = limiter.tryAcquire('shop/a', 'one');
  for (const [release, server] of Object.entries({ 'shop/b': 'one', 'shop/c': 'two' })) {
    expect(limiter.tryAcquire(release, server)).toBeDefined();
  }
  expect(limiter.tryAcquire('shop/d', 'three')).toBeUndefined();
  expect(limiter.tryAcquire('bank/a', 'one')).toBeDefined();
  freeSlot?.();
  expect(woken).toEqual(['shop/d']);
});

test('waiting Releases are woken in order when their server has a free slot', () => {
  const { limiter, woken } = limiterOf(2, 1);
  const leaveOne = limiter.tryAcquire('shop/a', 'one');
  const leaveTwo = limiter.tryAcquire('shop/b', 'two');
  expect(limiter.tryAcquire('shop/c', 'one')).toBeUndefined();
  expect(limiter.tryAcquire('shop/d', 'three')).toBeUndefined();
  expect(limiter.tryAcquire('shop/c', 'one')).toBeUndefined();
  leaveTwo?.();
  expect(woken).toEqual(['shop/d']);
  leaveOne?.();
  expect(woken).toEqual(['shop/d', 'shop/c']);
});

test('namespaces are woken round-robin, however many Releases they have waiting', () => {
  const { limiter, woken } = limiterOf(1, 1);
  const freeSlot = limiter.tryAcquire('noisy/a');
  for (const name of ['noisy/b', 'noisy/c', 'noisy/d', 'quiet/a']) expect(limiter.tryAcquire(name)).toBeUndefined();
  freeSlot?.();
  limiter.tryAcquire('noisy/b')?.();
  expect(woken).toEqual(['noisy/b', 'quiet/a']);
});

test('a slot is reserved for a woken Release until the reservation expires', async () => {
  const { limiter, woken, clock } = limiterOf(1, 1);
  const freeSlot = limiter.tryAcquire('shop/a');
  expect(limiter.tryAcquire('shop/b')).toBeUndefined();
  freeSlot?.();
  expect(woken).toEqual(['shop/b']);
  expect(limiter.tryAcquire('shop/c')).toBeUndefined();
  await clock.advance(5_000);
  expect(limiter.tryAcquire('shop/c')).toBeDefined();
});

test('a reservation is freed when the reconcile ends without using it', async () => {
  const { limiter, woken, clock } = limiterOf(1, 1);
  const freeSlot = limiter.tryAcquire('shop/a');
  for (const name of ['shop/b', 'shop/c', 'shop/d']) expect(limiter.tryAcquire(name)).toBeUndefined();
  freeSlot?.();
  limiter.reconciled('shop/b', clock.now());
  expect(woken).toEqual(['shop/b', 'shop/c']);
  await clock.advance(1);
  limiter.reconciled('shop/c', clock.now() - 2);
  expect(woken, 'a reconcile that started before the wake-up keeps the reservation').toEqual(['shop/b', 'shop/c']);
});

test('acquire waits for a slot that was just taken, but not for one that hangs', async () => {
  const { limiter, clock } = limiterOf(4, 1);
  const freeSlot = await limiter.acquire('shop/a', 'one');
  const second = limiter.acquire('shop/b', 'one');
  freeSlot?.();
  expect(await second).toBeDefined();
  const third = limiter.acquire('shop/c', 'one');
  await clock.advance(2000);
  expect(await third).toBeUndefined();
  expect(await limiter.acquire('shop/d', 'one')).toBeUndefined();
});
