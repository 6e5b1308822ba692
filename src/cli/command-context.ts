import type { Command } from 'commander';
import type { CliIo } from './io.ts';
import type { ConnectCluster } from './live/connection.ts';
import type { RunOperator } from './operator.ts';
import type { ConfigOverrides } from './options/cluster-flags.ts';
import type { WithPreviewTools } from './preview-tools.ts';
import type { RunSandbox } from './sandbox.ts';

/** Operations that need adapters. `src/apps` implements them and loads each on first use. */
export interface CliDependencies {
  readonly runSandbox: RunSandbox;
  readonly connectCluster: ConnectCluster;
  readonly kubeconfigContexts: (choice: ConfigOverrides) => Promise<readonly string[]>;
  readonly withPreviewTools: WithPreviewTools;
  readonly runOperator: RunOperator;
}

/** The context passed to every command. */
export interface CommandContext extends CliDependencies {
  readonly io: CliIo;
  /** Sets the exit code. Default: 0. */
  exit(code: number): void;
}

/**
 * Registers a command with its flags and help. This runs at every start, so the command's action must import its
 * implementation lazily.
 */
export type AddCommand = (program: Command, context: CommandContext) => void;
