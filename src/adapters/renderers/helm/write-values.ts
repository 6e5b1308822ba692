import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { plainLine } from '../../../core/errors/index.ts';
import { canonicalJson } from '../../../core/object/canonical-json.ts';
import { type RenderRequest, type SourceError, terminalError } from '../../../ports/renderer.ts';
import type { Decrypt } from '../../../ports/source-tools.ts';

/** The name for messages of each values file, by its path. Later files override earlier ones. */
type ValuesFiles = ReadonlyMap<string, string>;

/** Writes the decrypted values of a request into a scratch directory. Throws a SourceError. */
export async function writeValues(
  { artifact, valueFiles = [], values }: Extract<RenderRequest, { kind: 'chart' }>,
  folder: string,
  decrypt: Decrypt,
): Promise<ValuesFiles> {
  const files = new Map<string, string>();
  const write = async (name: string, content: Uint8Array | string, file = `values-${files.size}.yaml`) => {
    const path = join(folder, file);
    await writeFile(path, content, { mode: 0o600 });
    files.set(path, name);
  };
  // Helm would use the ciphertext in a chart's own values.
  const defaults = await decrypt('values.yaml', await readFile(join(artifact.path, 'values.yaml')).catch(() => ''));
  if (defaults !== undefined) await write('values.yaml', defaults);
  for (const { name, text } of valueFiles) await write(name, (await decrypt(name, text)) ?? text);
  // JSON is YAML.
  await write('spec.source.helm.values', canonicalJson(values), 'values.json');
  return files;
}

/** Returns an error that names the file that Helm couldn't parse, if any. It quotes nothing of the file. */
export function valuesFailure(stderr: string, files: ValuesFiles): SourceError | undefined {
  const [, name] = [...files].find(([path]) => stderr.includes(`failed to parse ${path}`)) ?? [];
  if (name === undefined) return undefined;
  const line = /yaml(: line \d+):/.exec(stderr)?.[1] ?? '';
  return terminalError(`${plainLine(name)}${line}: the values are not a valid YAML map; fix the file`);
}
