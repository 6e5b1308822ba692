import { expect, it } from 'vitest';
import type { Release } from '../api/index.ts';
import { MINUTE } from '../object/time-units.ts';
import { NOW, release } from '../release/health/release.fixture.ts';
import { type Notified, releaseTransition } from './release-notifications.ts';

const time = new Date(NOW).toISOString();
const render = (name: string) => ({ renderRef: name, revision: `main@sha1:${name.repeat(40)}`, time });
const attempt = (name: string) => ({ ...render(name), attempt: 1, total: 1, phase: 'Done', endedAt: time }) as const;
const condition = (type: string, status: 'True' | 'False', reason = type) => ({
  type,
  status,
  reason,
  message: '',
  lastTransitionTime: time,
});
const [READY, HEALTHY, STALLED] = [
  condition('Ready', 'True'),
  condition('Healthy', 'True'),
  condition('Stalled', 'True'),
];

function at(name: string, status: Release['status'] = {}, suspend = false): Release {
  const base = release(
    {},
    {
      lastAttempted: { ...attempt(name), outcome: 'Succeeded' },
      lastHealthy: render(name),
      conditions: [READY, HEALTHY],
      ...status,
    },
  );
  return { ...base, spec: { ...base.spec, suspend, source: { git: { url: 'https://github.com/acme/shop' } } } };
}

const degraded = (name: string) => at(name, { conditions: [READY, condition('Healthy', 'False', 'Degraded')] });
const notReady = (reason: string) => at('a', { conditions: [condition('Ready', 'False', reason), HEALTHY] });
const stalled = at('a', { conditions: [condition('Ready', 'False', 'RenderFailed'), STALLED] });
const hookFailed = at('b', { lastAttempted: { ...attempt('b'), outcome: 'HookFailed' } });
const rolledBack = at('a', { held: { renderRef: 'a', from: 'b' }, history: [{ ...render('b'), appliedAt: time }] });

/** Returns the notifications of a Release that was healthy on the render `a`. */
function notificationsOf(states: readonly Release[], now = NOW) {
  let last: Notified = { state: 'healthy', renderRef: 'a', running: render('a') };
  return states.flatMap((state) => {
    const transition = releaseTransition(state, last, now);
    last = transition?.notified ?? last;
    return transition?.notifications ?? [];
  });
}

it.each([
  ['a new render is seen twice', [at('b'), at('b')], 0, 'deployed b'],
  ['Healthy is still that of the previous render', [at('b', { lastHealthy: render('a') })], 0, ''],
  ['a retry fails again', [hookFailed, at('b', { lastAttempted: attempt('b') }), hookFailed], 0, 'failed b'],
  ['a render degrades and recovers', [degraded('a'), at('a')], 0, 'failed a, recovered a'],
  ['a fix inherits Degraded', [degraded('b'), degraded('c'), at('c')], 0, 'failed b, deployed c, recovered c'],
  ['a fix stays Degraded', [degraded('b'), degraded('c')], 5, 'failed b, failed c'],
  [
    'a failed commit is rolled back and reverted',
    [hookFailed, rolledBack, at('a')],
    0,
    'failed b, rolledBack b, recovered a',
  ],
  ['the source is down briefly', [notReady('SourceFailed'), at('a')], 4, ''],
  ['the source stays down', [notReady('SourceFailed')], 5, 'failed -'],
  ['a dependency is not ready', [notReady('DependencyNotReady')], 60, ''],
  ['a stalled Release is suspended', [stalled, at('a', {}, true)], 0, 'failed -'],
])('%s', (_, states, minutes, expected) => {
  const all = notificationsOf(states, NOW + minutes * MINUTE);
  expect(all.map(({ type, commit }) => `${type} ${commit?.sha[0] ?? '-'}`).join(', ')).toBe(expected);
});

it('a second failure within the same millisecond is a new incident with a new id', () => {
  const [first, recovery, second] = notificationsOf([degraded('a'), at('a'), degraded('a')]);
  expect(recovery?.incidentId).toBe(first?.incidentId);
  expect(second?.incidentId).not.toBe(first?.incidentId);
  expect(second?.id).not.toBe(first?.id);
});

it("names the chart's commit, not that of its values", () => {
  const revision = `${render('b').revision} with values ${render('c').revision}`;
  const deployed = at('b', {
    lastAttempted: { ...attempt('b'), revision, outcome: 'Succeeded' },
    lastHealthy: { ...render('b'), revision },
  });
  expect(notificationsOf([deployed]).map(({ commit }) => commit?.sha[0])).toEqual(['b']);
});
