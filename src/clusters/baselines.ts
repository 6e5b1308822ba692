import { canonicalJson } from '../core/object/canonical-json.ts';
import type { KubernetesObject } from '../core/object/kubernetes-object.ts';
import { isTerminating, readMetadata } from '../core/object/metadata.ts';
import { shortDigest } from '../runtime/sha256.ts';
import { contentDigest } from './content-digest.ts';

/** The desired state of one object. */
export interface DesiredObject {
  /** Identifies the render that contains the object. */
  readonly renderRef: string;
  readonly object: KubernetesObject;
  /** JSON pointers of the fields that keep their live values. */
  readonly ignored: readonly string[];
}

/** A live state that the API server has confirmed to match a desired state, by an apply or a dry run. */
interface Baseline {
  readonly renderRef: string;
  readonly uid: string;
  /** Digests of the two states. */
  readonly desired: string;
  readonly content: string;
  /** Unix ms. */
  readonly confirmedAt: number;
}

/** The baselines of one owner's objects, by object key. Losing one costs an apply or a dry run. */
export class OwnerBaselines {
  readonly #baselines = new Map<string, Baseline>();
  /** Returns the `contentDigest` that a working watch has for an object, or ''. Set by whoever holds the watches. */
  watchedContent: (key: string) => string = () => '';

  /** Records that `live` matches the desired state. */
  record(key: string, desired: DesiredObject, live: KubernetesObject, now: number): void {
    if (isTerminating(live)) return;
    const { renderRef } = desired;
    this.#baselines.set(key, {
      renderRef,
      uid: readMetadata(live).uid,
      desired: digestOf(desired),
      content: contentDigest(live),
      confirmedAt: now,
    });
  }

  /** Returns the time (Unix ms) at which this content was confirmed to match this render, if it was. */
  confirmedAt(key: string, renderRef: string | undefined, content: string | undefined): number | undefined {
    const known = this.#baselines.get(key);
    return known?.renderRef === renderRef && known?.content === content ? known?.confirmedAt : undefined;
  }

  /**
   * Carries the baseline of the last apply over to a desired state, if neither that state nor the live object has
   * changed. Returns true in that case: an apply would have no effect.
   */
  carryOver(key: string, applied: Partial<Pick<Baseline, 'renderRef' | 'uid'>>, desired: DesiredObject): boolean {
    const known = this.#baselines.get(key);
    if (known === undefined || known.renderRef !== applied.renderRef || known.uid !== applied.uid) return false;
    if (known.content !== this.watchedContent(key) || known.desired !== digestOf(desired)) return false;
    this.#baselines.set(key, { ...known, renderRef: desired.renderRef });
    return true;
  }

  forget(key: string): void {
    this.#baselines.delete(key);
  }

  /** Forgets all baselines but those of the given objects. */
  retain(keys: ReadonlySet<string>): void {
    for (const key of this.#baselines.keys()) if (!keys.has(key)) this.#baselines.delete(key);
  }
}

function digestOf({ object, ignored }: DesiredObject): string {
  return shortDigest(canonicalJson([object, ignored]));
}

/** The baselines that the controllers of one process share (ADR 44). Owners are keyed by `namespace/name`. */
export class Baselines {
  readonly #owners = new Map<string, { readonly uid: string; readonly baselines: OwnerBaselines }>();

  /** Returns the baselines of an owner. A recreated owner starts without any. */
  of(owner: string, uid: string): OwnerBaselines {
    const known = this.#owners.get(owner);
    if (known?.uid === uid) return known.baselines;
    const baselines = new OwnerBaselines();
    this.#owners.set(owner, { uid, baselines });
    return baselines;
  }

  forget(owner: string): void {
    this.#owners.delete(owner);
  }
}
