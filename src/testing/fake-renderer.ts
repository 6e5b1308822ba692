import { isMap } from '../core/object/fields.ts';
import type { KubernetesObject } from '../core/object/kubernetes-object.ts';
import {
  type Artifact,
  type ChartInputs,
  type RemoteSource,
  type RenderedObject,
  type Renderer,
  type RenderRequest,
  SourceError,
  type SourceFetcher,
} from '../ports/renderer.ts';

/** A remote source whose content the test sets. */
export class FakeFetcher implements SourceFetcher {
  /** The result of the next fetches, or their error. */
  content: { readonly digest: string; readonly revision: string } | SourceError = {
    digest: 'sha256:0',
    revision: 'main@sha1:0',
  };
  /** The sources requested so far. */
  readonly fetched: RemoteSource[] = [];
  /** Number of artifacts that haven't been released. */
  held = 0;

  /** The sources polled so far. */
  readonly polled: RemoteSource[] = [];

  resolve: SourceFetcher['resolve'] = async (source) => {
    this.polled.push(source);
    if (this.content instanceof SourceError) throw this.content;
    return { id: this.content.digest, revision: this.content.revision };
  };

  fetch: SourceFetcher['fetch'] = async (source): Promise<Artifact> => {
    this.fetched.push(source);
    if (this.content instanceof SourceError) throw this.content;
    return { ...this.content, path: '/artifact', root: '/artifact', release: this.#hold() };
  };

  /** The next result of `fetchChartInputs`, or its error. */
  chartInputs: Partial<ChartInputs> | SourceError = {};

  fetchChartInputs: SourceFetcher['fetchChartInputs'] = async () => {
    if (this.chartInputs instanceof SourceError) throw this.chartInputs;
    return { valueFiles: [], subcharts: [], digests: [], ...this.chartInputs, release: this.#hold() };
  };

  #hold(): () => void {
    this.held += 1;
    return () => {
      this.held -= 1;
    };
  }
}

/** Parses inline manifests as JSON: an object or a list. Directories and charts render to the result of `chart`. */
export class FakeRenderer implements Renderer {
  /** Number of renders so far. */
  renders = 0;
  chart: (request: Exclude<RenderRequest, { kind: 'texts' }>) => readonly KubernetesObject[] = () => [];
  isSmall: Renderer['isSmall'] = async () => false;

  async render(request: RenderRequest): Promise<readonly RenderedObject[]> {
    this.renders += 1;
    if (request.kind !== 'texts') return placed(this.chart(request), request.kind);
    return request.files.flatMap(({ name, text }) => placed(parsed(name, text), name));
  }
}

function parsed(name: string, text: string): readonly KubernetesObject[] {
  try {
    const value: unknown = JSON.parse(text);
    return (Array.isArray(value) ? value : [value]).filter(isMap);
  } catch (error) {
    throw new SourceError(`${name}: this is no JSON`, 'terminal', { cause: error });
  }
}

function placed(objects: readonly KubernetesObject[], source: string): readonly RenderedObject[] {
  return objects.map((object, index) => ({ object, source, document: index + 1, line: 0 }));
}
