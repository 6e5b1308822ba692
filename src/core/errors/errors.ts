import { truncate } from '../object/text.ts';
import { plainLine } from './plain-text.ts';

/** A controller's response to an error: retry later, give up until something changes, or wait for a dependency. */
export type RetryClass = 'retry' | 'terminal' | 'wait';

/** One row of the error table. */
export interface ErrorKind {
  /** Description of the error. `{name}` is a placeholder; never fill one with a secret. */
  readonly message: string;
  /** The fix, as an instruction to the user. */
  readonly hint: string;
  readonly retry: RetryClass;
  readonly httpStatus: number;
  /** 2: invalid usage or input; 3: cluster error; 4: timeout; 70: a bug in convoy (EX_SOFTWARE in sysexits.h). */
  readonly exitCode: number;
}

const unreadable = { retry: 'terminal', httpStatus: 422, exitCode: 2 } as const;
const usage = { retry: 'terminal', httpStatus: 400, exitCode: 2 } as const;
const unreachable = { retry: 'retry', httpStatus: 502, exitCode: 3 } as const;

/** All user-facing errors. docs/errors.md is generated from this table. */
export const ERRORS = {
  InputNotFound: { ...unreadable, httpStatus: 404, message: 'no such file', hint: 'check the path' },
  InputForbidden: {
    ...unreadable,
    httpStatus: 403,
    message: 'permission denied',
    hint: 'make it readable, for example with `chmod +r`',
  },
  InputUnreadable: {
    ...unreadable,
    message: 'cannot be read ({reason})',
    hint: 'check that it is a regular file or a directory',
  },
  InputEmpty: {
    ...unreadable,
    message: 'contains no objects',
    hint: 'check the command that wrote it: `kubectl get … -o yaml` writes at least a List',
  },
  DirectoryEmpty: {
    ...unreadable,
    message: 'contains no *.yaml, *.yml or *.json file',
    hint: 'pass a directory that contains manifests',
  },
  InputTooLarge: {
    ...unreadable,
    httpStatus: 413,
    message: 'is too large ({size}, the limit is {limit})',
    hint: 'split it, for example one `kubectl get` for each namespace',
  },
  YamlDocumentTooLarge: {
    ...unreadable,
    httpStatus: 413,
    message: 'the YAML document is too large ({size}, the limit is {limit})',
    hint: 'use JSON (`kubectl get … -o json`), which needs far less memory',
  },
  InputCompressed: { ...unreadable, message: 'is compressed', hint: 'decompress it first, for example with `gunzip`' },
  InputBinary: { ...unreadable, message: 'is not text (byte {byte} at offset {offset})', hint: 'pass YAML or JSON' },
  InputNotUtf8: {
    ...unreadable,
    message: 'is not valid UTF-8 (byte {byte} at offset {offset})',
    hint: 'save it as UTF-8, for example with `iconv -t UTF-8`',
  },
  YamlInvalid: { ...unreadable, message: '{reason}', hint: 'fix the YAML on this line or the one before' },
  YamlTab: { ...unreadable, message: 'found a tab in the indentation', hint: 'indent with spaces' },
  YamlTruncated: {
    ...unreadable,
    message: '{reason}',
    hint: 'add the missing end of the YAML, or fetch the file again if it is truncated',
  },
  YamlTemplate: {
    ...unreadable,
    message: 'found an unrendered template ({{ … }})',
    hint: 'render it first, for example with `helm template`',
  },
  YamlNotFinite: {
    ...unreadable,
    message: '{value} cannot be represented in JSON',
    hint: 'write a finite number, or quote it to make it a string',
  },
  YamlAliasBomb: {
    ...unreadable,
    message: 'aliases (*name) expand {written} nodes to more than {limit}',
    hint: 'replace nested aliases with their values',
  },
  YamlAliasCircle: {
    ...unreadable,
    message: 'the alias *{name} is used inside its own anchor',
    hint: 'remove the circular reference',
  },
  JsonInvalid: { ...unreadable, message: 'invalid JSON: {reason}', hint: 'fix the JSON on this line' },
  JsonTruncated: {
    ...unreadable,
    message: 'unexpected end of JSON input',
    hint: 'fetch the file again: it is truncated',
  },
  DuplicateKey: { ...unreadable, message: 'duplicate key {key}', hint: 'remove one of them' },
  TooDeep: {
    ...unreadable,
    message: 'nested more than {limit} levels deep',
    hint: 'check that the input contains Kubernetes objects',
  },
  NotAnObject: {
    ...unreadable,
    message: 'expected a Kubernetes object, found {what}',
    hint: 'pass the output of `kubectl get … -o yaml`: an object starts with apiVersion: and kind:',
  },
  KindMissing: { ...unreadable, message: 'object has no kind', hint: 'add apiVersion: and kind:' },
  ApiVersionMissing: {
    ...unreadable,
    message: '{kind} has no apiVersion',
    hint: 'add apiVersion:, for example apps/v1',
  },
  FieldNotText: { ...unreadable, message: '{field} is {what}, not a string', hint: 'write {field}: as a string' },
  ItemsNotAList: {
    ...unreadable,
    message: 'items of {kind} is {what}, not a list',
    hint: 'write items: as a list of objects',
  },
  RulesAsObject: {
    ...unreadable,
    message: '{kind} contains health rules, not an object to assess',
    hint: 'pass the file with --rules',
  },
  NoRules: {
    ...unreadable,
    message: 'contains no health rules',
    hint: 'pass a GlobalHealthRuleSet, a HealthRuleSet, a k0rdent rule ConfigMap, a rule.yaml or a directory containing them',
  },
  RuleSetInvalid: { ...unreadable, message: '{path} {reason}', hint: 'fix the rule set' },
  UnknownCommand: { ...usage, message: 'unknown command "{name}"', hint: '{hint}' },
  UnknownFlag: { ...usage, message: 'unknown flag {name}', hint: '{hint}' },
  FlagValueMissing: { ...usage, message: 'flag {name} requires a value', hint: 'see `convoy {command} --help`' },
  ArgumentMissing: { ...usage, message: 'missing required argument <{name}>', hint: '{hint}' },
  TooManyArguments: { ...usage, message: 'too many arguments: {names}', hint: '{hint}' },
  UsageInvalid: { ...usage, message: '{reason}', hint: '{hint}' },
  TimeInvalid: {
    ...usage,
    message: '{flag} "{value}" is not a valid time',
    hint: 'use RFC 3339, for example 2026-03-02T10:00:00Z',
  },
  DurationInvalid: { ...usage, message: '{reason}', hint: 'see `convoy {command} --help`' },
  OutputInvalid: {
    ...usage,
    message: 'unknown output format "{value}"',
    hint: 'use one of {formats}',
  },
  JsonPathInvalid: {
    ...usage,
    message: 'jsonpath "{value}": {reason}',
    hint: 'use kubectl syntax, for example jsonpath={.items[*].name}',
  },
  JsonPathTooLarge: {
    ...usage,
    message: 'the jsonpath template matches too many values',
    hint: 'use explicit field names, and recursive descent (..) at most once',
  },
  SelectorInvalid: {
    ...usage,
    message: 'selector "{value}": {reason}',
    hint: 'use kubectl syntax, for example app=web,tier!=cache or "env in (a,b)"',
  },
  RuleKindUnknown: { ...usage, httpStatus: 404, message: 'no rule for "{name}"', hint: '{hint}' },
  RuleUnknown: { ...usage, httpStatus: 404, message: 'no rule named "{name}" applies to {object}', hint: '{hint}' },
  RuleTestsMissing: {
    ...unreadable,
    message: 'contains no rule.test.yaml',
    hint: 'create one with test cases: `cases: [{name, object: FILE, state}]`',
  },
  ObjectNotInInput: { ...usage, httpStatus: 404, message: '{name} not found in the input', hint: '{hint}' },
  SchemaUnknown: {
    ...unreadable,
    message: 'contains no schema for any kind',
    hint: 'pass a CustomResourceDefinition, an OpenAPI document, or a JSON schema with x-kubernetes-group-version-kind',
  },
  ShellUnknown: { ...usage, message: 'unsupported shell "{shell}"', hint: 'use bash, zsh or fish' },
  OutputUnwritable: {
    ...unreadable,
    message: 'cannot write the output ({reason})',
    hint: 'free up disk space, or redirect the output elsewhere',
  },
  NumberInvalid: {
    ...usage,
    message: '{flag} must be an integer from 0 to {max}, got {value}',
    hint: 'use only digits, for example `{flag} 0`',
  },
  PortTaken: {
    ...usage,
    httpStatus: 409,
    message: 'cannot listen on port {port} ({reason})',
    hint: 'choose another port, or omit --port to use a free one',
  },
  AddressTaken: {
    ...usage,
    httpStatus: 409,
    message: 'cannot listen on port {port} ({reason})',
    hint: 'choose another port with {flag}',
  },
  KubeconfigTaken: {
    ...usage,
    httpStatus: 409,
    message: '{path} already exists and is not a sandbox kubeconfig',
    hint: 'choose a path that does not exist, to avoid overwriting the credentials of other clusters',
  },
  ControlPlaneMissing: {
    ...usage,
    httpStatus: 404,
    message: 'the real control plane has not been built',
    hint: 'run `make real-control-plane` in a checkout of convoy (needs Go 1.26; up to 15 minutes), or omit --real',
  },
  ControlPlaneFailed: {
    ...usage,
    httpStatus: 503,
    message: 'the control plane did not start: {reason}',
    hint: 'fix that error, or omit --real to use the simulated cluster',
  },
  FileUnwritable: {
    ...usage,
    httpStatus: 403,
    message: 'cannot write {path} ({reason})',
    hint: 'choose a path in an existing, writable directory',
  },
  StoreLocked: {
    ...usage,
    httpStatus: 409,
    message: 'the store {path} is in use by another process',
    hint: 'stop that process, or set REDIS_URL to run several replicas',
  },
  StoreOnNetwork: {
    ...usage,
    message: 'the store {path} is on {filesystem}, where SQLite cannot lock it safely',
    hint: 'set SQLITE_PATH to a local disk or a block volume, or set REDIS_URL',
  },
  StoreVersionUnknown: {
    ...usage,
    message: 'the store {store} has schema version {found}, but this convoy supports version {supported}',
    hint: 'run the version of convoy that wrote it, or use an empty store',
  },
  StoreUnusable: {
    ...usage,
    message: 'cannot open the store {path}: {reason}',
    hint: 'set SQLITE_PATH to a store of convoy or a new file, in a writable folder with free space',
  },
  RedisUrlInvalid: {
    ...usage,
    message: 'the Redis URL is invalid',
    hint: 'write redis://[USER:PASSWORD@]HOST[:PORT][/DB], or rediss:// for TLS, and percent-encode the password',
  },
  RedisRefused: {
    ...usage,
    message: 'Redis at {address} refused the connection: {reason}',
    hint: 'check the user, its permissions, the password and the database number in REDIS_URL',
  },
  RedisClusterMode: {
    ...usage,
    message: 'Redis at {address} runs in cluster mode, which cannot write several keys atomically',
    hint: 'use a server with `cluster-enabled no`',
  },
  RedisNotDurable: {
    ...usage,
    message: 'Redis at {address} cannot confirm that writes are on disk',
    hint: 'use Redis 7.2 or later, or Valkey, with `appendonly yes`, or unset REDIS_DURABILITY',
  },
  GitHubKeyInvalid: {
    ...usage,
    message: 'the private key of GitHub App {appId} is not an RSA key in PEM format',
    hint: "set GITHUB_APP_PRIVATE_KEY_FILE to the .pem file from the App's settings",
  },
  ObjectsMissing: {
    ...usage,
    message: 'no objects specified',
    hint: 'select objects in a cluster (`convoy health deploy/web`, -l app=web, --all-kinds) or pass files: kubectl get all -o yaml | convoy health -f -',
  },
  FilesOrCluster: {
    ...usage,
    message: '{named} cannot be used with -f',
    hint: 'remove one of them',
  },
  ObjectNotFound: { ...usage, httpStatus: 404, message: '{what}', hint: 'check the name, -n and --context' },
  KindNotServed: {
    ...usage,
    httpStatus: 404,
    message: '{where} has no resource type "{name}"',
    hint: '{hint}',
  },
  ReleasesNotServed: {
    ...usage,
    httpStatus: 404,
    message: '{where} does not have the Release CRD',
    hint: 'install convoy: run `convoy install --only crds | kubectl apply --server-side -f -`, then run it again without --only crds',
  },
  MoveRefused: { ...usage, httpStatus: 409, message: 'cannot move release {name}: {reason}', hint: '{hint}' },
  ReleaseNotFound: {
    ...usage,
    httpStatus: 404,
    message: 'release "{name}" not found in namespace {namespace}',
    hint: '{hint}',
  },
  ReleaseUnreadable: {
    ...unreadable,
    message: 'cannot read release {namespace}/{name}: {reason}',
    hint: 'update the CRDs to this version of convoy: `convoy install --only crds | kubectl apply --server-side -f -`',
  },
  FleetsNotServed: {
    ...usage,
    httpStatus: 404,
    message: '{where} does not have the Fleet CRD',
    hint: 'run `convoy install --only crds | kubectl apply --server-side -f -`, then run it again without --only crds',
  },
  FleetNotFound: {
    ...usage,
    httpStatus: 404,
    message: 'fleet "{name}" not found in namespace {namespace}',
    hint: 'see `convoy fleet list -A`',
  },
  FleetInvalid: {
    ...unreadable,
    message: 'fleet {name}: {reason}',
    hint: 'see `kubectl explain fleet.spec`',
  },
  ServiceSetsNotServed: {
    ...usage,
    httpStatus: 404,
    message: '{where} does not have the ServiceSet CRD',
    hint: 'select the k0rdent management cluster with --context',
  },
  ServiceSetNotFound: {
    ...usage,
    httpStatus: 404,
    message: 'ServiceSet "{name}" not found in namespace {namespace}',
    hint: '{hint}',
  },
  ServiceNotFound: {
    ...usage,
    httpStatus: 404,
    message: 'ServiceSet {serviceSet} has no service "{name}"',
    hint: '{hint}',
  },
  RenderUnknown: { ...usage, httpStatus: 404, message: 'release {name} has no render "{render}"', hint: '{hint}' },
  RenderImpossible: { ...unreadable, message: 'cannot render release {name}: {reason}', hint: '{hint}' },
  DiffImpossible: { ...unreadable, message: 'cannot diff release {name}: {reason}', hint: '{hint}' },
  RecoveryNotFound: {
    ...usage,
    httpStatus: 404,
    message: 'found no deployment "{name}", and no such app in namespace {namespace}',
    hint: 'see `convoy recovery list -A`',
  },
  RecoveryUnreachable: {
    ...unreachable,
    message: 'cannot use the recovery API at {url} ({reason})',
    hint: 'check {flag} and that the recovery controller runs',
  },
  RecoveryDenied: {
    ...unreachable,
    retry: 'terminal',
    message: '{url} denies access ({detail})',
    hint: 'check --token-file or CONVOY_RECOVERY_TOKEN',
  },
  RollbackTimeout: {
    retry: 'wait',
    httpStatus: 504,
    exitCode: 4,
    message: 'timed out after {timeout} waiting for the rollback of {namespace}/{app}',
    hint: 'check its progress with `convoy recovery show -n {namespace} {app}`',
  },
  SettingsInvalid: { ...usage, message: 'the recovery settings are invalid', hint: 'fix these environment variables' },
  KubeconfigUnusable: { ...usage, message: '{what}', hint: '{hint}' },
  ClusterUnreachable: { ...unreachable, message: '{what}', hint: '{hint}' },
  ClusterRefused: { ...unreachable, retry: 'terminal', message: '{what}', hint: '{hint}' },
  WaitTimeout: {
    retry: 'retry',
    httpStatus: 504,
    exitCode: 4,
    message: '{where}: timed out after {timeout}: {what}',
    hint: 'fix the reported problem, or increase --timeout',
  },
  Internal: {
    retry: 'terminal',
    httpStatus: 500,
    exitCode: 70,
    message: 'internal error: {reason}',
    hint: 'please report this bug and include the command you ran',
  },
} as const satisfies Readonly<Record<string, ErrorKind>>;

