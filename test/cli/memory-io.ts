import type { CliDependencies } from '../../src/cli/command-context.ts';
import type { CliIo } from '../../src/cli/io.ts';
import type { ConnectCluster } from '../../src/cli/live/connection.ts';
import type { RunOperator } from '../../src/cli/operator.ts';
import { runCli } from '../../src/cli/run-cli.ts';
import type { RunSandbox } from '../../src/cli/sandbox.ts';
import { ConvoyError } from '../../src/core/errors/index.ts';

/** The output and exit code of a run. */
export interface Run {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export interface RunOptions {
  /** Files by path; `-` is stdin. */
  readonly files?: Readonly<Record<string, string | Uint8Array>>;
  readonly environment?: Readonly<Record<string, string>>;
  readonly isTerminal?: boolean;
  readonly runSandbox?: RunSandbox;
  readonly connectCluster?: ConnectCluster;
  readonly kubeconfigContexts?: CliDependencies['kubeconfigContexts'];
  readonly runOperator?: RunOperator;
  /** The CLI's clock. Default: fixed at `NOW`. */
  readonly now?: () => number;
  /** Called for each write to stderr. */
  readonly onStderr?: (text: string) => void;
  /** Called for each write to stdout. */
  readonly onStdout?: (text: string) => void;
}

/** Fails a test whose command unexpectedly connects to a cluster. */
export const noCluster: ConnectCluster = async () => {
  throw new Error('this test has no cluster');
};

/** The default time of a run. */
export const NOW = Date.UTC(2026, 2, 2, 10);

/** Runs a command line in memory. */
export async function run(args: readonly string[], options: RunOptions = {}): Promise<Run> {
  const files = options.files ?? {};
  let out = '';
  let err = '';
  const io: CliIo = {
    args,
    environment: options.environment ?? {},
    isTerminal: options.isTerminal ?? false,
    version: '1.2.3',
    now: options.now ?? (() => NOW),
    out: async (text) => {
      out += text;
      options.onStdout?.(text);
    },
    err: async (text) => {
      err += text;
      options.onStderr?.(text);
    },
    files: {
      async kindOf(path) {
        if (path in files) return 'file';
        if (Object.keys(files).some((name) => name.startsWith(`${path}/`))) return 'folder';
        throw new ConvoyError('InputNotFound');
      },
      filesBelow: async (folder) =>
        Object.keys(files)
          .filter((name) => name.startsWith(`${folder}/`))
          .reverse(),
      async read(path, limit) {
        const content = files[path] ?? '';
        const bytes = typeof content === 'string' ? new TextEncoder().encode(content) : content;
        if (bytes.length > limit) throw new ConvoyError('InputTooLarge', { size: 'x', limit: 'y' });
        return bytes;
      },
    },
  };
  const code = await runCli(io, {
    runSandbox: options.runSandbox ?? (async () => {}),
    connectCluster: options.connectCluster ?? noCluster,
    kubeconfigContexts: options.kubeconfigContexts ?? (async () => []),
    withPreviewTools: async (local, work) =>
      (await import('../../src/apps/preview-tools.ts')).withPreviewTools(local, work),
    runOperator: options.runOperator ?? (async () => {}),
  });
  return { code, out, err };
}
