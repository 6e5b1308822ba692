import type { Command } from 'commander';
import { ConvoyError } from '../../core/errors/index.ts';
import { collect } from './collect.ts';

/** Adds kubectl's connection and impersonation flags. */
export function withClusterFlags(command: Command): Command {
  return command
    .option('--context <name>', 'kubeconfig context to use (default: the current context)')
    .option(
      '--kubeconfig <path>',
      'path to the kubeconfig (default: $KUBECONFIG, ~/.kube/config or the in-cluster config)',
    )
    .option('--as <user>', 'user to impersonate')
    .option('--as-group <group>', 'group to impersonate; may be repeated', collect);
}

/** Adds the flags of `withClusterFlags` and `--request-timeout`. */
export function withRequestFlags(command: Command): Command {
  return withClusterFlags(command).option(
    '--request-timeout <duration>',
    'timeout of a single request, e.g. 10s; 0 for none (default: 60s)',
  );
}

/** Raw values of kubectl's connection flags. */
export interface ClusterFlags {
  readonly namespace?: string;
  readonly context?: string;
  readonly kubeconfig?: string;
  readonly as?: string;
  readonly asGroup?: readonly string[];
  readonly requestTimeout?: string;
}

/** Overrides of the kubeconfig, from kubectl's connection flags. */
export interface ConfigOverrides {
  readonly kubeconfig?: string;
  readonly context?: string;
  readonly namespace?: string;
  readonly as?: string;
  readonly asGroups?: readonly string[];
}

/** Returns the kubeconfig overrides set by the flags. */
export function configOverrides(flags: ClusterFlags): ConfigOverrides {
  const { namespace, context, kubeconfig, as, asGroup } = flags;
  return {
    ...(namespace === undefined ? {} : { namespace }),
    ...(context === undefined ? {} : { context }),
    ...(kubeconfig === undefined ? {} : { kubeconfig }),
    ...(as === undefined ? {} : { as }),
    ...(asGroup === undefined ? {} : { asGroups: asGroup }),
  };
}

/** Flags that need a cluster and so conflict with `-f`. */
const LIVE_ONLY = [
  ['allKinds', '--all-kinds'],
  ['wait', '--wait'],
  ['timeout', '--timeout'],
  ['watch', '--watch'],
  ['logs', '--logs'],
  ['context', '--context'],
  ['kubeconfig', '--kubeconfig'],
  ['as', '--as'],
  ['asGroup', '--as-group'],
  ['requestTimeout', '--request-timeout'],
] as const;

/** Throws FilesOrCluster if a command that reads files has arguments or flags that need a cluster. */
export function rejectLiveFlags(
  words: readonly string[],
  flags: Partial<Record<(typeof LIVE_ONLY)[number][0], unknown>>,
): void {
  const flag = LIVE_ONLY.find(([name]) => flags[name] !== undefined)?.[1];
  const named = words[0] === undefined ? flag : words.join(' ');
  if (named !== undefined) throw new ConvoyError('FilesOrCluster', { named });
}
