import { maskedObject } from '../../../core/release/preview/masking.ts';
import type { CommandContext } from '../../command-context.ts';
import { EXIT } from '../../exit-code.ts';
import { parseValueOutput, printList } from '../../printers/print-value.ts';
import { printYaml } from '../../printers/yaml.ts';
import { withCluster } from '../with-cluster.ts';
import { readSubject } from './read-subject.ts';
import { renderSubject } from './render-subject.ts';
import { type PreviewFlags, withTargetCluster } from './target-cluster.ts';

/** Prints the objects that a Release would apply. Returns the exit code. */
export async function runRender(
  name: string | undefined,
  flags: PreviewFlags,
  context: CommandContext,
): Promise<number> {
  const format = parseValueOutput(flags.output, []);
  return withCluster('release render', flags, context, async (session) => {
    const invocation = { session, flags, context, errorCode: 'RenderImpossible' } as const;
    const subject = await readSubject(invocation, name);
    const { objects } = await withTargetCluster(invocation, subject.release, (target) =>
      renderSubject(invocation, subject, target),
    );
    const items = objects.map(maskedObject);
    await session.io.out(
      format.kind === 'yaml' ? items.map((item) => `---\n${printYaml(item)}`).join('') : await printList(items, format),
    );
    return EXIT.ok;
  });
}
