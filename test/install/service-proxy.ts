import { connect, createServer, type Socket } from 'node:net';
import { pipeline } from 'node:stream';
import { nodeClock } from '../../src/apps/node-clock.ts';
import { asList, asMap, asString } from '../../src/core/object/fields.ts';
import type { Cluster } from '../../src/ports/cluster.ts';
import { Informer } from '../../src/runtime/informer.ts';
import type { Kubelet } from './kubelet.ts';
import { portOf } from './pod-process.ts';

interface Address {
  readonly host: string;
  readonly port: number;
}

/** Forwards connections until the signal aborts, and refuses them while there is no target. */
export function forward(address: Address, target: () => Address | undefined, signal: AbortSignal): void {
  const accept = (client: Socket): void => {
    const backend = target();
    if (backend === undefined) client.resetAndDestroy();
    else pipeline(client, connect({ ...backend, noDelay: true }), client, () => {});
  };
  createServer({ noDelay: true }, accept).listen({ ...address, signal });
}

/** Stands in for kube-proxy: connects each Service of a namespace to the newest ready pod. */
export function proxyServices(
  cluster: Cluster,
  namespace: string,
  kubelet: Kubelet,
  signal: AbortSignal,
): Promise<void> {
  const path = { type: { group: '', version: 'v1', resource: 'services' }, namespace };
  const services = new Informer({ cluster, clock: nodeClock, path });
  const deletions = new Map<unknown, AbortController>();
  services.addHandler({
    added: ({ spec }) => {
      const { clusterIP, ports } = asMap(spec);
      const deletion = new AbortController();
      deletions.set(clusterIP, deletion);
      for (const { port, targetPort } of asList(ports).map(asMap)) {
        const target = (): Address | undefined => {
          const ready = [...kubelet.ready].at(-1);
          const number = ready && portOf(ready.pod, asString(targetPort));
          return ready && number ? { host: ready.ip, port: number } : undefined;
        };
        forward({ host: asString(clusterIP), port: Number(port) }, target, AbortSignal.any([signal, deletion.signal]));
      }
    },
    deleted: ({ spec }) => deletions.get(asMap(spec)['clusterIP'])?.abort(),
  });
  return services.run(signal);
}
