import { Command, CommanderError } from 'commander';
import { ConvoyError, terminalSafe } from '../core/errors/index.ts';
import type { CliDependencies, CommandContext } from './command-context.ts';
import { COMMANDS } from './commands/index.ts';
import type { CandidateSource } from './completion/lookup.ts';
import { EXIT } from './exit-code.ts';
import type { CliIo } from './io.ts';

/** Splits `-o=json`, which kubectl accepts; commander would treat the `=` as part of the value. */
function splitShortFlags(args: readonly string[]): string[] {
  const end = args.indexOf('--');
  return args.flatMap((word, index) => {
    const [, flag, value] = (end < 0 || index < end ? /^(-[a-zA-Z])=(.*)$/s.exec(word) : null) ?? [];
    return flag === undefined || value === undefined ? [word] : [flag, value];
  });
}

/** Returns the chain of known commands at the start of the arguments, such as `rules`, `lint`. */
function commandChain(program: Command, [name, ...rest]: readonly string[]): readonly Command[] {
  const command = program.commands.find((one) => one.name() === name);
  return command === undefined ? [] : [command, ...commandChain(command, rest)];
}

/**
 * Rewrites `help rules lint` to `rules lint --help`, because commander's help command reads only one word. Unknown
 * commands still fail.
 */
function helpAsFlag(program: Command, args: readonly string[]): readonly string[] {
  const index = args.indexOf('help');
  const before = args.slice(0, index);
  const group = before.reduce<Command | undefined>(
    (command, word) => command?.commands.find((one) => one.name() === word),
    program,
  );
  const [name = '-', ...more] = args.slice(index + 1);
  if (index < 0 || group === undefined || group.commands.length === 0 || name.startsWith('-')) return args;
  const words = [...before, name, ...more.filter((word) => !word.startsWith('-'))];
  return commandChain(program, words).length < words.length ? words : [...words, '--help'];
}

/** Hints for kubectl flags that convoy doesn't have. */
const KUBECTL_FLAG_HINTS: Readonly<Record<string, string>> = {
  '-R': 'directories are always read recursively',
  '--recursive': 'directories are always read recursively',
};

/** Converts a usage error of commander to a ConvoyError. */
function usageError({ code, message }: CommanderError, commands: readonly Command[]): ConvoyError {
  const path = commands.map((one) => one.name());
  const text = message.replace(/^error: /, '');
  const [, name = ''] = /'([^']*)'/.exec(text) ?? [];
  const [, suggestion] = /\(Did you mean (?:one of )?([^)]*?)\??\)/.exec(text) ?? [];
  const command = path.join(' ');
  const help = `see \`convoy ${[...path, '--help'].join(' ')}\``;
  const hint = suggestion === undefined ? help : `did you mean ${suggestion}?`;
  switch (code) {
    case 'commander.unknownOption':
      return new ConvoyError('UnknownFlag', { name, hint: KUBECTL_FLAG_HINTS[name] ?? hint });
    case 'commander.unknownCommand':
      return new ConvoyError('UnknownCommand', { name, hint });
    case 'commander.optionMissingArgument':
      return new ConvoyError('FlagValueMissing', { name: name.replace(/ <.*/, ''), command });
    case 'commander.missingArgument':
      return new ConvoyError('ArgumentMissing', { name, hint });
    case 'commander.excessArguments': {
      const { args, registeredArguments } = commands.at(-1) ?? { args: [], registeredArguments: [] };
      const names = args.slice(registeredArguments.length).join(' ');
      return new ConvoyError('TooManyArguments', { names, hint });
    }
    default:
      return new ConvoyError('UsageInvalid', { reason: text.split('\n')[0] ?? text, hint });
  }
}

function buildProgram(context: CommandContext, stdout: string[], stderr: string[]): Command {
  const program = new Command('convoy')
    .description('Deploy to Kubernetes, check the health of what is running, and find out why it fails.')
    .version(`convoy ${context.io.version}`, '--version', 'print the version')
    .helpOption('-h, --help', 'show help')
    .helpCommand('help [command]', 'Show help for a command')
    .exitOverride()
    .configureOutput({
      writeOut: (text) => stdout.push(text),
      writeErr: (text) => stderr.push(text),
      outputError: () => {},
      getOutHelpWidth: () => 112,
      getErrHelpWidth: () => 112,
      getOutHasColors: () => false,
      getErrHasColors: () => false,
    });
  for (const add of COMMANDS) add(program, context);
  for (const command of program.commands) command.helpOption('-h, --help', 'show help');
  return program;
}

/** Runs a command line and returns its exit code. Prints ConvoyErrors and rethrows all other errors. */
export async function runCli(rawIo: CliIo, dependencies: CliDependencies): Promise<number> {
  // Errors quote untrusted file names and rules.
  const io: CliIo = { ...rawIo, err: (text) => rawIo.err(terminalSafe(text)) };
  let exitCode: number = EXIT.ok;
  const stdout: string[] = [];
  const stderr: string[] = [];
  const exit = (code: number): void => {
    exitCode = code;
  };
  const context = { ...dependencies, io, exit };
  const program = buildProgram(context, stdout, stderr);
  const [first, ...rest] = io.args;
  if (first === '__complete' || first === '__completeNoDesc') {
    const { complete } = await import('./completion/complete.ts');
    const source: CandidateSource = async (lookup, flags) =>
      (await import('./commands/completion-lookup.ts')).lookUp(lookup, flags, context);
    await io.out(await complete(program, rest, first === '__complete', source));
    return EXIT.ok;
  }
  const args = helpAsFlag(program, splitShortFlags(io.args));
  try {
    await program.parseAsync(args, { from: 'user' });
  } catch (error) {
    const failure = error instanceof CommanderError ? asConvoyError(error, program, args) : error;
    if (failure instanceof ConvoyError) {
      await io.err(`convoy: ${failure.message}\n`);
      return failure.kind.exitCode;
    }
    if (!(error instanceof CommanderError)) throw error;
    // Help that is printed because the command is missing counts as a usage error.
    exitCode = error.exitCode === 0 ? EXIT.ok : EXIT.unreadable;
  }
  if (stderr.length > 0) await io.err(stderr.join(''));
  if (stdout.length > 0) await io.out(stdout.join(''));
  return exitCode;
}

/** Returns undefined for the errors that commander throws to exit after printing help or the version. */
function asConvoyError(error: CommanderError, program: Command, args: readonly string[]): ConvoyError | undefined {
  const printed = ['commander.help', 'commander.helpDisplayed', 'commander.version'];
  return printed.includes(error.code) ? undefined : usageError(error, commandChain(program, args));
}
