import { crdOf, OWN_KINDS } from '../core/api/index.ts';
import { type KindSchemas, mergeKindSchemas } from '../core/schema/kind-schemas.ts';
import { reduceSchemaDocument } from '../core/schema/reduce-schema.ts';
import { SCHEMAS_JSON } from './schemas.gen.ts';

/** Returns the schemas of built-in, Gateway API and convoy's kinds. Import lazily: only the linter needs these 150 kB. */
export function builtInSchemas(): KindSchemas {
  const schemas: KindSchemas = JSON.parse(SCHEMAS_JSON);
  return mergeKindSchemas([schemas, ...OWN_KINDS.flatMap((own) => reduceSchemaDocument(crdOf(own)) ?? [])]);
}
