import { asString, field } from '../object/fields.ts';
import type { KubernetesObject } from '../object/kubernetes-object.ts';
import { fromBase64, toBase64 } from './base64.ts';
import { shortRef } from './canonical.ts';
import {
  RELEASE_LABEL,
  RELEASE_UID,
  RENDER_CHUNK,
  RENDER_REF,
  RENDER_SECRET_PREFIX,
  RENDER_SECRET_TYPE,
} from './names.ts';
import type { Owner } from './ownership.ts';

/** Chunk size. A Secret is limited to 1 MiB, and this leaves a margin for metadata and encoding. */
export const CHUNK_BYTES = 900 * 1024;

/** The key of a chunk in its Secret. */
const KEY = 'render.gz';

/** Location of a Release's stored renders. */
export interface RenderLocation {
  /** The operator's namespace, the only one in which it may write Secrets. */
  readonly namespace: string;
  /** UID of the Release, so that a recreated Release doesn't inherit renders. */
  readonly uid: string;
}

/** Returns the name of the Secret that holds a chunk (1-based) of a render. */
export function renderSecretName(releaseUid: string, renderRef: string, chunk: number): string {
  return `${RENDER_SECRET_PREFIX}${releaseUid}-${shortRef(renderRef)}${chunk === 1 ? '' : `-${chunk}`}`;
}

interface CompressedRender {
  readonly renderRef: string;
  readonly compressed: Uint8Array;
}

/**
 * Splits a compressed render into Secrets. They have no owner reference, because the garbage collector deletes objects
 * whose owner is in another namespace.
 */
export function renderSecrets(
  { namespace, uid }: RenderLocation,
  owner: Owner,
  { renderRef, compressed }: CompressedRender,
  chunkBytes: number = CHUNK_BYTES,
): readonly KubernetesObject[] {
  const count = Math.max(1, Math.ceil(compressed.length / chunkBytes));
  return Array.from({ length: count }, (_, index) => ({
    apiVersion: 'v1',
    kind: 'Secret',
    type: RENDER_SECRET_TYPE,
    immutable: true,
    metadata: {
      name: renderSecretName(uid, renderRef, index + 1),
      namespace,
      labels: { [RELEASE_LABEL]: owner.label },
      annotations: { [RELEASE_UID]: uid, [RENDER_REF]: renderRef, [RENDER_CHUNK]: `${index + 1}/${count}` },
    },
    data: { [KEY]: toBase64(compressed.subarray(index * chunkBytes, (index + 1) * chunkBytes)) },
  }));
}

/** Returns the render's number of chunks from one of its Secrets; NaN if the annotation is missing. */
export function chunkCountOf(secret: KubernetesObject): number {
  return chunkPosition(secret)[1];
}

/** Parses the render-chunk annotation: `2/3` is the second of three chunks. */
function chunkPosition(secret: KubernetesObject): readonly [chunk: number, count: number] {
  const [chunk = Number.NaN, count = Number.NaN] = annotationOf(secret, RENDER_CHUNK).split('/').map(Number);
  return [chunk, count];
}

function annotationOf(object: KubernetesObject, name: string): string {
  return asString(field(field(object['metadata'], 'annotations'), name));
}

export interface RenderReader {
  /** Reads the Secret with this name; returns undefined if there is none. */
  readonly secret: (name: string) => Promise<KubernetesObject | undefined>;
  /** Decompresses and parses the output of `linesOf`. Rejects if the bytes are invalid. */
  readonly objects: (compressed: Uint8Array) => Promise<readonly KubernetesObject[]>;
}

/** Reads the objects of a stored render, or returns why that is impossible. Reads one Secret for each chunk. */
export async function loadRender(
  releaseUid: string,
  renderRef: string,
  { secret, objects }: RenderReader,
): Promise<readonly KubernetesObject[] | { readonly problem: string }> {
  const secrets: KubernetesObject[] = [];
  for (let number = 1, count = 1; number <= count; number += 1) {
    const chunk = await secret(renderSecretName(releaseUid, renderRef, number));
    if (chunk === undefined) break;
    secrets.push(chunk);
    count = chunkCountOf(chunk);
  }
  const read = readRenderSecrets(secrets, renderRef);
  if ('problem' in read) return read;
  try {
    return await objects(read.compressed);
  } catch {
    return { problem: `the stored render ${shortRef(renderRef)} is damaged` };
  }
}

/** Returns the compressed lines of a render, or why they aren't complete. Skips other Secrets. */
export function readRenderSecrets(
  secrets: readonly KubernetesObject[],
  renderRef: string,
): { readonly compressed: Uint8Array } | { readonly problem: string } {
  const chunks = new Map<number, Uint8Array>();
  let count = 0;
  for (const secret of secrets) {
    if (secret['type'] !== RENDER_SECRET_TYPE || annotationOf(secret, RENDER_REF) !== renderRef) continue;
    const [chunk, all] = chunkPosition(secret);
    const bytes = fromBase64(asString(field(secret['data'], KEY)));
    if (bytes === undefined) return { problem: `chunk ${chunk} of the render ${shortRef(renderRef)} is damaged` };
    chunks.set(chunk, bytes);
    if (all > count) count = all;
  }
  if (count === 0) return { problem: `the render ${shortRef(renderRef)} is not stored` };
  const parts = Array.from({ length: count }, (_, index) => chunks.get(index + 1));
  const missing = parts.indexOf(undefined);
  if (missing >= 0)
    return { problem: `chunk ${missing + 1} of ${count} of the render ${shortRef(renderRef)} is missing` };
  return { compressed: joined(parts.filter((part) => part !== undefined)) };
}

function joined(parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((length, part) => length + part.length, 0));
  let offset = 0;
  for (const part of parts) {
    whole.set(part, offset);
    offset += part.length;
  }
  return whole;
}
