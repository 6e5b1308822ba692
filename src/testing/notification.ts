import type { Notification } from '../core/notifications/notification.ts';

/** Returns a notification that the Release shop/web has failed. */
export function notification(fields: Partial<Notification> = {}): Notification {
  return {
    id: 'n1',
    at: Date.UTC(2026, 0, 1),
    type: 'failed',
    severity: 'critical',
    subject: { kind: 'Release', namespace: 'shop', name: 'web' },
    reason: 'Degraded',
    message: 'pods crash',
    ...fields,
  };
}
