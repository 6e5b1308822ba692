import { canonicalJson } from './canonical-json.ts';
import { field, isMap } from './fields.ts';

/** Returns the paths below `path` at which two values differ. Lists of different lengths differ as a whole. */
export function changedPaths(before: unknown, after: unknown, path: string): readonly string[] {
  if (isMap(before) && isMap(after)) {
    return Object.keys({ ...before, ...after }).flatMap((name) =>
      changedPaths(field(before, name), field(after, name), `${path}.${name}`),
    );
  }
  if (Array.isArray(before) && Array.isArray(after) && before.length === after.length) {
    return before.flatMap((item, index) => changedPaths(item, after[index], `${path}[${index}]`));
  }
  return canonicalJson(before) === canonicalJson(after) ? [] : [path];
}
