import { terminalError } from '../../../ports/renderer.ts';
import type { SopsMetadata } from './formats.ts';

/**
 * Decrypts the key that a file's values are encrypted with.
 *
 * @throws SourceError with the end of a sentence about the file
 */
export async function dataKeyOf(metadata: SopsMetadata, identities: readonly string[]): Promise<Uint8Array> {
  if (metadata.hasKeyGroups) throw terminalError('has several key groups, which is not supported; use one group');
  if (metadata.ageKeys.length === 0) {
    throw terminalError('not for age, the only supported kind of key; add an age recipient with `sops updatekeys`');
  }
  // Most renders decrypt nothing, and each runs in a new process.
  const { armor, Decrypter } = await import('age-encryption');
  const decrypter = new Decrypter();
  try {
    for (const identity of identities) decrypter.addIdentity(identity);
  } catch {
    // The library's error quotes the identity.
    throw terminalError('an identity in the Secret of spec.decryption is invalid; copy it from `age-keygen` again');
  }
  for (const encrypted of metadata.ageKeys) {
    const key = await decrypter.decrypt(armor.decode(encrypted)).catch(() => undefined);
    if (key !== undefined) return key;
  }
  throw terminalError('not for an identity in the Secret of spec.decryption; add one there, or run `sops updatekeys`');
}
