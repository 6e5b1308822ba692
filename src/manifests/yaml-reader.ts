import { constructFromEvents, EVENT_ID, type Event, getScalarValue, parseEvents, YAMLException } from 'js-yaml';
import { errorText } from '../core/errors/index.ts';
import { measureAliases } from './alias-expansion.ts';
import { countLines } from './lines.ts';
import { MAX_NESTING_DEPTH, type ManifestDocument, type ManifestProblem } from './manifest.ts';
import { splitYamlDocuments, type YamlDocumentText } from './yaml-documents.ts';
import { yamlLines } from './yaml-lines.ts';
import { withLooseIndentation, type YamlProblem, yamlProblem } from './yaml-problem.ts';
import { KUBERNETES_SCHEMA, NOT_FINITE, NotFiniteError } from './yaml-schema.ts';

/**
 * Aliases may expand a document to ten times its nodes plus 100,000. Real manifests repeat a few dozen nodes; the
 * classic bomb, nine levels of nine aliases, expands to 400 million.
 */
const ALIAS_FACTOR = 10;
const ALIAS_FLOOR = 100_000;
/** Keeps many tiny documents from each using up ALIAS_FLOOR. */
const MAX_ALIAS_FACTOR = 100;

/** Lower than the file size limit, because the parser needs about 30 bytes of memory per input byte. */
const MAX_DOCUMENT_LENGTH = 40_000_000;

interface ParsedYaml {
  readonly text: string;
  readonly events: Event[];
  readonly values: unknown[];
}

/** An error found by inspecting the parser's events. */
class YamlProblemError extends Error {
  readonly problem: YamlProblem;
  constructor(problem: YamlProblem) {
    super(problem.code);
    this.problem = problem;
  }
}

function checkAliasExpansion(text: string, events: readonly Event[]): void {
  if (!events.some((event) => event.type === EVENT_ID.ALIAS)) return;
  const expansion = measureAliases(text, events);
  if ('circle' in expansion) {
    const line = countLines(text, 0, expansion.position);
    throw new YamlProblemError({ code: 'YamlAliasCircle', values: { name: expansion.circle }, line });
  }
  const limit = Math.min(expansion.written * ALIAS_FACTOR + ALIAS_FLOOR, expansion.written * MAX_ALIAS_FACTOR);
  if (expansion.expanded > limit) {
    const firstAlias = events.find((event) => event.type === EVENT_ID.ALIAS);
    const line = countLines(text, 0, firstAlias?.type === EVENT_ID.ALIAS ? firstAlias.anchorStart : 0);
    throw new YamlProblemError({ code: 'YamlAliasBomb', values: { written: expansion.written, limit }, line });
  }
}

function notFiniteProblem(text: string, events: readonly Event[], value: string): YamlProblem {
  for (const event of events) {
    if (event.type === EVENT_ID.SCALAR && NOT_FINITE.test(getScalarValue(text, event))) {
      return { code: 'YamlNotFinite', values: { value }, line: countLines(text, 0, event.valueStart) };
    }
  }
  return { code: 'YamlNotFinite', values: { value }, line: 0 };
}

function parse(source: string): ParsedYaml {
  const { result: events, text } = withLooseIndentation(source, (input) =>
    parseEvents(input, { maxDepth: MAX_NESTING_DEPTH }),
  );
  checkAliasExpansion(text, events);
  try {
    const values = constructFromEvents(events, { source: text, schema: KUBERNETES_SCHEMA, maxTotalMergeKeys: -1 });
    return { text, events, values };
  } catch (error) {
    if (error instanceof NotFiniteError) throw new YamlProblemError(notFiniteProblem(text, events, error.message));
    throw error;
  }
}

/** Describes an error thrown by `parse`. Rethrows unexpected errors. */
function problemOf(error: unknown): YamlProblem {
  if (error instanceof YamlProblemError) return error.problem;
  if (error instanceof YAMLException) return yamlProblem(error);
  throw error;
}

function megabytes(characters: number): string {
  return `${Math.round(characters / 1_000_000)} MB`;
}

function readDocument(source: string, chunk: YamlDocumentText): ManifestDocument[] | ManifestProblem {
  const { text: whole, document, firstLine } = chunk;
  if (whole.length > MAX_DOCUMENT_LENGTH) {
    const values = { size: megabytes(whole.length), limit: megabytes(MAX_DOCUMENT_LENGTH) };
    return { source, document, line: firstLine, code: 'YamlDocumentTooLarge', values };
  }
  try {
    const { text, events, values } = parse(whole);
    const lines = yamlLines(text, events, firstLine);
    return values.map((value, index) => {
      const known = lines[index] ?? { line: firstLine };
      return { value, document, lines: () => known };
    });
  } catch (error) {
    const { code, values, line } = problemOf(error);
    return { source, document, line: firstLine + line, code, values };
  }
}

/** Parses a YAML stream. Returns the valid, non-empty documents and a problem for each invalid one. */
export function readYaml(
  source: string,
  stream: string,
): { documents: ManifestDocument[]; problems: ManifestProblem[] } {
  const documents: ManifestDocument[] = [];
  const problems: ManifestProblem[] = [];
  for (const chunk of splitYamlDocuments(stream)) {
    const read = readDocument(source, chunk);
    if (!Array.isArray(read)) problems.push(read);
    else for (const one of read) if (one.value !== null && one.value !== undefined) documents.push(one);
  }
  return { documents, problems };
}

/**
 * Returns the value of the first YAML document, as go-yaml reads it; undefined if it is empty.
 * @throws Error with the message `line L: MESSAGE; HINT`
 */
export function parseYaml(text: string): unknown {
  const [first] = splitYamlDocuments(text);
  const read = first === undefined ? [] : readDocument('', first);
  if (!Array.isArray(read)) throw new Error(`line ${read.line}: ${errorText(read.code, read.values)}`);
  return read[0]?.value ?? undefined;
}
