import type { BindAddress } from '../../../cli/operator.ts';
import { servingCertificate } from '../../../controllers/serving-certificate/index.ts';
import { SUBRESOURCES_GROUP, VERSION } from '../../../core/api/index.ts';
import { CONFIG_MAPS } from '../../../core/object/resource-types.ts';
import { AccessReviews } from '../../../http/aggregated/access-reviews.ts';
import type { AggregatedApiOptions, ReleaseReader } from '../../../http/aggregated/aggregated-api.ts';
import { readFrontProxy } from '../../../http/aggregated/front-proxy.ts';
import { serveAggregatedApi } from '../../../http/aggregated/serve.ts';
import { Informer } from '../../../runtime/informer.ts';
import type { Runnable } from '../../../runtime/manager.ts';
import type { OperatorContext } from '../operator-module.ts';

export interface AggregatedApiParts extends BindAddress {
  /** Name of the Service through which kube-apiserver reaches this server. */
  readonly service: string;
  readonly releases: ReleaseReader;
  readonly diff: AggregatedApiOptions['diff'];
}

const AUTHENTICATION = 'extension-apiserver-authentication';

/** Serves /health, /diff and /sync as an aggregated API, and rotates its serving certificate. */
export function aggregatedApiServer(operator: OperatorContext, parts: AggregatedApiParts): Runnable {
  const { clock, log, cluster, namespace, metrics, syncs } = operator;
  const { host, port, service, releases, diff } = parts;
  return {
    name: 'aggregated API',
    run: async (signal) => {
      const server = await serveAggregatedApi({
        host,
        port,
        metrics,
        reviews: new AccessReviews(cluster, clock),
        releases,
        diff,
        requestSync: ({ metadata }, reason) => syncs.request(`${metadata.namespace}/${metadata.name}`, reason),
        onError: (error) => log.error({ error: error.message }, 'a request to the aggregated API failed'),
      });
      operator.onListening?.('aggregated API', server.port);
      log.info({ host, port: server.port }, 'the aggregated API is listening');
      const authentication = new Informer({
        cluster,
        clock,
        path: { type: CONFIG_MAPS, namespace: 'kube-system' },
        fieldSelector: `metadata.name=${AUTHENTICATION}`,
        onError: (error) =>
          log.warn(
            { error: error.message },
            'cannot read the front proxy configuration from ConfigMap kube-system/extension-apiserver-authentication',
          ),
      });
      authentication.addHandler({
        added: (object) => server.setFrontProxy(readFrontProxy(object)),
        updated: (object) => server.setFrontProxy(readFrontProxy(object)),
        deleted: () => server.setFrontProxy(undefined),
      });
      const certificate = servingCertificate(operator, {
        cluster,
        namespace,
        secretName: `${service}-aggregated-api`,
        ownerReferences: operator.ownerReferences,
        apiServiceName: `${VERSION}.${SUBRESOURCES_GROUP}`,
        names: [`${service}.${namespace}.svc`, `${service}.${namespace}.svc.cluster.local`],
        onCertificate: (renewed) => {
          log.info({}, 'the aggregated API is serving a new certificate');
          server.setCertificate(renewed);
        },
      });
      try {
        await Promise.all([authentication.run(signal), certificate.run(signal)]);
      } finally {
        await server.close();
      }
    },
  };
}
