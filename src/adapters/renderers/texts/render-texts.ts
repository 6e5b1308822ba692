import { truncateList } from '../../../core/object/text.ts';
import { type RenderedObject, SourceError } from '../../../ports/renderer.ts';
import type { ParseManifests } from '../../../ports/source-tools.ts';

export interface NamedText {
  /** Name used in messages. */
  readonly name: string;
  readonly text: Uint8Array | string;
}

/** Maximum number of problems listed in one message. */
const MAX_LISTED_PROBLEMS = 2;

/** Combines a render's problems into a one-line error. */
export function problemsError(problems: readonly string[]): SourceError {
  return new SourceError(truncateList(problems, MAX_LISTED_PROBLEMS).join('; '), 'terminal');
}

/**
 * Parses manifests and returns their objects in order.
 *
 * @throws SourceError with the file, document and line of invalid input
 */
export async function renderTexts(
  texts: Iterable<NamedText> | AsyncIterable<NamedText>,
  parse: ParseManifests,
  signal: AbortSignal,
): Promise<RenderedObject[]> {
  const found: RenderedObject[] = [];
  const allProblems: string[] = [];
  for await (const { name, text } of texts) {
    signal.throwIfAborted();
    const { objects, problems } = await parse(name, text);
    for (const object of objects) found.push(object);
    allProblems.push(...problems);
  }
  if (allProblems.length > 0) throw problemsError(allProblems);
  return found;
}
