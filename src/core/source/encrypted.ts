import { asMap, asString, field, isMap, type JsonMap } from '../object/fields.ts';

/** Start of every value that SOPS has encrypted. */
export const CIPHERTEXT_PREFIX = 'ENC[AES256_GCM,';

/** Reports whether a value was encrypted by SOPS. */
export function isCiphertext(value: unknown): value is string {
  return typeof value === 'string' && value.startsWith(CIPHERTEXT_PREFIX);
}

/** Reports whether a document has the metadata of SOPS. */
export function hasSopsMetadata(document: JsonMap): boolean {
  return isCiphertext(field(document['sops'], 'mac'));
}

/** Reports whether objects of an API version belong to sops-secrets-operator, which decrypts them in the cluster. */
export function isDecryptedInCluster(apiVersion: unknown): boolean {
  return asString(apiVersion).startsWith('isindir.github.com/');
}

/** A complete encrypted value. An abbreviated example doesn't match. */
const ENCRYPTED_VALUE = /ENC\[AES256_GCM,data:[\w+/=]*,iv:[\w+/=]{44},tag:[\w+/=]{24},type:(?!comment)/;
/** The MAC in the metadata of a SOPS file of any format. */
const MAC = /(?:\b|sops_)mac["\\ ]{0,64}[:=]["'\\ ]{0,4}ENC\[/;

/** Reports whether a value holds ciphertext without the metadata of its file, so that nobody can decrypt it. */
function hasStrayCiphertext(value: unknown): boolean {
  if (typeof value === 'string') return ENCRYPTED_VALUE.test(value) && !MAC.test(value);
  if (Array.isArray(value)) return value.some(hasStrayCiphertext);
  return isMap(value) && !hasSopsMetadata(value) && Object.values(value).some(hasStrayCiphertext);
}

/** Decodes base64. Returns '' for anything else. */
function decoded(value: unknown): string {
  const text = asString(value).replace(/[\r\n]/g, '');
  // Checking is much faster than catching an error for each value.
  return text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text) ? atob(text) : '';
}

/** Reports whether applying an object would write ciphertext where its values belong. */
export function isStillEncrypted(object: JsonMap): boolean {
  if (hasSopsMetadata(object)) return !isDecryptedInCluster(object['apiVersion']);
  if (hasStrayCiphertext(object)) return true;
  if (object['kind'] !== 'Secret') return false;
  const values = ['data', 'stringData'].flatMap((name) => Object.values(asMap(object[name])));
  return (
    values.some(isCiphertext) || values.map(decoded).some((text) => isCiphertext(text) || hasStrayCiphertext(text))
  );
}
