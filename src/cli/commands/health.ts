import type { AddCommand } from '../command-context.ts';
import { rejectLiveFlags, withRequestFlags } from '../options/cluster-flags.ts';
import { collect } from '../options/collect.ts';
import type { LiveHealthFlags } from './run-live-health.ts';

/** Registers `convoy health`. */
export const addHealthCommand: AddCommand = (program, context) => {
  withRequestFlags(
    program
      .command('health')
      .argument('[objects...]', 'objects in the cluster: TYPE/NAME…, TYPE NAME… or TYPE,TYPE')
      .summary('Show the health of Kubernetes objects')
      .description(
        'Show the health of Kubernetes objects in a cluster or in files, and the cause of each failure.\n\n' +
          '  convoy health deploy/web -n shop\n' +
          '  convoy health deploy/web -n shop --wait --timeout 2m\n' +
          '  convoy health --all-kinds -A\n' +
          '  kubectl get all,pvc -A -o yaml | convoy health -f -\n' +
          '  convoy health -f cluster-dump.yaml -o json',
      )
      .option('-f, --filename <path>', 'file, directory or - for stdin; may be repeated', collect)
      .option('-n, --namespace <name>', 'filter by namespace (default without -f: from the current context)')
      .option('-A, --all-namespaces', 'check objects in all namespaces (the default with -f)')
      .option('-l, --selector <selector>', 'filter by label selector, e.g. app=web,tier!=cache')
      .option('--all-kinds', 'check every kind that has a rule (implied by -l without arguments)')
      .option(
        '-o, --output <format>',
        'table, wide, tree (grouped by problem), json, yaml, junit, name (unhealthy objects only) or jsonpath=TEMPLATE',
        'table',
      )
      .option('--rules <path>', 'rule set, rule ConfigMap or rule directory to add; may be repeated', collect)
      .option('--now <time>', 'assess health as of this RFC 3339 time (default: the current time)')
      .option(
        '--deadline <duration>',
        'mark objects Degraded after failing for this long; 0 for never (default: 10m, or 0 with --wait)',
      )
      .option('--exit-zero', 'exit with 0 even if objects are unhealthy')
      .option('--wait', 'wait until all objects are Healthy or one is Degraded')
      .option('--timeout <duration>', 'maximum time to wait with --wait (default: 5m)')
      .option('-w, --watch', 'watch for changes: a live table, or one line per change when piped')
      .option('--logs', 'show the last log lines of failing containers'),
  )
    .addHelpText(
      'after',
      '\nExit codes: 0 all healthy, 1 not all healthy, 2 invalid usage or input, 3 cannot read from the cluster,\n' +
        '4 --wait timed out.',
    )
    .action(async (words: readonly string[], flags: LiveHealthFlags) => {
      if (flags.filename !== undefined) {
        rejectLiveFlags(words, flags);
        const { runHealth } = await import('./run-health.ts');
        return context.exit(await runHealth(flags, context));
      }
      const { runLiveHealth } = await import('./run-live-health.ts');
      context.exit(await runLiveHealth(words, flags, context));
    });
};
