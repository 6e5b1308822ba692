import { canonicalJson } from '../object/canonical-json.ts';
import { field, isMap, type JsonMap } from '../object/fields.ts';
import { truncate } from '../object/text.ts';
import { FleetError } from './fleet-error.ts';

/** Maps of variables by name. The first one that sets a variable wins. */
export type Variables = readonly JsonMap[];

/** Matches the escape `$${{`, a reference, or the start of a malformed reference. */
const REFERENCE = /\$\$\{\{|\$\{\{(?: {0,8}([\w./-]{1,400}) {0,8}\}\})?/g;
const ONLY_REFERENCE = /^\$\{\{ {0,8}([\w./-]{1,400}) {0,8}\}\}$/;

/** Maximum size (characters) of one Release. etcd refuses larger objects. */
const MAX_SIZE = 1_500_000;
/** Size that each value counts for besides its text. */
const VALUE_SIZE = 16;

/** Replaces references in the string values of one template. What it inserts is never parsed or scanned again. */
export class Substitution {
  readonly #variables: Variables;
  /** Approximate size (characters) of the results so far. */
  size = 0;

  constructor(variables: Variables) {
    this.#variables = variables;
  }

  /** Returns a copy of the value at `path` with its references replaced. Throws FleetError. */
  apply(value: unknown, path: string): unknown {
    this.#grow(VALUE_SIZE);
    if (typeof value === 'string') return this.#text(value, path);
    if (Array.isArray(value)) return value.map((item, index) => this.apply(item, `${path}[${index}]`));
    if (!isMap(value)) return value;
    const entries = Object.entries(value).map(([key, item]) => {
      if (key.includes('${{')) throw new FleetError(`${path} has a variable in a key; use variables only in values`);
      this.#grow(key.length);
      return [key, this.apply(item, `${path}.${key}`)];
    });
    return Object.fromEntries(entries);
  }

  #text(text: string, path: string): unknown {
    this.#grow(text.length);
    const only = ONLY_REFERENCE.exec(text)?.[1];
    if (only !== undefined) return this.#lookUp(only, path);
    return text.replace(REFERENCE, (match, name: string | undefined) => {
      if (match.startsWith('$$')) return match.slice(1);
      if (name === undefined) {
        throw new FleetError(`${path} has a malformed reference; write \${{ NAME }}, or $\${{ for a literal \${{`);
      }
      const value = this.#lookUp(name, path);
      if (typeof value !== 'object') return String(value);
      throw new FleetError(`${path}: variable ${name} is a list or map; use it as the whole value`);
    });
  }

  #lookUp(name: string, path: string): unknown {
    const value = this.#variables.map((map) => field(map, name)).find((one) => one != null);
    if (value === undefined) {
      const names = this.#variables.flatMap((map) => Object.keys(map).filter((key) => map[key] != null));
      const known = truncate([...new Set(names)].sort().join(', '), 300) || 'none';
      throw new FleetError(
        `${path}: variable ${name} is not set (known: ${known}); fix the name, or set it in spec.defaults`,
      );
    }
    this.#grow(canonicalJson(value).length);
    return value;
  }

  #grow(size: number): void {
    this.size += size;
    if (this.size > MAX_SIZE)
      throw new FleetError('the Release is too large; move manifests and values to a repository');
  }
}
