import type { AddCommand } from '../command-context.ts';
import type { InstallFlags } from './run-install.ts';

/** `convoy install`: what a cluster needs to have, for kubectl to apply. */
export const addInstallCommand: AddCommand = (program, context) => {
  program
    .command('install')
    .summary('print what a cluster, or a namespace, needs for convoy')
    .description(
      'Prints the objects that a cluster needs: definitions, rule sets, RBAC, the operator and its aggregated API.\n' +
        'Changes nothing itself, and can be applied again at any time.\n\n' +
        '  convoy install --only crds | kubectl apply --server-side -f -    (first: kubectl has to know the kinds)\n' +
        '  convoy install | kubectl apply --server-side -f -\n' +
        '  convoy install --tenant shop | kubectl apply -f -                (for each namespace with Releases)\n' +
        '  convoy install -- --log-level debug                              (flags after -- are passed to the operator)\n\n' +
        'The objects of a Release are applied as its ServiceAccount, by default the one named deployer in its namespace.\n' +
        '--tenant prints that account and binds it to the role edit.',
    )
    .argument('[operator-flags...]', 'after --: further flags of `convoy operator`')
    .option('-n, --namespace <name>', 'namespace of the operator', 'convoy-system')
    .option('--image <image>', 'image of the operator (default: the one of this version)')
    .option('--replicas <number>', 'processes that share the work (default: 2, or 1 with SQLite)')
    .option('--controllers <names>', 'what it does: release, observer, services, recovery', 'release,observer')
    .option('--k0rdent-namespace <name>', 'where k0rdent runs, for the controller `services`', 'kcm-system')
    .option('--services-mode <mode>', 'own, or observe: verify services of all adapters, and only tell', 'own')
    .option('--services-plan', 'let the controller `services` also decide which services go where')
    .option(
      '--recovery-namespace <name>',
      'namespace in which the controller `recovery` may roll back; repeatable',
      (name: string, names: readonly string[] = []) => [...names, name],
    )
    .option('--recovery-store <store>', 'sqlite or redis (default: sqlite)')
    .option('--recovery-probe-via <route>', 'how health checks reach pods: direct or apiserver (default: direct)')
    .option('--no-aggregated-api', 'without /health and /sync')
    .option('--tenant <namespace>', 'print only what a namespace needs for Releases')
    .option('--default-service-account <name>', 'ServiceAccount of Releases that name none (default: deployer)')
    .option(
      '--service-accounts <names>',
      'further ServiceAccounts that Releases may name; "*", any, equals cluster-admin',
    )
    .option('--cluster-admin', 'give the operator every right, and use it for Releases that name no ServiceAccount')
    .option('--only <part>', 'crds, rules, rbac or operator')
    .option('--dry-run', 'accepted for habit: it only ever prints')
    .option('-o, --output <format>', 'yaml or json', 'yaml')
    .action(async (operatorFlags: readonly string[], flags: InstallFlags) => {
      const { runInstall } = await import('./run-install.ts');
      await runInstall(flags, operatorFlags, context);
    });
};
