import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

export const ROOT = join(import.meta.dirname, '..', '..');

/** A failure that the user can fix. It's printed without a stack trace. */
export class BuildError extends Error {}

interface RunOptions {
  readonly cwd?: string;
  /** Added to this process's environment. */
  readonly env?: Readonly<Record<string, string>>;
}

/**
 * Runs a program and returns its stdout.
 *
 * @throws BuildError if the program is missing or fails
 */
export function run(program: string, args: readonly string[], { cwd = ROOT, env }: RunOptions = {}): Buffer {
  const options = { cwd, env: { ...process.env, ...env }, maxBuffer: Number.POSITIVE_INFINITY };
  const { error, status, signal, stdout, stderr } = spawnSync(program, args, options);
  if (error) throw new BuildError(`cannot start ${program}; install it and add it to PATH`, { cause: error });
  if (status === 0) return stdout;
  throw new BuildError(`${program} exited with ${status ?? signal}: ${String(stderr).trim() || String(stdout).trim()}`);
}

/** Runs a script's main function, and reports a BuildError in the exit code and on stderr. */
export async function runScript(main: () => Promise<void>): Promise<void> {
  try {
    await main();
  } catch (error) {
    if (!(error instanceof BuildError)) throw error;
    console.error(`error: ${error.message}`);
    process.exitCode = 1;
  }
}
