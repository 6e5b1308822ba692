import { asMap, asString, type JsonMap } from '../../core/object/fields.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import { API_SERVICES, SECRETS } from '../../core/object/resource-types.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Cluster, ObjectPath } from '../../ports/cluster.ts';
import { ignoreNotFound, isConflict } from '../../ports/errors.ts';
import type { Certificate } from '../../runtime/certificates/certificate.ts';
import type { Reconciler, Result } from '../../runtime/controller.ts';
import { type ControllerContext, newController } from '../../runtime/controller-builder.ts';
import { Informer } from '../../runtime/informer.ts';
import type { Runnable } from '../../runtime/manager.ts';
import { OWNS_ALL } from '../../runtime/ownership.ts';
import { nextCertificateStep, type StoredCertificates } from './next-certificate.ts';

const FIELD_MANAGER = 'convoy-certificates';
/** Maximum number of steps per reconcile, as a guard against loops. */
const MAX_STEPS = 5;
/** Maximum time (ms) between two reconciles. */
const RESYNC_INTERVAL = 3_600_000;

export interface ServingCertificateOptions {
  readonly cluster: Cluster;
  /** Namespace of the Secret. */
  readonly namespace: string;
  readonly secretName: string;
  /** Owners of the Secret, set when it is created. */
  readonly ownerReferences?: readonly JsonMap[] | undefined;
  /** Name of the APIService whose caBundle is kept up to date, if it exists. */
  readonly apiServiceName: string;
  /** DNS names of the server, such as `SERVICE.NAMESPACE.svc`. */
  readonly names: readonly [string, ...string[]];
  /** Called whenever the Secret has a new certificate to serve, whichever replica wrote it. */
  readonly onCertificate: (certificate: Certificate) => void;
}

/**
 * Returns the controller that rotates the aggregated API's serving certificate in a Secret and publishes its CA in the
 * APIService. It runs in every replica; optimistic concurrency protects the Secret.
 */
export function servingCertificate(context: ControllerContext, options: ServingCertificateOptions): Runnable {
  const { clock, log } = context;
  const { cluster, namespace, secretName, apiServiceName } = options;
  const name = 'serving-certificate';
  const informerOf = (path: Omit<ObjectPath, 'name'>, object: string): Informer =>
    new Informer({
      cluster,
      clock,
      path,
      fieldSelector: `metadata.name=${object}`,
      onError: (error) =>
        log.warn({ error: error.message }, 'cannot watch the serving certificate of the aggregated API'),
    });
  return {
    name,
    run: async (signal) => {
      const secrets = informerOf({ type: SECRETS, namespace }, secretName);
      const services = informerOf({ type: API_SERVICES, namespace: '' }, apiServiceName);
      const controller = newController({ ...context, ownership: OWNS_ALL }, name)
        .singleton(secretName)
        .watches(secrets, () => [secretName])
        .watches(services, () => [secretName])
        .complete(new CertificateReconciler(clock, options));
      await Promise.all([secrets.run(signal), services.run(signal), controller.run(signal)]);
    },
  };
}

class CertificateReconciler implements Reconciler<string> {
  readonly #clock: Clock;
  readonly #options: ServingCertificateOptions;
  #served: string | undefined;

  constructor(clock: Clock, options: ServingCertificateOptions) {
    this.#clock = clock;
    this.#options = options;
  }

  /** Bypasses the cache: both objects rarely change, and a stale read would generate a needless key. */
  async reconcile(_: string, signal: AbortSignal): Promise<Result> {
    const { names } = this.#options;
    for (let steps = 0; steps < MAX_STEPS; steps += 1) {
      const [secret, apiService] = [await this.#secret(signal), await this.#apiService(signal)];
      const stored = secret === undefined ? undefined : storedIn(secret);
      const trusted = apiService === undefined ? undefined : bundleOf(apiService);
      const now = this.#clock.now();
      const step = nextCertificateStep({ stored, trusted, names, now });
      if (stored !== undefined && step.kind !== 'store') this.#serve(stored);
      switch (step.kind) {
        case 'wait':
          return { kind: 'after', ms: Math.min(RESYNC_INTERVAL, Math.max(1_000, step.until - now)) };
        case 'store':
          await this.#store(secret, step.stored, signal);
          break;
        case 'publish':
          await this.#publish(step.authorities, signal);
          break;
      }
    }
    return { kind: 'again' };
  }

  #serve({ certificate, key }: StoredCertificates): void {
    if (this.#served === certificate) return;
    this.#served = certificate;
    this.#options.onCertificate({ certificate, key });
  }

  #secret(signal: AbortSignal): Promise<KubernetesObject | undefined> {
    return this.#read(this.#secretPath(), signal);
  }

  #apiService(signal: AbortSignal): Promise<KubernetesObject | undefined> {
    return this.#read({ type: API_SERVICES, namespace: '', name: this.#options.apiServiceName }, signal);
  }

  #secretPath(): ObjectPath {
    return { type: SECRETS, namespace: this.#options.namespace, name: this.#options.secretName };
  }

  async #read(path: ObjectPath, signal: AbortSignal): Promise<KubernetesObject | undefined> {
    return ignoreNotFound(this.#options.cluster.get(path, { signal }));
  }

  async #store(secret: KubernetesObject | undefined, stored: StoredCertificates, signal: AbortSignal): Promise<void> {
    const { cluster, namespace, secretName, ownerReferences } = this.#options;
    const options = { fieldManager: FIELD_MANAGER, signal };
    const object = { apiVersion: 'v1', kind: 'Secret', type: 'Opaque', data: dataOf(stored) };
    try {
      if (secret === undefined) {
        const labels = { 'app.kubernetes.io/managed-by': 'convoy' };
        const metadata = { name: secretName, namespace, labels, ...(ownerReferences && { ownerReferences }) };
        await cluster.create({ type: SECRETS, namespace }, { ...object, metadata }, options);
      } else {
        await cluster.update(this.#secretPath(), { ...secret, data: dataOf(stored) }, options);
      }
    } catch (error) {
      // Another replica wrote first. The next step reads its version.
      if (!isConflict(error)) throw error;
    }
  }

  async #publish(authorities: string, signal: AbortSignal): Promise<void> {
    const path = { type: API_SERVICES, namespace: '', name: this.#options.apiServiceName };
    const patch = { spec: { caBundle: Buffer.from(authorities).toString('base64') } };
    await this.#options.cluster.patch(path, 'merge', patch, { fieldManager: FIELD_MANAGER, signal });
  }
}

function storedIn(secret: KubernetesObject): StoredCertificates {
  const data = asMap(secret['data']);
  const text = (name: string): string => Buffer.from(asString(data[name]), 'base64').toString();
  return {
    authorities: text('ca.crt'),
    authorityKey: text('ca.key'),
    certificate: text('tls.crt'),
    key: text('tls.key'),
  };
}

function dataOf({ authorities, authorityKey, certificate, key }: StoredCertificates): Record<string, string> {
  const texts = { 'ca.crt': authorities, 'ca.key': authorityKey, 'tls.crt': certificate, 'tls.key': key };
  return Object.fromEntries(Object.entries(texts).map(([name, text]) => [name, Buffer.from(text).toString('base64')]));
}

/** Returns the caBundle as PEM, or '' if it isn't set. */
function bundleOf(apiService: KubernetesObject): string {
  return Buffer.from(asString(asMap(apiService['spec'])['caBundle']), 'base64').toString();
}
