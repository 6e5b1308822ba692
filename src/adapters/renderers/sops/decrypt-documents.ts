import { createDecipheriv, createHash } from 'node:crypto';
import { asMap, type JsonMap } from '../../../core/object/fields.ts';
import { isCiphertext } from '../../../core/source/encrypted.ts';
import { PLACEHOLDER, withPlaceholders } from '../../../core/source/placeholders.ts';
import { terminalError } from '../../../ports/renderer.ts';
import type { Branch, SopsFile } from './formats.ts';

const CIPHERTEXT = /^ENC\[AES256_GCM,data:([^,]*),iv:([^,]+),tag:([^,]+),type:(\w+)\]$/;
const CHANGED = 'was changed afterwards (MAC mismatch); restore it, and change it only with `sops edit`';

/**
 * Decrypts the values of a file and verifies its MAC. Drops comments. The `data` of an envelope becomes a Buffer.
 *
 * @throws SourceError with the end of a sentence about the file
 */
export function decryptDocuments(
  { documents, metadata, isEnvelope }: SopsFile,
  key: Uint8Array,
  placeholders: boolean,
): JsonMap[] {
  const hash = createHash('sha512');
  // SOPS starts with this constant, so that the setting can't be switched on afterwards.
  if (metadata.macOnlyEncrypted) hash.update(createHash('sha256').update('sops').digest());

  const decryptBranch = (branch: Branch, path: string): JsonMap =>
    withMergedKeys(Object.fromEntries([...branch].map(([name, value]) => [name, decrypt(value, `${path}${name}:`)])));

  const decrypt = (value: unknown, path: string): unknown => {
    if (value instanceof Map) return decryptBranch(value, path);
    if (Array.isArray(value)) return value.filter((item) => !isComment(item)).map((item) => decrypt(item, path));
    if (!isCiphertext(value)) {
      if (value !== null && !metadata.macOnlyEncrypted) hash.update(macText(value));
      return value;
    }
    const { bytes, type } = decryptValue(value, key, path);
    hash.update(bytes);
    if (isEnvelope && type === 'str') return placeholders ? Buffer.from(PLACEHOLDER) : bytes;
    const plain = typed(bytes.toString(), type);
    return placeholders ? withPlaceholders(plain) : plain;
  };

  const decrypted = documents.map((document) => decryptBranch(document, ''));
  const expected = decryptValue(metadata.mac, key, metadata.lastModified).bytes.toString();
  if (hash.digest('hex').toUpperCase() !== expected) throw terminalError(CHANGED);
  return decrypted;
}

function decryptValue(value: string, key: Uint8Array, additionalData: string): { bytes: Buffer; type: string } {
  const [, data = '', iv = '', tag = '', type = ''] = CIPHERTEXT.exec(value) ?? [];
  try {
    const cipher = createDecipheriv('aes-256-gcm', key, Buffer.from(iv, 'base64'), { authTagLength: 16 });
    cipher.setAAD(Buffer.from(additionalData)).setAuthTag(Buffer.from(tag, 'base64'));
    return { bytes: Buffer.concat([cipher.update(data, 'base64'), cipher.final()]), type };
  } catch {
    throw terminalError(CHANGED);
  }
}

/** SOPS writes a comment in a list as an item, which the MAC doesn't cover. */
function isComment(item: unknown): boolean {
  return isCiphertext(item) && item.endsWith(',type:comment]');
}

/** Converts a value to its type. The type isn't authenticated, so the value must be what SOPS writes for it. */
function typed(text: string, type: string): unknown {
  if (['str', 'bytes', 'time'].includes(type)) return text;
  if (type === 'bool' && /^(true|false)$/i.test(text)) return text.toLowerCase() === 'true';
  if (type === 'int' && /^(0|-?[1-9]\d{0,19})$/.test(text)) return BigInt(text);
  if (type === 'float' && macText(Number(text)) === text) return Number(text);
  throw terminalError(CHANGED);
}

/** Formats a value as SOPS does for the MAC: Booleans are capitalized, and numbers have no exponent. */
function macText(value: unknown): string {
  if (typeof value === 'boolean') return value ? 'True' : 'False';
  if (typeof value !== 'number') return String(value);
  return value.toLocaleString('en-US', { useGrouping: false, maximumSignificantDigits: 21 });
}

/** Resolves YAML's merge key. The map's own fields win, then those of earlier maps. */
function withMergedKeys({ '<<': merged, ...own }: JsonMap): JsonMap {
  return Object.fromEntries(
    [own, merged]
      .flat()
      .reverse()
      .flatMap((map) => Object.entries(asMap(map))),
  );
}
