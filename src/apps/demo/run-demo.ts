import { installObjects } from '../../cli/commands/run-install.ts';
import { compileOperatorOptions, controllersOf } from '../../cli/commands/run-operator.ts';
import { tenantObjects } from '../../cli/install/tenant.ts';
import { DEFAULT_SERVICE_ACCOUNT } from '../../cli/operator.ts';
import { asMap } from '../../core/object/fields.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import type { Clock } from '../../ports/clock.ts';
import { asError } from '../../runtime/as-error.ts';
import { aborted } from '../../runtime/pause.ts';
import type { OperatorWorld } from '../operator/operator-module.ts';
import { operate } from '../operator/run-operator.ts';
import { readRecoverySettings } from '../recovery/settings.ts';
import { applyObjects } from './apply-objects.ts';
import type { Demo } from './demo.ts';

/** Where the operator of a demo lives. */
const NAMESPACE = 'convoy-system';

export interface DemoOptions {
  readonly demo: Demo;
  /** What the operator works with; `cluster` is also what the demo is played on. */
  readonly world: OperatorWorld;
  readonly clock: Clock;
  readonly cacheFolder: string;
  /** Access to the cluster, as text. */
  readonly kubeconfig: string;
  /** Shows a line to the person who watches. */
  readonly tell: (line: string) => void;
  /** Lines behind the end of the story. */
  readonly afterwards?: () => readonly string[];
}

/**
 * Installs convoy into a cluster, runs its operator in this process, and plays a demo. The operator goes on behind it, until the signal
 * aborts. Throws what the operator throws; that the demo did not come to its end is told.
 */
export async function runDemo(options: DemoOptions, signal: AbortSignal): Promise<void> {
  const { demo, world, clock, kubeconfig, tell, afterwards } = options;
  const { cluster } = world;
  const { crds, rules, operator } = installObjects({
    namespace: NAMESPACE,
    image: 'convoy',
    replicas: 1,
    controllers: controllersOf(demo.controllers),
    aggregatedApi: true,
    k0rdentNamespace: 'kcm-system',
    servicesObserved: false,
    servicesPlan: demo.controllers.includes('services'),
    clusterAdmin: false,
    defaultServiceAccount: DEFAULT_SERVICE_ACCOUNT,
    serviceAccounts: [DEFAULT_SERVICE_ACCOUNT],
    operatorFlags: [],
  });
  const namespaces = [NAMESPACE, demo.namespace].map((name) => ({
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name },
  }));
  const tenant = tenantObjects(demo.namespace, DEFAULT_SERVICE_ACCOUNT);
  await applyObjects(cluster, clock, [...crds, ...namespaces, ...rules, ...tenant], signal);
  const working = new AbortController();
  const stop = AbortSignal.any([signal, working.signal]);
  const onListening: OperatorWorld['onListening'] = (what, port) => {
    demo.onListening?.(what, port);
    if (what === 'aggregated API')
      void applyObjects(cluster, clock, reachable(operator, port), stop).catch(told(tell, stop));
  };
  const recovery = demo.environment && { settings: readRecoverySettings(demo.environment, () => '') };
  const operating = operate(operatorOptions(options), { ...world, namespace: NAMESPACE, onListening, recovery }, stop);
  const { following, playing: story } = demo.begin(
    { cluster, clock, namespace: demo.namespace, kubeconfig, tell },
    stop,
  );
  const playing = story.then(() => afterwards?.().forEach(tell)).catch(told(tell, stop));
  try {
    // The operator ends with the signal alone; before that only by a failure.
    await Promise.race([operating, Promise.all([playing, aborted(stop)])]);
  } finally {
    working.abort();
    await Promise.all([operating, following, playing]);
  }
}

function told(tell: (line: string) => void, stop: AbortSignal): (error: unknown) => void {
  return (error) => {
    if (!stop.aborted) tell(`   ${asError(error).message}`);
  };
}

function operatorOptions({ demo, cacheFolder }: DemoOptions) {
  return compileOperatorOptions({
    controllers: demo.controllers,
    // Nobody else does.
    servicesPlan: demo.controllers.includes('services'),
    crossNamespaceRefs: true,
    aggregatedApi: true,
    aggregatedApiBindAddress: '127.0.0.1:0',
    aggregatedApiService: 'convoy',
    healthBindAddress: '127.0.0.1:0',
    cacheDir: cacheFolder,
    workers: '64',
    logLevel: 'warn',
  });
}

/** The Service and the APIService, for a server on this machine: a name that is an address needs nobody to reach pods. */
function reachable(objects: readonly KubernetesObject[], port: number): readonly KubernetesObject[] {
  return objects.flatMap((object): KubernetesObject[] => {
    switch (object['kind']) {
      case 'Service':
        return [{ ...object, spec: { type: 'ExternalName', externalName: '127.0.0.1' } }];
      case 'APIService': {
        const spec = asMap(object['spec']);
        return [{ ...object, spec: { ...spec, service: { ...asMap(spec['service']), port } } }];
      }
      default:
        return [];
    }
  });
}

/** Says what a person can do next. */
export function nextSteps({ afterwards }: Demo, kubeconfig: string): readonly string[] {
  return [
    '',
    'That was it. Everything still runs. In another terminal:',
    `  export KUBECONFIG=${kubeconfig}`,
    ...afterwards.map((command) => `  ${command}`),
    'Ctrl-C ends it.',
  ];
}
