import type { AddCommand } from '../command-context.ts';
import { withClusterFlags } from '../options/cluster-flags.ts';
import type { OperatorFlags } from './run-operator.ts';

/** Registers `convoy operator`. */
export const addOperatorCommand: AddCommand = (program, context) => {
  withClusterFlags(
    program
      .command('operator')
      .summary('Run the operator')
      .description(
        'Run the operator until SIGTERM or Ctrl-C. It renders and applies Releases, assesses health and detects drift.\n' +
          'Logs go to stderr, one JSON object per line.\n\n' +
          '  convoy operator                         use the current context or the in-cluster config\n' +
          '  convoy operator --shards 16             run as one of several replicas\n' +
          '  convoy operator --controllers recovery  run only the recovery engine; see docs/spec/recovery-settings.md',
      )
      .option('--controllers <names>', 'controllers to run: release, observer, services, recovery', 'release,observer')
      .option('--shards <number>', 'number of shards to distribute among the replicas (default: a single replica)')
      .option('--leader-elect', 'enable leader election; same as --shards 1')
      .option(
        '--installation-id <id>',
        "distinguishes installations that share a target cluster (default: kube-system's uid)",
      )
      .option(
        '--default-service-account <name>',
        'ServiceAccount to impersonate for Releases that specify none (default: deployer)',
      )
      .option('--cluster-admin', "apply Releases without a ServiceAccount with the operator's own permissions")
      .option('--release-namespaces <names>', 'watch Secrets and ConfigMaps only in these namespaces (default: in all)')
      .option(
        '--rule-sets <mode>',
        'shipped: install and upgrade the built-in rule sets; none: leave them alone (default: shipped)',
      )
      .option('--owner-deployment <name>', "Deployment that owns the operator's Leases and certificate")
      .option('--no-cross-namespace-refs', 'reject Releases that reference objects in other namespaces')
      .option('--insecure-kubeconfig-exec', 'allow exec plugins in kubeconfig Secrets; use only with trusted tenants')
      .option(
        '--allow-local-addresses',
        'allow loopback and link-local addresses for sources and target clusters (default: only outside a pod)',
      )
      .option('--no-aggregated-api', 'disable the aggregated API (/health, /diff and /sync)')
      .option('--aggregated-api-bind-address <address>', 'TLS address of the aggregated API', '0.0.0.0:6443')
      .option('--aggregated-api-service <name>', 'name of the Service in front of the aggregated API', 'convoy')
      .option(
        '--health-bind-address <address>',
        'address of /livez, /readyz and /metrics (default: 127.0.0.1:8080; PORT if only recovery runs)',
      )
      .option('--cache-dir <path>', 'cache directory for fetched sources (default: in the temporary directory)')
      .option('--workers <number>', 'number of concurrent reconciles; one namespace can use a quarter', '64')
      .option(
        '--k0rdent-namespace <name>',
        "k0rdent's system namespace, for the services controller (default: kcm-system)",
      )
      .option(
        '--services-mode <mode>',
        'own: deploy and verify services whose provider is convoy; observe: verify all, emit Events only (default: own)',
      )
      .option('--services-plan', "also assign services to clusters; use only if k0rdent's controllers are not running")
      .option('--services-resync <duration>', 'resync interval of ServiceSets (default: 5m)')
      .option(
        '--services-downgrade-after <duration>',
        'how long a verified service may be unhealthy before it leaves Deployed (default: no grace period)',
      )
      .option('--log-level <level>', 'debug, info, warn or error', 'info')
      .option(
        '-n, --namespace <name>',
        "the operator's namespace, for Leases and certificates (default: from the current context)",
      ),
  ).action(async (flags: OperatorFlags) => {
    const { parseOperatorFlags } = await import('./run-operator.ts');
    await context.runOperator(parseOperatorFlags(flags));
  });
};
