import type { SourceSpecs } from '../../../core/source/source-kinds.ts';
import type { ChartInputsRequest } from '../../../ports/renderer.ts';
import { chartValues } from './chart-values.ts';
import { readCredentials } from './read-referenced.ts';
import type { SourceContent } from './source-content.ts';
import type { FetchSource, SourceContext } from './source-context.ts';

/** Fetches a chart with its values and dependencies. Throws a SourceError. */
export async function chartContent(
  context: SourceContext,
  helm: SourceSpecs['helm'],
  secret: string | undefined,
  fetch: FetchSource,
): Promise<SourceContent> {
  // Read the values first, so that invalid values don't cost a download.
  const values = await chartValues(context, helm);
  const credentials = await chartCredentials(context, helm, secret);
  const { namespace } = context.release.metadata;
  const chart = await fetch({ kind: 'helm', helm, namespace }, credentials.chart);
  const inputs = await context.services.fetcher
    .fetchChartInputs({ helm, namespace, chart, credentials }, context.sourceSignal)
    .catch((error: unknown) => {
      chart.release();
      throw error;
    });
  const release = (): void => {
    chart.release();
    inputs.release();
  };
  const secretValues = helm.valuesFrom?.some(({ kind }) => kind === 'Secret') ?? false;
  // No poll covers valuesRepo. This revision differs from the polled one, so `fetchSource` keeps the sync interval.
  const revision =
    inputs.valuesRevision === undefined ? chart.revision : `${chart.revision} with values ${inputs.valuesRevision}`;
  return { kind: 'chart', artifact: { ...chart, release }, inputs, values, secretValues, revision };
}

async function chartCredentials(
  context: SourceContext,
  { valuesRepo, dependencyRepos = [] }: SourceSpecs['helm'],
  secret: string | undefined,
): Promise<ChartInputsRequest['credentials']> {
  const chart = await readCredentials(context, secret);
  const values = await readCredentials(context, valuesRepo?.secretRef?.name, 'spec.source.helm.valuesRepo.secretRef');
  const dependencies = [];
  for (const [index, { url, secretRef }] of dependencyRepos.entries()) {
    const where = `spec.source.helm.dependencyRepos[${index}]`;
    dependencies.push({ url, credentials: await readCredentials(context, secretRef.name, where) });
  }
  return { chart, values, dependencies };
}
