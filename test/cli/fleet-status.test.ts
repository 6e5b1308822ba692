import { expect, it, onTestFinished } from 'vitest';
import { API_VERSION, crdOf, OWN_KINDS } from '../../src/core/api/index.ts';
import { FLEET_LABEL } from '../../src/core/fleet/member.ts';
import { liveHarness } from './live-harness.ts';

it.each([
  ['False', 'applying: about Healthy\n'],
  ['True', 'applying\n'],
])('fleet status describes a running attempt whose Healthy is %s', async (healthy, expected) => {
  const env = await liveHarness();
  onTestFinished(() => env.close());
  for (const own of OWN_KINDS) env.create({ ...crdOf(own) });
  const template = {
    metadata: { name: 'canary', labels: { [FLEET_LABEL]: 'shop' } },
    spec: { source: { inline: { manifests: 'x' } } },
  };
  env.create({
    apiVersion: API_VERSION,
    kind: 'Fleet',
    metadata: { name: 'shop' },
    spec: { generators: [], template },
  });
  env.create({ apiVersion: API_VERSION, kind: 'Release', ...template });
  env.setStatus('Fleet', 'shop', { releases: [{ name: 'canary', state: 'Progressing', message: 'applying' }] });
  const conditions = Object.entries({ Ready: 'Unknown', Healthy: healthy }).map(([type, status]) => ({
    type,
    status,
    reason: 'Progressing',
    message: `about ${type}`,
    observedGeneration: 1,
    lastTransitionTime: '2026-01-01T00:00:00Z',
  }));
  env.setStatus('Release', 'canary', { conditions });
  expect((await env.run(['fleet', 'status', 'shop'])).out).toContain(expected);
});
