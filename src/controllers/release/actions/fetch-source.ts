import { HOUR } from '../../../core/object/time-units.ts';
import { progressing, retryDelay, syncTimings } from '../../../core/release/attempt/index.ts';
import { serverOf } from '../../../core/source/source-kinds.ts';
import { SourceError } from '../../../ports/renderer.ts';
import type { ReconcileContext } from '../reconcile-context.ts';
import { SLOT_RETRY_DELAY } from '../release-limiter.ts';
import { fetchPolled } from '../source/fetch-polled.ts';
import { inputsDigest } from '../source/inputs-digest.ts';
import { readSource } from '../source/read-source.ts';
import { AGAIN, type StepResult, wait } from '../step-result.ts';

/** Interval (ms) at which a Release reads its source although the poll has found no change. */
const RESYNC_INTERVAL = HOUR;

/** Fetches the source if the limiter has a free slot. The files remain available for the rest of the reconcile. */
export async function fetchSource(context: ReconcileContext): Promise<StepResult> {
  const { services, release } = context;
  const server = serverOf(release.spec.source);
  if (server === undefined) return readNow(context);
  const freeSlot = await services.fetches.acquire(context.key, server);
  if (freeSlot === undefined) return waitForSlot(context, server);
  try {
    return await readNow(context);
  } finally {
    freeSlot();
  }
}

/** Extends the last fetch result, even a failure, while no slot is free. Without a result, the Release waits. */
async function waitForSlot(context: ReconcileContext, server: string): Promise<StepResult> {
  const { services, release, cache } = context;
  const { source } = cache;
  if (source?.generation === release.metadata.generation) {
    const { facts } = source;
    const again = services.clock.now() + SLOT_RETRY_DELAY;
    cache.source = {
      ...source,
      facts: facts.kind === 'read' ? { ...facts, nextAt: again } : { ...facts, retryAt: again },
    };
    return AGAIN;
  }
  // Don't overwrite the conditions of an earlier attempt.
  const isNew = release.status.lastAttempted === undefined;
  if (isNew) await context.writeReport(progressing(`waiting for other sources to be fetched from ${server}`));
  return wait(SLOT_RETRY_DELAY);
}

async function readNow(context: ReconcileContext): Promise<StepResult> {
  const { services, release, cache } = context;
  const { generation } = release.metadata;
  const { invalidations } = cache;
  context.polledRevision = undefined;
  try {
    const content = await readSource(context, (source, credentials) => fetchPolled(context, source, credentials));
    context.setContent(content);
    const { interval } = syncTimings(release);
    // If a tag has moved between the poll and the fetch, the poll wouldn't notice it moving back.
    const isPolled = context.polledRevision === content.revision;
    const nextAt = services.clock.now() + (isPolled ? Math.max(interval, RESYNC_INTERVAL) : interval);
    const facts = { kind: 'read', inputs: inputsDigest(context, content), nextAt } as const;
    cache.source = { generation, facts, failures: 0 };
  } catch (error) {
    if (!(error instanceof SourceError)) throw error;
    noteSourceFailure(context, 'SourceFailed', error);
  }
  // The poll must not go on with the credentials of a deleted Secret.
  if (context.polledRevision === undefined) services.poller.unsubscribe(context.key);
  if (cache.invalidations !== invalidations) cache.invalidateSource();
  return AGAIN;
}

/** Caches a source failure. It is retried with back-off, or at the sync interval if it is terminal. */
export function noteSourceFailure(
  { services, release, cache }: ReconcileContext,
  step: 'SourceFailed' | 'RenderFailed',
  { message, retry }: Pick<SourceError, 'message' | 'retry'>,
): void {
  const { generation } = release.metadata;
  const before = cache.source;
  const failures = (before?.generation === generation ? before.failures : 0) + 1;
  const { interval, retryInterval } = syncTimings(release);
  const terminal = retry === 'terminal';
  const retryAt = services.clock.now() + (terminal ? interval : retryDelay(retryInterval, failures));
  cache.source = { generation, failures, facts: { kind: 'failed', step, message, terminal, retryAt } };
}
