import { asMap } from '../../../core/object/fields.ts';
import { SourceError } from '../../../ports/renderer.ts';
import { readReferenced, textOf } from './read-referenced.ts';
import type { SourceContext } from './source-context.ts';

/** A line of `age-keygen`. Plugin identities don't match, because they name a program to run. */
const IDENTITY = /(?<=^[ \t]{0,16})AGE-SECRET-KEY-\S+/gm;

/**
 * Reads the age identities of `spec.decryption`. Returns undefined if it is unset.
 *
 * @throws SourceError
 */
export async function readIdentities(context: SourceContext): Promise<readonly string[] | undefined> {
  const name = context.release.spec.decryption?.secretRef.name;
  if (name === undefined) return undefined;
  const secret = await readReferenced(context, { kind: 'Secret', name, where: 'spec.decryption.secretRef' });
  const identities = Object.keys(asMap(secret['data']))
    .filter((key) => key.endsWith('.agekey'))
    .flatMap((key) => textOf(secret, key)?.match(IDENTITY) ?? []);
  if (identities.length > 0) return identities;
  const hint = 'put the output of `age-keygen` in a key that ends in .agekey';
  throw new SourceError(`Secret ${name} has no age identity; ${hint}`, 'retry');
}
