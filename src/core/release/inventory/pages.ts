import {
  API_VERSION,
  ENTRIES_PER_PAGE,
  ENTRIES_PER_RELEASE,
  type InventoryEntry,
  type ReleaseInventory,
} from '../../api/index.ts';
import type { KubernetesObject } from '../../object/kubernetes-object.ts';
import { INVENTORY_FINALIZER } from '../names.ts';
import { type AppliedFields, type Changed, entryKey, OPTIONAL_PLAN_FIELDS, type PlannedEntry } from './entry.ts';
import type { PagePatch } from './json-patch.ts';
import { type ControllerChange, controllerPatch } from './patches.ts';

/** The Release that owns an inventory. Each page of the inventory is one ReleaseInventory object. */
export interface InventoryOwner {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
}

/** A write that brings a page in line with a plan. */
export type PageWrite =
  | { readonly kind: 'create'; readonly name: string; readonly object: KubernetesObject }
  | { readonly kind: 'patch'; readonly name: string; readonly patch: PagePatch }
  /** Deletes an empty page other than the first. */
  | { readonly kind: 'delete'; readonly name: string; readonly uid: string };

/** Returns the name of a page (1-based). The UID distinguishes page 2 of Release `a` from page 1 of `a-2`. */
export function pageName(owner: InventoryOwner, page: number): string {
  return page === 1 ? owner.name : `${owner.name}-${owner.uid.replaceAll('-', '').slice(0, 8)}-${page}`;
}

/** Returns the pages of a Release in order, excluding those left by a deleted Release of the same name. */
export function pagesOf(owner: InventoryOwner, pages: Iterable<ReleaseInventory>): readonly ReleaseInventory[] {
  return [...pages]
    .filter(
      (page) =>
        page.metadata.namespace === owner.namespace &&
        page.spec.release === owner.name &&
        !hasOtherOwner(owner, page) &&
        page.metadata.name === pageName(owner, page.spec.page),
    )
    .sort((a, b) => a.spec.page - b.spec.page);
}

/** Reports whether a different Release controls the page. */
export function hasOtherOwner(
  { uid }: Pick<InventoryOwner, 'uid'>,
  { metadata }: Pick<ReleaseInventory, 'metadata'>,
): boolean {
  return metadata.controllerUid !== '' && metadata.controllerUid !== uid;
}

/** Returns the entries of all pages in order. If a lost write left a duplicate, the first one wins. */
export function entriesOf(pages: readonly ReleaseInventory[]): readonly InventoryEntry[] {
  return [...entriesByKey(pages).values()];
}

/** Returns the same entries as `entriesOf`, by `entryKey`. */
export function entriesByKey(pages: readonly ReleaseInventory[]): ReadonlyMap<string, InventoryEntry> {
  const byKey = new Map<string, InventoryEntry>();
  for (const entry of pages.flatMap((page) => page.spec.entries)) {
    const key = entryKey(entry);
    if (!byKey.has(key)) byKey.set(key, entry);
  }
  return byKey;
}

/** Reports whether the inventory was rebuilt. It may then list unrelated objects, so pruning waits for a success. */
export function isRebuilt(pages: readonly ReleaseInventory[]): boolean {
  return pages.some((page) => page.spec.rebuilt === true);
}

/**
 * Returns the writes that bring the pages in line with a plan; they must precede the first apply. Existing entries keep
 * their position and their other fields, new ones take the first free position, and those missing from the plan are
 * marked for pruning.
 *
 * @throws RangeError if there are more than 5,000 entries.
 */
