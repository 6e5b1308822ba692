import type { StageOptions } from './stage.ts';

/** A story that is played on a cluster. */
export interface Demo {
  readonly namespace: string;
  /** What the operator does: `--controllers`. */
  readonly controllers: string;
  /** Settings of the recovery engine. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Called when a server of the operator listens. */
  onListening?(what: string, port: number): void;
  /** Begins to tell of every change until the signal aborts, and to play. */
  begin(
    options: StageOptions,
    signal: AbortSignal,
  ): { readonly following: Promise<void>; readonly playing: Promise<void> };
  /** Commands that a person can go on with. */
  readonly afterwards: readonly string[];
}
