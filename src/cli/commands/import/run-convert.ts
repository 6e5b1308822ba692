import { ConvoyError, plainLine } from '../../../core/errors/index.ts';
import { type Conversion, convertAll, TOOL_KINDS, type Tool } from '../../../core/import/convert.ts';
import { displayName } from '../../../core/object/display-name.ts';
import { refOf } from '../../../core/object/fields.ts';
import type { KubernetesObject } from '../../../core/object/kubernetes-object.ts';
import { loadYamlParser } from '../../../manifests/index.ts';
import type { CommandContext } from '../../command-context.ts';
import { EXIT } from '../../exit-code.ts';
import { printYaml } from '../../printers/yaml.ts';
import { type ConvertFlags, readToolObjects } from './read-tool-objects.ts';

const NEXT_STEPS =
  'Next: set up each namespace (`convoy install --tenant`), apply the output, and run `convoy import hand-over`.\n';
const CREDENTIALS = "Argo CD's repository credentials are not copied; add a secretRef to each private source.\n";

/** Prints the converted objects, with their notes as comments and on stderr. Returns the exit code. */
export async function runConvert(
  tool: Tool,
  names: readonly string[],
  flags: ConvertFlags,
  context: CommandContext,
): Promise<number> {
  const { io } = context;
  const objects = await readToolObjects(tool, flags, context);
  if (typeof objects === 'number') return objects;
  const results = convertAll(select(objects, tool, names), { objects, parseYaml: await loadYamlParser() });
  const documents = results.flatMap((one) => ('object' in one ? [report(one, '# ') + printYaml(one.object)] : []));
  await io.out(documents.join('---\n'));
  await io.err(results.map((one) => report(one, '')).join(''));
  if (documents.length > 0) await io.err(`\n${tool === 'argocd' ? CREDENTIALS : ''}${NEXT_STEPS}`);
  const isComplete = results.every((one) => 'object' in one && one.notes.every(({ level }) => level !== 'dropped'));
  return isComplete ? EXIT.ok : EXIT.notHealthy;
}

/** Returns the tool's objects with one of the names, or all of them. Throws UsageInvalid if there is no match. */
function select(
  objects: readonly KubernetesObject[],
  tool: Tool,
  names: readonly string[],
): readonly KubernetesObject[] {
  const kinds = TOOL_KINDS[tool];
  const all = objects.filter((one) =>
    kinds.some(({ group, kind }) => refOf(one).group === group && one['kind'] === kind),
  );
  const matches = (object: KubernetesObject, wanted: string): boolean => {
    const { kind, name } = refOf(object);
    return [name, `${kind.toLowerCase()}/${name}`].includes(wanted.toLowerCase());
  };
  const missing = names.find((name) => !all.some((one) => matches(one, name)));
  if (all.length === 0 || missing !== undefined) {
    const reason = `found no ${kinds.map(({ kind }) => kind).join(' or ')}${missing === undefined ? '' : ` named "${missing}"`}`;
    throw new ConvoyError('UsageInvalid', { reason, hint: 'select its namespace with -n or -A, or its file with -f' });
  }
  return all.filter((one) => names.length === 0 || names.some((name) => matches(one, name)));
}

function report(result: Conversion, prefix: string): string {
  if ('problem' in result) return `${plainLine(`${result.from} is not converted: ${result.problem}`)}\n`;
  const notes = result.notes.map(({ level, path, text }) => `  ${level.padEnd(8)}${plainLine(`${path}: ${text}`)}`);
  const title = plainLine(`${result.from} → ${displayName(refOf(result.object))}`);
  return [title, ...notes].map((line) => `${prefix}${line}\n`).join('');
}
