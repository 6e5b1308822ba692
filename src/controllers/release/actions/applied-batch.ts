import { asMap, asString } from '../../../core/object/fields.ts';
import type { KubernetesObject } from '../../../core/object/kubernetes-object.ts';
import type { RenderObject } from '../../../core/release/index.ts';
import {
  type AppliedFields,
  type ControllerChange,
  entriesByKey,
  entryKey,
} from '../../../core/release/inventory/index.ts';
import type { ReconcileContext } from '../reconcile-context.ts';
import { changeEntries } from '../write-inventory.ts';

/** Age (ms) at which a batch is flushed. An object's health is only assessed once its entry is written. */
const FLUSH_INTERVAL = 1000;

interface Applied {
  readonly ref: RenderObject['ref'];
  readonly set: AppliedFields;
  /** Whether the apply created or changed the object. */
  readonly changed: boolean;
}

/** Batches the inventory updates for applied objects. */
export class AppliedBatch {
  readonly #context: ReconcileContext;
  #applied: Applied[] = [];
  #first = 0;

  constructor(context: ReconcileContext) {
    this.#context = context;
  }

  /** Records an applied object. `live` is its state before the apply. */
  async add({ ref }: RenderObject, live: KubernetesObject | undefined, applied: KubernetesObject): Promise<void> {
    const { clock } = this.#context.services;
    const metadata = asMap(applied['metadata']);
    if (this.#applied.length === 0) this.#first = clock.now();
    const set = { ...this.#stamp(), uid: asString(metadata['uid']), generation: Number(metadata['generation'] ?? 0) };
    const changed = asMap(live?.['metadata'])['resourceVersion'] !== metadata['resourceVersion'];
    this.#applied.push({ ref, set, changed });
    if (clock.now() - this.#first >= FLUSH_INTERVAL) await this.flush();
  }

  /** Records objects that already match the render. Their entries keep their uid and generation. */
  addUnchanged(objects: readonly RenderObject[]): void {
    const set = this.#stamp();
    for (const { ref } of objects) this.#applied.push({ ref, set, changed: false });
  }

  #stamp(): AppliedFields {
    const { renderRef = '', time = '' } = this.#context.release.status.lastAttempted ?? {};
    // Never earlier than the attempt's start, or a clock that was set back would make the object look unapplied.
    return { renderRef, appliedAt: later(this.#context.now, time) };
  }

  async flush(): Promise<void> {
    const applied = this.#applied;
    this.#applied = [];
    if (applied.length === 0) return;
    const entries = entriesByKey(this.#context.pages);
    const changes = applied.map(({ ref, set, changed }): ControllerChange => {
      const entry = entries.get(entryKey(ref));
      // After a crash between the apply and this write, the entry has an outdated generation.
      const after = { ...entry, ...set };
      const other = changed || entry?.uid !== after.uid || entry?.generation !== after.generation;
      // An earlier assessment of the same render is stale if the object has been changed or recreated.
      const stale = other && entry?.assessedRenderRef === set.renderRef;
      return { entry: ref, set: stale ? { ...set, assessedRenderRef: undefined } : set };
    });
    await changeEntries(this.#context, changes);
  }
}

/** Returns the later of two RFC 3339 times in UTC. */
export function later(one: string, other: string): string {
  return one > other ? one : other;
}
