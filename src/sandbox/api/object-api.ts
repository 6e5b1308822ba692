import { applyFields } from '../merge/managed-fields.ts';
import { type ApiObject, asApiObject, clone, draftOf, type Metadata } from '../objects/api-object.ts';
import { invalid, StatusError } from '../objects/status-error.ts';
import type { Registry } from '../resources/registry.ts';
import { type Resource, storageKey } from '../resources/resource.ts';
import type { Store } from '../store/store.ts';
import { decodeApplied, decodeBody } from './decode-body.ts';
import { conflict, notFound, readBody } from './object-identity.ts';
import { removeObject } from './object-removal.ts';
import { ObjectWriter } from './object-writer.ts';
import { asVersion } from './versions.ts';
import type { ApiEnvironment, DeleteOptions, WriteOptions } from './write-options.ts';

interface NamespacedName {
  readonly namespace: string;
  readonly name: string;
}

/** Implements the API server's verbs for the HTTP handlers and the controllers. Rejects requests with StatusError. */
export class ObjectApi {
  readonly store: Store;
  readonly registry: Registry;
  readonly environment: ApiEnvironment;
  readonly #writer: ObjectWriter;

  constructor(store: Store, registry: Registry, environment: ApiEnvironment) {
    this.store = store;
    this.registry = registry;
    this.environment = environment;
    this.#writer = new ObjectWriter(store, environment);
  }

  find(resource: Resource, namespace: string, name: string): ApiObject | undefined {
    const object = this.store.get(storageKey(resource), namespace, name);
    return object === undefined ? undefined : asVersion(object, resource);
  }

  get(resource: Resource, namespace: string, name: string): ApiObject {
    const object = this.find(resource, namespace, name);
    if (object === undefined) throw notFound(resource, name);
    return object;
  }

  create(resource: Resource, namespace: string, body: unknown, options: WriteOptions): ApiObject {
    const object = readBody(resource, namespace, body);
    return this.#writer.insert(resource, decodeBody(resource, object, options), options);
  }

  /** Replaces an object, or its status. */
  update(resource: Resource, { namespace, name }: NamespacedName, body: unknown, options: WriteOptions): ApiObject {
    const next = decodeBody(resource, readBody(resource, namespace, body), options);
    checkSameName(next, name);
    const live = this.get(resource, namespace, name);
    // Custom resources require a resourceVersion (AllowUnconditionalUpdate is false for them).
    if (!resource.builtIn && (next.metadata.resourceVersion ?? '') === '') {
      const error = { field: 'metadata.resourceVersion', message: 'Invalid value: 0: must be specified for an update' };
      throw invalid(resource.kind, resource.group, name, [error]);
    }
    return this.#writer.replace(resource, { old: live, given: next }, options);
  }

  /** Changes a copy of an object and stores it. `change` may return another object instead. */
  change(
    resource: Resource,
    { namespace, name }: NamespacedName,
    change: (draft: ApiObject) => unknown,
    options: WriteOptions,
  ): ApiObject {
    const old = this.get(resource, namespace, name);
    const draft = draftOf(old);
    const next = readBody(resource, namespace, change(draft) ?? draft);
    const decoded = options.fieldValidation === undefined ? next : decodeBody(resource, next, options);
    return this.#writer.replace(resource, { old, given: decoded }, options);
  }

  /** Replaces an object's status. The caller must not modify `status` afterwards. */
  setStatus(
    resource: Resource,
    { namespace, name }: NamespacedName,
    status: unknown,
    options: WriteOptions,
  ): ApiObject {
    const old = this.get(resource, namespace, name);
    return this.#writer.replace(resource, { old, given: { ...old, status } }, { ...options, subresource: 'status' });
  }

  /** Performs a server-side apply. Creates the object if it doesn't exist. */
  apply(
    resource: Resource,
    { namespace, name }: NamespacedName,
    body: unknown,
    options: WriteOptions & { readonly force: boolean },
  ): { readonly object: ApiObject; readonly created: boolean } {
    const given = readBody(resource, namespace, body);
    checkSameName(given, name);
    if (asApiObject(given).metadata.managedFields?.length) {
      throw new StatusError('BadRequest', 'metadata.managedFields must be nil');
    }
    const named = { ...given, metadata: { ...given.metadata, name } };
    const applied = decodeApplied(resource, named, options);
    if (resource.subresources.includes('status') && options.subresource !== 'status') delete applied['status'];
    const live = this.find(resource, namespace, name);
    return live === undefined
      ? { object: this.#applyNew(resource, applied, options), created: true }
      : { object: this.#applyTo(resource, live, applied, options), created: false };
  }

  /** Deletes an object, or marks it as terminating if it has finalizers or a grace period. Returns its last state. */
  remove(resource: Resource, namespace: string, name: string, options: DeleteOptions = {}): ApiObject {
    const stored = this.store.get(storageKey(resource), namespace, name);
    if (stored === undefined) throw notFound(resource, name);
    return removeObject({ store: this.store, environment: this.environment }, resource, stored, options);
  }

  #applyNew(resource: Resource, applied: ApiObject, options: WriteOptions & { readonly force: boolean }): ApiObject {
    const { uid, name } = applied.metadata;
    if (uid !== undefined) {
      const why = `uid mismatch: the provided object specified uid ${uid}, and no existing object was found`;
      throw conflict(resource, name, why);
    }
    if (options.subresource === 'status') throw notFound(resource, name);
    const writer = this.#writer.writer(resource, options);
    // Unlike a POST, an apply that creates the object ignores a resourceVersion.
    const created = { ...applied, metadata: { ...applied.metadata, resourceVersion: '' } };
    return this.#writer.insert(
      resource,
      applyFields(undefined, created, { shape: resource.shape, writer, force: options.force }),
      options,
    );
  }

  #applyTo(
    resource: Resource,
    live: ApiObject,
    applied: ApiObject,
    options: WriteOptions & { readonly force: boolean },
  ): ApiObject {
    const { uid, resourceVersion } = applied.metadata;
    const next = applyFields(live, applied, {
      shape: resource.shape,
      writer: this.#writer.writer(resource, options),
      force: options.force,
    });
    if (next === live && resourceVersion === undefined && uid === undefined) return live;
    const metadata: Metadata = { ...next.metadata, uid: uid ?? live.metadata.uid };
    if (resourceVersion === undefined) delete (metadata as Partial<Metadata>).resourceVersion;
    else metadata.resourceVersion = resourceVersion;
    const managed = next.metadata.managedFields ?? [];
    const given = { ...next, metadata };
    // A status write stores only the status and applies no defaults, so it needs no deep copy.
    const own = options.subresource === 'status' ? given : clone(given);
    return this.#writer.replace(resource, { old: live, given: own, managed }, options);
  }
}

function checkSameName({ metadata }: ApiObject, name: string): void {
  if ((metadata.name ?? name) === name) return;
  throw new StatusError('BadRequest', 'the name of the object does not match the name on the URL');
}
