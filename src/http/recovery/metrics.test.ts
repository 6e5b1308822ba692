import { Registry } from 'prom-client';
import { expect, it, onTestFinished, vi } from 'vitest';
import { type GaugeSource, PrometheusRecoveryMetrics } from './metrics.ts';

function setUp() {
  const metrics = new PrometheusRecoveryMetrics(new Registry());
  const gauges = vi.fn<GaugeSource['gauges']>(async () => ({
    inFlight: { Patching: 2 },
    activeDeployments: { shop: 1, bank: 2 },
    overdueTimers: 3,
    openCircuits: 1,
  }));
  metrics.addGauges({ gauges, outboxPending: async () => 4, isStoreDurable: () => true, isUnauthenticated: false });
  return { metrics, gauges, scrape: () => metrics.registry.metrics() };
}

it('a scrape reads the gauges once', async () => {
  const { gauges, scrape } = setUp();
  expect((await scrape()).split('\n')).toEqual(
    expect.arrayContaining([
      'recovery_in_flight{phase="Patching"} 2',
      'recovery_timers_overdue 3',
      'recovery_outbox_pending 4',
    ]),
  );
  expect(gauges).toHaveBeenCalledOnce();
});

it.each([
  ['fails', () => Promise.reject(new Error('down'))],
  ['hangs', () => new Promise<never>(() => {})],
])('while the store %s, a scrape lacks only its gauges', async (_, read) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { gauges, scrape } = setUp();
  await scrape();
  gauges.mockImplementationOnce(read);
  const [text] = await Promise.all([scrape(), vi.runAllTimersAsync()]);
  expect(text).toMatch(/^recovery_store_durable 1/m);
  expect(text).not.toMatch(/^recovery_(circuit_open|in_flight)/m);
  expect(await scrape()).toMatch(/^recovery_circuit_open 1/m);
});

it('a sender that invents names creates a bounded number of series', async () => {
  const { metrics, scrape } = setUp();
  for (let index = 0; index < 600; index += 1) {
    metrics.count('deployments_total', { namespace: `n${index}`, status: 'failed' });
    metrics.observe('health_check_duration_seconds', { namespace: 'n0', deployment: `d${index}` }, 1);
  }
  const text = await scrape();
  expect(text).toContain('deployments_total{namespace="other",status="failed"} 400');
  expect(text).toContain('_count{namespace="n0",deployment="other"} 100');
  expect(text).toContain('active_deployments{namespace="other"} 3');
});
