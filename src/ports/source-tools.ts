import type { Artifact, RenderedObject, SourceCredentials } from './renderer.ts';

/** Dependencies of fetchers and renderers. They are injected so that no adapter imports another. */

/** Runs `work` in a private temporary directory (0700), which is deleted afterwards, or at startup after a crash. */
export type Scratch = <Result>(work: (folder: string) => Promise<Result>) => Promise<Result>;

/** Options for waiting on a concurrency limit. */
export interface SlotOptions {
  /** The namespace. Namespaces are served round-robin. */
  readonly group: string;
  readonly signal: AbortSignal;
}

/** Runs `work` once a slot is free. */
export type WithSlot = <Result>(work: () => Promise<Result>, options: SlotOptions) => Promise<Result>;

/** Limits of one fetch or render. */
export interface SourceLimits {
  /** Maximum size of a download, of its unpacked contents, and of a program's output. */
  readonly bytes: number;
  /** Maximum number of files, directories and links in an artifact. */
  readonly files: number;
}

/** A program couldn't be started or exceeded a limit. */
export class ProgramError extends Error {
  override readonly name = 'ProgramError';
  /**
   * - `missing`: the program wasn't found
   * - `output`: it exceeded the output limit
   * - `memory`: it exceeded the memory limit
   * - `time`: it exceeded the CPU time limit or was OOM-killed
   */
  readonly fault: 'missing' | 'output' | 'memory' | 'time';

  constructor(fault: ProgramError['fault'], message: string) {
    super(message);
    this.fault = fault;
  }
}

export interface ProgramCall {
  readonly cwd: string;
  /** The program's entire environment. Nothing is inherited. */
  readonly env: Readonly<Record<string, string>>;
  readonly input?: string;
  /** Kills the program and its child processes. */
  readonly signal: AbortSignal;
  /** Keeps the program in this process group, so that killing the group kills it too. Default: false. */
  readonly sharesProcessGroup?: boolean;
  /** Maximum size (bytes) of stdout. */
  readonly maxOutput: number;
  /** Maximum size (bytes) of a written file. Exceeding it raises SIGXFSZ. */
  readonly maxFile?: number;
  /** Memory limit (bytes) per process. */
  readonly maxMemory?: number;
  /** CPU time limit (seconds) per process. */
  readonly maxCpuTime?: number;
  /** Receives stdout in chunks, with backpressure. The result then has no stdout. */
  readonly onOutput?: (piece: Buffer) => void | Promise<void>;
}

export interface ProgramResult {
  /** Exit code, or -1 if a signal killed the program. */
  readonly code: number;
  readonly stdout: Buffer;
  /** The last 64 KiB of stderr. */
  readonly stderr: string;
}

/** Runs a program without shell expansion of its arguments. @throws ProgramError, or the signal's reason */
export type RunProgram = (program: string, args: readonly string[], call: ProgramCall) => Promise<ProgramResult>;

export interface DownloadRequest {
  readonly url: URL;
  readonly method?: 'GET' | 'POST';
  readonly headers?: Readonly<Record<string, string>>;
  /** Sent only to the origin of `url`. A redirect that would resend it to another origin fails. */
  readonly body?: string;
  /** Authorization header. Sent only to the origin of `url`, and dropped on a redirect to another origin. */
  readonly authorization?: string | undefined;
  /** PEM. */
  readonly certificateAuthority?: string | undefined;
  readonly maxBytes: number;
  readonly signal: AbortSignal;
}

export interface Downloaded {
  readonly status: number;
  /** Returns a header of the final response, or ''. */
  header(name: string): string;
  /** The URL after redirects. */
  readonly url: URL;
  /** Fails with a SourceError beyond maxBytes. Has to be read or discarded. */
  readonly body: AsyncIterable<Uint8Array>;
  /** Reads the whole body. */
  bytes(): Promise<Uint8Array>;
  /** Closes the response without reading the body. */
  discard(): void;
}

