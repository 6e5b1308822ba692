import type { JsonMap } from '../../src/core/object/fields.ts';

interface Panel {
  readonly type: 'stat' | 'timeseries' | 'table';
  readonly title: string;
  /** Queries by their legend. */
  readonly queries: Readonly<Record<string, string>>;
  /** In columns; a line has 24. */
  readonly width: number;
  readonly unit?: string;
  /** Whether any value above 0 is shown in red. */
  readonly isAlarming?: boolean;
}

const COLUMNS = 24;
const HEIGHT = { stat: 4, timeseries: 8, table: 8 };
const DATASOURCE = { type: 'prometheus', uid: '${datasource}' };

/** Every replica reports every Release, so a sum over the series would count each several times. */
const releases = (filter: string, by = ''): string =>
  `max by (namespace, name${by}) (convoy_release_info{namespace=~"$namespace"${filter}})`;
const rate = (metric: string, by: string): string => `sum by (${by}) (rate(${metric}[$__rate_interval]))`;
const quantile = (q: number, metric: string, by = 'le'): string =>
  `histogram_quantile(${q}, ${rate(`${metric}_bucket`, by)})`;

function counter(title: string, series: string, isAlarming = false): Panel {
  return { type: 'stat', title, width: 4, isAlarming, queries: { [title]: `count(${series}) or vector(0)` } };
}

function graph(title: string, unit: string, queries: Panel['queries']): Panel {
  return { type: 'timeseries', title, width: 8, unit, queries };
}

const ROWS: Readonly<Record<string, readonly Panel[]>> = {
  Releases: [
    counter('Releases', releases('')),
    counter('Unhealthy', releases(', healthy="False"'), true),
    counter('Not ready', releases(', ready!="True", suspended="false"'), true),
    counter('Suspended', releases(', suspended="true"')),
    counter('Unreachable clusters', 'min by (cluster) (convoy_cluster_reachable) == 0', true),
    counter('Replicas', 'convoy_build_info'),
    {
      type: 'table',
      title: 'Releases that need attention',
      width: COLUMNS,
      queries: {
        Releases: [', healthy="False"', ', ready!="True", suspended="false"']
          .map((filter) => releases(filter, ', healthy, ready, reason'))
          .join(' or '),
      },
    },
    graph('Objects by state', 'short', { '{{state}}': 'max by (state) (convoy_release_resources)' }),
    graph('Attempts', 'ops', { '{{outcome}}': rate('convoy_attempts_total', 'outcome') }),
    graph('Objects with rule errors', 'short', {
      '{{ruleset}}/{{rule}}': 'max by (ruleset, rule) (convoy_rule_error_objects)',
    }),
  ],
  Latency: [
    graph('Change to verdict', 's', {
      median: quantile(0.5, 'convoy_verdict_latency_seconds'),
      p99: quantile(0.99, 'convoy_verdict_latency_seconds'),
    }),
    graph('Assessment of a Release', 's', {
      median: quantile(0.5, 'convoy_assess_seconds'),
      p99: quantile(0.99, 'convoy_assess_seconds'),
    }),
    graph('Reconcile, p99', 's', { '{{controller}}': quantile(0.99, 'convoy_reconcile_seconds', 'le, controller') }),
  ],
  Queues: [
    graph('Waiting keys', 'short', { '{{name}}': 'sum by (name) (convoy_workqueue_depth)' }),
    graph('Added keys', 'ops', { '{{name}}': rate('convoy_workqueue_adds_total', 'name') }),
    graph('Retries', 'ops', { '{{name}}': rate('convoy_workqueue_retries_total', 'name') }),
  ],
  'API requests': [
    graph('Requests', 'reqps', { '{{verb}}': rate('convoy_api_requests_total', 'verb') }),
    graph('Failed requests', 'reqps', { '{{code}}': rate('convoy_api_requests_total{code!~"2xx|404"}', 'code') }),
    graph('Watch restarts', 'ops', { '{{pod}}': rate('convoy_watch_restarts_total', 'pod') }),
  ],
  Process: [
    graph('CPU', 'percentunit', { '{{pod}}': rate('process_cpu_seconds_total{job="convoy"}', 'pod') }),
    graph('Memory', 'bytes', { '{{pod}}': 'max by (pod) (process_resident_memory_bytes{job="convoy"})' }),
    graph('Event loop lag', 's', { '{{pod}}': 'max by (pod) (nodejs_eventloop_lag_seconds{job="convoy"})' }),
  ],
};

function panelJson({ type, title, queries, unit, isAlarming }: Panel): JsonMap {
  const mode =
    type === 'timeseries' ? {} : { instant: true, range: false, ...(type === 'table' && { format: 'table' }) };
  const steps = [{ color: 'green', value: null }, ...(isAlarming ? [{ color: 'red', value: 1 }] : [])];
  const columns = { excludeByName: { Time: true, Value: true }, indexByName: { namespace: 0, name: 1 } };
  return {
    type,
    title,
    datasource: DATASOURCE,
    fieldConfig: { defaults: { unit, thresholds: { mode: 'absolute', steps } } },
    targets: Object.entries(queries).map(([legendFormat, expr], index) => ({
      refId: 'AB'[index],
      expr,
      legendFormat,
      ...mode,
    })),
    ...(type === 'table' && { transformations: [{ id: 'organize', options: columns }] }),
  };
}

/** Returns the rows and panels, placed from left to right. */
function placedPanels(): readonly JsonMap[] {
  const placed: JsonMap[] = [];
  let [x, y] = [0, 0];
  const place = (panel: JsonMap, w: number, h: number): void => {
    placed.push({ id: placed.length + 1, ...panel, gridPos: { x, y, w, h } });
    x = (x + w) % COLUMNS;
    if (x === 0) y += h;
  };
  for (const [title, panels] of Object.entries(ROWS)) {
    place({ type: 'row', title }, COLUMNS, 1);
    for (const panel of panels) place(panelJson(panel), panel.width, HEIGHT[panel.type]);
  }
  return placed;
}

export function grafanaDashboard(): JsonMap {
  const namespace = {
    name: 'namespace',
    label: 'Namespace of Releases',
    type: 'query',
    datasource: DATASOURCE,
    query: 'label_values(convoy_release_info, namespace)',
    refresh: 2,
    multi: true,
    includeAll: true,
    allValue: '.*',
  };
  return {
    uid: 'convoy',
    title: 'convoy',
    tags: ['convoy'],
    schemaVersion: 39,
    time: { from: 'now-3h', to: 'now' },
    refresh: '30s',
    templating: {
      list: [{ name: 'datasource', label: 'Data source', type: 'datasource', query: 'prometheus' }, namespace],
    },
    panels: placedPanels(),
  };
}
