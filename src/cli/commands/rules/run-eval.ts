import { ConvoyError } from '../../../core/errors/index.ts';
import { type ExpressionResult, evaluateExpression } from '../../../core/health/evaluate-expression.ts';
import type { KubernetesObject } from '../../../core/object/kubernetes-object.ts';
import type { CommandContext } from '../../command-context.ts';
import { EXIT } from '../../exit-code.ts';
import type { CliIo } from '../../io.ts';
import { chooseOutput } from '../../options/choose-output.ts';
import { type ClusterFlags, rejectLiveFlags } from '../../options/cluster-flags.ts';
import { parseTime } from '../../options/time.ts';
import { explainedExpression } from '../../printers/explained-expression.ts';
import { printJsonValue } from '../../printers/json-value.ts';
import { readObjects } from '../../read-inputs.ts';
import { failWithProblems, useColour } from '../../terminal.ts';
import { objectsInNamespace, selectOneObject } from './select-objects.ts';

/** Raw flags of `rules eval`. */
export interface EvalFlags extends ClusterFlags {
  readonly filename?: string;
  readonly now?: string;
  readonly costLimit?: string;
  readonly explain?: boolean;
  readonly output: string;
}

/** Returns the object from the file or the cluster, or an empty one if none is given. Returns an exit code for an invalid file. */
async function readObject(
  name: string | undefined,
  flags: EvalFlags,
  context: CommandContext,
): Promise<KubernetesObject | number> {
  if (flags.filename === undefined) {
    return name === undefined ? {} : (await import('./live-objects.ts')).getLiveObject(name, flags, context);
  }
  rejectLiveFlags([], flags);
  const { objects, problems } = await readObjects([flags.filename], context.io.files);
  if (problems.length > 0) return failWithProblems(context.io, problems);
  const all = objects.map(({ object }) => object);
  return selectOneObject(objectsInNamespace(all, flags.namespace), name);
}

/** Reads `--cost-limit`. Throws UsageInvalid. */
function costLimitOf(value: string): number {
  if (/^[1-9]\d{0,14}$/.test(value)) return Number(value);
  throw new ConvoyError('UsageInvalid', {
    reason: `--cost-limit "${value}" is not a positive integer`,
    hint: 'use a value such as 1000000',
  });
}

/**
 * Evaluates an expression on an object and prints the value. Returns the exit code; throws a ConvoyError for invalid
 * flags.
 */
export async function runEval(
  expression: string,
  name: string | undefined,
  flags: EvalFlags,
  context: CommandContext,
): Promise<number> {
  const { io } = context;
  const format = chooseOutput(flags.output, ['text', 'json']);
  const options = {
    now: flags.now === undefined ? io.now() : parseTime('--now', flags.now),
    ...(flags.costLimit === undefined ? {} : { costLimit: costLimitOf(flags.costLimit) }),
  };
  const object = await readObject(name, flags, context);
  if (typeof object === 'number') return object;
  const result = evaluateExpression(expression, object, options);
  if (result.outcome === 'refused') {
    await io.err(result.issues.map((issue) => `${issue}\n`).join(''));
    return EXIT.unreadable;
  }
  const explained = flags.explain === true;
  if (format === 'json') await io.out(`${printJsonValue(jsonOf(expression, result, explained))}\n`);
  else await printText(expression, result, explained, io);
  return result.outcome === 'value' ? EXIT.ok : EXIT.notHealthy;
}

type Evaluated = Exclude<ExpressionResult, { outcome: 'refused' }>;

function jsonOf(expression: string, result: Evaluated, explained: boolean): object {
  return {
    expression,
    type: result.type,
    cost: result.cost,
    ...(result.outcome === 'value' ? { value: result.value } : { error: result.message }),
    ...(explained ? { because: result.because, steps: result.steps } : {}),
  };
}

async function printText(expression: string, result: Evaluated, explained: boolean, io: CliIo): Promise<void> {
  if (explained) await io.out(`${explainedExpression(expression, result.steps, useColour(io)).join('\n')}\n\n`);
  if (result.outcome === 'error') await io.err(`${result.text}\n`);
  else await io.out(`${printJsonValue(result.value)}\n`);
}
