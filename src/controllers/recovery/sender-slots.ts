/** Steps that one replica runs at once in each queue. */
export const WORKERS = 32;
const MAX_PER_SENDER = 24;

/** Keeps some workers of a queue free, so that a sender whose pods hang can't occupy all of them. */
export class SenderSlots {
  readonly #running = new Map<string, number>();

  /** Runs the work unless the sender has no slot left. Returns whether it ran. */
  async tryRun(sender: string, work: () => Promise<void>): Promise<boolean> {
    const count = (): number => this.#running.get(sender) ?? 0;
    if (count() >= MAX_PER_SENDER) return false;
    this.#running.set(sender, count() + 1);
    await work().finally(() => this.#running.set(sender, count() - 1));
    return true;
  }
}