export type ErrorCode = keyof typeof ERRORS;

/** Values of a message's placeholders. Control characters are replaced, so that the message stays on one line. */
export type ErrorValues = Readonly<Record<string, string | number>>;

function fill(template: string, values: ErrorValues): string {
  return template.replace(/\{(\w+)\}/g, (whole, name: string) => {
    const value = values[name];
    return value === undefined ? whole : oneLine(String(value));
  });
}

/** Longer values are truncated with an ellipsis. */
const MAX_VALUE_LENGTH = 300;

function oneLine(text: string): string {
  const flat = plainLine(text);
  return truncate(flat, MAX_VALUE_LENGTH);
}

/** Formats an error as one line: `MESSAGE; HINT`. */
export function errorText(code: ErrorCode, values: ErrorValues = {}): string {
  const { message, hint } = ERRORS[code];
  return `${fill(message, values)}; ${fill(hint, values)}`;
}

/** An error that fails a command or a request. Its message is shown to the user. */
export class ConvoyError extends Error {
  override readonly name = 'ConvoyError';
  readonly code: ErrorCode;
  readonly values: ErrorValues;

  constructor(code: ErrorCode, values: ErrorValues = {}) {
    super(errorText(code, values));
    this.code = code;
    this.values = values;
  }

  get kind(): ErrorKind {
    return ERRORS[this.code];
  }
}
