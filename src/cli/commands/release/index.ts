import type { Command } from 'commander';
import type { AddCommand, CommandContext } from '../../command-context.ts';
import type { ClusterFlags } from '../../options/cluster-flags.ts';
import { withRequestFlags } from '../../options/cluster-flags.ts';
import type { DiffFlags } from './run-diff.ts';
import type { GetFlags } from './run-get.ts';
import type { HealthFlags } from './run-health.ts';
import type { HistoryFlags } from './run-history.ts';
import type { ListFlags } from './run-list.ts';
import type { RollbackFlags } from './run-rollback.ts';
import type { SyncFlags } from './run-sync.ts';
import type { PreviewFlags } from './target-cluster.ts';

/** Registers `convoy release`. */
export const addReleaseCommand: AddCommand = (program, context) => {
  const release = program
    .command('release')
    .summary('Manage Releases: health, history, diff, sync, rollback')
    .description('Show and manage Releases. Also available as `kubectl convoy release`.');
  for (const add of [
    addList,
    addGet,
    addHealth,
    addHistory,
    addRender,
    addDiff,
    addSync,
    addRollback,
    addSuspend,
    addResume,
  ]) {
    add(release, context);
  }
  for (const command of release.commands) command.helpOption('-h, --help', 'show help');
};

/** Adds `--namespace` and kubectl's connection flags. */
function withReleaseFlags(command: Command): Command {
  return withRequestFlags(
    command.option('-n, --namespace <name>', 'namespace of the Release (default: from the current context)'),
  );
}

function addList(release: Command, context: CommandContext): void {
  withReleaseFlags(
    release
      .command('list')
      .summary('List Releases')
      .description('List the Releases in one namespace or in all namespaces.'),
  )
    .option('-A, --all-namespaces', 'list Releases in all namespaces')
    .option('-l, --selector <selector>', 'filter by label selector')
    .option('-o, --output <format>', 'table, wide, json, yaml, name or jsonpath=TEMPLATE', 'table')
    .option('-w, --watch', 'watch for changes: a live table, or one line per change when piped')
    .action(async (flags: ListFlags) => {
      const { runList } = await import('./run-list.ts');
      context.exit(await runList(flags, context));
    });
}

function addGet(release: Command, context: CommandContext): void {
  withReleaseFlags(
    release
      .command('get')
      .argument('<name>', 'name of the Release')
      .summary('Show the details of a Release')
      .description(
        "Show a Release's source, target, conditions, hooks, and last attempted, applied and healthy renders.",
      ),
  )
    .option('-o, --output <format>', 'table, json, yaml or jsonpath=TEMPLATE', 'table')
    .action(async (name: string, flags: GetFlags) => {
      const { runGet } = await import('./run-get.ts');
      context.exit(await runGet(name, flags, context));
    });
}

function addHealth(release: Command, context: CommandContext): void {
  withReleaseFlags(
    release
      .command('health')
      .argument('<name>', 'name of the Release')
      .summary('Show the health of each object in a Release')
      .description(
        'Show the health of each object in a Release as last assessed by the operator, worst first.\n\n' +
          '  convoy release health podinfo\n' +
          '  kubectl convoy release health podinfo --state Degraded\n' +
          '  convoy release health podinfo --watch',
      ),
  )
    .option('-o, --output <format>', 'table, json, yaml or jsonpath=TEMPLATE', 'table')
    .option('--state <state>', 'filter by state: Degraded, Unknown, Progressing or Healthy')
    .option('-w, --watch', 'watch for changes: a live table, or one line per change when piped')
    .option('--exit-zero', 'exit with 0 even if the Release is unhealthy')
    .addHelpText(
      'after',
      '\nExit codes: 0 healthy or health checks not configured, 1 unhealthy or unknown, 2 invalid usage or Release\n' +
        'not found, 3 cannot read from the cluster.',
    )
    .action(async (name: string, flags: HealthFlags) => {
      const { runHealth } = await import('./run-health.ts');
      context.exit(await runHealth(name, flags, context));
    });
}

function addHistory(release: Command, context: CommandContext): void {
  withReleaseFlags(
    release
      .command('history')
      .argument('<name>', 'name of the Release')
      .summary('Show the history of a Release')
      .description('List the attempted renders of a Release, newest first.'),
  )
    .option('-o, --output <format>', 'table, json, yaml or jsonpath=TEMPLATE', 'table')
    .option('--revision <revision>', 'show only this revision, short commit or digest prefix')
    .action(async (name: string, flags: HistoryFlags) => {
      const { runHistory } = await import('./run-history.ts');
      context.exit(await runHistory(name, flags, context));
    });
}

/** Adds the argument and the flags that select what to render. */
function withPreviewFlags(command: Command): Command {
  return withReleaseFlags(command)
    .argument('[name]', 'name of the Release; optional if -f has only one')
    .option('-f, --filename <path>', 'read the Release from a file, directory or stdin (-)')
    .option('--revision <ref>', 'render this Git branch, tag or commit, OCI tag or digest, or chart version')
    .addOption(
      command
        .createOption('--local <dir>', 'render this working copy or chart instead of fetching it')
        .conflicts('revision'),
    )
    .option('--target-context <name>', 'kubeconfig context of the target cluster, if it is remote');
}

