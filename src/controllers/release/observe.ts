import { KubeConfigError } from '../../clusters/cluster-access.ts';
import { RELEASES, readRelease } from '../../core/api/index.ts';
import { asTime } from '../../core/object/fields.ts';
import { isTerminating } from '../../core/object/metadata.ts';
import { NAMESPACES, SERVICE_ACCOUNTS } from '../../core/object/resource-types.ts';
import {
  type AttemptPlan,
  annotatedRequest,
  checkDependencies,
  type Dependencies,
  isUpgrade,
  type Observed,
  type SourceStatus,
} from '../../core/release/attempt/index.ts';
import { entriesOfPlan, planOf, type Render, storedRender } from '../../core/release/index.ts';
import { entriesOf } from '../../core/release/inventory/index.ts';
import { FETCH_REQUESTED, SYNC_REQUESTED } from '../../core/release/names.ts';
import { sourceInputs } from '../../core/release/secret-values.ts';
import { targetNamespaceOf } from '../../core/release/target-cluster.ts';
import { inSlices } from '../../runtime/in-slices.ts';
import { splitKey } from '../../runtime/object-key.ts';
import { isInvalidName } from './api-errors.ts';
import { isCrdTerminating } from './crd-terminating.ts';
import { ifExists } from './if-exists.ts';
import { kindLookup } from './kind-lookup.ts';
import type { ReconcileContext } from './reconcile-context.ts';
import { findStored, loadStored } from './render-store.ts';

/** Collects the input of `determineState`, reading only what isn't cached. */
export async function observe(context: ReconcileContext): Promise<Observed> {
  const { services, cache, release } = context;
  const deleting = context.isDeletion;
  // This misses a render whose attempt never started. Rendering it again reuses the same Secrets.
  cache.stored ??= await findStored(context);
  const annotated = annotatedRequest(release);
  if (annotated === 'Manual') noteSyncRequest(context);
  noteFetchRequest(context);
  const namespaceTerminating = deleting && (await isNamespaceTerminating(context));
  const abandonReason = deleting ? await reasonToAbandon(context) : '';
  const plan = abandonReason === '' ? await planOfAttempt(context, deleting) : undefined;
  return {
    now: services.clock.now(),
    release,
    pages: context.pages,
    entries: entriesOf(context.pages),
    stored: cache.stored.map(({ renderRef, revision, inputs }) => ({
      renderRef,
      revision,
      inputs: [sourceInputs(inputs)],
    })),
    source: sourceStatus(context),
    dependencies: dependenciesOf(context),
    requests: [...cache.requests, ...(annotated === undefined ? [] : [annotated])],
    plan,
    pruneChecked: context.pruneChecked,
    namespaceTerminating,
    abandonReason,
  };
}

/** Makes the source due once for each manual sync request. */
function noteSyncRequest({ cache, release }: ReconcileContext): void {
  const request = release.metadata.annotations[SYNC_REQUESTED] ?? '';
  if (cache.syncRequest !== request) cache.invalidateSource();
  cache.syncRequest = request;
}

/** Makes the source due once for each value of the annotation. */
function noteFetchRequest({ cache, release }: ReconcileContext): void {
  const request = release.metadata.annotations[FETCH_REQUESTED];
  if (cache.fetchRequest !== request) cache.invalidateSource();
  cache.fetchRequest = request;
}

/** Returns the cached fetch result, unless it has expired or the spec has changed. */
function sourceStatus({ cache, release, services }: ReconcileContext): SourceStatus {
  const { source } = cache;
  if (source === undefined || source.generation !== release.metadata.generation) return { kind: 'due' };
  const { facts } = source;
  const due = facts.kind === 'read' ? facts.nextAt : facts.retryAt;
  return due <= services.clock.now() ? { kind: 'due' } : facts;
}

function dependenciesOf({ services, release }: ReconcileContext): Dependencies {
  if ((release.spec.dependsOn ?? []).length === 0) return { kind: 'ready' };
  const find = (key: string) => {
    const { namespace, name } = splitKey(key);
    const object = services.releases.get(namespace, name);
    const read = object === undefined ? undefined : readRelease(object);
    return read === undefined || 'problem' in read ? undefined : read.value;
  };
  return checkDependencies(release, { find, crossNamespace: services.crossNamespace });
}

