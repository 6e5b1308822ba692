import { installObjects } from '../../cli/commands/run-install.ts';
import { controllersOf, parseOperatorFlags } from '../../cli/commands/run-operator.ts';
import { tenantObjects } from '../../cli/install/tenant.ts';
import { DEFAULT_SERVICE_ACCOUNT } from '../../cli/operator.ts';
import { asMap } from '../../core/object/fields.ts';
import type { KubernetesObject } from '../../core/object/kubernetes-object.ts';
import type { Clock } from '../../ports/clock.ts';
import { asError } from '../../runtime/as-error.ts';
import { aborted } from '../../runtime/pause.ts';
import type { OperatorDependencies } from '../operator/operator-module.ts';
import { operate } from '../operator/run-operator.ts';
import { readRecoverySettings } from '../recovery/settings.ts';
import { applyObjects } from './apply-objects.ts';
import type { Demo } from './demo.ts';

/** Namespace of the demo's operator. */
const NAMESPACE = 'convoy-system';

export interface DemoOptions {
  readonly demo: Demo;
  /** The operator's dependencies. The demo runs against the same `cluster`. */
  readonly dependencies: OperatorDependencies;
  readonly clock: Clock;
  readonly cacheFolder: string;
  /** Contents of the cluster's kubeconfig. */
  readonly kubeconfig: string;
  /** Prints a line for the user. */
  readonly print: (line: string) => void;
  /** Returns the lines to print when the script has finished. */
  readonly suggestions?: () => readonly string[];
}

/**
 * Installs convoy, starts its operator in this process and runs a demo. The operator keeps running until the signal
 * aborts. Operator errors are thrown; errors of the demo script are only printed.
 */
export async function runDemo(options: DemoOptions, signal: AbortSignal): Promise<void> {
  const { demo, dependencies, clock, kubeconfig, print, suggestions } = options;
  const { cluster } = dependencies;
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
    read: [],
    shippedRuleSets: true,
    networkPolicy: false,
    admissionPolicy: false,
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
  const onListening: OperatorDependencies['onListening'] = (what, port) => {
    demo.onListening?.(what, port);
    if (what === 'aggregated API')
      void applyObjects(cluster, clock, localApiService(operator, port), stop).catch(errorPrinter(print, stop));
  };
  const recovery = demo.environment && { settings: readRecoverySettings(demo.environment, () => '') };
  const operating = operate(
    operatorOptions(options),
    { ...dependencies, namespace: NAMESPACE, onListening, recovery },
    stop,
  );
  const { watching, script } = demo.start({ cluster, clock, namespace: demo.namespace, kubeconfig, print }, stop);
  const finished = script.then(() => suggestions?.().forEach(print)).catch(errorPrinter(print, stop));
  try {
    // The operator stops before the signal aborts only if it fails.
    await Promise.race([operating, Promise.all([finished, aborted(stop)])]);
  } finally {
    working.abort();
    await Promise.all([operating, watching, finished]);
  }
}

function errorPrinter(print: (line: string) => void, stop: AbortSignal): (error: unknown) => void {
  return (error) => {
    if (!stop.aborted) print(`   ${asError(error).message}`);
  };
}

function operatorOptions({ demo, cacheFolder }: DemoOptions) {
  return parseOperatorFlags({
    controllers: demo.controllers,
    // No k0rdent controller plans the services in the sandbox.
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

/** Returns the Service and APIService for a local server. An ExternalName Service needs no pod network. */
function localApiService(objects: readonly KubernetesObject[], port: number): readonly KubernetesObject[] {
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

/** Returns the lines that suggest what to try next. */
export function nextSteps({ suggestions }: Demo, kubeconfig: string): readonly string[] {
  return [
    '',
    'The demo has finished and the sandbox is still running. In another terminal:',
    `  export KUBECONFIG=${kubeconfig}`,
    ...suggestions.map((command) => `  ${command}`),
    'Press Ctrl-C to stop.',
  ];
}
