import type { KubernetesObject } from '../../../core/object/kubernetes-object.ts';
import { plural } from '../../../core/object/text.ts';
import { CONTROLLER_MANAGER, selectorOf } from '../../../core/release/index.ts';
import { type FoundObject, rebuiltPages } from '../../../core/release/inventory/index.ts';
import { targetNamespaceOf } from '../../../core/release/target-cluster.ts';
import type { ResourceType } from '../../../ports/cluster.ts';
import { ApiError, isForbidden } from '../../../ports/errors.ts';
import { listAll } from '../../../runtime/list-all.ts';
import { renderOfRef } from '../observe.ts';
import type { ReconcileContext } from '../reconcile-context.ts';
import { AGAIN, type StepResult } from '../step-result.ts';

/** Rebuilds a lost inventory by listing every kind on the target cluster with the release label. */
export async function rebuildInventory(context: ReconcileContext): Promise<StepResult> {
  const { release, owner } = context;
  const found = await objectsOnCluster(context);
  const { namespace } = release.metadata;
  for (const { name, object } of rebuiltPages(release.metadata, owner, found)) {
    const { type } = context.pagePath(name);
    context.setPage(await context.home.create({ type, namespace }, object, { fieldManager: CONTROLLER_MANAGER }));
  }
  const note = `rebuilt the lost inventory from ${plural(found.length, 'object')} with the release label`;
  context.recordEvent('Warning', 'InventoryRebuilt', 'Restore', note);
  return AGAIN;
}

async function objectsOnCluster(context: ReconcileContext): Promise<readonly FoundObject[]> {
  const found: FoundObject[] = [];
  const namespaces = await namespacesOf(context);
  for (const type of await preferredTypes(context)) {
    try {
      const items = await listOwned(context, type, namespaces);
      const apiVersion = type.group === '' ? type.version : `${type.group}/${type.version}`;
      for (const item of items) {
        // Items of a list may carry no kind of their own.
        found.push({ object: { ...item, apiVersion, kind: type.kind }, resource: type.resource });
      }
    } catch (error) {
      // Skip kinds that can't be listed: the Release never applied them, or has lost the permissions to find them.
      if (!(error instanceof ApiError) || (error.code !== 403 && error.code !== 404 && error.code !== 405)) throw error;
    }
  }
  return found;
}

/** Returns the namespaces in which the Release is known to have objects. */
async function namespacesOf(context: ReconcileContext): Promise<ReadonlySet<string>> {
  const { lastApplied, lastAttempted } = context.release.status;
  const namespaces = new Set([targetNamespaceOf(context.release)]);
  // Usually both are the same render. Load it once, because it may be large.
  for (const renderRef of new Set([lastApplied?.renderRef, lastAttempted?.renderRef])) {
    const render = renderRef === undefined ? undefined : await renderOfRef(context, renderRef);
    for (const { ref } of render?.objects ?? []) if (ref.namespace !== '') namespaces.add(ref.namespace);
  }
  return namespaces;
}

/** Lists the Release's objects cluster-wide or, if that is forbidden, in each of `namespaces`. */
async function listOwned(
  context: ReconcileContext,
  type: ResourceType,
  namespaces: ReadonlySet<string>,
): Promise<readonly KubernetesObject[]> {
  const { cluster } = await context.target();
  const options = { labelSelector: selectorOf(context.owner), signal: context.signal };
  try {
    return (await listAll(cluster, { type, namespace: '' }, options)).items;
  } catch (error) {
    if (!isForbidden(error) || !type.namespaced) throw error;
  }
  const items: KubernetesObject[] = [];
  for (const namespace of namespaces) {
    try {
      items.push(...(await listAll(cluster, { type, namespace }, options)).items);
    } catch (error) {
      if (!isForbidden(error)) throw error;
    }
  }
  return items;
}

/** Returns one version of each kind that supports list and delete. */
async function preferredTypes(context: ReconcileContext) {
  const { cluster } = await context.target();
  const types = await cluster.discovery.all();
  const listable = types.filter(({ verbs }) => verbs.includes('list') && verbs.includes('delete'));
  const byKind = new Map<string, (typeof listable)[number]>();
  for (const type of listable) {
    const key = `${type.group}/${type.kind}`;
    if (!byKind.has(key)) byKind.set(key, type);
  }
  return [...byKind.values()];
}
