import { plainLine, terminalSafe } from '../../core/errors/index.ts';
import type { ValueFormat } from './print-value.ts';

export type DiffFormat = ValueFormat | { readonly kind: 'diff' } | { readonly kind: 'markdown' };

/** GitHub rejects comments of more than 65,536 characters. */
const MAX_LENGTH = 60_000;

/** Formats a diff as a comment for a pull request. Blocks that don't fit are reduced to their first line. */
export function diffMarkdown(title: string, summary: string, blocks: readonly string[]): string {
  const heading = `### Release \`${plainLine(title).replaceAll('`', "'")}\`\n\n${summary}\n`;
  if (blocks.length === 0) return heading;
  const safe = blocks.map((block) => terminalSafe(block));
  const firstLine = (block: string): string => block.slice(0, block.indexOf('\n') + 1);
  let left = MAX_LENGTH - safe.map(firstLine).join('').length;
  const fitted = safe.map((block) => {
    if (block.length > left) return firstLine(block);
    left -= block.length;
    return block;
  });
  const text = fitted.join('').slice(0, MAX_LENGTH);
  const note = text === safe.join('') ? '' : '\nShortened; run `convoy release diff` for the rest.\n';
  // The fence is longer than any line that could close it.
  const fence = (text.match(/(?<=^ {0,3})`+/gm) ?? []).reduce(
    (most, run) => (run.length < most.length ? most : `${run}\``),
    '```',
  );
  return `${heading}\n${fence}diff\n${text.trimEnd()}\n${fence}\n${note}`;
}
