import type { SourceFacts, SyncReason } from '../../core/release/attempt/index.ts';
import type { Render } from '../../core/release/index.ts';

/** A render whose Secrets are there. */
export interface StoredIndex {
  readonly renderRef: string;
  readonly revision: string;
  readonly inputs: string;
  /** Number of its Secrets. */
  readonly chunks: number;
  /** Characters of the render; 0 if an earlier version of convoy stored it. */
  readonly size: number;
}

/** What the source said last, and until when that counts. */
export interface SourceMemo {
  readonly generation: number;
  readonly facts: Exclude<SourceFacts, { readonly kind: 'due' }>;
  /** Failures in a row. */
  readonly failures: number;
}

/** Characters of the largest render that is kept between two reconciles: many Releases may be under way. */
const KEPT_RENDER = 65_536;
/** Characters from which a render counts as large: it takes four times as many bytes of memory. */
const LARGE_RENDER = 256 << 10;

/** The Release was taken for a small one. It is reconciled again as a large one. */
export class LargeRenderError extends Error {
  override readonly name = 'LargeRenderError';
}

/**
 * What a process knows of a Release between two reconciles. All of it can be lost: it is found again in the source and the Secrets,
 * at the price of reading them once.
 */
export class ReleaseMemory {
  source: SourceMemo | undefined;
  /** Undefined: not read yet. */
  stored: readonly StoredIndex[] | undefined;
  /** Names of the inventory's pages that were read or written; undefined: not read yet. */
  pages: Set<string> | undefined;
  /** The render that is being applied. */
  #render: Render | undefined;
  /** The request by annotation for which the source was read anew. */
  annotated = '';
  /** The last seen value of the annotation fetch-requested. */
  fetchRequest: string | undefined;
  readonly requests = new Set<SyncReason>();
  /** Whether what is being applied is so large that Releases like it are worked on one after another. */
  isLarge = false;
  /** Told the generation of the Release whenever it changes, while somebody works on it. */
  onGeneration: ((generation: number) => void) | undefined;

  get render(): Render | undefined {
    return this.#render;
  }

  set render(render: Render | undefined) {
    this.#render = render;
    this.isLarge = render !== undefined && render.size > LARGE_RENDER;
  }

  /** Called before a stored render is read. Throws a LargeRenderError if the Release has to wait for its turn first. */
  requireTurn({ size }: StoredIndex): void {
    if (this.isLarge || size <= LARGE_RENDER) return;
    this.isLarge = true;
    throw new LargeRenderError('the render is large: the Release waits for its turn');
  }

  /** Ends a reconcile: a render that takes much memory is read again for the next one. */
  rest(): void {
    this.onGeneration = undefined;
    if (this.#render !== undefined && this.#render.size > KEPT_RENDER) this.#render = undefined;
  }

  /** A ConfigMap or Secret that the source is made of has changed. */
  forgetSource(): void {
    this.source = undefined;
  }
}

/** What is remembered of each Release that this process works on. */
export class Memories {
  readonly #all = new Map<string, { readonly uid: string; readonly memory: ReleaseMemory }>();

  /** Returns what is remembered of the Release with this uid: nothing that was known of a deleted one of the same name. */
  of(key: string, uid: string): ReleaseMemory {
    const known = this.#all.get(key);
    if (known?.uid === uid) return known.memory;
    const memory = new ReleaseMemory();
    this.#all.set(key, { uid, memory });
    return memory;
  }

  /** Returns undefined if nothing is known of the Release, so there is nothing to change. */
  known(key: string): ReleaseMemory | undefined {
    return this.#all.get(key)?.memory;
  }

  forget(key: string): void {
    this.#all.delete(key);
  }

  /** Forgets the Releases whose uid meets the condition. */
  forgetAll(condition: (uid: string) => boolean): void {
    for (const [key, { uid }] of this.#all) if (condition(uid)) this.#all.delete(key);
  }
}
