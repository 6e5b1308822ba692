import { diffRelease } from '../../../controllers/drift/diff-release.ts';
import type { Release } from '../../../core/api/index.ts';
import { ConvoyError, terminalSafe } from '../../../core/errors/index.ts';
import { asMap, isMap } from '../../../core/object/fields.ts';
import { diffText, type ObjectDiff } from '../../../core/release/drift/index.ts';
import { TAKE_OVER } from '../../../core/release/names.ts';
import type { Cluster } from '../../../ports/cluster.ts';
import { isAccessDenied, isConflict } from '../../../ports/errors.ts';
import type { CommandContext } from '../../command-context.ts';
import { EXIT } from '../../exit-code.ts';
import { type DiffFormat, diffMarkdown } from '../../printers/diff-markdown.ts';
import { parseValueOutput, printValue } from '../../printers/print-value.ts';
import type { ClusterSession } from '../with-cluster.ts';
import { withCluster } from '../with-cluster.ts';
import { readPages } from './read-release.ts';
import { readSubject } from './read-subject.ts';
import { isAggregatedApiUnavailable, subresourcePath } from './run-sync.ts';
import { type Invocation, type PreviewFlags, withTargetCluster } from './target-cluster.ts';

/** Raw flags of `release diff`. */
export interface DiffFlags extends PreviewFlags {
  readonly source?: boolean;
  readonly applied?: boolean;
  readonly exitZero?: boolean;
}

/** Compares the live objects with the applied render or with a new one. Returns the exit code: 1 if they differ. */
export async function runDiff(name: string | undefined, flags: DiffFlags, context: CommandContext): Promise<number> {
  const format = parseValueOutput(flags.output, ['diff', 'markdown']);
  const wantsPreview = (flags.source ?? flags.revision ?? flags.local ?? flags.filename) !== undefined;
  return withCluster('release diff', flags, context, async (session) => {
    const invocation = { session, flags, context, errorCode: 'DiffImpossible' } as const;
    const subject = await readSubject(invocation, name);
    const differs =
      wantsPreview || (isHeldBack(subject.release) && flags.applied !== true)
        ? await (await import('./diff-preview.ts')).diffPreview(invocation, subject, format)
        : await diffApplied(invocation, subject.release, format);
    return differs && flags.exitZero !== true ? EXIT.notHealthy : EXIT.ok;
  });
}

/** Reports whether the Release is suspended or waits for a hand-over. */
function isHeldBack({ metadata, spec, status }: Release): boolean {
  return spec.suspend || (TAKE_OVER in metadata.annotations && status.lastAttempted === undefined);
}

/** Prints the drift from the applied render, and reports whether there is any. */
async function diffApplied(invocation: Invocation, release: Release, format: DiffFormat): Promise<boolean> {
  const { session, flags } = invocation;
  const { namespace, name } = release.metadata;
  const fromOperator = flags.targetContext === undefined ? await diffViaOperator(session, release) : undefined;
  const objects =
    fromOperator ?? (await withTargetCluster(invocation, release, (target) => diffLocally(session, release, target)));
  const differing = objects.filter(({ state }) => state !== 'same');
  if (format.kind === 'diff') {
    await session.io.out(terminalSafe(diffText(differing)));
    if (differing.length === 0) await session.io.err(`release ${name}: ${noDiffMessage(objects.length)}\n`);
  } else if (format.kind === 'markdown') {
    const summary = `${differing.length} of ${objects.length} objects differ from the applied render`;
    await session.io.out(
      diffMarkdown(
        `${namespace}/${name}`,
        summary,
        differing.map((one) => diffText([one])),
      ),
    );
  } else {
    await session.io.out(await printValue(objects, format));
  }
  return differing.length > 0;
}

function noDiffMessage(count: number): string {
  return count === 1 ? '1 object matches the render' : `${count} objects match the render`;
}

function diffError(release: Release, reason: string, hint?: string): ConvoyError {
  const { name } = release.metadata;
  return new ConvoyError('DiffImpossible', { name, reason, hint: hint ?? `see \`convoy release get ${name}\`` });
}

/**
 * Requests the diff from the operator, which can read the stored render and impersonate the Release's ServiceAccount.
 * Returns undefined if the aggregated API is unavailable or denies access. Throws DiffImpossible.
 */
async function diffViaOperator(
  { connection, call }: ClusterSession,
  release: Release,
): Promise<readonly ObjectDiff[] | undefined> {
  try {
    const response = await connection.cluster.raw('GET', subresourcePath(release, 'diff'), undefined, call);
    return isReleaseDiff(response) ? response.objects : undefined;
  } catch (error) {
    if (isAggregatedApiUnavailable(error) || isAccessDenied(error)) return undefined;
    if (isConflict(error)) throw diffError(release, error.message);
    throw error;
  }
}

function isReleaseDiff(value: unknown): value is { readonly objects: readonly ObjectDiff[] } {
  const { kind, objects } = asMap(value);
  return kind === 'ReleaseDiff' && Array.isArray(objects) && objects.every(isMap);
}

/** Computes the diff with the user's permissions. Throws DiffImpossible. */
async function diffLocally(session: ClusterSession, release: Release, target: Cluster): Promise<readonly ObjectDiff[]> {
  const pages = await readPages(session, release);
  // The CLI doesn't know the operator's namespace.
  const renders = { home: session.connection.cluster, operatorNamespace: undefined };
  try {
    const diff = await diffRelease({ renders, target, release, pages, signal: new AbortController().signal });
    if ('objects' in diff) return diff.objects;
    throw diffError(release, diff.problem);
  } catch (error) {
    if (!isAccessDenied(error)) throw error;
    const hint = 'ask an administrator for the edit role in this namespace, or for `get` on releases/diff';
    throw diffError(release, 'access to both the aggregated API and the stored render is forbidden', hint);
  }
}
