import { releaseController, renderCollector } from '../../../controllers/release/index.ts';
import type { OperatorModule } from '../operator-module.ts';
import { CONFIG_MAP, INVENTORY, RELEASE, SECRET } from './kinds.ts';

/** Applies Releases. */
export const releases: OperatorModule<'releases' | 'inventories' | 'configMaps' | 'secrets'> = {
  isEnabled: (controllers) => controllers.has('release'),
  informers: { releases: RELEASE, inventories: INVENTORY, configMaps: CONFIG_MAP, secrets: SECRET },
  setUp: (operator, informers) => {
    const { cluster: home, clients, namespace: operatorNamespace, options, syncs } = operator;
    const controller = releaseController(operator, {
      home,
      operatorNamespace,
      clients,
      ...operator.sources,
      readValues: operator.readValues,
      baselines: operator.baselines,
      statusWrites: operator.statusWrites,
      events: operator.events('convoy.kumodo.io/release-controller'),
      installation: operator.installation,
      crossNamespace: options.crossNamespaceRefs,
      informers,
      workers: options.workers,
    });
    syncs.enqueueLocally = (key, reason) => controller.requestSync(key, reason);
    return { controllers: [controller, renderCollector(operator, { home, operatorNamespace })] };
  },
};
