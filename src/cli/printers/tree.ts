import { plainLine } from '../../core/errors/index.ts';
import { withCause } from '../../core/health/cause.ts';
import { displayName } from '../../core/object/display-name.ts';
import { refOf } from '../../core/object/fields.ts';
import { groupProblems, type Problem, type ProblemInput } from '../problems.ts';
import type { HealthReport } from '../report.ts';
import { inColour, layOut, summaryLine } from './table.ts';

/** Maximum number of Pods listed below an owner: replicas usually fail for the same reason. */
const MAX_PODS = 3;

type Row = readonly [state: string, text: string];

/** Formats the unhealthy objects as one tree per problem, followed by a summary. */
export function printTree(report: HealthReport, input: ProblemInput, colour: boolean): string {
  const problems = groupProblems(input);
  const lines = layOut(
    problems.flatMap((problem) => [[problem.verdict.state, describe(problem, '')], ...rowsBelow(problem, '')]),
  );
  const count = `${problems.length || 'no'} ${problems.length === 1 ? 'problem' : 'problems'}`;
  return [...(colour ? lines.map(inColour) : lines), `${count} in ${summaryLine(report)}`, ''].join('\n');
}

/** Describes an object. Omits the namespace of its owner, and the cause if the objects below show it. */
function describe({ object, verdict, cause, children }: Problem, ownerNamespace: string): string {
  const ref = refOf(object);
  const name = displayName(ref.namespace === ownerNamespace ? { ...ref, namespace: '' } : ref);
  const message = children.length === 0 ? withCause(verdict.message, cause) : verdict.message;
  return [name, message]
    .filter((text) => text !== '')
    .map(plainLine)
    .join(': ');
}

/** Returns the rows of a problem's descendants. A row has a state only if it differs from its owner's. */
function rowsBelow(owner: Problem, indent: string): readonly Row[] {
  // A ReplicaSet with failing Pods only repeats the counts of its Deployment.
  const children = owner.children.flatMap((child) =>
    child.object['kind'] === 'ReplicaSet' && child.children.length > 0 ? child.children : [child],
  );
  const omitted = new Set(children.filter(({ object }) => object['kind'] === 'Pod').slice(MAX_PODS));
  const rows = children
    .filter((child) => !omitted.has(child))
    .flatMap((child, index): readonly Row[] => {
      const [branch, trunk] = index === children.length - 1 ? ['└─ ', '   '] : ['├─ ', '│  '];
      const state = child.verdict.state === owner.verdict.state ? '' : child.verdict.state;
      return [
        [state, indent + branch + describe(child, refOf(owner.object).namespace)],
        ...rowsBelow(child, indent + trunk),
      ];
    });
  if (omitted.size > 0) rows.push(['', `${indent}└─ and ${omitted.size} more ${omitted.size === 1 ? 'pod' : 'pods'}`]);
  return rows;
}
