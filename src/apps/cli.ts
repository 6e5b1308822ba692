import { isatty } from 'node:tty';
import { runCli } from '../cli/run-cli.ts';
import { ConvoyError } from '../core/errors/index.ts';
import { RENDER_PROCESS, RULE_PROCESS } from './child-process-command.ts';
import { nodeFiles } from './node-files.ts';
import { imageRepository, version } from './version.ts';

/** Writes to a stream. Ignores EPIPE, which only means that the reader has exited (`convoy … | head -1`). */
function write(stream: NodeJS.WriteStream, text: string): Promise<void> {
  return new Promise((resolve, reject) => {
    stream.write(text, (error) => {
      const code = error && 'code' in error ? String(error.code) : 'unknown error';
      if (error && code !== 'EPIPE') reject(new ConvoyError('OutputUnwritable', { reason: code }));
      else resolve();
    });
  });
}

/** Writes to stderr. Ignores write errors, so that the exit code is preserved. */
function writeStderr(text: string): Promise<void> {
  return write(process.stderr, text).catch(() => {});
}

/** Prompts on stderr, and returns the next line of stdin; '' at its end. */
async function ask(question: string): Promise<string> {
  const { createInterface } = await import('node:readline');
  await writeStderr(question);
  for await (const line of createInterface({ input: process.stdin })) return line;
  return '';
}

async function main(): Promise<number> {
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {});
  try {
    if (process.argv[2] === RENDER_PROCESS) {
      return await (await import('./render-process.ts')).runRenderProcess((text) => write(process.stdout, text));
    }
    if (process.argv[2] === RULE_PROCESS) {
      await (await import('../adapters/rule-worker/serve-rules.ts')).serveRules();
      return 0;
    }
    return await runCli(
      {
        args: process.argv.slice(2),
        environment: process.env,
        isTerminal: process.stdout.isTTY === true,
        terminalSize: () => {
          const { rows, columns } = process.stdout;
          // Undefined or 0 if the terminal doesn't report its size.
          return rows && columns ? { rows, columns } : undefined;
        },
        version: version(),
        imageRepository: imageRepository(),
        files: nodeFiles,
        now: Date.now,
        out: (text) => write(process.stdout, text),
        err: writeStderr,
        ask: isatty(0) ? ask : undefined,
      },
      {
        runSandbox: async (options, ready, print) => (await import('./sandbox.ts')).runSandbox(options, ready, print),
        connectCluster: async (choice, options) =>
          (await import('./connect-cluster.ts')).connectByKubeconfig(choice, options),
        kubeconfigContexts: async (choice) => (await import('./connect-cluster.ts')).kubeconfigContexts(choice),
        withPreviewTools: async (local, work) => (await import('./preview-tools.ts')).withPreviewTools(local, work),
        runOperator: async (options) => (await import('./operator.ts')).runOperator(options),
      },
    );
  } catch (error) {
    const failure =
      error instanceof ConvoyError
        ? error
        : new ConvoyError('Internal', { reason: error instanceof Error ? error.message : String(error) });
    const trace = process.env['CONVOY_DEBUG'] && error instanceof Error ? `${error.stack}\n` : '';
    await writeStderr(`convoy: ${failure.message}\n${trace}`);
    return failure.kind.exitCode;
  }
}

/**
 * Ends the process. `process.exit` waits for the thread pool, where a DNS lookup or file read that completion has
 * abandoned may block for minutes. Replacing the process doesn't wait.
 */
function exit(code: number): void {
  const blocked =
    process.argv[2]?.startsWith('__complete') &&
    process.getActiveResourcesInfo().some((name) => /^(?:GetAddrInfo|FS)Req/.test(name));
  if (blocked && process.platform !== 'win32') process.execve?.('/bin/sh', ['sh', '-c', `exit ${code}`], {});
  process.exit(code);
}

// No top-level await: the bundle is CommonJS. All output is flushed when main resolves.
void main().then(exit);
