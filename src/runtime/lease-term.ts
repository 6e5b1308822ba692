import type { Clock } from '../ports/clock.ts';
import { asError } from './as-error.ts';
import type { Lease, LeaseTimes } from './lease.ts';
import { pause } from './pause.ts';

export interface TermOptions {
  readonly clock: Clock;
  readonly lease: Lease;
  readonly times: LeaseTimes;
  /** Called when a request fails. The request is retried. */
  readonly onError?: (error: Error) => void;
}

/** Tries once to acquire or renew the lease. Returns false if another replica holds it or the request fails. */
export async function tryAcquireOrRenew({ lease, onError }: TermOptions, signal: AbortSignal): Promise<boolean> {
  try {
    // A response that arrives after the renew deadline doesn't count.
    return (await lease.tryAcquireOrRenew(signal)) && lease.held;
  } catch (error) {
    if (!signal.aborted) onError?.(asError(error));
    return false;
  }
}

/** Releases the lease if this process holds it. */
export async function release({ lease, onError }: TermOptions): Promise<void> {
  try {
    await lease.release();
  } catch (error) {
    onError?.(asError(error));
  }
}

/**
 * Runs `work` while renewing an acquired lease. The signal passed to `work` aborts on shutdown or when the lease is
 * lost. On shutdown, the lease is renewed until `work` returns, and then released. Errors from `work` propagate.
 */
export async function holdTerm(
  options: TermOptions,
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<void>,
): Promise<'ended' | 'lost'> {
  const term = new AbortController();
  const finished = new AbortController();
  const stop = (): void => term.abort();
  let lost = false;
  signal.addEventListener('abort', stop, { once: true });
  if (signal.aborted) stop();
  const renewing = renew(options, finished.signal);
  const guarding = untilLost(options, finished.signal, () => {
    lost = true;
    stop();
  });
  try {
    await work(term.signal);
  } finally {
    signal.removeEventListener('abort', stop);
    finished.abort();
    await Promise.all([renewing, guarding]);
    await release(options);
  }
  return lost ? 'lost' : 'ended';
}

/** Renews the lease until the signal aborts. A lost lease isn't reacquired, because the work is already cancelled. */
async function renew(options: TermOptions, finished: AbortSignal): Promise<void> {
  const { clock, lease, times } = options;
  // All leases of a process are renewed at the same instants, because waking up costs more CPU than a request.
  const delay = (): number => times.retryPeriod - (clock.now() % times.retryPeriod);
  while ((await pause(clock, delay(), finished)) && lease.held) await tryAcquireOrRenew(options, finished);
}

async function untilLost({ clock, lease }: TermOptions, finished: AbortSignal, lose: () => void): Promise<void> {
  for (;;) {
    const left = lease.heldUntil - clock.now();
    if (left <= 0) {
      lose();
      return;
    }
    if (!(await pause(clock, left, finished))) return;
  }
}
