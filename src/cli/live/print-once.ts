import { assessObjects } from '../../core/health/index.ts';
import { EXIT } from '../exit-code.ts';
import { printReport } from '../printers/print-report.ts';
import type { ProblemInput } from '../problems.ts';
import { type HealthReport, healthReport, isHealthy } from '../report.ts';
import { useColour } from '../terminal.ts';
import { withoutAssessed } from './assess-results.ts';
import { readQueries } from './read-queries.ts';
import { type AssessedWithContext, assessWithCauses, type LiveSession, reportQueryErrors } from './session.ts';

/** Returns the message for an empty report. It quotes the namespace, which may contain a typo. */
export function noObjectsMessage({ connection, queries }: LiveSession): string {
  const namespaces = new Set(queries.filter(({ type }) => type.namespaced).map(({ namespace }) => namespace));
  const [namespace = ''] = namespaces;
  return `no objects found${namespace === '' ? '' : ` in namespace ${namespace}`} of ${connection.cluster.description}\n`;
}

/** Assesses the objects that were read for causes, so that a tree can show them below their owners. */
function problemInput(
  { rules, assessmentTime }: LiveSession,
  { assessed, context }: AssessedWithContext,
): ProblemInput {
  const objects = assessed.map(({ object }) => object);
  const options = { ...assessmentTime(), failFast: true, context: objects };
  return { reported: assessed, context: assessObjects(withoutAssessed(context, objects), rules, options) };
}

/** Prints the report and, with `--logs`, container logs. Returns the report. */
export async function printLive(session: LiveSession, found: AssessedWithContext): Promise<HealthReport> {
  const { io, format } = session;
  const report = healthReport(found.assessed);
  await io.out(await printReport(report, format, useColour(io), () => problemInput(session, found)));
  if (session.logs) await (await import('./logs.ts')).printLogs(session, found);
  return report;
}

/** Reads, assesses and prints the objects once. Returns the exit code. */
export async function printOnce(session: LiveSession): Promise<number> {
  const results = await readQueries(session.connection, session.queries, session.timeout);
  const failed = await reportQueryErrors(session, results);
  const found = await assessWithCauses(session, results, new AbortController().signal);
  if (found.assessed.length === 0) await session.io.err(noObjectsMessage(session));
  const report = await printLive(session, found);
  if (!isHealthy(report)) return EXIT.notHealthy;
  return failed ? EXIT.unreachable : EXIT.ok;
}
