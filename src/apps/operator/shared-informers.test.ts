import { describe, expect, it } from 'vitest';
import { RELEASES } from '../../core/api/index.ts';
import { ApiError } from '../../ports/errors.ts';
import { NO_LOG } from '../../ports/logger.ts';
import { testCluster } from '../../sandbox/test-cluster.fixture.ts';
import { CONFIG_MAPS, resourceType } from '../../testing/builders.ts';
import { FakeClock, settled } from '../../testing/fake-clock.ts';
import { SharedInformers } from './shared-informers.ts';

describe('SharedInformers', () => {
  it('shares one informer per kind and reports the caches that have not synced', async () => {
    const clock = new FakeClock();
    const cluster = testCluster({ clock, types: [resourceType({ ...RELEASES, kind: 'Release' })] });
    const lines: unknown[] = [];
    const log = { ...NO_LOG, warn: (fields: unknown) => void lines.push(fields) };
    const informers = new SharedInformers({ cluster, clock, log });
    const [release, configMap] = [{ type: RELEASES }, { type: CONFIG_MAPS }];
    expect(informers.of('releases', release)).toBe(informers.of('releases', release));
    informers.of('configMaps', configMap);
    expect(informers.all).toHaveLength(2);
    expect(informers.problem).toBe('releases: not listed yet; configMaps: not listed yet');

    cluster.fault = ({ resource }) => {
      if (resource.startsWith('releases')) throw new ApiError('404 page not found', 404, 'NotFound');
    };
    const stop = new AbortController();
    const running = informers.all.map((informer) => informer.run(stop.signal));
    await clock.advance(60_000);
    expect(informers.problem).toBe('releases: 404 page not found');
    // Logged once, despite the retries.
    expect(lines).toEqual([{ resource: 'releases', error: expect.stringContaining('convoy install --only crds') }]);
    cluster.fault = () => {};
    await clock.advance(60_000);
    expect(informers.problem).toBeUndefined();
    stop.abort();
    await Promise.all(running);
    await settled();
  });
});
