import { fork } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, fsyncSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { MINUTE, SECOND } from '../../src/core/object/time-units.ts';
import { call, newEvent, runLoad, type Throughput } from './load.ts';

/** Appends events to a file, with one fsync each. */
export async function measureFsync(folder: string): Promise<Throughput> {
  const file = openSync(join(folder, 'fsync'), 'a');
  return runLoad({ total: 500 }, async () => {
    writeSync(file, JSON.stringify(newEvent()));
    fsyncSync(file);
  }).finally(() => closeSync(file));
}

/** Posts events to a bare HTTP server in another process. */
export async function measureEcho(senders: number): Promise<Throughput> {
  const child = fork(join(import.meta.dirname, 'echo-process.ts'));
  try {
    const [{ port }] = await once(child, 'message', { signal: AbortSignal.timeout(MINUTE) });
    const send = () => call(`http://127.0.0.1:${port}`, newEvent());
    await warmUp(send);
    return await runLoad({ senders, signal: AbortSignal.timeout(2 * SECOND) }, send);
  } finally {
    child.disconnect();
  }
}

/** Opens the connections, and lets V8 optimize the server and the client. */
export async function warmUp(send: () => Promise<unknown>): Promise<void> {
  await runLoad({ senders: 64, total: 3000 }, send);
}
