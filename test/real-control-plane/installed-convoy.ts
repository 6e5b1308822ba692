import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { applyObjects } from '../../src/apps/demo/apply-objects.ts';
import { nodeClock } from '../../src/apps/node-clock.ts';
import { asList, asMap, asString, field, type JsonMap } from '../../src/core/object/fields.ts';
import type { KubernetesObject } from '../../src/core/object/kubernetes-object.ts';
import type { Cluster } from '../../src/ports/cluster.ts';
import { freePort } from '../../src/runtime/free-port.ts';
import { kubeconfig } from '../../src/sandbox/kubeconfig.ts';
import { type ControlPlane, startControlPlane } from '../../src/sandbox/real/control-plane.ts';
import { connect } from '../integration/contract-target.ts';
import { buildControlPlane } from './build-control-plane.ts';

const MAIN = join(import.meta.dirname, '..', '..', 'src', 'apps', 'cli.ts');
const TOOLS = join(import.meta.dirname, '..', '..', '.cache', 'bin');
const RBAC = 'rbac.authorization.k8s.io';
/** Kinds that a tenant of these tests may write. */
const OWN_KINDS = ['releases', 'releaseinventories', 'healthrulesets', 'fleets'];

export interface InstallOptions {
  /** Flags of `convoy install`. */
  readonly install?: readonly string[];
  /** Operator flags in addition to those that `convoy install` prints. */
  readonly operator?: readonly string[];
  /** Additional environment variables of the operator. */
  readonly env?: Readonly<Record<string, string>>;
  /** Objects to apply before installing convoy. */
  readonly before?: readonly KubernetesObject[];
  /** Arguments of Node that start the operator. Default: the entry point in `src`. */
  readonly entry?: readonly string[];
}

/** A real control plane with RBAC, with the output of `convoy install` applied. */
export interface InstalledConvoy {
  readonly plane: ControlPlane;
  readonly admin: Cluster;
  /** Lines of the operator's log, parsed. */
  readonly log: readonly JsonMap[];
  /** `http://127.0.0.1:PORT`, where /livez, /readyz and /metrics are served. */
  readonly operations: string;
  /** Port of the aggregated API, served over TLS. */
  readonly aggregatedApi: number;
  /** Applies objects as the administrator, in their order. */
  apply(objects: readonly KubernetesObject[], namespace?: string): Promise<void>;
  /**
   * Creates a namespace and applies the output of `convoy install --tenant`.
   *
   * @returns a client that can only read and write convoy's kinds in that namespace
   */
  tenant(namespace: string): Promise<Cluster>;
  /** Restarts the operator. `between` runs while it is down. */
  restart(signal?: NodeJS.Signals, between?: () => Promise<void>): Promise<void>;
  stop(): Promise<void>;
}

/** Runs the command line and returns what it prints. */
async function convoy(...words: readonly string[]): Promise<string> {
  const { stdout } = await promisify(execFile)(process.execPath, [MAIN, ...words], { maxBuffer: 64 << 20 });
  return stdout;
}

/** Returns the objects that `convoy install` prints. */
export async function installManifests(...words: readonly string[]): Promise<readonly KubernetesObject[]> {
  return asList(asMap(JSON.parse(await convoy('install', ...words, '-o', 'json')))['items']).map(asMap);
}

/** Returns the object with its namespace defaulted. */
function inNamespace(object: KubernetesObject, namespace: string): KubernetesObject {
  return namespace === '' ? object : { ...object, metadata: { namespace, ...asMap(object['metadata']) } };
}

/** Returns the arguments and the environment of the container of the printed Deployment. */
export function operatorCommand(objects: readonly KubernetesObject[]) {
  const deployment = objects.find(({ kind }) => kind === 'Deployment');
  const [container] = asList(field(field(field(deployment?.['spec'], 'template'), 'spec'), 'containers'));
  const variables = asList(field(container, 'env')).map(asMap);
  return {
    args: asList(field(container, 'args')).map(asString),
    env: Object.fromEntries(variables.map(({ name, value }) => [asString(name), asString(value)])),
  };
}

/** Returns a token of the operator's ServiceAccount. */
export async function operatorToken(admin: Cluster): Promise<string> {
  const request = await admin.raw('POST', '/api/v1/namespaces/convoy-system/serviceaccounts/convoy/token', {
    apiVersion: 'authentication.k8s.io/v1',
    kind: 'TokenRequest',
    spec: { expirationSeconds: 7200 },
  });
  return asString(field(field(request, 'status'), 'token'));
}

