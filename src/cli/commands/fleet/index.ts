import type { Command } from 'commander';
import type { AddCommand } from '../../command-context.ts';
import { type ClusterFlags, withRequestFlags } from '../../options/cluster-flags.ts';
import type { PreviewFlags } from './run-preview.ts';
import type { StatusFlags } from './run-status.ts';

const OUTPUT = ['-o, --output <format>', 'table, json, yaml or jsonpath=TEMPLATE', 'table'] as const;
const ACTIONS = [
  ['sync', 'Check the repositories of a Fleet now'],
  ['suspend', 'Pause the rollout of a Fleet'],
  ['resume', 'Resume the rollout of a Fleet'],
] as const;

/** Registers `convoy fleet`. */
export const addFleetCommand: AddCommand = (program, context) => {
  const fleet = program
    .command('fleet')
    .summary('Manage Fleets: one Release for many clusters or environments')
    .description('Preview, show and manage Fleets.');
  const add = (name: string, summary: string): Command =>
    withRequestFlags(
      fleet
        .command(name)
        .summary(summary)
        .description(`${summary}.`)
        .helpOption('-h, --help', 'show help')
        .option('-n, --namespace <name>', 'namespace of the Fleet (default: from the current context)'),
    );
  add('preview', 'Show which Releases a Fleet would create, update or delete')
    .description(
      'Show which Releases a Fleet would create, update or delete. Changes nothing. With -o, print the Releases. Exits with 1 if the rollout would be blocked.',
    )
    .argument('[name]', 'name of a Fleet in the cluster')
    .option('-f, --filename <path>', 'file or directory with Fleets, or - for stdin')
    .option(...OUTPUT)
    .action(async (name: string | undefined, flags: PreviewFlags) => {
      context.exit(await (await import('./run-preview.ts')).runPreview(name, flags, context));
    });
  add('list', 'List Fleets')
    .option('-A, --all-namespaces', 'list Fleets in all namespaces')
    .option(...OUTPUT)
    .action(async (flags: StatusFlags) => {
      context.exit(await (await import('./run-status.ts')).runList(flags, context));
    });
  add('status', 'Show the rollout of a Fleet; exit with 1 unless it is ready')
    .argument('<name>', 'name of the Fleet')
    .option(...OUTPUT)
    .action(async (name: string, flags: StatusFlags) => {
      context.exit(await (await import('./run-status.ts')).runStatus(name, flags, context));
    });
  for (const [action, summary] of ACTIONS) {
    add(action, summary)
      .argument('<name>', 'name of the Fleet')
      .action(async (name: string, flags: ClusterFlags) => {
        context.exit(await (await import('./run-action.ts')).runAction(action, name, flags, context));
      });
  }
};
