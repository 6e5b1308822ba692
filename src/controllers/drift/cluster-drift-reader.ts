import { isServed, notServed, READ_TIMEOUT } from '../../clusters/read-object.ts';
import type { InventoryEntry } from '../../core/api/index.ts';
import { asList, asMap, asString, field } from '../../core/object/fields.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { AUTOSCALERS } from '../../core/object/resource-types.ts';
import { isScaledBy } from '../../core/release/attempt/live-values.ts';
import type { DriftReader, FieldConflict } from '../../core/release/drift/index.ts';
import { CONTROLLER_MANAGER } from '../../core/release/names.ts';
import type { Cluster, ObjectPath } from '../../ports/cluster.ts';
import { ApiError, isConflict, isForbidden, isNotFound, isUnavailable } from '../../ports/errors.ts';
import { listAll } from '../../runtime/list-all.ts';

type Located = Pick<InventoryEntry, 'group' | 'version' | 'resource' | 'kind' | 'namespace' | 'name'>;
type Client = Pick<Cluster, 'get' | 'list' | 'apply' | 'patch' | 'discovery'>;

/** Creates the DriftReaders of one reconcile. Lists autoscalers once per namespace, and only if replicas differ. */
export class ClusterDriftReaders {
  readonly #cluster: Client;
  readonly #signal: AbortSignal;
  readonly #validation: 'Ignore' | 'Strict';
  readonly #autoscalers = new Map<string, Promise<readonly KubernetesObject[] | undefined>>();

  /** Ignores unknown fields by default, because the attempt has already reported them. */
  constructor(cluster: Client, signal: AbortSignal, validation: 'Ignore' | 'Strict' = 'Ignore') {
    this.#validation = validation;
    this.#cluster = cluster;
    this.#signal = signal;
  }

  of(entry: Located): DriftReader {
    const { group, version, resource, namespace, name } = entry;
    const path: ObjectPath = { type: { group, version, resource }, namespace, name };
    return {
      read: () => this.#read(path, entry),
      dryRun: (object, force) => this.#dryRun(path, object, force),
      dryRunPatch: (patch) => this.#dryRunPatch(path, patch),
      isScaled: (live) => this.#isScaled(live),
    };
  }

  async #read(path: ObjectPath, entry: Located): Promise<KubernetesObject | undefined> {
    try {
      return await this.#cluster.get(path, { signal: this.#signal, timeout: READ_TIMEOUT });
    } catch (error) {
      if (!isNotFound(error)) throw error;
      if (await isServed(this.#cluster, entry)) return undefined;
      throw new ApiError(notServed(entry).message, 404, 'NotFound');
    }
  }

  /** Dry-runs an apply with the release controller's field manager, so that other managers' changes conflict. */
  async #dryRun(path: ObjectPath, object: KubernetesObject, force: boolean): ReturnType<DriftReader['dryRun']> {
    try {
      const applied = await this.#cluster.apply(path, object, {
        fieldManager: CONTROLLER_MANAGER,
        fieldValidation: this.#validation,
        dryRun: true,
        force,
        signal: this.#signal,
        timeout: READ_TIMEOUT,
      });
      return { object: applied };
    } catch (error) {
      const conflicts = isConflict(error) ? conflictsOf(error) : [];
      if (conflicts.length > 0) return { conflicts };
      throw error;
    }
  }

  async #dryRunPatch(path: ObjectPath, patch: unknown): Promise<KubernetesObject | undefined> {
    const options = { fieldManager: CONTROLLER_MANAGER, dryRun: true, signal: this.#signal, timeout: READ_TIMEOUT };
    try {
      return await this.#cluster.patch(path, 'json', patch, options);
    } catch (error) {
      if (error instanceof ApiError && !isUnavailable(error)) return undefined;
      throw error;
    }
  }

  async #isScaled(live: KubernetesObject): Promise<boolean> {
    const namespace = asString(field(live['metadata'], 'namespace'));
    const known = this.#autoscalers.get(namespace);
    const listed = known ?? this.#listAutoscalers(namespace);
    if (known === undefined) this.#autoscalers.set(namespace, listed);
    const autoscalers = await listed;
    return autoscalers === undefined ? isHeldByScale(live) : autoscalers.some((one) => isScaledBy(one, live));
  }

  /** Returns undefined if listing autoscalers is forbidden or the kind isn't served. */
  async #listAutoscalers(namespace: string): Promise<readonly KubernetesObject[] | undefined> {
    try {
      const { items } = await listAll(this.#cluster, { type: AUTOSCALERS, namespace }, { signal: this.#signal });
      return items;
    } catch (error) {
      if (isForbidden(error) || isNotFound(error)) return undefined;
      throw error;
    }
  }
}

/** Reports whether replicas were set through the `scale` subresource. The fallback if autoscalers can't be listed. */
function isHeldByScale(live: KubernetesObject): boolean {
  return asList(field(live['metadata'], 'managedFields'))
    .map(asMap)
    .some(
      ({ subresource, fieldsV1 }) =>
        subresource === 'scale' && field(field(fieldsV1, 'f:spec'), 'f:replicas') !== undefined,
    );
}

/** `conflict with "kubectl-edit" using apps/v1 at …` names the manager between the first quotes. */
function conflictsOf({ causes }: ApiError): readonly FieldConflict[] {
  return causes
    .filter(({ reason }) => reason === 'FieldManagerConflict')
    .map(({ message, field: where }) => ({ manager: /"([^"]*)"/.exec(message)?.[1] ?? '', field: where }));
}
