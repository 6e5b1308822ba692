import { plainLine, terminalSafe } from '../../core/errors/index.ts';
import type { PathDrift } from '../../core/release/drift/index.ts';
import { objectName } from '../../core/release/index.ts';
import type { ObjectChange } from '../../core/release/preview/changes.ts';
import { printYaml } from './yaml.ts';

const LABELS = {
  create: 'to create',
  update: 'to update',
  recreate: 'to recreate',
  delete: 'to delete',
  orphan: 'to orphan',
  hook: 'to run as hooks',
  error: 'with errors',
  none: 'unchanged',
} as const;

/** Counts the objects by action: `1 to create, 3 unchanged`. */
export function changeSummary(changes: readonly ObjectChange[]): string {
  const counts = Object.entries(LABELS).flatMap(([action, label]) => {
    const { length } = changes.filter((one) => one.action === action);
    return length === 0 ? [] : [`${length} ${label}`];
  });
  return counts.join(', ') || 'no objects';
}

/** Formats the change of one object: a title, then live values after `-` and new ones after `+`. */
export function changeBlock(change: ObjectChange): string {
  const { action, message, object, paths = [] } = change;
  const title = plainLine(`@@ ${action} ${objectName(change)} @@ ${message ?? ''}`).trimEnd();
  const created = linesOf(object).map((line) => `+ ${line}`);
  return terminalSafe(`${[title, ...created, ...paths.flatMap(fieldLines)].join('\n')}\n`);
}

function linesOf(value: unknown): readonly string[] {
  return value === undefined ? [] : printYaml(value).trimEnd().split('\n');
}

/** Formats a field, without the lines that both values start and end with. */
function fieldLines({ path, live, wanted }: PathDrift): readonly string[] {
  const [before = [], after = []] = [live, wanted].map((json) => linesOf(json && JSON.parse(json)));
  // Masked values look the same although they differ.
  const common = (a: readonly string[], b: readonly string[]): number =>
    live === wanted ? 0 : [...a, null].findIndex((line, index) => line !== b[index]);
  const start = common(before, after);
  const end = common(before.slice(start).reverse(), after.slice(start).reverse());
  const marked = (sign: string, lines: readonly string[]) =>
    lines.slice(start, lines.length - end).map((line) => `${sign}   ${line}`);
  return [`  ${plainLine(path)}`, ...marked('-', before), ...marked('+', after)];
}
