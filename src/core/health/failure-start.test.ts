import { expect, it } from 'vitest';
import type { JsonMap } from '../object/fields.ts';
import { ObjectIndex } from '../object/object-index.ts';
import { failureStartOf } from './failure-start.ts';

const at = (hour: number): string => `2026-01-01T0${hour}:00:00Z`;
const condition = (type: string, status: string, hour: number, more = {}) => ({
  type,
  status,
  lastTransitionTime: at(hour),
  ...more,
});

function object(kind: string, status: JsonMap, metadata: JsonMap = {}): JsonMap {
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: { creationTimestamp: at(0), ...metadata },
    status: { observedGeneration: 2, ...status },
  };
}

const pod = (phase: string, ready: string, hour: number) =>
  object('Pod', { phase, conditions: [condition('Ready', ready, hour)] }, { ownerReferences: [{ uid: 'owner' }] });
const PODS = new ObjectIndex([
  pod('Failed', 'False', 1),
  pod('Running', 'True', 2),
  pod('Running', 'False', 4),
  pod('Pending', 'False', 3),
]);
const AVAILABLE = condition('Available', 'True', 1);
const NOT_READY = condition('Ready', 'False', 2);

it.each<[string, JsonMap, number | undefined]>([
  [
    'the newest transition',
    object('Widget', { conditions: [NOT_READY, condition('B', 'True', 3), { lastTransitionTime: null }] }),
    3,
  ],
  ['the transition, not a heartbeat', object('Widget', { conditions: [{ ...NOT_READY, lastUpdateTime: at(5) }] }), 2],
  ['the creation without conditions', object('Widget', { conditions: 'none' }), 0],
  ['the deletion', object('Widget', { conditions: [NOT_READY] }, { deletionTimestamp: at(5) }), 5],
  [
    'the last progress of a rollout',
    object('Deployment', { conditions: [AVAILABLE, condition('Progressing', 'True', 0, { lastUpdateTime: at(5) })] }),
    5,
  ],
  ['the oldest failing replica', object('StatefulSet', {}, { uid: 'owner' }), 3],
  [
    'a current condition in a stale status',
    object('Widget', { conditions: [{ ...NOT_READY, observedGeneration: 3 }] }, { generation: 3 }),
    2,
  ],
  ['nothing for a stale status', object('Widget', { conditions: [NOT_READY] }, { generation: 3 }), undefined],
  ['nothing for a changed object without conditions', object('Widget', {}, { generation: 2 }), undefined],
  ['nothing for conditions that only record success', object('Widget', { conditions: [AVAILABLE] }), undefined],
  ['nothing for a StatefulSet without its Pods', object('StatefulSet', {}), undefined],
  [
    'nothing for a Deployment that is scaling up',
    object('Deployment', {
      conditions: [AVAILABLE, condition('Progressing', 'True', 1, { reason: 'NewReplicaSetAvailable' })],
    }),
    undefined,
  ],
  ['nothing without metadata', { metadata: null }, undefined],
])('uses %s', (_, subject, hour) => {
  expect(failureStartOf(subject, PODS)).toBe(hour === undefined ? undefined : Date.parse(at(hour)));
});