/** Starts a control plane, applies the output of `convoy install`, and runs the operator as its ServiceAccount. */
export async function installConvoy(options: InstallOptions = {}): Promise<InstalledConvoy> {
  const folder = mkdtempSync(join(tmpdir(), 'convoy-installed-'));
  const plane = await startControlPlane(buildControlPlane(console.log));
  const admin = await connect(plane);
  const [health, api] = [await freePort(), await freePort()];
  const log: JsonMap[] = [];
  let operator: ChildProcess | undefined;

  const apply = async (objects: readonly KubernetesObject[], namespace = ''): Promise<void> => {
    const placed = objects.map((object) => inNamespace(object, namespace));
    await applyObjects(admin, nodeClock, placed, AbortSignal.timeout(60_000));
  };
  await apply(options.before ?? []);
  const objects = await installManifests(...(options.install ?? []));
  for (const object of objects) {
    const spec = asMap(object['spec']);
    // There is no kube-proxy, so point the Service directly at localhost.
    if (object.kind === 'Service')
      await apply([{ ...object, spec: { type: 'ExternalName', externalName: '127.0.0.1' } }]);
    else if (object.kind === 'APIService')
      await apply([{ ...object, spec: { ...spec, service: { ...asMap(spec['service']), port: api } } }]);
    else await apply([object]);
  }

  const access = join(folder, 'kubeconfig');
  writeFileSync(access, kubeconfig({ ...plane, token: await operatorToken(admin) }), { mode: 0o600 });
  const { args } = operatorCommand(objects);
  const start = async (): Promise<void> => {
    const words = [
      ...args,
      // Only ports and volumes differ from the pod.
      `--health-bind-address=:${health}`,
      ...(args.includes('--no-aggregated-api') ? [] : [`--aggregated-api-bind-address=:${api}`]),
      `--cache-dir=${join(folder, 'cache')}`,
      ...(options.operator ?? []),
    ];
    const child = spawn(process.execPath, [...(options.entry ?? [MAIN]), ...words], {
      stdio: ['ignore', 'ignore', 'pipe'],
      env: {
        ...options.env,
        PATH: [TOOLS, process.env['PATH']].join(delimiter),
        HOME: folder,
        TMPDIR: folder,
        KUBECONFIG: access,
        // As in a pod.
        KUBERNETES_SERVICE_HOST: '127.0.0.1',
        KUBERNETES_SERVICE_PORT: new URL(plane.url).port,
      },
    });
    operator = child;
    createInterface({ input: child.stderr }).on('line', (line) => {
      try {
        log.push(asMap(JSON.parse(line)));
      } catch {
        log.push({ msg: line });
      }
    });
    const limit = AbortSignal.timeout(60_000);
    for (;;) {
      const ready = await fetch(`http://127.0.0.1:${health}/readyz`).then(
        ({ ok }) => ok,
        () => false,
      );
      if (ready) return;
      if (limit.aborted || child.exitCode !== null) {
        throw new Error(`the operator is not ready:\n${log.map((line) => JSON.stringify(line)).join('\n')}`);
      }
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  };
  const stopOperator = async (signal: NodeJS.Signals): Promise<void> => {
    if (operator === undefined || operator.exitCode !== null || operator.signalCode !== null) return;
    const ended = once(operator, 'exit');
    operator.kill(signal);
    await ended;
  };

  const tenant = async (namespace: string): Promise<Cluster> => {
    await apply([{ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } }]);
    await apply(await installManifests('--tenant', namespace), namespace);
    const name = 'tenant';
    const rules = [{ apiGroups: ['convoy.kumodo.io'], resources: OWN_KINDS, verbs: ['*'] }];
    const roleRef = { apiGroup: RBAC, kind: 'Role', name };
    const subjects = [{ apiGroup: RBAC, kind: 'User', name: `tenant-of-${namespace}` }];
    await apply(
      [
        { apiVersion: `${RBAC}/v1`, kind: 'Role', metadata: { name }, rules },
        { apiVersion: `${RBAC}/v1`, kind: 'RoleBinding', metadata: { name }, roleRef, subjects },
      ],
      namespace,
    );
    return admin.as({ user: `tenant-of-${namespace}`, groups: ['system:authenticated'] });
  };

  mkdirSync(join(folder, 'cache'));
  await start();
  return {
    plane,
    admin,
    log,
    operations: `http://127.0.0.1:${health}`,
    aggregatedApi: api,
    apply,
    tenant,
    restart: async (signal = 'SIGTERM', between = async () => {}) => {
      await stopOperator(signal);
      await between();
      await start();
    },
    stop: async () => {
      await stopOperator('SIGTERM');
      await admin.close();
      await plane.down();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
