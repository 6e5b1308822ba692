import { asMap, asString, field, type JsonMap } from '../object/fields.ts';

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

/** The prefix has 15 bytes, so its encoding doesn't depend on what follows. */
const ENCODED_PREFIX = btoa(CIPHERTEXT_PREFIX);

/** Reports whether applying an object would write ciphertext where its values belong. */
export function isStillEncrypted(object: JsonMap): boolean {
  if (hasSopsMetadata(object)) return !isDecryptedInCluster(object['apiVersion']);
  if (object['kind'] !== 'Secret') return false;
  const values = ['data', 'stringData'].flatMap((name) => Object.values(asMap(object[name])));
  return values.some((value) => isCiphertext(value) || asString(value).startsWith(ENCODED_PREFIX));
}
