import { describe } from 'vitest';
import { collectionsContract } from './recovery-store/collections.ts';
import { type CreateStorage, setUpWith } from './recovery-store/harness.ts';
import { keysContract } from './recovery-store/keys.ts';
import { timersContract } from './recovery-store/timers.ts';

/** Declares the tests that every RecoveryStore must pass. */
export function recoveryStoreContract(createStorage: CreateStorage): void {
  const setUp = () => setUpWith(createStorage);
  describe('keys and commits', () => keysContract(setUp));
  describe('timers and leases', () => timersContract(setUp));
  describe('logs and indexes', () => collectionsContract(setUp));
}
