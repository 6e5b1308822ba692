import { describe, expect, it } from 'vitest';
import { failingSince, parseDeadline, remaining } from './deadline.ts';

describe('parseDeadline', () => {
  it.each([
    ['90s', 90_000],
    ['1m30s', 90_000],
    ['1.5h', 5_400_000],
    ['500ms', 500],
    ['.5s', 500],
    ['1h2m3s', 3_723_000],
  ])('%s is %d ms', (text, ms) => {
    expect(parseDeadline(text)).toBe(ms);
  });

  it.each(['', 'soon', '5', '-5m', '5 m', '1d', '5mm', 'm'])('rejects "%s" with an example of a duration', (text) => {
    expect(parseDeadline(text)).toEqual({ problem: expect.stringContaining('write it like 90s, 5m or 1h30m') });
  });

  it('rejects zero', () => {
    expect(parseDeadline('0s')).toEqual({ problem: expect.stringContaining('greater than zero') });
  });
});

describe('the deadline of a failing object', () => {
  it('starts now when it was never seen failing', () => {
    expect(failingSince({ now: 100 })).toBe(100);
    expect(remaining({ now: 100, deadline: 30 })).toBe(30);
  });

  it('counts a start in the future as now: clocks go backwards', () => {
    expect(failingSince({ now: 100, firstUnhealthy: 900 })).toBe(100);
  });

  it('never expires if unset', () => {
    expect(remaining({ now: 100, firstUnhealthy: 0 })).toBeUndefined();
  });
});