function addRender(release: Command, context: CommandContext): void {
  withPreviewFlags(
    release
      .command('render')
      .summary('Print the objects that a Release would apply')
      .description(
        'Fetch and render a Release on this machine, with your permissions. Secret values are masked.\n\n' +
          '  convoy release render podinfo\n' +
          '  convoy release render -f release.yaml --local ./chart',
      ),
  )
    .option('-o, --output <format>', 'yaml, json or jsonpath=TEMPLATE', 'yaml')
    .action(async (name: string | undefined, flags: PreviewFlags) => {
      const { runRender } = await import('./run-render.ts');
      context.exit(await runRender(name, flags, context));
    });
}

function addDiff(release: Command, context: CommandContext): void {
  withPreviewFlags(
    release
      .command('diff')
      .summary('Show the drift of a Release, or preview a change')
      .description(
        'Diff the live objects of a Release against its applied render, using server-side dry runs.\n' +
          'With --revision, --local, -f or --source, render on this machine and show what an attempt would change.\n' +
          'Secret values are masked.\n\n' +
          '  convoy release diff podinfo\n' +
          '  convoy release diff podinfo --revision my-branch -o markdown\n' +
          '  convoy release diff podinfo --local .\n' +
          '  convoy release diff -f release.yaml',
      ),
  )
    .option('-o, --output <format>', 'diff, markdown, json, yaml or jsonpath=TEMPLATE', 'diff')
    .option('--source', 'render the source as it is now (default if the Release is suspended)')
    .addOption(
      release
        .createOption('--applied', 'use the applied render even if the Release is suspended')
        .conflicts(['source', 'revision', 'local', 'filename']),
    )
    .option('--exit-zero', 'exit with 0 even if there are differences')
    .addHelpText(
      'after',
      '\nExit codes: 0 no differences, 1 an object differs or could not be compared, 2 invalid usage or source, or Release not\n' +
        'found, 3 cannot read from the cluster.',
    )
    .action(async (name: string | undefined, flags: DiffFlags) => {
      const { runDiff } = await import('./run-diff.ts');
      context.exit(await runDiff(name, flags, context));
    });
}

function addSync(release: Command, context: CommandContext): void {
  withReleaseFlags(
    release
      .command('sync')
      .argument('<name...>', 'names of the Releases')
      .summary('Trigger a reconciliation of a Release')
      .description('Request an immediate attempt: fetch the source, render it and apply the result.'),
  )
    .option('--wait', 'wait until the attempt has ended, and print the cause if it fails')
    .option('--timeout <duration>', 'maximum time to wait (default: 5m)')
    .addHelpText('after', '\nExit codes with --wait: 0 succeeded, 1 failed, 4 timed out.')
    .action(async (names: readonly string[], flags: SyncFlags) => {
      const { runSync } = await import('./run-sync.ts');
      context.exit(await runSync(names, flags, context));
    });
}

function addRollback(release: Command, context: CommandContext): void {
  withReleaseFlags(
    release
      .command('rollback')
      .argument('<name>', 'name of the Release')
      .summary('Roll back a Release to a previous render')
      .description(
        'Roll back to a stored render and hold it until the source produces a new one.\n\n' +
          '  convoy release rollback podinfo\n' +
          '  convoy release rollback podinfo --to 4f2c91aa03de\n' +
          '  convoy release rollback podinfo --undo',
      ),
  )
    .option('--to <render>', 'revision, short commit or digest prefix (default: the last healthy render)')
    .option('--undo', 'cancel the rollback and track the source again')
    .action(async (name: string, flags: RollbackFlags) => {
      const { runRollback } = await import('./run-rollback.ts');
      context.exit(await runRollback(name, flags, context));
    });
}

function addSuspend(release: Command, context: CommandContext): void {
  withReleaseFlags(
    release
      .command('suspend')
      .argument('<name...>', 'names of the Releases')
      .summary('Suspend reconciliation of a Release')
      .description('Suspend fetching, applying and drift correction. Health and drift are still reported.'),
  ).action(async (names: readonly string[], flags: ClusterFlags) => {
    const { runSuspend } = await import('./run-suspend.ts');
    context.exit(await runSuspend(names, true, flags, context));
  });
}

function addResume(release: Command, context: CommandContext): void {
  withReleaseFlags(
    release
      .command('resume')
      .argument('<name...>', 'names of the Releases')
      .summary('Resume a suspended Release')
      .description('Resume reconciliation of suspended Releases.'),
  ).action(async (names: readonly string[], flags: ClusterFlags) => {
    const { runSuspend } = await import('./run-suspend.ts');
    context.exit(await runSuspend(names, false, flags, context));
  });
}
