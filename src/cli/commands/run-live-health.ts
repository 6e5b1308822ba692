import { ConvoyError } from '../../core/errors/index.ts';
import { compileRuleSets } from '../../core/health/index.ts';
import type { CommandContext } from '../command-context.ts';
import { EXIT } from '../exit-code.ts';
import { withClusterErrors } from '../live/cluster-errors.ts';
import { findQueries, type LiveSession } from '../live/session.ts';
import { parseTargets, type Scope, type Targets } from '../live/targets.ts';
import type { ClusterFlags, ConfigOverrides } from '../options/cluster-flags.ts';
import { configOverrides } from '../options/cluster-flags.ts';
import { parseLabelSelector } from '../options/label-selector.ts';
import { type OutputFormat, parseOutput } from '../options/output.ts';
import type { AssessmentTime, WaitLimit } from '../options/time.ts';
import { parseDeadlineFlag, parseRequestTimeout, parseTime, waitLimit } from '../options/time.ts';
import { builtInSets, loadRuleSets } from '../rule-sets.ts';
import type { HealthFlags } from './run-health.ts';

/** Raw flags of `convoy health` without `-f`. */
export interface LiveHealthFlags extends HealthFlags, ClusterFlags {
  readonly allNamespaces?: boolean;
  readonly allKinds?: boolean;
  readonly wait?: boolean;
  readonly timeout?: string;
  readonly watch?: boolean;
  readonly logs?: boolean;
}

interface LiveOptions {
  readonly targets: Targets;
  readonly choice: ConfigOverrides;
  readonly requestTimeout: number | undefined;
  readonly format: OutputFormat;
  readonly time: () => AssessmentTime;
  /** Undefined without `--wait`. */
  readonly wait: WaitLimit | undefined;
  readonly watch: boolean;
  readonly logs: boolean;
}

/** Validates `--watch`, which needs an output format that can be streamed. */
function watches({ watch = false, wait = false }: LiveHealthFlags, { kind }: OutputFormat): boolean {
  if (!watch) return false;
  if (wait) {
    throw new ConvoyError('UsageInvalid', {
      reason: '--watch and --wait are mutually exclusive',
      hint: 'remove one of them',
    });
  }
  if (kind === 'table' || kind === 'wide' || kind === 'json') return true;
  const hint = 'use -o table, wide or json (one line per change)';
  throw new ConvoyError('UsageInvalid', { reason: `--watch does not support -o ${kind}`, hint });
}

/** Validates `--logs`. Logs are printed after the final table, and would corrupt machine-readable output. */
function showsLogs({ logs = false, watch = false }: LiveHealthFlags, { kind }: OutputFormat): boolean {
  if (!logs) return false;
  const other = watch ? '--watch' : kind === 'table' || kind === 'wide' || kind === 'tree' ? undefined : `-o ${kind}`;
  if (other === undefined) return true;
  throw new ConvoyError('UsageInvalid', {
    reason: `--logs and ${other} are mutually exclusive`,
    hint: 'use --logs with -o table, wide or tree',
  });
}

async function parseFlags(words: readonly string[], flags: LiveHealthFlags, clock: () => number): Promise<LiveOptions> {
  const { output, now, deadline, selector = '' } = flags;
  const targets = parseTargets(words, flags);
  const format = parseOutput(output);
  if (format.kind === 'jsonpath') (await import('../jsonpath/parse.ts')).parseJsonPath(format.template);
  // Reject an invalid selector before contacting the cluster.
  parseLabelSelector(selector);
  const fixed = now === undefined ? undefined : parseTime('--now', now);
  // A wait has its own timeout, and often follows the fix of an object that has been failing for long.
  const limit =
    flags.wait === true && deadline === undefined ? {} : { deadline: parseDeadlineFlag(deadline, 'health') };
  return {
    targets,
    choice: configOverrides(flags),
    requestTimeout: parseRequestTimeout(flags.requestTimeout, 'health'),
    format,
    wait: waitLimit(flags, 'health'),
    watch: watches(flags, format),
    logs: showsLogs(flags, format),
    time: () => ({ now: fixed ?? clock(), ...limit }),
  };
}

/**
 * Prints the health of live objects. Returns the exit code; throws a ConvoyError for invalid flags and cluster errors.
 */
export async function runLiveHealth(
  words: readonly string[],
  flags: LiveHealthFlags,
  { io, connectCluster }: CommandContext,
): Promise<number> {
  const options = await parseFlags(words, flags, io.now);
  const sets = await loadRuleSets(flags.rules ?? [], await builtInSets(), io);
  if (typeof sets === 'number') return sets;

  const rules = compileRuleSets(sets);
  const code = await withClusterErrors(async () => {
    const connection = await connectCluster(options.choice, { timeout: options.requestTimeout });
    try {
      const scope: Scope = {
        namespace: flags.allNamespaces === true ? '' : connection.namespace,
        ...(flags.selector === undefined ? {} : { labelSelector: flags.selector }),
      };
      const { requestTimeout: timeout, format, logs, wait } = options;
      const find = (ms = timeout) => findQueries({ connection, rules, timeout: ms }, options.targets, scope);
      const session = {
        io,
        connection,
        rules,
        format,
        timeout,
        logs,
        assessmentTime: options.time,
        firstUnhealthy: new Map<string, number>(),
      };
      if (wait === undefined) return await run({ ...session, ...(await find()) }, options);
      const findWithin = (ms: number) => find(Math.min(ms, timeout ?? ms));
      const { found, left } = await (await import('../live/await-kinds.ts')).awaitKinds(
        connection,
        io,
        wait,
        findWithin,
      );
      return await (await import('../live/wait.ts')).waitForHealth({ ...session, ...found }, left);
    } finally {
      await connection.close();
    }
  });
  return flags.exitZero === true && code === EXIT.notHealthy ? EXIT.ok : code;
}

async function run(session: LiveSession, { watch }: LiveOptions): Promise<number> {
  if (watch) return (await import('../live/watch.ts')).watchHealth(session);
  return (await import('../live/print-once.ts')).printOnce(session);
}
