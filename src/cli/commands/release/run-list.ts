import { ConvoyError, plainLine } from '../../../core/errors/index.ts';
import type { CommandContext } from '../../command-context.ts';
import { EXIT } from '../../exit-code.ts';
import type { ClusterFlags } from '../../options/cluster-flags.ts';
import { parseLabelSelector } from '../../options/label-selector.ts';
import { parseValueOutput, printList } from '../../printers/print-value.ts';
import { withCluster } from '../with-cluster.ts';
import { listLines, sortedReleases } from './list-table.ts';
import { listObjects } from './read-release.ts';

/** Raw flags of `release list`. */
export interface ListFlags extends ClusterFlags {
  readonly allNamespaces?: boolean;
  readonly selector?: string;
  readonly watch?: boolean;
  readonly output: string;
}

/** Lists Releases. Returns the exit code. */
export async function runList(flags: ListFlags, context: CommandContext): Promise<number> {
  const { allNamespaces = false, watch = false, selector, output } = flags;
  const format = parseValueOutput(output, ['table', 'wide', 'name']);
  if (selector !== undefined) parseLabelSelector(selector);
  if (watch && format.kind !== 'table' && format.kind !== 'wide') {
    const reason = `--watch does not support -o ${format.kind}`;
    throw new ConvoyError('UsageInvalid', { reason, hint: 'use -o table or wide' });
  }
  return withCluster('release list', flags, context, async (session) => {
    const { io, connection } = session;
    const namespace = allNamespaces ? '' : connection.namespace;
    const objects = await listObjects(session, namespace, selector);
    const style = { wide: format.kind === 'wide', allNamespaces };
    if (watch) {
      const { watchList } = await import('./watch-list.ts');
      return watchList(session, { namespace, ...(selector === undefined ? {} : { labelSelector: selector }) }, style);
    }
    const found = sortedReleases(objects);
    switch (format.kind) {
      case 'name':
        await io.out(found.map(({ release }) => `release/${plainLine(release.metadata.name)}\n`).join(''));
        break;
      case 'table':
      case 'wide': {
        if (found.length === 0) {
          const where = namespace === '' ? '' : ` in namespace ${namespace}`;
          await io.err(`no releases found${where} of ${connection.cluster.description}\n`);
          break;
        }
        await io.out(`${listLines(found, io.now(), style).join('\n')}\n`);
        break;
      }
      default: {
        const items = found.map(({ object }) => object);
        await io.out(await printList(items, format));
      }
    }
    return EXIT.ok;
  });
}
