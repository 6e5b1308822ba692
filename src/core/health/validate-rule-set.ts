import { asString, field } from '../object/fields.ts';
import type { KubernetesObject } from '../object/kubernetes-object.ts';
import { truncate, truncateList } from '../object/text.ts';
import { type CompiledSet, compileSet, fieldsOf } from './compile.ts';
import { readRuleSet } from './read-rule-set.ts';
import { type ReferencedPath, referencedPathsOf } from './referenced-paths.ts';
import type { RuleIssue, RuleProblem } from './rule.ts';

/** Maximum number of errors listed in the condition message. */
const MAX_LISTED_ERRORS = 10;
/** Maximum length of the condition message, in characters. */
const MAX_MESSAGE = 4_096;

/** The result of validating a rule set, including the content of its Ready condition. */
export interface RuleSetReport {
  readonly status: 'True' | 'False';
  readonly reason: 'RulesCompile' | 'RuleInvalid';
  readonly message: string;
  /** The first error in one sentence, for Releases that select the set. Undefined if the set is valid. */
  readonly fault?: string;
  /** The paths that each rule reads, by rule name. */
  readonly reads: ReadonlyMap<string, readonly ReferencedPath[]>;
  /** Expressions that don't compile. */
  readonly errors: readonly ExpressionError[];
}

/** A compile error in an expression of a rule. */
export type ExpressionError = Pick<RuleIssue, 'rule' | 'field' | 'line' | 'column' | 'message'>;

/** A rule set of a cluster, compiled. */
export interface ValidatedRuleSet {
  readonly report: RuleSetReport;
  /** Undefined if the document has no usable rule. */
  readonly compiled: CompiledSet | undefined;
}

/**
 * Compiles every rule of a rule set, yielding after each expression. The report lists the invalid rules with a caret
 * under each error. Never throws.
 * @param known the same rule set, if it was compiled before
 */
export function* validateRuleSet(
  object: KubernetesObject,
  known?: CompiledSet,
): Generator<undefined, ValidatedRuleSet> {
  const name = asString(field(object['metadata'], 'name'));
  // The operator sends the rules of a ConfigMap as JSON.
  const { set, problems } = readRuleSet(object, name, { parseYaml: JSON.parse });
  const compiled = known ?? (set === undefined ? undefined : compileSet(set));
  const errors: RuleIssue[] = [];
  const reads = new Map<string, readonly ReferencedPath[]>();
  for (const rule of compiled?.rules ?? []) {
    for (const where of fieldsOf(rule.rule)) {
      const expression = rule.expression(where);
      if (expression?.ok === false) errors.push(...expression.issues.filter(({ severity }) => severity === 'error'));
      yield;
    }
    reads.set(rule.rule.name, referencedPathsOf(rule));
  }
  const report = reportOf(name, set?.rules.length ?? 0, problems, errors);
  return { report: { ...report, reads, errors: errors.map(expressionError) }, compiled };
}

export function expressionError({ rule, field: where, line, column, message }: RuleIssue): ExpressionError {
  return { rule, field: where, line, column, message };
}

function reportOf(
  name: string,
  count: number,
  problems: readonly RuleProblem[],
  errors: readonly RuleIssue[],
): Omit<RuleSetReport, 'reads' | 'errors'> {
  const messages = [...problemMessages(problems), ...issuesByRule(errors)];
  if (messages.length === 0) {
    const message = count === 1 ? '1 rule compiles' : `${count} rules compile`;
    return { status: 'True', reason: 'RulesCompile', message };
  }
  const message = truncate(truncateList(messages, MAX_LISTED_ERRORS).join('\n'), MAX_MESSAGE);
  return {
    status: 'False',
    reason: 'RuleInvalid',
    message,
    fault: truncate(firstError(name, problems, errors), MAX_MESSAGE),
  };
}

/** Returns one message per structural problem of the document. */
function problemMessages(problems: readonly RuleProblem[]): readonly string[] {
  return problems.map(({ path, message }) => (path === '' ? message : `${path} ${message}`));
}

/** Returns one message per rule that does not compile: `SET#RULE FIELD LINE:COLUMN: …`, source line and caret. */
function issuesByRule(errors: readonly RuleIssue[]): readonly string[] {
  const first = new Map<string, RuleIssue>();
  for (const issue of errors) {
    const id = `${issue.set}#${issue.rule}`;
    if (!first.has(id)) first.set(id, issue);
  }
  return [...first].map(([id, { field: where, text }]) => `${id} ${where} ${text}`);
}

function firstError(name: string, problems: readonly RuleProblem[], errors: readonly RuleIssue[]): string {
  const [first = ''] = [
    ...problems.map(({ path, message }) => `rule set ${name}: ${path === '' ? message : `${path} ${message}`}`),
    ...errors.map(
      ({ rule, field: where, line, column, message }) =>
        `rule set ${name}, rule ${rule}, ${where}, line ${line}, column ${column}: ${message}`,
    ),
  ];
  const count = problems.length + errors.length;
  return count === 1 ? first : `${first} (and ${count - 1} more in this set)`;
}
