import type { Command } from 'commander';
import type { AddCommand } from '../../command-context.ts';
import { withRequestFlags } from '../../options/cluster-flags.ts';
import { collect } from '../../options/collect.ts';
import type { ConvertFlags } from './read-tool-objects.ts';
import type { HandBackFlags } from './run-hand-back.ts';
import type { HandOverFlags } from './run-hand-over.ts';

const TOOLS = [
  ['argocd', 'Convert Applications and ApplicationSets to Releases and Fleets'],
  ['flux', 'Convert Kustomizations and HelmReleases to Releases'],
] as const;

/** Registers `convoy import`. */
export const addImportCommand: AddCommand = (program, context) => {
  const parent = program
    .command('import')
    .summary('Move from Argo CD, Flux or Helm without restarting workloads')
    .description(
      'Convert the resources of Argo CD or Flux, and hand their objects over to convoy.\n\n' +
        '  convoy import argocd web -n argocd > web.yaml\n' +
        '  kubectl apply -f web.yaml\n' +
        '  convoy import hand-over web -n shop',
    );
  for (const [tool, summary] of TOOLS) {
    withRequestFlags(
      parent
        .command(tool)
        .argument('[name...]', 'NAME or KIND/NAME to convert (default: all)')
        .summary(summary)
        .description(`${summary}, and list the fields that have no counterpart. Changes nothing in the cluster.`)
        .option(
          '-f, --filename <path>',
          'file, directory or - to read instead of the cluster; may be repeated',
          collect,
        )
        .option('-n, --namespace <name>', 'namespace to read; with -f, that of objects that have none')
        .option('-A, --all-namespaces', 'read all namespaces'),
    )
      .addHelpText(
        'after',
        '\nExit codes: 0 converted, 1 a field or object has no counterpart, 2 invalid usage or input, 3 cannot read\nfrom the cluster.',
      )
      .action(async (names: readonly string[], flags: ConvertFlags) => {
        const { runConvert } = await import('./run-convert.ts');
        context.exit(await runConvert(tool, names, flags, context));
      });
  }
  withReleaseArguments(parent.command('hand-over'))
    .summary('Pause the old tool and let a Release take over its objects')
    .description(
      'Wait until the operator has checked that no object would change, pause the Application, Kustomization or HelmRelease, and wait until the Release is ready.',
    )
    .option('--allow-changes', 'skip the check and apply the Release as an upgrade, with its hooks')
    .action(async (names: readonly string[], flags: HandOverFlags) => {
      const { runHandOver } = await import('./run-hand-over.ts');
      context.exit(await runHandOver(names, flags, context));
    });
  withReleaseArguments(parent.command('hand-back'))
    .summary('Return the objects of a Release to Argo CD, Flux or Helm')
    .description('Return the objects to the tool that they came from, resume it, and delete only the Release.')
    .option('--target-context <name>', 'kubeconfig context of the target cluster, if it is remote')
    .action(async (names: readonly string[], flags: HandBackFlags) => {
      const { runHandBack } = await import('./run-hand-back.ts');
      context.exit(await runHandBack(names, flags, context));
    });
  for (const command of parent.commands) command.helpOption('-h, --help', 'show help');
};

function withReleaseArguments(command: Command): Command {
  return withRequestFlags(
    command
      .argument('<name...>', 'names of the Releases, in the order in which to move them')
      .option('-n, --namespace <name>', 'namespace of the Releases (default: from the current context)')
      .option('--timeout <duration>', 'time to wait for each step of the operator', '5m'),
  );
}
