import { shortRef } from '../../../core/release/index.ts';
import type { ReconcileContext } from '../reconcile-context.ts';

/** Logs an info line about the attempt in the Release's status. */
export function logAttempt(
  { log, release }: ReconcileContext,
  message: string,
  fields: Readonly<Record<string, string | number>>,
): void {
  const { revision = '', renderRef = '', attempt = 0 } = release.status.lastAttempted ?? {};
  log.info({ revision, render: shortRef(renderRef), attempt, ...fields }, message);
}