export function planPages(
  owner: InventoryOwner,
  pages: readonly ReleaseInventory[],
  plan: readonly PlannedEntry[],
): readonly PageWrite[] {
  const wanted = new Map(plan.map((entry) => [entryKey(entry), entry]));
  const changes = new Map<number, ControllerChange[]>();
  const seen = new Set<string>();
  for (const page of pages) {
    changes.set(
      page.spec.page,
      page.spec.entries.map((entry): ControllerChange => {
        const key = entryKey(entry);
        // A duplicate entry would count as an object that is never applied.
        if (seen.has(key)) return { entry, remove: true };
        seen.add(key);
        return { entry, set: plannedFields(wanted.get(key)) };
      }),
    );
  }
  const fresh = plan.filter((entry) => !seen.has(entryKey(entry)));
  return [...writesOf(owner, pages, changes, fresh)];
}

/** Returns all planned fields, with `undefined` for the unset ones, or the prune mark if the entry isn't planned. */
function plannedFields(entry: PlannedEntry | undefined): Changed<PlannedEntry & AppliedFields> {
  if (entry === undefined) return { prune: true };
  const { version, resource, wave } = entry;
  return { version, resource, wave, ...Object.fromEntries(OPTIONAL_PLAN_FIELDS.map((name) => [name, entry[name]])) };
}

function* writesOf(
  owner: InventoryOwner,
  pages: readonly ReleaseInventory[],
  changes: ReadonlyMap<number, readonly ControllerChange[]>,
  fresh: readonly PlannedEntry[],
): Iterable<PageWrite> {
  const byNumber = new Map(pages.map((page) => [page.spec.page, page]));
  let placed = 0;
  for (let number = 1; number <= ENTRIES_PER_RELEASE / ENTRIES_PER_PAGE; number += 1) {
    const page = byNumber.get(number);
    const free = ENTRIES_PER_PAGE - (page?.spec.entries.length ?? 0);
    const added = fresh.slice(placed, placed + free);
    placed += added.length;
    const name = pageName(owner, number);
    if (page === undefined) {
      if (added.length > 0 || number === 1) yield { kind: 'create', name, object: newPage(owner, number, added) };
      else if ([...byNumber.keys()].every((known) => known < number)) break;
    } else if (number > 1 && page.spec.entries.length === 0 && added.length === 0) {
      yield { kind: 'delete', name, uid: page.metadata.uid };
    } else {
      const patch = controllerPatch(page, changes.get(number) ?? [], added.map(newEntry));
      if (patch !== undefined) yield { kind: 'patch', name, patch };
    }
  }
  if (placed < fresh.length) {
    throw new RangeError(
      `a Release holds at most ${ENTRIES_PER_RELEASE} objects, including those waiting to be pruned`,
    );
  }
}

/** Returns an entry without unset fields, which keeps later writes of the page small. */
function newEntry(entry: PlannedEntry): InventoryEntry {
  const { group, kind, namespace, name, version, resource, wave } = entry;
  const optional = OPTIONAL_PLAN_FIELDS.filter((field) => entry[field] !== undefined);
  return {
    group,
    kind,
    namespace,
    name,
    version,
    resource,
    wave,
    ...Object.fromEntries(optional.map((field) => [field, entry[field]])),
  };
}

/**
 * Returns a new page. Its finalizer keeps it until the controller has deleted its objects, because deleting a namespace
 * deletes the Release and its pages at the same time.
 */
export function newPage(
  owner: InventoryOwner,
  page: number,
  entries: readonly InventoryEntry[] | readonly PlannedEntry[],
  options: { readonly rebuilt?: boolean } = {},
): KubernetesObject {
  return {
    apiVersion: API_VERSION,
    kind: 'ReleaseInventory',
    metadata: {
      name: pageName(owner, page),
      namespace: owner.namespace,
      finalizers: [INVENTORY_FINALIZER],
      ownerReferences: [
        {
          apiVersion: API_VERSION,
          kind: 'Release',
          name: owner.name,
          uid: owner.uid,
          controller: true,
          blockOwnerDeletion: true,
        },
      ],
    },
    spec: { release: owner.name, page, ...(options.rebuilt === true ? { rebuilt: true } : {}), entries },
  };
}
