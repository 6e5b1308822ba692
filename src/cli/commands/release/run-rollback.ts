import { RELEASES, type Release } from '../../../core/api/index.ts';
import { ConvoyError } from '../../../core/errors/index.ts';
import { ROLLBACK_TO } from '../../../core/release/names.ts';
import { isNamedBy } from '../../../core/release/view/history.ts';
import type { CommandContext } from '../../command-context.ts';
import { EXIT } from '../../exit-code.ts';
import type { ClusterFlags } from '../../options/cluster-flags.ts';
import { withCluster } from '../with-cluster.ts';
import { CLI_MANAGER, findRelease, shortRender } from './read-release.ts';

/** Raw flags of `release rollback`. */
export interface RollbackFlags extends ClusterFlags {
  readonly to?: string;
  readonly undo?: boolean;
}

/** Rolls a Release back to a stored render, or cancels the rollback. Returns the exit code. */
export async function runRollback(name: string, flags: RollbackFlags, context: CommandContext): Promise<number> {
  const { to, undo = false } = flags;
  if (undo && to !== undefined) {
    throw new ConvoyError('UsageInvalid', {
      reason: '--undo and --to are mutually exclusive',
      hint: 'remove one of them',
    });
  }
  return withCluster('release rollback', flags, context, async (session) => {
    const { release } = await findRelease(session, name);
    const renderRef = undo ? null : resolveRender(release, to);
    const { namespace } = release.metadata;
    const patch = { metadata: { annotations: { [ROLLBACK_TO]: renderRef } } };
    const options = { fieldManager: CLI_MANAGER, ...session.call };
    await session.connection.cluster.patch({ type: RELEASES, namespace, name }, 'merge', patch, options);
    await session.io.out(
      renderRef === null
        ? `release ${name} is tracking its source again\n`
        : `release ${name} is rolling back to ${shortRender(renderRef)} (${revisionOf(release, renderRef)}); it stays there until the source produces a new render or you run \`convoy release rollback ${name} --undo\`\n`,
    );
    return EXIT.ok;
  });
}

interface Render {
  readonly renderRef: string;
  readonly revision: string;
}

/** Returns the renders in the status, starting with those whose manifests are stored. */
function rendersOf({ status }: Release): readonly Render[] {
  return [status.lastHealthy, status.lastApplied, status.lastAttempted, ...(status.history ?? [])].filter(
    (one) => one !== undefined,
  );
}

function revisionOf(release: Release, renderRef: string): string {
  return rendersOf(release).find((one) => one.renderRef === renderRef)?.revision ?? 'unknown revision';
}

/** Resolves `--to`, a revision or a short digest or commit. Defaults to the last healthy render. Throws RenderUnknown. */
function resolveRender(release: Release, to: string | undefined): string {
  const { metadata, status } = release;
  const { name } = metadata;
  if (to === undefined) {
    const healthy = status.lastHealthy?.renderRef;
    const hint = `select a render with --to; see \`convoy release history ${name}\``;
    if (healthy === undefined) throw new ConvoyError('RenderUnknown', { name, render: 'last healthy', hint });
    if (healthy === status.lastAttempted?.renderRef && status.held === undefined) {
      const reason = `the release is already at its last healthy render (${shortRender(healthy)})`;
      throw new ConvoyError('UsageInvalid', { reason, hint });
    }
    return healthy;
  }
  const matching = rendersOf(release).filter((one) => isNamedBy(one, to));
  const refs = [...new Set(matching.map(({ renderRef }) => renderRef))];
  const [only] = refs;
  if (only !== undefined && refs.length === 1) return only;
  const hint =
    refs.length > 1
      ? `the value is ambiguous, use one of ${refs.map(shortRender).join(', ')}`
      : `see \`convoy release history ${name}\``;
  throw new ConvoyError('RenderUnknown', { name, render: to, hint });
}
