import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Returns a file that testdata/encrypt.sh has written with the real `sops`, or one of its inputs. */
export function sopsFile(name: string): string {
  return readFileSync(join(import.meta.dirname, 'testdata', name), 'utf8');
}

export const IDENTITIES = sopsFile('test.agekey').trim().split('\n').slice(-1);
