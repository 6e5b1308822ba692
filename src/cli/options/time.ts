import { ConvoyError } from '../../core/errors/index.ts';
import { parseDeadline } from '../../core/health/deadline.ts';

const RFC_3339 = /^(\d{4})-(\d\d)-(\d\d)[Tt ](\d\d):(\d\d):(\d\d)(?:\.\d+)?(?:[Zz]|[+-](\d\d):(\d\d))$/;

const ZERO_DURATION = /^(?:0+|(?:0+(?:h|ms|m|s))+)$/;

const FIRST = Date.parse('0001-01-01T00:00:00Z');
const LAST = Date.parse('9999-12-31T23:59:59.999Z');

function daysIn(year: number, month: number): number {
  return new Date(Date.UTC(year, month, 0)).getUTCDate();
}

/** Parses an RFC 3339 time to Unix time (ms). Throws TimeInvalid, also for dates such as 30 February. */
export function parseTime(flag: string, value: string): number {
  const match = RFC_3339.exec(value);
  const [, year, month, day, hour, minute, second, offsetHour, offsetMinute] = (match ?? []).map(Number);
  const atMost = (part: number | undefined, limit: number): boolean => !(part !== undefined && part > limit);
  const exists =
    match !== null &&
    year !== undefined &&
    month !== undefined &&
    day !== undefined &&
    month >= 1 &&
    month <= 12 &&
    day >= 1 &&
    day <= daysIn(year, month) &&
    atMost(hour, 23) &&
    atMost(minute, 59) &&
    atMost(second, 59) &&
    atMost(offsetHour, 23) &&
    atMost(offsetMinute, 59);
  if (!exists) throw new ConvoyError('TimeInvalid', { flag, value });
  const time = Date.parse(value.toUpperCase().replace(' ', 'T'));
  // The range of a CEL timestamp.
  if (time < FIRST || time > LAST) throw new ConvoyError('TimeInvalid', { flag, value });
  return time;
}

/** Matches the default `progressDeadlineSeconds` of a Deployment. */
const DEFAULT_DEADLINE = '10m';

/** Parses `--deadline` to ms. Returns undefined (no deadline) for 0. Throws DurationInvalid. */
export function parseDeadlineFlag(value: string | undefined, command: string): number | undefined {
  const text = value ?? DEFAULT_DEADLINE;
  return ZERO_DURATION.test(text) ? undefined : parseDuration('--deadline', text, command);
}

/** The parsed `--now` and `--deadline` flags. */
export interface AssessmentTime {
  /** Unix time (ms). */
  readonly now: number;
  /** Progress deadline (ms). If unset, elapsed time never makes an object Degraded. */
  readonly deadline?: number | undefined;
}

/** Parses a duration flag to ms. Throws DurationInvalid. */
export function parseDuration(flag: string, value: string, command: string): number {
  const duration = parseDeadline(value);
  if (typeof duration === 'number') return duration;
  throw new ConvoyError('DurationInvalid', { reason: duration.problem.replace(/^deadline/, flag), command });
}

/** Parses `--request-timeout` to ms like kubectl: a bare number is seconds, and 0 means no timeout (Infinity). */
export function parseRequestTimeout(value: string | undefined, command: string): number | undefined {
  if (value === undefined) return undefined;
  if (ZERO_DURATION.test(value)) return Number.POSITIVE_INFINITY;
  return parseDuration('--request-timeout', /^\d+$/.test(value) ? `${value}s` : value, command);
}

/** Unlike `kubectl rollout status`, the wait is limited by default: a hung pipeline is worse than a failed one. */
const DEFAULT_WAIT = '5m';

/** Returns the timeout of `--wait`, or undefined without that flag. */
export function waitLimit(
  { wait = false, timeout }: { readonly wait?: boolean; readonly timeout?: string },
  command: string,
): WaitLimit | undefined {
  if (!wait && timeout !== undefined) {
    throw new ConvoyError('UsageInvalid', { reason: '--timeout requires --wait', hint: 'add --wait' });
  }
  const text = timeout ?? DEFAULT_WAIT;
  return wait ? { timeout: parseDuration('--timeout', text, command), text } : undefined;
}

export interface WaitLimit {
  /** Timeout (ms). */
  readonly timeout: number;
  /** The flag's raw value, for messages. */
  readonly text: string;
}