/** Sends an HTTPS request. Plain HTTP is allowed only on loopback. @throws SourceError, or the signal's reason */
export type Download = (request: DownloadRequest) => Promise<Downloaded>;

/** Writes the files of an unpublished artifact. Paths are relative and use `/`. @throws SourceError */
export interface ArtifactWriter {
  readonly limits: SourceLimits;
  folder(path: string): Promise<void>;
  file(path: string, content: AsyncIterable<Uint8Array>): Promise<void>;
  /** Adds a symlink. Links are created last, and only if their target is inside the artifact. */
  link(path: string, target: string): void;
}

/** Cache key of an artifact. */
export interface ArtifactKey {
  /** Values that restrict reuse: URL, credentials, digest and part. Only their keyed hash is stored. */
  readonly scope: readonly string[];
  readonly revision: string;
  /** The folder below the artifact's root that the source names. */
  readonly path?: string;
}

/** Result of writing an artifact. */
export interface Filled {
  readonly digest: string;
  /** Overrides the path of the key. */
  readonly path?: string;
}

export interface ArtifactCache {
  /**
   * Returns the cached artifact, calling `fill` on a miss. Concurrent calls with the same key share one fill.
   * @throws SourceError if `fill` fails or the disk is full.
   */
  use(
    key: ArtifactKey,
    signal: AbortSignal,
    fill: (writer: ArtifactWriter, signal: AbortSignal) => Promise<Filled>,
  ): Promise<Artifact>;
}

/**
 * Extracts a tar stream, optionally gzipped, into an artifact.
 * @throws SourceError if the archive is invalid, exceeds a limit or has a path outside its root.
 */
export type Unpack = (
  archive: AsyncIterable<Uint8Array>,
  writer: ArtifactWriter,
  /** For messages. */
  name: string,
) => Promise<void>;

/** Unpacks an archive into a new folder and returns how much it wrote. @throws SourceError like Unpack */
export type UnpackInto = (
  archive: AsyncIterable<Uint8Array>,
  folder: string,
  limits: SourceLimits,
  /** For messages. */
  name: string,
) => Promise<SourceLimits>;

/** One layer of an artifact in a registry. */
export interface OciLayer {
  readonly mediaType: string;
  readonly digest: string;
  readonly size: number;
}

export interface OciManifest {
  /** `sha256:…` of the manifest. */
  readonly digest: string;
  readonly layers: readonly OciLayer[];
}

/** One repository of an OCI registry, with credentials. @throws SourceError */
export interface OciRepository {
  /** `oci://host/path` */
  readonly shown: string;
  tags(): Promise<readonly string[]>;
  /** Fetches a manifest by tag or digest. */
  manifest(reference: string): Promise<OciManifest>;
  /** Streams a layer, and verifies its digest at the end. */
  layer(layer: OciLayer): AsyncIterable<Uint8Array>;
}

export type OpenOciRepository = (
  /** `oci://…` */
  url: string,
  /** The spec field that holds the URL, for messages. */
  field: string,
  credentials: SourceCredentials,
  signal: AbortSignal,
) => OciRepository;

/**
 * Returns the highest version in a range, or undefined if none matches. @throws SourceError if the range is invalid.
 */
export type PickVersion = (range: string, versions: Iterable<string>) => string | undefined;

/** Parses manifests. Each problem is one line with its location. Empty input has no objects and no problems. */
export type ParseManifests = (
  name: string,
  content: Uint8Array | string,
) => Promise<{ readonly objects: readonly RenderedObject[]; readonly problems: readonly string[] }>;

/** Parses one YAML document. @throws Error if it is invalid. */
export type ParseYaml = (text: string) => unknown;

/**
 * Returns the plaintext of a SOPS file, or undefined for any other content.
 * @throws SourceError if the file can't be decrypted, or if the Release has no keys.
 */
export type Decrypt = (name: string, content: Uint8Array | string) => Promise<Uint8Array | string | undefined>;
