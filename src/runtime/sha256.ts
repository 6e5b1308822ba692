import { hash } from 'node:crypto';

/** Returns the SHA-256 digest of a string as lower-case hex. */
export function sha256(text: string): string {
  return hash('sha256', text);
}

/** Returns a 96-bit digest, for caches that keep one for each object. */
export function shortDigest(text: string): string {
  return hash('sha256', text, 'buffer').toString('base64', 0, 12);
}
