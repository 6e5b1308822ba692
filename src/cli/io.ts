/** The CLI's access to its process. Implemented by `src/apps/cli.ts` and by tests. */
export interface CliIo {
  /** Arguments after the program's name. */
  readonly args: readonly string[];
  /** Environment variables. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Whether stdout is a terminal. */
  readonly isTerminal: boolean;
  /** Returns the terminal's size in characters, if known. */
  terminalSize?(): { readonly rows: number; readonly columns: number } | undefined;
  readonly version: string;
  /** Repository of the operator's image. Undefined unless this is a published build. */
  readonly imageRepository?: string | undefined;
  readonly files: InputFiles;
  /** Returns the Unix time (ms). */
  now(): number;
  /** Writes to stdout. Resolves once written, or if the pipe is closed. */
  out(text: string): Promise<void>;
  /** Writes progress, notes and errors to stderr. */
  err(text: string): Promise<void>;
  /** Prompts for one line. Undefined unless stdin is a terminal. */
  readonly ask?: ((question: string) => Promise<string>) | undefined;
}

/** Read access to input files. Methods throw ConvoyError. */
export interface InputFiles {
  kindOf(path: string): Promise<'file' | 'folder'>;
  /**
   * Lists the files below a directory, unordered. Skips symlinks to directories, and names that start with a dot: a
   * mounted ConfigMap has a second copy of every file under `..data`.
   */
  filesBelow(folder: string): Promise<readonly string[]>;
  /** Reads a file, or stdin for `-`. Throws InputTooLarge instead of reading more than `limit` bytes. */
  read(path: string, limit: number): Promise<Uint8Array>;
}
