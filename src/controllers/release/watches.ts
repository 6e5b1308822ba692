import { canonicalJson } from '../../core/object/canonical-json.ts';
import { asList, asString, field } from '../../core/object/fields.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { isTerminating, readMetadata } from '../../core/object/metadata.ts';
import { releaseOfPage } from '../../core/release/inventory/inventory-index.ts';
import { sourceReferences } from '../../core/source/source-kinds.ts';
import type { Enqueue, UpdatePredicate } from '../../runtime/controller-builder.ts';
import type { ObjectReader } from '../../runtime/indexer.ts';
import type { InformerHandler } from '../../runtime/informer.ts';
import { keyOf } from '../../runtime/object-key.ts';
import type { ReleaseCaches } from './release-cache.ts';
import type { SourcePoller } from './source/source-poller.ts';

/** Index of Releases by their dependencies. */
export const BY_DEPENDENCY = 'dependency';
/** Index of Releases by the objects that their source references: `namespace/Kind/name`. */
export const BY_SOURCE = 'source';
/** Index of Releases by the Secret in `status.target`: `namespace/name`. */
const BY_KUBECONFIG = 'kubeconfig';

/** Required indexes of the Release informer. They run on every update, so they read only a few fields. */
export const RELEASE_INDEXES = {
  [BY_DEPENDENCY]: (object: KubernetesObject) =>
    asList(field(object['spec'], 'dependsOn')).map(
      (one) => `${asString(field(one, 'namespace')) || namespaceOf(object)}/${asString(field(one, 'name'))}`,
    ),
  [BY_SOURCE]: (object: KubernetesObject) =>
    sourceReferences(field(object['spec'], 'source'), field(object['spec'], 'decryption')).map(
      (name) => `${namespaceOf(object)}/${name}`,
    ),
  [BY_KUBECONFIG]: (object: KubernetesObject) => {
    const name = asString(field(field(field(object['status'], 'target'), 'secretRef'), 'name'));
    return name === '' ? [] : [`${namespaceOf(object)}/${name}`];
  },
} as const;

function namespaceOf(object: KubernetesObject): string {
  return asString(field(object['metadata'], 'namespace'));
}

/** Reports whether an update changes the spec or relevant metadata, or erases the status. Ignores other updates. */
export const desiredStateChanged: UpdatePredicate = (object, before) =>
  desiredState(object) !== desiredState(before) || lostFinalizer(object, before) || statusErased(object, before);

function lostFinalizer(object: KubernetesObject, before: KubernetesObject): boolean {
  const { finalizers } = readMetadata(object);
  return readMetadata(before).finalizers.some((one) => !finalizers.includes(one));
}

/** Reports whether an update removes status fields that this controller never removes. */
function statusErased(object: KubernetesObject, before: KubernetesObject): boolean {
  return [hasReady, hasAttempt].some((has) => has(before) && !has(object));
}

function hasReady({ status }: KubernetesObject): boolean {
  return asList(field(status, 'conditions')).some((condition) => field(condition, 'type') === 'Ready');
}

function hasAttempt({ status }: KubernetesObject): boolean {
  return field(status, 'lastAttempted') !== undefined;
}

/** Enqueues the dependents of a Release whose status changed, and notifies a running reconcile of new generations. */
export function dependencyHandler(releases: ObjectReader, caches: ReleaseCaches, enqueue: Enqueue): InformerHandler {
  const dependents = (object: KubernetesObject): void => {
    for (const dependent of releases.indexed(BY_DEPENDENCY, keyOf(object))) enqueue(keyOf(dependent));
  };
  return {
    added: dependents,
    updated: (object, before) => {
      caches.peek(keyOf(object))?.onGeneration?.(readMetadata(object).generation);
      const awaited = releases.indexed(BY_DEPENDENCY, keyOf(object)).length > 0;
      if (awaited && outcomeOf(object) !== outcomeOf(before)) dependents(object);
    },
    deleted: dependents,
  };
}

/** Reports new specs, requests and deletions to the poller. */
export function pollHandler(poller: SourcePoller): InformerHandler {
  const observe = (object: KubernetesObject): void => poller.observe(keyOf(object), readMetadata(object));
  return { added: observe, updated: observe, deleted: (object) => poller.forget(keyOf(object)) };
}

function desiredState(object: KubernetesObject): string {
  const metadata = object['metadata'];
  const parts = ['uid', 'generation', 'annotations', 'deletionTimestamp'].map((name) => field(metadata, name));
  return canonicalJson(parts);
}

function outcomeOf(object: KubernetesObject): string {
  const status = object['status'];
  const parts = ['observedGeneration', 'conditions', 'lastAttempted', 'lastApplied', 'lastHealthy'];
  return canonicalJson([field(object['metadata'], 'generation'), ...parts.map((name) => field(status, name))]);
}

/**
 * Enqueues a Release when the health observer updates its inventory or a page is deleted; ignores this controller's
 * own writes. Also handles a page that is terminating when first seen, whose finalizer would otherwise never be removed
 * if its Release is gone.
 */
export function inventoryHandler(enqueue: Enqueue): InformerHandler {
  const wake = (page: KubernetesObject): void => {
    enqueue(releaseOfPage(page));
  };
  return {
    added: (object) => {
      if (isTerminating(object)) wake(object);
    },
    updated: (object, before) => {
      if (isTerminating(object) !== isTerminating(before) || observedPart(object) !== observedPart(before))
        wake(object);
    },
    deleted: wake,
  };
}

/** Entry fields that identify a health change. The API server has validated them, so they are read unchecked. */
const OBSERVED = ['group', 'kind', 'namespace', 'name', 'state', 'reason', 'assessedRenderRef', 'assessedUid'];

function observedPart(page: KubernetesObject): string {
  return asList(field(page['spec'], 'entries')).map(observedText).sort().join('\n');
}

/** Serializes an entry's health. Returns '' without a state: only this controller has written such an entry. */
function observedText(entry: unknown): string {
  if (field(entry, 'state') === undefined) return '';
  // Ready quotes the message of a running hook.
  const names = field(entry, 'hook') === undefined ? OBSERVED : [...OBSERVED, 'message'];
  return names.map((name) => asString(field(entry, name))).join('|');
}

/** Invalidates the source of the Releases that reference a changed ConfigMap or Secret, and enqueues them. */
export function sourceHandler(
  kind: 'ConfigMap' | 'Secret',
  releases: ObjectReader,
  caches: ReleaseCaches,
  enqueue: Enqueue,
): InformerHandler {
  const wake = (object: KubernetesObject): void => {
    const metadata = object['metadata'];
    const name = `${asString(field(metadata, 'namespace'))}/${kind}/${asString(field(metadata, 'name'))}`;
    for (const release of releases.indexed(BY_SOURCE, name)) {
      caches.peek(keyOf(release))?.invalidateSource();
      enqueue(keyOf(release));
    }
  };
  return { added: (object, initial) => initial || wake(object), updated: wake, deleted: wake };
}

/** Enqueues the Releases whose kubeconfig Secret has changed, so that they check which cluster it leads to. */
export function kubeConfigHandler(releases: ObjectReader, caches: ReleaseCaches, enqueue: Enqueue): InformerHandler {
  const wake = (secret: KubernetesObject): void => {
    for (const release of releases.indexed(BY_KUBECONFIG, keyOf(secret))) {
      const cache = caches.peek(keyOf(release));
      if (cache !== undefined) cache.kubeConfigChanged = true;
      enqueue(keyOf(release));
    }
  };
  return { added: (object, initial) => initial || wake(object), updated: wake, deleted: () => {} };
}
