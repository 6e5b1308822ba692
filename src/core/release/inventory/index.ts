export {
  type AppliedFields,
  type Changed,
  countsForHealth,
  type EntryIdentity,
  entryKey,
  isAssessed,
  type ObservedFields,
  type PlannedEntry,
} from './entry.ts';
export type { PagePatch, PatchOperation } from './json-patch.ts';
export {
  entriesByKey,
  entriesOf,
  hasOtherOwner,
  type InventoryOwner,
  isRebuilt,
  newPage,
  type PageWrite,
  pageName,
  pagesOf,
  planPages,
} from './pages.ts';
export {
  type ControllerChange,
  clearRebuiltPatch,
  controllerPatch,
  type ObserverChange,
  observerPatch,
} from './patches.ts';
export { type FoundObject, rebuiltPages } from './rebuild.ts';
