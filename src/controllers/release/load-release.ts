import { RELEASES, readInventory, readRelease } from '../../core/api/index.ts';
import { type ResourceMetadata, readMetadata } from '../../core/object/metadata.ts';
import { hasOtherOwner, pagesOf } from '../../core/release/inventory/index.ts';
import { PAGES_OF_RELEASE } from '../../core/release/inventory/inventory-index.ts';
import { isSameOrNewer, splitKey } from '../../runtime/object-key.ts';
import { ifExists } from './if-exists.ts';
import { type LoadedRelease, releaseOf } from './loaded-release.ts';
import { readPages } from './read-inventory.ts';
import type { ReleaseCaches } from './release-cache.ts';
import { NotOwnerError, type Services } from './services.ts';
import { deleteOrphanedPage } from './write-inventory.ts';

/**
 * Returns a Release from the informers, provided that they have everything that its last reconcile read and wrote, or
 * that it is new. Returns undefined in all other cases.
 */
export function loadFromInformers(services: Services, caches: ReleaseCaches, key: string): LoadedRelease | undefined {
  const { namespace, name } = splitKey(key);
  const object = services.releases.get(namespace, name);
  const read = object === undefined ? undefined : readRelease(object);
  if (read === undefined || 'problem' in read) return undefined;
  const release = read.value;
  const { uid, deletionTimestamp } = release.metadata;
  if (deletionTimestamp !== '' || !services.mayAct(uid)) return undefined;
  const cached = services.inventories.indexed(PAGES_OF_RELEASE, key).map(readInventory);
  const pages = pagesOf(
    release.metadata,
    cached.flatMap((page) => ('value' in page ? [page.value] : [])),
  );
  if (pages.length !== cached.length) return undefined;
  // A cache of another uid must survive: the informer may still show a deleted predecessor.
  const cache = caches.peek(key) ?? caches.of(key, uid);
  const loaded = { cache, release, pages, fromInformers: true };
  if (cache.uid !== uid || [...cache.requests].some((reason) => reason !== 'Observed')) return undefined;
  if (!isNew(loaded)) return hasCaughtUp(loaded) ? loaded : undefined;
  cache.pages = new Set();
  return loaded;
}

/** Reports whether no controller has handled a Release. Its first write, the finalizer, tests the resourceVersion. */
function isNew({ cache, release, pages }: LoadedRelease): boolean {
  const isUntouched = release.metadata.finalizers.length === 0 && release.status.lastAttempted === undefined;
  return cache.pages === undefined && isUntouched && pages.length === 0;
}

function hasCaughtUp({ cache: { versions }, release, pages }: LoadedRelease): boolean {
  const isCurrent = ({ uid, resourceVersion }: ResourceMetadata): boolean =>
    isSameOrNewer(resourceVersion, versions?.get(uid) ?? '');
  return versions?.size === pages.length + 1 && [release, ...pages].every(({ metadata }) => isCurrent(metadata));
}

/**
 * Reads a Release from the API server, and deletes the pages of its predecessors. Returns undefined if it is not found.
 *
 * @throws Error if the Release doesn't match its schema.
 */
export async function loadFromServer(
  services: Services,
  caches: ReleaseCaches,
  key: string,
  signal: AbortSignal,
): Promise<LoadedRelease | undefined> {
  // Read the pages before the Release, so that a page with another owner must belong to a deleted Release.
  const pages = services.inventories.indexed(PAGES_OF_RELEASE, key).map(readMetadata);
  const object = await ifExists(services.home.get({ type: RELEASES, ...splitKey(key) }, { signal }));
  const uid = object === undefined ? undefined : readMetadata(object).uid;
  // A recreated Release may belong to another replica.
  if (uid !== undefined && !services.mayAct(uid)) throw new NotOwnerError(`${key} is owned by another replica`);
  for (const page of pages) if (isOrphaned(page, uid)) await deleteOrphanedPage(services.home, page);
  if (object === undefined || uid === undefined) return undefined;
  const [cache, release] = [caches.of(key, uid), releaseOf(object)];
  return { cache, release, pages: await readPages(services, cache, release, signal), fromInformers: false };
}

/** Reports whether a page belongs to a deleted Release. `uid` is that of the current Release, if there is one. */
function isOrphaned(page: ResourceMetadata, uid: string | undefined): boolean {
  return uid === undefined || hasOtherOwner({ uid }, { metadata: page });
}
