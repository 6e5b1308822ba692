import type { KubernetesObject } from '../core/object/kubernetes-object.ts';
import type { Clock } from '../ports/clock.ts';
import { Semaphore } from './semaphore.ts';

/** Age (ms) at which the next write of any key evicts a response. By then, informers normally have it. */
const RESPONSE_TTL = 1_000;

/** Runs the writes that several controllers of a process make to one object in turn, so that they don't conflict. */
export class WriteSerializer {
  readonly #clock: Pick<Clock, 'now'>;
  readonly #locks = new Semaphore({ count: Number.POSITIVE_INFINITY, perGroup: 1 });
  /** Oldest first. */
  readonly #responses = new Map<string, { readonly at: number; readonly object: KubernetesObject }>();

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock;
  }

  /** Calls `write` once the earlier writes of the key have ended, with the last response unless it was evicted. */
  run(
    key: string,
    write: (last: KubernetesObject | undefined) => Promise<KubernetesObject>,
  ): Promise<KubernetesObject> {
    const locked = async (): Promise<KubernetesObject> => {
      const object = await write(this.#responses.get(key)?.object);
      this.#remember(key, object);
      return object;
    };
    return this.#locks.run(locked, { group: key });
  }

  #remember(key: string, object: KubernetesObject): void {
    const now = this.#clock.now();
    this.#responses.delete(key);
    for (const [oldest, { at }] of this.#responses) {
      if (Math.abs(now - at) < RESPONSE_TTL) break;
      this.#responses.delete(oldest);
    }
    this.#responses.set(key, { at: now, object });
  }
}
