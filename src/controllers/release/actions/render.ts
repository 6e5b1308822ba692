import { progressing } from '../../../core/release/attempt/index.ts';
import { storedInputs } from '../../../core/release/secret-values.ts';
import { serverOf } from '../../../core/source/source-kinds.ts';
import { areSmall, SourceError } from '../../../ports/renderer.ts';
import type { ReconcileContext } from '../reconcile-context.ts';
import { SLOT_RETRY_DELAY } from '../release-limiter.ts';
import { storeRender } from '../render-store.ts';
import { buildRender, requestOf } from '../source/build-render.ts';
import type { SourceContent } from '../source/source-content.ts';
import { AGAIN, type StepResult, wait } from '../step-result.ts';
import { fetchSource, noteSourceFailure } from './fetch-source.ts';

/** Renders the fetched source and stores the result. A render that needs a subprocess waits for a limiter slot. */
export async function renderSource(context: ReconcileContext, inputs: string): Promise<StepResult> {
  const { content, cache, services, release } = context;
  if (content === undefined && serverOf(release.spec.source) === undefined) {
    // Only the result of a fetch is cached between reconciles, not the content. Read the source again to get it.
    cache.invalidateSource();
    return AGAIN;
  }
  if (content !== undefined && !(await needsProcess(context, content))) return renderNow(context, content, inputs);
  // Run discovery first, so that an unreachable cluster doesn't occupy a slot.
  await (await context.target()).cluster.discovery.all();
  const freeSlot = services.renders.tryAcquire(context.key);
  if (freeSlot === undefined) return waitForSlot(context);
  try {
    return content === undefined ? await renderAgain(context, inputs) : await renderNow(context, content, inputs);
  } finally {
    freeSlot();
  }
}

async function needsProcess(context: ReconcileContext, content: SourceContent): Promise<boolean> {
  if (content.identities !== undefined) return true;
  if (content.kind === 'folder') return !(await context.services.renderer.isSmall(await requestOf(context, content)));
  return content.kind !== 'objects' && !(content.kind === 'texts' && areSmall(content.files));
}

async function waitForSlot(context: ReconcileContext): Promise<StepResult> {
  // Don't overwrite the conditions of an earlier attempt.
  const isNew = context.release.status.lastAttempted === undefined;
  if (isNew) await context.writeReport(progressing('waiting for other Releases to be rendered'));
  return wait(SLOT_RETRY_DELAY);
}

/** Fetches again the files that were released while waiting for a slot, and renders them if they are unchanged. */
async function renderAgain(context: ReconcileContext, inputs: string): Promise<StepResult> {
  context.cache.invalidateSource();
  const step = await fetchSource(context);
  const facts = context.cache.source?.facts;
  const isSame = facts?.kind === 'read' && facts.inputs === inputs;
  return isSame && context.content !== undefined ? renderNow(context, context.content, inputs) : step;
}

async function renderNow(context: ReconcileContext, content: SourceContent, inputs: string): Promise<StepResult> {
  const { cache } = context;
  try {
    const { render, secretValues } = await buildRender(context, content);
    await storeRender(context, render, content.revision, storedInputs(inputs, secretValues));
    cache.setRender(render);
  } catch (error) {
    if (!(error instanceof SourceError)) throw error;
    // A source that has changed during the render is read again at once.
    if (cache.source !== undefined) noteSourceFailure(context, 'RenderFailed', error);
  }
  return AGAIN;
}
