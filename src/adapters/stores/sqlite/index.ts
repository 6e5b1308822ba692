import type { Clock } from '../../../ports/clock.ts';
import type { RecoveryStore } from '../../../ports/recovery-store.ts';
import { openDatabase } from './open-database.ts';
import { SqliteStore } from './sqlite-store.ts';

export interface SqliteStoreOptions {
  /** A file, which is created with its folder if it's missing, or `:memory:`. */
  readonly path: string;
  readonly clock: Clock;
}

/** Opens the store of a single replica and locks it until `close` or the end of the process. Throws ConvoyError. */
export async function openSqliteStore({ path, clock }: SqliteStoreOptions): Promise<RecoveryStore> {
  return new SqliteStore(openDatabase(path), clock);
}
