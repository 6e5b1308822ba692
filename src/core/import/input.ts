import { asList, asMap, field, isMap, type JsonMap } from '../object/fields.ts';

/** A finding about one field: `dropped` if the output lacks it, `check` if the user has to verify or do something. */
export interface Note {
  readonly level: 'dropped' | 'check';
  readonly path: string;
  readonly text: string;
}

/** Thrown for an object that has no useful conversion. The message names the field and the fix. */
export class NotConvertible extends Error {}

/** A field of another tool's object. Records what is read, so that every other field is reported. */
export class Input {
  /** The value. Accessing it doesn't count as reading. */
  readonly raw: unknown;
  readonly #path: string;
  readonly #children = new Map<string, Input>();
  readonly #notes: Note[] = [];
  #read = false;

  constructor(raw: unknown, path = '') {
    this.raw = raw;
    this.#path = path;
  }

  get isSet(): boolean {
    return this.raw != null && this.raw !== '' && !(Array.isArray(this.raw) && this.raw.length === 0);
  }

  at(name: string): Input {
    return this.#child(this.#path === '' ? name : `${this.#path}.${name}`, field(this.raw, name));
  }

  items(): readonly Input[] {
    return asList(this.raw).map((item, index) => this.#child(`${this.#path}[${index}]`, item));
  }

  /** Reads a string that isn't empty. As with the other readers, a value of another type remains unread. */
  text(): string | undefined {
    return typeof this.raw === 'string' && this.raw !== '' ? this.#take(this.raw) : undefined;
  }

  requiredText(): string {
    return this.text() ?? this.fail('set it to a string');
  }

  texts(): readonly string[] {
    return this.items().flatMap((item) => item.text() ?? []);
  }

  /** Reads the named string fields into a map. */
  pick(...names: readonly string[]): JsonMap {
    return compact(Object.fromEntries(names.map((name) => [name, this.at(name).text()]))) ?? {};
  }

  flag(): boolean | undefined {
    return typeof this.raw === 'boolean' ? this.#take(this.raw) : undefined;
  }

  number(): number | undefined {
    return typeof this.raw === 'number' ? this.#take(this.raw) : undefined;
  }

  map(): JsonMap | undefined {
    return isMap(this.raw) ? this.#take(this.raw) : undefined;
  }

  /** Reads the field if it has one of the values, and reports whether it has. */
  accept(...values: readonly unknown[]): boolean {
    return values.includes(this.raw) && this.#take(true);
  }

  /** Adds a note, whether or not the field is set. */
  check(text: string): void {
    this.#notes.push({ level: 'check', path: this.#path, text });
  }

  /** Reads the field, if it is set, and notes what convoy does in its place. */
  replace(text: string): void {
    if (this.isSet) this.check(this.#take(text));
  }

  /** Reports the field as dropped if it is set and unread. */
  drop(hint: string): void {
    if (this.isSet && !this.#read) this.#notes.push(this.#take(this.#dropped(`; ${hint}`)));
  }

  fail(text: string): never {
    throw new NotConvertible(`${this.#path}: ${text}`);
  }

  /** Returns the notes, and one more for each unread field. */
  notes(): readonly Note[] {
    const isUnread = this.isSet && !this.#read;
    const isOpened = this.#children.size > 0 && typeof this.raw === 'object';
    if (isUnread && isOpened) {
      this.items();
      for (const name of Object.keys(asMap(this.raw))) this.at(name);
    }
    const below = [...this.#children.values()].flatMap((child) => child.notes());
    return [...this.#notes, ...(isUnread && !isOpened ? [this.#dropped('')] : []), ...below];
  }

  #dropped(suffix: string): Note {
    return { level: 'dropped', path: this.#path, text: `no counterpart${suffix}` };
  }

  #child(path: string, value: unknown): Input {
    const child = this.#children.get(path) ?? new Input(value, path);
    this.#children.set(path, child);
    return child;
  }

  #take<Value>(value: Value): Value {
    this.#read = true;
    return value;
  }
}

/** Returns the map without its undefined fields and empty lists, or undefined if nothing is left. */
export function compact(map: JsonMap): JsonMap | undefined {
  const entries = Object.entries(map).filter(([, value]) =>
    Array.isArray(value) ? value.length > 0 : value !== undefined,
  );
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}
