import type { Command, Option } from 'commander';
import { OUTPUT_FORMATS } from '../options/output.ts';
import type { Candidate, CandidateSource, Lookup } from './lookup.ts';
import { SHELLS } from './scripts.ts';
import { completeTarget, completeTypeAndName, type FindCandidates } from './targets.ts';

/**
 * Bit flags in the last line of a completion response (`:N`), as defined by cobra
 * (https://github.com/spf13/cobra, completions.go, ShellCompDirective).
 */
const DIRECTIVE = {
  /** The shell completes file names if there are no candidates. */
  default: 0,
  noSpace: 2,
  noFiles: 4,
  /** The candidates are file extensions. */
  extensions: 8,
} as const;

interface Candidates {
  readonly values: readonly Candidate[];
  readonly directive: number;
}

const NOTHING: Candidates = { values: [], directive: DIRECTIVE.noFiles };
const MANIFESTS: Candidates = {
  values: ['yaml', 'yml', 'json'].map((value) => ({ value })),
  directive: DIRECTIVE.extensions,
};

const YAML_OR_JSON = words('json', 'yaml');
const TEXT_OR_VALUE = words('text', 'json', 'yaml', 'jsonpath=');

function words(...values: readonly string[]): Candidates {
  return { values: values.map((value) => ({ value })), directive: DIRECTIVE.noFiles };
}

/** Flags that take manifest files, in any command. */
const MANIFEST_FLAGS = ['--filename', '--rules', '--schema', '--crd'];

/** Values of `-o`, by command. */
const OUTPUTS: Readonly<Record<string, Candidates>> = {
  health: words(...OUTPUT_FORMATS),
  version: YAML_OR_JSON,
  'rules list': words('table', 'json', 'yaml', 'name'),
  'rules lint': words('text', 'json'),
  'rules test': words('text', 'json', 'junit'),
  'rules eval': words('text', 'json'),
  'rules explain': words('text', 'json'),
  'service list': words('table', 'wide', 'json', 'yaml', 'name', 'jsonpath='),
  'service verify': TEXT_OR_VALUE,
  'recovery list': words('table', 'json', 'yaml', 'jsonpath='),
  'recovery show': TEXT_OR_VALUE,
  'recovery retry': TEXT_OR_VALUE,
  'recovery rollback': TEXT_OR_VALUE,
  'recovery hold': TEXT_OR_VALUE,
  'recovery release': TEXT_OR_VALUE,
  'recovery reset': TEXT_OR_VALUE,
  'release list': words('table', 'wide', 'json', 'yaml', 'name', 'jsonpath='),
  'release render': words('yaml', 'json', 'jsonpath='),
  'release diff': words('diff', 'markdown', 'json', 'yaml', 'jsonpath='),
  'release get': words('table', 'json', 'yaml', 'jsonpath='),
  'release health': words('table', 'json', 'yaml', 'jsonpath='),
  'release history': words('table', 'json', 'yaml', 'jsonpath='),
  'fleet preview': words('table', 'json', 'yaml', 'jsonpath='),
  'fleet list': words('table', 'json', 'yaml', 'jsonpath='),
  'fleet status': words('table', 'json', 'yaml', 'jsonpath='),
};

/** Returns the kinds that have their own rules, in lower case if the user started typing in lower case. */
async function kinds(typed: string): Promise<Candidates> {
  const { catalogue } = await import('../../catalogue/index.ts');
  const names = catalogue().flatMap(({ rules }) => rules.flatMap((rule) => rule.kinds ?? []));
  const spelt = /^[a-z]/.test(typed) ? names.map((name) => name.toLowerCase()) : names;
  return words(...[...new Set(spelt)].sort());
}

/** Commands whose arguments are names of objects. */
const NAMED: readonly (readonly [RegExp, Lookup])[] = [
  [/^release (?:get|health|history|render|diff|sync|rollback|suspend|resume)$/, { of: 'releases' }],
  [/^fleet (?!list$)/, { of: 'fleets' }],
  [/^import hand-(?:over|back)$/, { of: 'releases' }],
  [/^service (?:verify|explain)$/, { of: 'serviceSets' }],
  [/^recovery (?!list$)/, { of: 'apps' }],
];

/** Completers of positional arguments, by command. */
const ARGUMENTS: Readonly<Record<string, (typed: string, index: number) => Candidates | Promise<Candidates>>> = {
  completion: () => words(...SHELLS),
  'rules list': kinds,
  'rules show': kinds,
  'rules lint': () => MANIFESTS,
  'rules test': () => MANIFESTS,
  'rules import': (_, index) => (index === 0 ? words('k0rdent') : MANIFESTS),
  'rules export': (_, index) => (index === 0 ? words('k0rdent') : MANIFESTS),
};

function takesValue(option: Option | undefined): option is Option {
  return option !== undefined && (option.required || option.optional);
}

function optionOf(command: Command, word: string): Option | undefined {
  return command.options.find((option) => option.long === word || option.short === word);
}

/** Parser state at the cursor. */
interface Position {
  readonly command: Command;
  /** Positional words after the command's name. */
  readonly args: readonly string[];
  /** The flag whose value is being completed. */
  readonly flag: Option | undefined;
  /** Whether `--` has ended the flags. */
  readonly flagsEnded: boolean;
  /** Values of flags that were typed, by their long names. */
  readonly values: ReadonlyMap<string, string>;
}

