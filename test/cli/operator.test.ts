import { describe, expect, it } from 'vitest';
import type { OperatorOptions } from '../../src/cli/operator.ts';
import { run } from './memory-io.ts';

async function compiled(...flags: readonly string[]): Promise<OperatorOptions | string> {
  let options: OperatorOptions | undefined;
  const { err } = await run(['operator', ...flags], {
    runOperator: async (given) => {
      options = given;
    },
  });
  return options ?? err;
}

describe('convoy operator', () => {
  it('defaults to a single replica with the release and observer controllers', async () => {
    expect(await compiled()).toEqual({
      cluster: {},
      controllers: new Set(['release', 'observer']),
      shards: undefined,
      installation: undefined,
      defaultServiceAccount: 'deployer',
      shippedRuleSets: true,
      crossNamespaceRefs: true,
      insecureKubeconfigExec: false,
      allowLocalAddresses: false,
      aggregatedApi: { host: '0.0.0.0', port: 6443, service: 'convoy' },
      operations: { host: '127.0.0.1', port: 8080 },
      cacheFolder: undefined,
      workers: 64,
      services: { systemNamespace: 'kcm-system', observes: false, plan: false, resync: 300_000, downgradeAfter: 0 },
      logLevel: 'info',
    });
  });

  it('parses every flag', async () => {
    const flags =
      '--controllers observer,services --shards 16 --installation-id home-1 --default-service-account deployer ' +
      '--no-cross-namespace-refs --insecure-kubeconfig-exec --allow-local-addresses --no-aggregated-api --health-bind-address [::1]:0 ' +
      '--cache-dir /cache --workers 8 --log-level debug -n convoy-system --context prod --rule-sets none --owner-deployment convoy ' +
      '--k0rdent-namespace k0rdent --services-plan --services-resync 1m --services-downgrade-after 30s';
    expect(await compiled(...flags.split(' '))).toEqual({
      cluster: { namespace: 'convoy-system', context: 'prod' },
      controllers: new Set(['observer', 'services']),
      shards: 16,
      installation: 'home-1',
      defaultServiceAccount: 'deployer',
      shippedRuleSets: false,
      ownerDeployment: 'convoy',
      crossNamespaceRefs: false,
      insecureKubeconfigExec: true,
      allowLocalAddresses: true,
      aggregatedApi: undefined,
      operations: { host: '::1', port: 0 },
      cacheFolder: '/cache',
      workers: 8,
      services: { systemNamespace: 'k0rdent', observes: false, plan: true, resync: 60_000, downgradeAfter: 30_000 },
      logLevel: 'debug',
    });
  });

  it('parses --leader-elect as one shard, and :PORT as all interfaces', async () => {
    expect(await compiled('--leader-elect')).toMatchObject({ shards: 1 });
    expect(await compiled('--aggregated-api-bind-address=:8443')).toMatchObject({
      aggregatedApi: { host: '0.0.0.0', port: 8443 },
    });
  });

  it.each([
    [['--controllers', 'releases'], '--controllers: unknown controller "releases"; did you mean release?'],
    [['--controllers', ''], '--controllers: unknown controller ""; use release, observer, services, recovery'],
    [['--shards', '0'], '--shards must be an integer from 1 to 256, got 0; use only digits, for example --shards 4'],
    [['--shards', '4', '--leader-elect'], '--leader-elect implies --shards 1; remove either it or --shards 4'],
    [['--installation-id', 'a/b'], '--installation-id "a/b" is not a valid name; use letters, digits, - _ .'],
    [
      ['--default-service-account', 'Me'],
      '--default-service-account "Me" is not a valid name; use lowercase letters, digits, - and .',
    ],
    [
      ['--health-bind-address', '8080'],
      '--health-bind-address "8080" is not a valid address; use HOST:PORT, for example 127.0.0.1:8080, or :8080 for all interfaces',
    ],
    [
      ['--health-bind-address', ':99999'],
      '--health-bind-address ":99999" is not a valid address; use HOST:PORT, for example 127.0.0.1:8080, or :8080 for all interfaces',
    ],
    [
      ['--workers', 'many'],
      '--workers must be an integer from 1 to 256, got many; use only digits, for example --workers 4',
    ],
    [['--log-level', 'loud'], '--log-level "loud" is not supported; use debug, info, warn, error'],
    [
      ['--services-plan'],
      '--services-mode and --services-plan require the services controller; add --controllers release,observer,services',
    ],
    [['--shrads', '4'], 'unknown flag --shrads; did you mean --shards?'],
  ])('rejects %j in one line', async (flags, message) => {
    expect(await compiled(...flags)).toBe(`convoy: ${message}\n`);
  });
});
