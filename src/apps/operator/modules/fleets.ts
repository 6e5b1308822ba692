import { fleetController } from '../../../controllers/fleet/index.ts';
import type { OperatorModule } from '../operator-module.ts';
import { FLEET, RELEASE, SECRET } from './kinds.ts';

/** Generates the Releases of Fleets. */
export const fleets: OperatorModule<'fleets' | 'releases' | 'secrets'> = {
  isEnabled: (controllers) => controllers.has('release'),
  informers: { fleets: FLEET, releases: RELEASE, secrets: SECRET },
  setUp: (operator, informers) => {
    const {
      cluster,
      sources: { fetcher },
    } = operator;
    const events = operator.events('convoy.kumodo.io/fleet-controller');
    return { controllers: [fleetController(operator, { cluster, fetcher, events, informers })] };
  },
};
