import { EVENT_ID, type Event } from 'js-yaml';

/** A document's node count before and after alias expansion, or an alias that refers to its own ancestor. */
export type AliasExpansion =
  | { readonly written: number; readonly expanded: number }
  | { readonly circle: string; readonly position: number };

/** A scalar counts as one more node for each this many characters, because serializing copies it for every alias. */
const CHARS_PER_NODE = 32;

interface OpenNode {
  readonly anchor: string | undefined;
  size: number;
}

/**
 * Counts the nodes of a document with its aliases expanded. An alias bomb loads in a millisecond as shared references
 * and explodes only when it is traversed, so it must be detected first.
 */
export function measureAliases(source: string, events: readonly Event[]): AliasExpansion {
  const sizes = new Map<string, number>();
  const open: OpenNode[] = [{ anchor: undefined, size: 0 }];
  let written = 0;
  const nameOf = ({ anchorStart, anchorEnd }: { anchorStart: number; anchorEnd: number }): string | undefined =>
    anchorStart < 0 ? undefined : source.slice(anchorStart, anchorEnd);
  const add = (size: number): void => {
    const parent = open.at(-1);
    if (parent) parent.size += size;
  };
  for (const event of events) {
    switch (event.type) {
      case EVENT_ID.DOCUMENT:
        sizes.clear();
        open.push({ anchor: undefined, size: 0 });
        break;
      case EVENT_ID.SEQUENCE:
      case EVENT_ID.MAPPING:
        written += 1;
        open.push({ anchor: nameOf(event), size: 1 });
        break;
      case EVENT_ID.SCALAR: {
        const size = 1 + Math.floor((event.valueEnd - event.valueStart) / CHARS_PER_NODE);
        written += size;
        const anchor = nameOf(event);
        if (anchor !== undefined) sizes.set(anchor, size);
        add(size);
        break;
      }
      case EVENT_ID.ALIAS: {
        written += 1;
        const name = nameOf(event) ?? '';
        if (open.some((node) => node.anchor === name)) return { circle: name, position: event.anchorStart };
        add(sizes.get(name) ?? 1);
        break;
      }
      case EVENT_ID.POP: {
        const closed = open.pop();
        if (closed === undefined) break;
        if (closed.anchor !== undefined) sizes.set(closed.anchor, closed.size);
        add(closed.size);
        break;
      }
    }
  }
  return { written, expanded: open[0]?.size ?? 0 };
}