function parseWords(program: Command, words: readonly string[]): Position {
  let command = program;
  const args: string[] = [];
  let flag: Option | undefined;
  let flagsEnded = false;
  const values = new Map<string, string>();
  for (const word of words) {
    if (flag !== undefined) {
      values.set(flag.long ?? '', word);
      flag = undefined;
      continue;
    }
    if (!flagsEnded && word === '--') flagsEnded = true;
    else if (!flagsEnded && word.startsWith('-') && word !== '-') {
      const [name = '', value] = word.split(/=(.*)/s);
      const option = optionOf(command, name);
      if (takesValue(option) && value === undefined) flag = option;
      else if (option !== undefined && value !== undefined) values.set(option.long ?? '', value);
    } else {
      const next = args.length === 0 ? command.commands.find((one) => one.name() === word) : undefined;
      if (next === undefined) args.push(word);
      else command = next;
    }
  }
  return { command, args, flag, flagsEnded, values };
}

function nameOf(command: Command): string {
  return command.parent?.parent ? `${nameOf(command.parent)} ${command.name()}` : command.name();
}

/** Flags whose values are looked up, in any command. */
const FLAG_LOOKUPS: Readonly<Record<string, Lookup>> = {
  '--namespace': { of: 'namespaces' },
  '--context': { of: 'contexts' },
  '--target-context': { of: 'contexts' },
};

async function flagValues(
  { command, args: [release] }: Position,
  { long = '' }: Option,
  find: FindCandidates,
): Promise<Candidates> {
  if (long === '--output') return OUTPUTS[nameOf(command)] ?? NOTHING;
  if (long === '--token-file' || long === '--kubeconfig') return { values: [], directive: DIRECTIVE.default };
  if (MANIFEST_FLAGS.includes(long)) return MANIFESTS;
  const isRender = long === '--to' && nameOf(command) === 'release rollback' && release !== undefined;
  const lookup: Lookup | undefined = isRender ? { of: 'renders', release } : FLAG_LOOKUPS[long];
  return lookup === undefined ? NOTHING : { values: await find(lookup), directive: DIRECTIVE.noFiles };
}

function flagsOf(command: Command): Candidates {
  const options = [...command.options, command.createOption('-h, --help', `help for ${command.name()}`)];
  const values = options.flatMap(({ long, short, description }) =>
    [long, short].flatMap((value) => (value ? [{ value, description }] : [])),
  );
  return { values, directive: DIRECTIVE.noFiles };
}

/** Returns the objects that an argument can name. */
async function objectsOf(
  { command, args, values }: Position,
  typed: string,
  find: FindCandidates,
): Promise<readonly string[]> {
  if (values.has('--filename')) return [];
  const name = nameOf(command);
  if (name === 'health') return completeTarget(typed, args[0], find);
  if (name === 'rules explain' || (name === 'rules eval' && args.length === 1)) return completeTypeAndName(typed, find);
  const [, lookup] = NAMED.find(([commands]) => commands.test(name)) ?? [];
  return lookup === undefined ? [] : (await find(lookup)).map(({ value }) => value);
}

async function wordsOf(position: Position, typed: string, find: FindCandidates): Promise<Candidates> {
  const { command, args } = position;
  if (command.commands.length === 0) {
    const declared = command.registeredArguments;
    if (args.length >= declared.length && declared.at(-1)?.variadic !== true) return NOTHING;
    const completer = ARGUMENTS[nameOf(command)];
    if (completer !== undefined) return completer(typed, args.length);
    return words(...(await objectsOf(position, typed, find)).filter((name) => !args.includes(name)));
  }
  if (args.length > 0) return NOTHING;
  const values = [
    ...command.commands.map((one) => ({ value: one.name(), description: one.summary() })),
    ...(command.parent === null ? [{ value: 'help', description: 'Show help for a command' }] : []),
  ];
  return { values, directive: DIRECTIVE.noFiles };
}

async function candidatesFor(
  position: Position,
  word: string,
  find: FindCandidates,
): Promise<{ candidates: Candidates; typed: string }> {
  const { command, flag, flagsEnded } = position;
  if (flag !== undefined) return { candidates: await flagValues(position, flag, find), typed: word };
  if (flagsEnded || !word.startsWith('-') || word === '-') {
    const candidates = word === '-' && !flagsEnded ? flagsOf(command) : await wordsOf(position, word, find);
    return { candidates, typed: word };
  }
  const [name = '', value] = word.split(/=(.*)/s);
  const option = value === undefined ? undefined : optionOf(command, name);
  return takesValue(option)
    ? { candidates: await flagValues(position, option, find), typed: value ?? '' }
    : { candidates: flagsOf(command), typed: word };
}

/**
 * Returns a response in cobra's `__complete` protocol: one `CANDIDATE<tab>DESCRIPTION` per line, then `:DIRECTIVE`.
 * @param typedWords the words after the program's name; the last is the one being typed, '' for a new one
 */
export async function complete(
  program: Command,
  typedWords: readonly string[],
  descriptions: boolean,
  source: CandidateSource,
): Promise<string> {
  const position = parseWords(program, typedWords.slice(0, -1));
  const find: FindCandidates = (lookup) => source(lookup, position.values);
  const { candidates, typed } = await candidatesFor(position, typedWords.at(-1) ?? '', find);
  const all = candidates.directive === DIRECTIVE.extensions;
  const matching = candidates.values.filter(({ value }) => all || value.startsWith(typed));
  const lines = matching.map(({ value, description }) =>
    descriptions && description ? `${value}\t${description.split('\n')[0]}` : value,
  );
  const noSpace = matching.length === 1 && /[=/]$/.test(matching[0]?.value ?? '') ? DIRECTIVE.noSpace : 0;
  return `${[...lines, `:${candidates.directive | noSpace}`].join('\n')}\n`;
}
