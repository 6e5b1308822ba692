import { closestName } from '../../../cel/suggestion.ts';
import { ConvoyError } from '../../../core/errors/index.ts';
import {
  assessObjects,
  type CompiledRules,
  compileRuleSets,
  explainRule,
  relatedAmong,
  type Verdict,
} from '../../../core/health/index.ts';
import { asString, refOf } from '../../../core/object/fields.ts';
import type { KubernetesObject } from '../../../core/object/kubernetes-object.ts';
import { ObjectIndex } from '../../../core/object/object-index.ts';
import type { CommandContext } from '../../command-context.ts';
import { EXIT } from '../../exit-code.ts';
import { chooseOutput } from '../../options/choose-output.ts';
import { type ClusterFlags, rejectLiveFlags } from '../../options/cluster-flags.ts';
import { type AssessmentTime, parseDeadlineFlag, parseTime } from '../../options/time.ts';
import { type ExplainedObject, explanationJson, explanationLines } from '../../printers/explanation.ts';
import { printJsonValue } from '../../printers/json-value.ts';
import { readObjects } from '../../read-inputs.ts';
import { builtInSets, loadRuleSets } from '../../rule-sets.ts';
import { failWithProblems, useColour } from '../../terminal.ts';
import { throwUsageError } from '../../usage-error.ts';
import { nameOf, objectsInNamespace, objectsNamed, titleOf } from './select-objects.ts';

/** Raw flags of `rules explain`. */
export interface ExplainFlags extends ClusterFlags {
  readonly filename?: readonly string[];
  readonly rule?: string;
  readonly rules?: readonly string[];
  readonly now?: string;
  readonly deadline?: string;
  readonly output: string;
}

interface Assessed {
  readonly object: KubernetesObject;
  readonly verdict: Verdict;
}

/** Throws RuleUnknown if the named rule applies to none of the objects. */
function checkRule(rule: string, objects: readonly KubernetesObject[], rules: CompiledRules): void {
  const applying = objects.flatMap((object) => rules.select(asString(object['apiVersion']), asString(object['kind'])));
  if (applying.some((one) => one.id === rule || one.rule.name === rule)) return;
  const names = [...new Set(applying.map(({ id }) => id))];
  const [first, ...more] = objects;
  const subject = first !== undefined && more.length === 0 ? titleOf(first) : `any of the ${objects.length} objects`;
  const suggestion = closestName(rule, [...names, ...applying.map((one) => one.rule.name)]);
  const hint =
    suggestion === undefined
      ? `applicable rules: ${names.slice(0, 5).join(', ') || 'none'}`
      : `did you mean ${suggestion}?`;
  throw new ConvoyError('RuleUnknown', { name: rule, object: subject, hint });
}

/** Returns the objects to explain by default: the only object, or else the unhealthy ones. */
function worthExplaining(assessed: readonly Assessed[]): readonly Assessed[] {
  return assessed.length === 1 ? assessed : assessed.filter(({ verdict }) => verdict.state !== 'Healthy');
}

/** Assesses the selected objects of the files or the cluster. Returns an exit code for invalid files. */
async function assessInput(
  name: string | undefined,
  flags: ExplainFlags,
  context: CommandContext,
  policy: { readonly rules: CompiledRules; readonly time: AssessmentTime },
): Promise<{ readonly assessed: readonly Assessed[]; readonly context: readonly KubernetesObject[] } | number> {
  if (flags.filename === undefined) {
    if (name === undefined)
      throwUsageError('no object specified', 'name one in the cluster, such as deploy/web, or pass a file with -f');
    return (await import('./live-objects.ts')).assessLiveObjects(name, flags, context, policy);
  }
  rejectLiveFlags([], flags);
  const input = await readObjects(flags.filename, context.io.files);
  if (input.problems.length > 0) return failWithProblems(context.io, input.problems);
  const objects = input.objects.map(({ object }) => object);
  const inNamespace = objectsInNamespace(objects, flags.namespace);
  const named = new Set(name === undefined ? inNamespace : objectsNamed(inNamespace, name));
  const assessed = assessObjects(objects, policy.rules, { ...policy.time, failFast: true });
  return { assessed: assessed.filter(({ object }) => named.has(object)), context: objects };
}

/** Explains verdicts. Returns the exit code, which is 0 for any verdict. Throws a ConvoyError for invalid flags. */
export async function runExplain(
  name: string | undefined,
  flags: ExplainFlags,
  context: CommandContext,
): Promise<number> {
  const { io } = context;
  const format = chooseOutput(flags.output, ['text', 'json']);
  const now = flags.now === undefined ? io.now() : parseTime('--now', flags.now);
  const deadline = parseDeadlineFlag(flags.deadline, 'rules explain');
  const sets = await loadRuleSets(flags.rules ?? [], await builtInSets(), io);
  if (typeof sets === 'number') return sets;
  const rules = compileRuleSets(sets);
  const input = await assessInput(name, flags, context, { rules, time: { now, deadline } });
  if (typeof input === 'number') return input;

  const { assessed } = input;
  const objects = assessed.map(({ object }) => object);
  if (flags.rule !== undefined) checkRule(flags.rule, objects, rules);
  const chosen = name?.includes('/') ? assessed : worthExplaining(assessed);
  const index = new ObjectIndex([...objects, ...input.context]);
  const explained = chosen.map(({ object, verdict }): ExplainedObject => {
    const related = relatedAmong(index, refOf(object).namespace);
    const rule = flags.rule === undefined ? {} : { rule: flags.rule };
    return { object, title: titleOf(object), verdict, rules: explainRule({ object, rules, now, related, ...rule }) };
  });
  if (format === 'json') {
    await io.out(`${printJsonValue(explanationJson(explained))}\n`);
    return EXIT.ok;
  }
  if (explained.length === 0) await io.err(nothingToExplain(assessed));
  const blocks = explained.map((one) => explanationLines(one, useColour(io)).join('\n'));
  if (blocks.length > 0) await io.out(`${blocks.join('\n\n')}\n`);
  return EXIT.ok;
}

function nothingToExplain(assessed: readonly Assessed[]): string {
  const [first] = assessed;
  if (first === undefined) return 'no objects to explain\n';
  return `all ${assessed.length} objects are healthy; name one to see why: ${nameOf(first.object)}\n`;
}
