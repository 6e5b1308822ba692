import { assessObjects, compileRuleSets } from '../../core/health/index.ts';
import { asMap, refOf } from '../../core/object/fields.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import type { CommandContext } from '../command-context.ts';
import { EXIT } from '../exit-code.ts';
import { parseLabelSelector } from '../options/label-selector.ts';
import { type OutputFormat, parseOutput } from '../options/output.ts';
import type { AssessmentTime } from '../options/time.ts';
import { parseDeadlineFlag, parseTime } from '../options/time.ts';
import { readObjects } from '../read-inputs.ts';
import { healthReport, isHealthy } from '../report.ts';
import { builtInSets, loadRuleSets } from '../rule-sets.ts';
import { failWithProblems, useColour } from '../terminal.ts';

/** Raw flags of `convoy health`. */
export interface HealthFlags {
  readonly filename?: readonly string[];
  readonly namespace?: string;
  readonly selector?: string;
  readonly output: string;
  readonly rules?: readonly string[];
  readonly now?: string;
  readonly deadline?: string;
  readonly exitZero?: boolean;
}

/** The parsed flags. They are validated before any input is opened. */
interface HealthOptions {
  readonly paths: readonly string[];
  readonly rules: readonly string[];
  readonly format: OutputFormat;
  readonly time: AssessmentTime;
  /** Selects the objects to report. The others still serve as context, such as a workload's pods. */
  readonly selects: (object: KubernetesObject) => boolean;
}

async function parseFlags(flags: HealthFlags, clock: () => number): Promise<HealthOptions> {
  const { filename = [], rules = [], output, now, deadline, namespace, selector = '' } = flags;
  const format = parseOutput(output);
  if (format.kind === 'jsonpath') (await import('../jsonpath/parse.ts')).parseJsonPath(format.template);
  const hasLabels = parseLabelSelector(selector);
  return {
    paths: filename,
    rules,
    format,
    time: {
      now: now === undefined ? clock() : parseTime('--now', now),
      deadline: parseDeadlineFlag(deadline, 'health'),
    },
    selects: (object) => (namespace === undefined || refOf(object).namespace === namespace) && hasLabels(object),
  };
}

/** Prints the health of objects in files. Returns the exit code; throws a ConvoyError for invalid flags. */
export async function runHealth(flags: HealthFlags, { io }: CommandContext): Promise<number> {
  const options = await parseFlags(flags, io.now);
  const sets = await loadRuleSets(options.rules, await builtInSets(), io);
  if (typeof sets === 'number') return sets;
  const { objects, problems } = await readObjects(options.paths, io.files);
  if (problems.length > 0) return failWithProblems(io, problems);

  const verdicts = assessObjects(
    objects.map(({ object }) => object),
    compileRuleSets(sets),
    { ...options.time, failFast: true },
  );
  const assessed = objects.flatMap(({ object, source }, index) => {
    const verdict = verdicts[index];
    return verdict === undefined || !options.selects(object) ? [] : [{ ...verdict, source }];
  });
  const report = healthReport(assessed);
  if (report.summary.total === 0) await io.err(noObjectsMessage(objects.length, flags));
  const { printReport } = await import('../printers/print-report.ts');
  const problemInput = () => ({
    reported: assessed,
    context: verdicts.filter(({ object }) => !options.selects(object)),
  });
  await io.out(await printReport(report, options.format, useColour(io), problemInput));
  const manifests = assessed.filter(({ object }) => isManifest(object)).length;
  if (manifests > 0) await io.err(neverAppliedMessage(manifests, assessed.length));
  if (flags.exitZero === true) return EXIT.ok;
  // The filters matched nothing. Fail, so that a typo can't make a CI check pass.
  if (report.summary.total === 0 && objects.length > 0) return EXIT.unreadable;
  return isHealthy(report) ? EXIT.ok : EXIT.notHealthy;
}

/** Returns the message for an empty report. It quotes the filters, which may contain a typo. */
function noObjectsMessage(read: number, { namespace, selector }: HealthFlags): string {
  const flags = [namespace === undefined ? '' : ` -n ${namespace}`, selector === undefined ? '' : ` -l ${selector}`];
  const why = read === 0 ? '' : `: 0 of ${read} match${flags.join('')}`;
  return `no objects found${why.replace(/\s+/g, ' ')}\n`;
}

/** Reports whether an object has nothing that a cluster writes. */
function isManifest(object: KubernetesObject): boolean {
  const { uid, resourceVersion, creationTimestamp } = asMap(object['metadata']);
  return !uid && !resourceVersion && !creationTimestamp && isZeroValue(object['status']);
}

/** Reports whether a value has no content. Generators print Go's zero values, such as `status: {loadBalancer: {}}`. */
function isZeroValue(value: unknown, depth = 2): boolean {
  if (typeof value !== 'object' || value === null) return !value;
  return depth >= 0 && Object.values(value).every((part) => isZeroValue(part, depth - 1));
}

function neverAppliedMessage(manifests: number, total: number): string {
  const all = total === 1 ? 'this object' : 'these objects';
  const subject = `${manifests === total ? all : `${manifests} of ${total} objects`} ${manifests === 1 ? 'was' : 'were'}`;
  return (
    `note: ${subject} never applied (no uid or status), and a manifest doesn't show health; ` +
    'to check what is running, pipe the manifests to `kubectl get -f - -o yaml | convoy health -f -`\n'
  );
}
