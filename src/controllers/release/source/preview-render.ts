import { isUpgrade } from '../../../core/release/attempt/index.ts';
import { entriesOf } from '../../../core/release/inventory/index.ts';
import { planOf, runsInPhase } from '../../../core/release/plan.ts';
import { type PreviewObject, previewObjects } from '../../../core/release/preview/masking.ts';
import type { Cluster } from '../../../ports/cluster.ts';
import { SourceError } from '../../../ports/renderer.ts';
import { sha256 } from '../../../runtime/sha256.ts';
import { buildRender } from './build-render.ts';
import { readSource } from './read-source.ts';
import type { SourceContext, SourceTools } from './source-context.ts';

interface PreviewInput extends Pick<SourceContext, 'release' | 'pages' | 'signal'> {
  readonly tools: SourceTools;
  /** Clients with the permissions of the user who asks for the preview. */
  readonly home: Cluster;
  readonly target: Cluster;
}

/** A render that is neither stored nor applied. */
export interface Preview {
  readonly revision: string;
  /** Ordered by wave and kind; hooks last. */
  readonly objects: readonly PreviewObject[];
  /** The hooks among `objects` that a successful attempt would run. */
  readonly hooks: readonly { readonly phase: string; readonly object: PreviewObject }[];
  /** Whether it differs from the last attempted render, if only in its hooks. */
  readonly isNewRender: boolean;
  /** Whether everything is masked, because the source can't be rendered with placeholders. */
  readonly isOpaque: boolean;
}

/** Reads and renders a source as the controller does. Throws SourceError, ApiError or TransportError. */
export async function previewRender({ release, pages, tools, home, target, signal }: PreviewInput): Promise<Preview> {
  const context: SourceContext = {
    release,
    pages,
    signal,
    sourceSignal: signal,
    services: { ...tools, home, sha256 },
    target: async () => ({ cluster: target, isHome: release.spec.target?.kubeConfig === undefined }),
  };
  const { render, revision, secretValues } = await readAndRender(context);
  const placeholders = secretValues ? await placeholderObjects(context) : undefined;
  const entries = entriesOf(pages);
  const options = { attempt: 1, appliedBefore: isUpgrade(release, entries) };
  const ordered = [
    ...planOf(render, options).waves.flatMap(({ stages }) => stages.flat()),
    ...render.objects.filter(({ directives }) => directives.hooks.length > 0),
  ];
  const objects = previewObjects(ordered, placeholders, entries);
  const hooks = (['preSync', 'postSync'] as const).flatMap((phase) =>
    objects.filter((one) => runsInPhase(one, phase, options)).map((object) => ({ phase, object })),
  );
  const isNewRender = render.renderRef !== release.status.lastAttempted?.renderRef;
  return { revision, objects, hooks, isNewRender, isOpaque: placeholders?.length === 0 };
}

async function readAndRender(context: SourceContext) {
  const content = await readSource(context, (source, credentials) =>
    context.services.fetcher.fetch(source, credentials, context.signal),
  );
  try {
    return { ...(await buildRender(context, content)), revision: content.revision };
  } finally {
    if ('artifact' in content) content.artifact.release();
  }
}

/** Renders with placeholders for all secret values. Returns no objects if the source rejects them. */
async function placeholderObjects(context: SourceContext) {
  try {
    return (await readAndRender({ ...context, placeholders: true })).render.objects;
  } catch (error) {
    context.signal.throwIfAborted();
    if (error instanceof SourceError) return [];
    throw error;
  }
}
