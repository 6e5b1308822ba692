import type { AddCommand } from '../../command-context.ts';
import { DEFAULT_NAMESPACE } from '../../install/names.ts';
import { withRequestFlags } from '../../options/cluster-flags.ts';
import type { UninstallFlags } from './run-uninstall.ts';

/** Registers `convoy uninstall`. */
export const addUninstallCommand: AddCommand = (program, context) => {
  withRequestFlags(
    program
      .command('uninstall')
      .summary('Remove convoy from the cluster, and leave the workloads running')
      .description(
        'Remove the operator, its permissions, the CRDs and with them all Releases, Fleets and rule sets.\n' +
          'The objects that Releases applied stay as they are. An interrupted run can be repeated.\n\n' +
          '  convoy uninstall --dry-run            list what would be deleted\n' +
          '  convoy uninstall                      list it, ask, and delete it\n' +
          '  convoy uninstall --delete-workloads   also delete the objects of all Releases',
      )
      .option('-n, --namespace <name>', 'namespace of the operator', DEFAULT_NAMESPACE)
      .option('--delete-workloads', 'first let the operator delete all Releases with their objects')
      .option('--dry-run', 'only list what would be deleted')
      .option('-y, --yes', 'do not ask for confirmation')
      .option('--timeout <duration>', 'time to wait for each step', '5m'),
  )
    .addHelpText(
      'after',
      '\nExit codes: 0 removed, 1 not confirmed, 2 invalid usage, 3 the cluster refused or is unreachable, 4 timeout.',
    )
    .action(async (flags: UninstallFlags) => {
      const { runUninstall } = await import('./run-uninstall.ts');
      context.exit(await runUninstall(flags, context));
    });
};
