import { plainLine } from '../../../core/errors/index.ts';
import { CIPHERTEXT_PREFIX, isDecryptedInCluster } from '../../../core/source/encrypted.ts';
import { SourceError, terminalError } from '../../../ports/renderer.ts';
import type { Decrypt, ParseManifests } from '../../../ports/source-tools.ts';
import { dataKeyOf } from './data-key.ts';
import { decryptDocuments } from './decrypt-documents.ts';
import { formatOf } from './formats.ts';

/**
 * Returns a function that decrypts SOPS files with these age identities, or rejects such files if there are none. It
 * reads no other key, and uses neither the network nor the environment.
 */
export function decryptorOf(identities: readonly string[] | undefined, placeholders = false): Decrypt {
  return async (name, content) => {
    const searchable =
      typeof content === 'string' ? content : Buffer.from(content.buffer, content.byteOffset, content.length);
    if (!searchable.includes(CIPHERTEXT_PREFIX)) return undefined;
    try {
      return await decryptText(name, searchable.toString(), identities, placeholders);
    } catch (error) {
      // The errors of parsers can quote their input.
      const problem = error instanceof SourceError ? error.message : 'is damaged; check it with `sops decrypt`';
      throw terminalError(`${plainLine(name)} is encrypted with SOPS, but ${problem}`);
    }
  };
}

async function decryptText(
  name: string,
  text: string,
  identities: readonly string[] | undefined,
  placeholders: boolean,
): ReturnType<Decrypt> {
  const format = formatOf(text);
  if (format === undefined) return undefined;
  const file = format.read(text);
  const versions = file.documents.map((document) => document.get('apiVersion'));
  if (versions.length > 0 && versions.every(isDecryptedInCluster)) return undefined;
  if (identities === undefined) {
    throw terminalError('the Release has no keys; set spec.decryption.secretRef to a Secret with an age identity');
  }
  return format.write(decryptDocuments(file, await dataKeyOf(file.metadata, identities), placeholders), name);
}

/** Returns a parser that decrypts first. Its problems don't quote decrypted text. */
export function decryptingParser(parse: ParseManifests, decrypt: Decrypt): ParseManifests {
  return async (name, content) => {
    const decrypted = await decrypt(name, content);
    if (decrypted === undefined) return parse(name, content);
    const { objects, problems } = await parse(name, decrypted);
    return {
      objects: objects.map((one) => ({ ...one, line: 0 })),
      problems:
        problems.length === 0 ? [] : [`${plainLine(name)} is not a valid manifest; check it with \`sops decrypt\``],
    };
  };
}
