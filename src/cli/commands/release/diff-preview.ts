import { plainLine } from '../../../core/errors/index.ts';
import { type DiffFormat, diffMarkdown } from '../../printers/diff-markdown.ts';
import { printValue } from '../../printers/print-value.ts';
import { changeBlock, changeSummary } from '../../printers/release-changes.ts';
import { comparePreview } from './compare-preview.ts';
import type { Subject } from './read-subject.ts';
import { renderSubject } from './render-subject.ts';
import { type Invocation, withTargetCluster } from './target-cluster.ts';

/** Renders a Release and prints what an attempt would change. Reports whether it would change anything. */
export function diffPreview(invocation: Invocation, subject: Subject, format: DiffFormat): Promise<boolean> {
  const { io } = invocation.session;
  const { namespace, name } = subject.release.metadata;
  return withTargetCluster(invocation, subject.release, async (target) => {
    const preview = await renderSubject(invocation, subject, target);
    const objects = await comparePreview(target, subject, preview);
    const blocks = objects.filter(({ action }) => action !== 'none').map(changeBlock);
    const { revision } = preview;
    const waits = subject.release.spec.suspend && blocks.length > 0;
    const summary = `${changeSummary(objects)}${waits ? '; nothing is applied until the Release is resumed' : ''}`;
    if (format.kind === 'diff') {
      await io.out(blocks.join(''));
      await io.err(`${plainLine(`release ${name} at ${revision}: ${summary}`)}\n`);
    } else if (format.kind === 'markdown') {
      await io.out(diffMarkdown(`${namespace}/${name} at ${revision}`, summary, blocks));
    } else {
      await io.out(
        await printValue({ kind: 'ReleasePreview', metadata: { namespace, name }, revision, objects }, format),
      );
    }
    return blocks.length > 0;
  });
}
