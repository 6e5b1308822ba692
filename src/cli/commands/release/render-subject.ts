import { type Preview, previewRender } from '../../../controllers/release/source/preview-render.ts';
import type { InventoryEntry, ReleaseSpec } from '../../../core/api/index.ts';
import { ConvoyError } from '../../../core/errors/index.ts';
import { entriesOf } from '../../../core/release/inventory/index.ts';
import { localSource, sourcesAt } from '../../../core/release/preview/source-overrides.ts';
import type { Cluster } from '../../../ports/cluster.ts';
import { RefNotFound, SourceError, terminalError } from '../../../ports/renderer.ts';
import { errorParts } from '../../live/cluster-errors.ts';
import { readPages } from './read-release.ts';
import type { Subject } from './read-subject.ts';
import type { Invocation } from './target-cluster.ts';

type Source = ReleaseSpec['source'];

/** A preview, and the inventory of the live Release. */
export interface RenderedSubject extends Preview {
  readonly entries: readonly InventoryEntry[];
}

/** Renders a Release with the user's permissions, at `--revision` or from `--local`. Throws RenderImpossible. */
export async function renderSubject(
  { session, flags, context }: Invocation,
  { release, live }: Subject,
  target: Cluster,
): Promise<RenderedSubject> {
  const { local, revision } = flags;
  const pages = live === undefined ? [] : await readPages(session, live);
  const home = session.connection.cluster;
  try {
    const preview = await context.withPreviewTools(local, async (tools, snapshot, signal) => {
      const render = (source: Source) =>
        previewRender({
          release: { ...release, spec: { ...release.spec, source } },
          pages,
          tools,
          home,
          target,
          signal,
        });
      if (revision !== undefined) return renderFirst(sourcesAt(release, revision), revision, render);
      if (snapshot === undefined) return render(release.spec.source);
      const source = localSource(release.spec.source, snapshot);
      if (source === undefined) throw terminalError(`${local} has no Chart.yaml; give --local the chart's directory`);
      const rendered = await render(source).catch((error: unknown) => {
        if (!(error instanceof SourceError)) throw error;
        throw terminalError(
          error.message.replaceAll(snapshot.url, `--local ${local}`).replace(/ at local@sha1:\w+/, ''),
        );
      });
      return { ...rendered, revision: `local ${local}` };
    });
    if (preview.isOpaque)
      await session.io.err(
        'convoy: all fields are masked, because the source does not render without its secret values\n',
      );
    return { ...preview, entries: entriesOf(pages) };
  } catch (error) {
    if (!(error instanceof SourceError)) throw error;
    const { what: reason, hint } = errorParts(error.message.replace(/; retrying$/, '; try again'), 'check the source');
    throw new ConvoyError('RenderImpossible', { name: release.metadata.name, reason, hint });
  }
}

/** Renders the first of the sources whose ref exists. */
async function renderFirst(
  sources: readonly Source[],
  revision: string,
  render: (source: Source) => Promise<Preview>,
): Promise<Preview> {
  if (sources.length === 0) throw terminalError('its source has no revisions; use -f or --local instead of --revision');
  for (const source of sources) {
    try {
      return await render(source);
    } catch (error) {
      if (!(error instanceof RefNotFound)) throw error;
    }
  }
  throw terminalError(`the repository has no branch or tag ${revision}; push it, or give a full commit SHA`);
}
