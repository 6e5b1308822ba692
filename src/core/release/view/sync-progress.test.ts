import { expect, test } from 'vitest';
import { type Release, readRelease } from '../../api/index.ts';
import { SYNC_REQUESTED } from '../names.ts';
import { syncProgress } from './sync-progress.ts';

const OURS = '1 Manual';
const time = '2026-03-02T10:00:00Z';
const lastAttempted = { renderRef: 'a', revision: '1', time, attempt: 1, total: 1, phase: 'Done' };

function release(reason: string, status = {}, { request = OURS, uid = 'a', suspend = false } = {}): Release {
  const ready = { type: 'Ready', status: reason === 'Succeeded' ? 'True' : 'False', reason };
  const read = readRelease({
    metadata: { uid, annotations: { [SYNC_REQUESTED]: request } },
    spec: { source: {}, suspend },
    status: { conditions: [{ ...ready, message: '', lastTransitionTime: time }], ...status },
  });
  if ('problem' in read) throw new Error(read.problem);
  return read.value;
}

test.each([
  ['an earlier success', 'waiting', release('Succeeded')],
  ['an earlier failure', 'waiting', release('SourceFailed', { blockedSyncRequest: '0 Manual' })],
  ['an attempt that began before the operator saw it', 'waiting', release('Succeeded', { lastAttempted })],
  ['a dependency', 'waiting', release('DependencyNotReady', { blockedSyncRequest: OURS })],
  ['its own failed fetch', 'failed', release('SourceFailed', { blockedSyncRequest: OURS })],
  ['a rollback', 'failed', release('RolledBack', { lastSyncRequest: OURS })],
  ['a recreated Release', 'failed', release('Succeeded', { lastSyncRequest: OURS }, { uid: 'b' })],
  ['a suspension', 'failed', release('Succeeded', {}, { suspend: true })],
  ['its own attempt', 'succeeded', release('Succeeded', { lastSyncRequest: OURS })],
  [
    'the attempt of a later request',
    'succeeded',
    release('Succeeded', { lastAttempted, lastSyncRequest: '2 Manual' }, { request: '2 Manual' }),
  ],
])('a sync that sees %s: %s', (_what, kind, current) => {
  expect(syncProgress(release('Succeeded'), current).kind).toBe(kind);
});