async function isNamespaceTerminating({ services, release, signal }: ReconcileContext): Promise<boolean> {
  const path = { type: NAMESPACES, namespace: '', name: release.metadata.namespace };
  const namespace = await ifExists(services.home.get(path, { signal }));
  return namespace === undefined || isTerminating(namespace);
}

/** Returns the reason to finalize a deleted Release without deleting its objects, or ''. */
async function reasonToAbandon(context: ReconcileContext): Promise<string> {
  if (context.abandonReason !== '') return context.abandonReason;
  // A Release without an attempt doesn't need its cluster.
  if (context.release.status.lastAttempted === undefined && context.pages.length === 0) return '';
  if (await isCrdTerminating(context, RELEASES)) return 'the CustomResourceDefinition of Releases is being deleted';
  try {
    const { actsAs, reader } = await context.target();
    // RoleBindings still apply to a deleted ServiceAccount, so check for it only after a 403.
    if (actsAs === '' || !context.forbidden) return '';
    const [, , namespace = '', name = ''] = actsAs.split(':');
    const path = { type: SERVICE_ACCOUNTS, namespace, name };
    const account = await ifExists(reader.get(path, { signal: context.signal }));
    return account === undefined ? `the ServiceAccount ${namespace}/${name} is gone` : '';
  } catch (error) {
    if (error instanceof KubeConfigError && error.fault === 'KubeConfigMissing') return error.message;
    // The Secret or the ServiceAccount has an invalid name.
    if (isInvalidName(error)) return error.message;
    throw error;
  }
}

/** Loads the plan if a running attempt, its syncFail hooks or a deletion need it. */
async function planOfAttempt(context: ReconcileContext, deleting: boolean): Promise<AttemptPlan | undefined> {
  const { lastAttempted, lastApplied, held } = context.release.status;
  if (lastAttempted === undefined) return deleting ? planOfInventory(context) : undefined;
  const failing = lastAttempted.outcome !== 'Succeeded' && lastAttempted.phase !== 'Done';
  if (!deleting && lastAttempted.outcome !== undefined && !failing) return undefined;
  const renderRef = deleting ? (lastApplied ?? lastAttempted).renderRef : lastAttempted.renderRef;
  if (context.plan?.renderRef === renderRef) return context.plan;
  const render = await renderOfRef(context, renderRef);
  if (render === undefined) return undefined;
  context.plan = attemptPlan(render, {
    attempt: lastAttempted.attempt,
    appliedBefore: isUpgrade(context.release, entriesOf(context.pages)),
    rollback: !deleting && held !== undefined,
    skipHooks: !deleting && lastAttempted.skipHooks === true,
    rows: context.release.status.hooks,
  });
  return context.plan;
}

/** Returns the plan of the most recently applied render, so that delete hooks run although the status was emptied. */
async function planOfInventory(context: ReconcileContext): Promise<AttemptPlan | undefined> {
  const [newest] = entriesOf(context.pages).toSorted((a, b) => (asTime(b.appliedAt) ?? 0) - (asTime(a.appliedAt) ?? 0));
  const render = newest?.renderRef === undefined ? undefined : await renderOfRef(context, newest.renderRef);
  if (render !== undefined) context.plan = attemptPlan(render, { attempt: 1, appliedBefore: true, rollback: false });
  return context.plan;
}

export function attemptPlan(render: Render, options: Parameters<typeof planOf>[1]): AttemptPlan {
  const plan = planOf(render, options);
  return { renderRef: render.renderRef, plan, entries: entriesOfPlan(plan) };
}

/** Loads a render. Returns undefined if it is no longer stored or one of its kinds is no longer served. */
export async function renderOfRef(context: ReconcileContext, renderRef: string): Promise<Render | undefined> {
  const { cache, services } = context;
  if (cache.render?.renderRef === renderRef) return cache.render;
  const objects = await loadStored(context, renderRef);
  if (objects === undefined) return undefined;
  const { cluster } = await context.target();
  const kinds = await kindLookup(cluster.discovery, objects);
  const render = await inSlices(
    storedRender(objects, { namespace: targetNamespaceOf(context.release), kinds, sha256: services.sha256 }),
  );
  if ('problems' in render) return undefined;
  cache.setRender(render);
  return render;
}
