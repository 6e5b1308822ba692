import type { AddCommand } from '../command-context.ts';
import { DEFAULT_NAMESPACE } from '../install/names.ts';
import { collect } from '../options/collect.ts';
import type { InstallFlags } from './run-install.ts';

/** Registers `convoy install`. */
export const addInstallCommand: AddCommand = (program, context) => {
  program
    .command('install')
    .summary('Print the manifests that install convoy')
    .description(
      'Print the manifests that install convoy: CRDs, RBAC, the operator and its aggregated API.\n' +
        'The command does not change the cluster, and its output is safe to apply repeatedly.\n\n' +
        '  convoy install | kubectl apply --server-side -f -\n' +
        '  convoy install --tenant shop | kubectl apply -f -                (for each namespace with Releases)\n' +
        '  convoy install -- --log-level debug                              (flags after -- are passed to the operator)\n\n' +
        'The operator applies a Release as a ServiceAccount in the Release\'s namespace, "deployer" by default.\n' +
        '--tenant prints that ServiceAccount and binds it to the "edit" ClusterRole.',
    )
    .argument('[operator-flags...]', 'extra flags for `convoy operator`, after --')
    .option('-n, --namespace <name>', 'namespace of the operator', DEFAULT_NAMESPACE)
    .option('--image <image>', 'operator image (default: the image of this version)')
    .option('--replicas <number>', 'number of operator replicas (default: 2, or 1 with SQLite)')
    .option('--controllers <names>', 'controllers to run: release, observer, services, recovery', 'release,observer')
    .option('--k0rdent-namespace <name>', "k0rdent's system namespace, for the services controller", 'kcm-system')
    .option(
      '--services-mode <mode>',
      'own (deploy and verify services) or observe (verify all, emit Events only)',
      'own',
    )
    .option('--services-plan', 'let the services controller also assign services to clusters')
    .option('--k0rdent-provider <name>', 'also print a StateManagementProvider that has convoy as its adapter')
    .option(
      '--recovery-namespace <name>',
      'namespace in which the recovery controller may roll back; may be repeated',
      collect,
    )
    .option('--recovery-store <store>', 'sqlite or redis (default: sqlite)')
    .option('--recovery-probe-via <route>', 'how health checks reach pods: direct or apiserver (default: direct)')
    .option('--no-aggregated-api', 'omit the aggregated API (/health, /diff and /sync)')
    .option('--tenant <namespace>', 'print only the ServiceAccount and RoleBinding for a tenant namespace')
    .option('--default-service-account <name>', 'ServiceAccount for Releases that specify none (default: deployer)')
    .option(
      '--service-accounts <names>',
      'additional ServiceAccounts that Releases may use; "*" allows any and is equivalent to cluster-admin',
    )
    .option('--release-namespaces <names>', 'allow Releases, and read Secrets and ConfigMaps, only in these namespaces')
    .option('--read <resource>', 'let the operator also read RESOURCE.GROUP or *.GROUP; may be repeated', collect)
    .option(
      '--rule-sets <mode>',
      'shipped: the operator manages the built-in rule sets; none: you do (default: shipped)',
    )
    .option('--no-network-policy', 'omit the NetworkPolicy')
    .option(
      '--no-admission-policy',
      "omit the policy that restricts the operator's Secrets; for Kubernetes before 1.30",
    )
    .option('--cluster-admin', 'bind the operator to cluster-admin and use that for Releases without a ServiceAccount')
    .option('--only <part>', 'print only one part: crds, rbac, operator, or rules (for --rule-sets none)')
    .option('--dry-run', 'no effect: the command only prints')
    .option('-o, --output <format>', 'yaml or json', 'yaml')
    .action(async (operatorFlags: readonly string[], flags: InstallFlags) => {
      const { runInstall } = await import('./run-install.ts');
      await runInstall(flags, operatorFlags, context);
    });
};
