const UNITS: Readonly<Record<string, number>> = {
  h: 3_600_000,
  m: 60_000,
  s: 1000,
  ms: 1,
  us: 1e-3,
  µs: 1e-3,
  μs: 1e-3,
  ns: 1e-6,
};

/** Parses a Go duration (`90s`, `1m30s`, `1.5h`) into ms. Returns a problem if it is invalid or not positive. */
export function parseDeadline(text: string): number | { readonly problem: string } {
  const trimmed = text.trim();
  if (!/^\+?((\d+(\.\d*)?|\.\d+)(h|ms|m|s|us|µs|μs|ns))+$/.test(trimmed)) {
    return { problem: `deadline "${text}" is not a duration: write it like 90s, 5m or 1h30m` };
  }
  let total = 0;
  for (const [, number, unit] of trimmed.matchAll(/(\d+\.?\d*|\.\d+)(h|ms|m|s|us|µs|μs|ns)/g)) {
    total += Number(number) * (UNITS[unit ?? ''] ?? Number.NaN);
  }
  if (!(total > 0)) return { problem: `deadline "${text}" has to be greater than zero` };
  return total;
}

/** The times that determine whether a failing object has exceeded its deadline. */
export interface DeadlineClock {
  /** Current time (Unix ms), the same for all objects of an assessment. */
  readonly now: number;
  /** Deadline (ms). If unset, time alone never makes an object Degraded. */
  readonly deadline?: number | undefined;
  /** Time (Unix ms) at which the object was first seen failing. */
  readonly firstUnhealthy?: number | undefined;
}

/** Returns the time at which the object started failing, capped at `now` in case the clock went backwards. */
export function failingSince(clock: DeadlineClock): number {
  return Math.min(clock.firstUnhealthy ?? clock.now, clock.now);
}

/** Returns the ms until the deadline: 0 or less if it has passed, undefined if there is none. */
export function remaining(clock: DeadlineClock): number | undefined {
  return clock.deadline === undefined ? undefined : failingSince(clock) + clock.deadline - clock.now;
}
