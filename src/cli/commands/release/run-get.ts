import type { Release } from '../../../core/api/index.ts';
import { plainLine } from '../../../core/errors/index.ts';
import { asTime } from '../../../core/object/fields.ts';
import { nextRetryAt } from '../../../core/release/attempt/back-off.ts';
import { sourceInfo } from '../../../core/source/source-kinds.ts';
import type { CommandContext } from '../../command-context.ts';
import { EXIT } from '../../exit-code.ts';
import type { ClusterFlags } from '../../options/cluster-flags.ts';
import { ageOf } from '../../printers/age.ts';
import { parseValueOutput, printValue } from '../../printers/print-value.ts';
import { layOut } from '../../printers/table.ts';
import { withCluster } from '../with-cluster.ts';
import { readBlockers } from './read-blockers.ts';
import { findRelease, shortRender } from './read-release.ts';

/** Raw flags of `release get`. */
export interface GetFlags extends ClusterFlags {
  readonly output: string;
}

/** Prints one Release, raw or as a summary. Returns the exit code. */
export async function runGet(name: string, flags: GetFlags, context: CommandContext): Promise<number> {
  const format = parseValueOutput(flags.output, ['table']);
  return withCluster('release get', flags, context, async (session) => {
    const { object, release } = await findRelease(session, name);
    await session.io.out(
      format.kind === 'table'
        ? describe(release, await readBlockers(session, release), session.io.now())
        : await printValue(object, format),
    );
    return EXIT.ok;
  });
}

/** Formats a Release like `kubectl describe`: fields, conditions, hooks. */
function describe(release: Release, blockers: readonly string[], now: number): string {
  const { metadata, spec, status } = release;
  const { lastAttempted, lastApplied, lastHealthy, held, healthSummary } = status;
  const rendered = (
    one: { readonly renderRef: string; readonly revision: string; readonly time: string } | undefined,
  ) => (one === undefined ? '' : `${one.revision}  ${shortRender(one.renderRef)}  ${ageOf(one.time, now)} ago`);
  const rows: readonly (readonly [string, string])[] = [
    ['Name', `${metadata.namespace}/${metadata.name}`],
    ['Source', sourceInfo(release.spec.source)?.summary ?? ''],
    ['Target', targetOf(release)],
    ['Suspended', spec.suspend ? `yes; \`convoy release diff ${metadata.name}\` shows what waits` : ''],
    ['Attempted', rendered(lastAttempted)],
    ['Phase', phaseOf(release)],
    ...blockers.map((line) => ['Waiting for', line] as const),
    ['Next', nextRetryOf(release, now)],
    ['Remediation', remediationOf(release, now)],
    ['Applied', rendered(lastApplied)],
    ['Healthy', rendered(lastHealthy)],
    ['Held', held === undefined ? '' : `${shortRender(held.renderRef)}, ${shortRender(held.from)} is blocked`],
    [
      'Objects',
      healthSummary === undefined || healthSummary.total === 0
        ? ''
        : `${healthSummary.total}: ${healthSummary.degraded} degraded, ${healthSummary.unknown} unknown, ${healthSummary.progressing} progressing, ${healthSummary.healthy} healthy`,
    ],
  ];
  const known = rows.filter(([, value]) => value !== '').map(([title, value]) => [`${title}:`, plainLine(value)]);
  return `${[...layOut(known), ...conditionLines(release, now), ...hookLines(release, now)].join('\n')}\n`;
}

function conditionLines({ status }: Release, now: number): readonly string[] {
  const conditions = status.conditions ?? [];
  if (conditions.length === 0) return ['', 'no conditions reported yet'];
  const rows = conditions.map(({ type, status: value, reason, lastTransitionTime, message }) =>
    [type, value, reason, ageOf(lastTransitionTime, now), message].map(plainLine),
  );
  return ['', ...layOut([['CONDITION', 'STATUS', 'REASON', 'SINCE', 'MESSAGE'], ...rows])];
}

function hookLines({ status }: Release, now: number): readonly string[] {
  const hooks = status.hooks ?? [];
  if (hooks.length === 0) return [];
  const rows = hooks.map(({ phase, name, state, startedAt, message = '' }) =>
    [phase, name, state, ageOf(startedAt, now), message].map(plainLine),
  );
  return ['', ...layOut([['HOOK', 'NAME', 'STATE', 'STARTED', 'MESSAGE'], ...rows])];
}

function targetOf({ metadata, spec }: Release): string {
  const secret = spec.target?.kubeConfig?.secretRef.name;
  const cluster = secret === undefined ? 'home cluster' : `remote cluster in Secret ${secret}`;
  return `${cluster}, namespace ${spec.target?.namespace ?? metadata.namespace}`;
}

function phaseOf({ status }: Release): string {
  const { phase, wave, attempt, outcome } = status.lastAttempted ?? {};
  if (phase === undefined) return '';
  const where = phase === 'Waves' && wave !== undefined ? `wave ${wave}` : phase;
  return `${where}, attempt ${attempt}${outcome === undefined ? '' : `, ${outcome}`}`;
}

/** Describes the next automatic retry; '' if none is scheduled. */
function nextRetryOf(release: Release, now: number): string {
  const time = nextRetryAt(release, now);
  if (time === undefined) return '';
  return `attempt ${(release.status.lastAttempted?.attempt ?? 0) + 1} ${dueText(time, now)}`;
}

/** Describes the retry budget and the next action of spec.remediation; '' if it is disabled. */
function remediationOf({ spec, status }: Release, now: number): string {
  if (spec.remediation === undefined) return '';
  const { retries = 0, action, message, dueAt } = status.remediation ?? {};
  const budget = `${retries} of ${spec.remediation.retries} retries used`;
  if (action === 'Stop') return `${budget}; stopped: ${message}`;
  if (action !== undefined && !spec.suspend) return `${budget}; ${message} ${dueText(asTime(dueAt) ?? now, now)}`;
  return status.held === undefined ? budget : `${budget}; rolled back`;
}

function dueText(time: number, now: number): string {
  return time > now
    ? `in ${ageOf(new Date(now).toISOString(), now + Math.ceil((time - now) / 1000) * 1000)}`
    : 'is due';
}
