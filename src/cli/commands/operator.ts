import type { AddCommand } from '../command-context.ts';
import { withClusterFlags } from '../options/cluster-flags.ts';
import type { OperatorFlags } from './run-operator.ts';

/** `convoy operator`: the process that works on Releases. */
export const addOperatorCommand: AddCommand = (program, context) => {
  withClusterFlags(
    program
      .command('operator')
      .summary('work on the Releases of a cluster, until it is told to end')
      .description(
        'Works on the Releases of a cluster until SIGTERM or Ctrl-C: renders and applies, assesses health, finds drift.\n' +
          'Writes its log to stderr, a JSON object per line.\n\n' +
          '  convoy operator                        with the current context, or the cluster of this pod\n' +
          '  convoy operator --shards 16            one of several replicas that share the work\n' +
          '  convoy operator --controllers recovery only the recovery engine; see docs/spec/recovery-settings.md',
      )
      .option('--controllers <names>', 'what it does: release, observer, services, recovery', 'release,observer')
      .option('--shards <number>', 'divide Releases into so many shards among the replicas (default: no other replica)')
      .option('--leader-elect', 'only one replica works at a time: the same as --shards 1')
      .option('--installation-id <id>', "keeps apart what two clusters apply to a third (default: kube-system's uid)")
      .option(
        '--default-service-account <name>',
        "ServiceAccount of a Release's namespace that it is applied as when it names none (default: deployer)",
      )
      .option('--cluster-admin', 'apply Releases that name no ServiceAccount with the rights of the operator itself')
      .option('--no-cross-namespace-refs', 'refuse Releases that name objects of other namespaces')
      .option(
        '--insecure-kubeconfig-exec',
        'let kubeconfigs of Secrets run programs in this process: trusted tenants only',
      )
      .option(
        '--allow-local-addresses',
        'let sources and target clusters have loopback and link-local addresses (default: only outside of a pod)',
      )
      .option('--no-aggregated-api', 'do not serve /health and /sync')
      .option('--aggregated-api-bind-address <address>', 'where /health and /sync listen, over TLS', '0.0.0.0:6443')
      .option('--aggregated-api-service <name>', 'the Service by which the API server reaches them', 'convoy')
      .option(
        '--health-bind-address <address>',
        'where /livez, /readyz and /metrics listen (default: 127.0.0.1:8080; PORT if only recovery runs)',
      )
      .option('--cache-dir <folder>', 'where fetched sources are kept (default: in the temporary folder)')
      .option('--workers <number>', 'Releases that are worked on at once; one namespace gets a quarter', '64')
      .option('--k0rdent-namespace <name>', 'where k0rdent runs, for the controller `services` (default: kcm-system)')
      .option(
        '--services-mode <mode>',
        'own: deploy and verify services whose provider names convoy; observe: verify all, and only tell (default: own)',
      )
      .option(
        '--services-plan',
        'also decide which services go where: only if no controllers of k0rdent do (default: they do)',
      )
      .option('--services-resync <duration>', 'reconcile each ServiceSet again after this time (default: 5m)')
      .option(
        '--services-downgrade-after <duration>',
        'how long a verified service may be unhealthy before it is no longer Deployed (default: no time)',
      )
      .option('--log-level <level>', 'debug, info, warn or error', 'info')
      .option(
        '-n, --namespace <name>',
        'its own namespace, for leases and certificates (default: that of the context)',
      ),
  ).action(async (flags: OperatorFlags) => {
    const { compileOperatorOptions } = await import('./run-operator.ts');
    await context.runOperator(compileOperatorOptions(flags));
  });
};
