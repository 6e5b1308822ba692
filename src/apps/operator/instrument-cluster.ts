import type { Cluster, WriteOptions } from '../../ports/cluster.ts';
import { ApiError, TransportError } from '../../ports/errors.ts';
import type { Telemetry } from '../../ports/telemetry.ts';

export interface InstrumentOptions {
  readonly telemetry: Telemetry;
  /** Cap (ms) on the timeout of writes, so that none outlives the Lease. Default: no cap. */
  readonly maxWriteTimeout?: number;
  /** Called with whether a request got a response. */
  readonly onOutcome?: (responded: boolean) => void;
}

/** Wraps a cluster to count its requests and cap its write timeouts. */
export function instrumentCluster(cluster: Cluster, options: InstrumentOptions): Cluster {
  const { telemetry, maxWriteTimeout, onOutcome } = options;
  const counted = async <Result>(verb: string, call: Promise<Result>): Promise<Result> => {
    try {
      const result = await call;
      telemetry.count('convoy_api_requests_total', { verb, code: '2xx' });
      onOutcome?.(true);
      return result;
    } catch (error) {
      telemetry.count('convoy_api_requests_total', { verb, code: codeOf(error) });
      if (error instanceof ApiError || error instanceof TransportError) onOutcome?.(error instanceof ApiError);
      throw error;
    }
  };
  const limited = <Options extends Pick<WriteOptions, 'timeout'>>(given: Options): Options =>
    maxWriteTimeout === undefined
      ? given
      : { ...given, timeout: Math.min(given.timeout ?? maxWriteTimeout, maxWriteTimeout) };
  return {
    description: cluster.description,
    discovery: cluster.discovery,
    get: (path, call) => counted('get', cluster.get(path, call)),
    list: (path, call) => counted('list', cluster.list(path, call)),
    watch: (path, call) => {
      telemetry.count('convoy_api_requests_total', { verb: 'watch', code: '2xx' });
      return cluster.watch(path, call);
    },
    create: (path, object, call = {}) => counted('create', cluster.create(path, object, limited(call))),
    update: (path, object, call = {}) => counted('update', cluster.update(path, object, limited(call))),
    patch: (path, type, patch, call = {}) => counted('patch', cluster.patch(path, type, patch, limited(call))),
    apply: (path, object, call) => counted('apply', cluster.apply(path, object, limited(call))),
    delete: (path, call = {}) => counted('delete', cluster.delete(path, limited(call))),
    deleteCollection: (path, call = {}) => counted('deletecollection', cluster.deleteCollection(path, limited(call))),
    logs: (namespace, pod, call) => cluster.logs(namespace, pod, call),
    raw: (method, path, body, call) => counted(method.toLowerCase(), cluster.raw(method, path, body, call)),
    as: (subject) => instrumentCluster(cluster.as(subject), options),
    close: () => cluster.close(),
  };
}

function codeOf(error: unknown): string {
  if (error instanceof ApiError) return String(error.code);
  return error instanceof TransportError ? error.fault : 'defect';
}
