import type { SourceTools } from '../controllers/release/source/source-context.ts';
import type { LocalSnapshot } from '../core/release/preview/source-overrides.ts';

/**
 * Calls `work` with the operator's fetcher and renderer, and with a snapshot of the directory `local` if that is set.
 * Deletes everything that was fetched afterwards.
 */
export type WithPreviewTools = <Result>(
  local: string | undefined,
  work: (tools: SourceTools, snapshot: LocalSnapshot | undefined, signal: AbortSignal) => Promise<Result>,
) => Promise<Result>;
