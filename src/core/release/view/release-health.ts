import { type InventoryEntry, type Release, SUBRESOURCES_GROUP, VERSION } from '../../api/index.ts';
import { type HealthState, type HealthSummary, STATES_WORST_FIRST, summarize } from '../../health/index.ts';
import type { JsonMap } from '../../object/fields.ts';
import { countsForHealth } from '../inventory/index.ts';

/** The health of one object, from the inventory. Fields that haven't been written yet are omitted. */
export interface ResourceHealth extends JsonMap {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly wave: number;
  /** The phase in which it runs as a hook. */
  readonly hook?: string;
  /** Whether the object was removed from the render and will be deleted. */
  readonly prune?: boolean;
  /** `Unknown` until it was assessed. */
  readonly state: HealthState;
  readonly reason: string;
  readonly message: string;
  readonly stateSince?: string;
  readonly firstUnhealthy?: string;
  readonly renderRef?: string;
  readonly assessedRenderRef?: string;
}

/** The status, reason and message of a condition. */
export interface ConditionSummary extends JsonMap {
  readonly status: string;
  readonly reason: string;
  readonly message: string;
}

/** The response of the /health subresource. */
export interface ReleaseHealth extends JsonMap {
  readonly apiVersion: string;
  readonly kind: 'ReleaseHealth';
  readonly metadata: { readonly name: string; readonly namespace: string; readonly creationTimestamp: string };
  /** The render that was attempted last; '' before the first. */
  readonly renderRef: string;
  /** The Healthy condition, once written. */
  readonly healthy?: ConditionSummary;
  /** The Ready condition, once written. It explains why objects are not applied. */
  readonly ready?: ConditionSummary;
  /** Counts per state, excluding hooks and objects to be pruned. */
  readonly summary: HealthSummary;
  /** Worst first; objects that aren't applied yet come last. */
  readonly resources: readonly ResourceHealth[];
}

export const RELEASE_HEALTH_API_VERSION = `${SUBRESOURCES_GROUP}/${VERSION}`;

/** Returns the stored health of a Release without evaluating rules. `state` filters the resources. */
export function releaseHealthOf(
  { metadata, spec, status }: Release,
  entries: readonly InventoryEntry[],
  state?: HealthState,
): ReleaseHealth {
  const { name, namespace, creationTimestamp } = metadata;
  const configured = spec.healthAssessment !== undefined;
  const resources = entries.map((entry) => resourceHealthOf(entry, configured));
  return {
    apiVersion: RELEASE_HEALTH_API_VERSION,
    kind: 'ReleaseHealth',
    metadata: { name, namespace, creationTimestamp },
    renderRef: status.lastAttempted?.renderRef ?? '',
    ...conditionField(
      'healthy',
      status.conditions?.find(({ type }) => type === 'Healthy'),
    ),
    ...conditionField(
      'ready',
      status.conditions?.find(({ type }) => type === 'Ready'),
    ),
    summary: summarize(configured ? resources.filter((one) => one.hook === undefined && one.prune !== true) : []),
    resources: resources.filter((one) => state === undefined || one.state === state).sort(worstFirst),
  };
}

function conditionField<K extends string>(
  key: K,
  condition: ConditionSummary | undefined,
): { readonly [key in K]?: ConditionSummary } {
  if (condition === undefined) return {};
  const { status, reason, message } = condition;
  return { [key]: { status, reason, message } } as { [key in K]: ConditionSummary }; // a computed key widens to string
}

function resourceHealthOf(entry: InventoryEntry, configured: boolean): ResourceHealth {
  const { group, version, kind, namespace, name, wave, hook, prune } = entry;
  const { state, reason, message, stateSince, firstUnhealthy, renderRef, assessedRenderRef } = entry;
  return {
    group,
    version,
    kind,
    namespace,
    name,
    wave,
    ...(hook === undefined ? {} : { hook }),
    ...(prune === undefined ? {} : { prune }),
    state: state ?? 'Unknown',
    ...(state === undefined ? unassessed(entry, configured) : { reason: reason ?? '', message: message ?? '' }),
    ...(stateSince === undefined ? {} : { stateSince }),
    ...(firstUnhealthy === undefined ? {} : { firstUnhealthy }),
    ...(renderRef === undefined ? {} : { renderRef }),
    ...(assessedRenderRef === undefined ? {} : { assessedRenderRef }),
  };
}

/** Returns the reason and message for an entry that has no state. */
function unassessed(entry: InventoryEntry, configured: boolean): { readonly reason: string; readonly message: string } {
  if (entry.renderRef === undefined) return { reason: 'NotApplied', message: 'not applied yet' };
  if (entry.prune === true) return { reason: 'Pruned', message: 'will be deleted' };
  if (configured || !countsForHealth(entry)) return { reason: 'NotAssessed', message: 'not assessed yet' };
  return { reason: 'NotConfigured', message: 'health assessment is not configured' };
}

function worstFirst(a: ResourceHealth, b: ResourceHealth): number {
  return (
    Number(a.reason === 'NotApplied') - Number(b.reason === 'NotApplied') ||
    STATES_WORST_FIRST.indexOf(a.state) - STATES_WORST_FIRST.indexOf(b.state) ||
    a.wave - b.wave ||
    compare(a.kind, b.kind) ||
    compare(a.namespace, b.namespace) ||
    compare(a.name, b.name)
  );
}

function compare(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
