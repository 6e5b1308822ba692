/** Runs the single container of a pod as a process, with the pod's network, mounts, user and environment. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { ImageConfig } from '../../scripts/release/image.ts';

export const API_SERVER_IP = '10.96.0.1';
/** Address of the bridge that scripts/test-install.sh creates. */
const GATEWAY = '10.245.0.1';
const TOKEN_FOLDER = '/var/run/secrets/kubernetes.io/serviceaccount';

export interface Probe {
  readonly httpGet: { readonly path: string; readonly port: string };
  readonly periodSeconds: number;
}

/** The fields of a Pod that the tests honour. */
export interface Pod {
  readonly metadata: { name: string; namespace: string; uid: string; deletionTimestamp?: string };
  readonly spec: {
    readonly serviceAccountName: string;
    readonly securityContext: { runAsUser: number; runAsGroup: number };
    readonly volumes: readonly { name: string; persistentVolumeClaim?: { claimName: string } }[];
    readonly containers: readonly [Container];
  };
}

interface Container {
  readonly name: string;
  readonly image: string;
  readonly args: readonly string[];
  readonly env?: readonly { name: string; value: string }[];
  readonly envFrom?: readonly { secretRef: { name: string } }[];
  readonly ports: readonly { name: string; containerPort: number }[];
  readonly volumeMounts: readonly { name: string; mountPath: string }[];
  readonly securityContext: { readOnlyRootFilesystem: boolean };
  readonly startupProbe: Probe;
  readonly readinessProbe: Probe;
}

export interface UnpackedImage {
  readonly root: string;
  readonly config: ImageConfig;
}

export interface PodInputs {
  readonly image: UnpackedImage;
  /** The last byte of the pod's address. */
  readonly number: number;
  /** Folder for the volumes of all pods. */
  readonly folder: string;
  /** The files of the ServiceAccount's volume. */
  readonly credentials: Readonly<Record<string, string>>;
  /** The variables of `envFrom`. */
  readonly secrets: Readonly<Record<string, string>>;
}

export interface PodProcess {
  readonly ip: string;
  readonly child: ChildProcess;
}

export async function startPodProcess({ metadata, spec }: Pod, inputs: PodInputs): Promise<PodProcess> {
  const { image, number, folder, credentials, secrets } = inputs;
  const [container] = spec.containers;
  const ip = await addNetwork(metadata.name, number);
  const mounts = container.volumeMounts.map(({ name, mountPath }) => {
    const claim = spec.volumes.find((volume) => volume.name === name)?.persistentVolumeClaim?.claimName;
    const source = join(folder, claim ?? join(metadata.uid, name));
    mkdirSync(source, { recursive: true });
    chmodSync(source, 0o777);
    if (mountPath === TOKEN_FOLDER)
      for (const [file, text] of Object.entries(credentials)) writeFileSync(join(source, file), text);
    // A container runtime creates missing mount points too.
    mkdirSync(join(image.root, mountPath), { recursive: true });
    return `mount --bind ${source} "$0${mountPath}"`;
  });
  const script = [
    `hostname ${metadata.name}`,
    'mount --bind "$0" "$0"',
    'mount --rbind /dev "$0/dev"',
    'mount --rbind /proc "$0/proc"',
    ...mounts,
    ...(container.securityContext.readOnlyRootFilesystem ? ['mount -o remount,bind,ro "$0"'] : []),
    'exec "$@"',
  ].join(' && ');
  const variables = {
    KUBERNETES_SERVICE_HOST: API_SERVER_IP,
    KUBERNETES_SERVICE_PORT: '443',
    ...secrets,
    ...Object.fromEntries((container.env ?? []).map(({ name, value }) => [name, value])),
  };
  const { runAsUser, runAsGroup } = spec.securityContext;
  // Each program replaces the process, so signals reach the entrypoint.
  const command = [
    ...['ip', 'netns', 'exec', metadata.name, 'unshare', '--mount', '--uts', 'sh', '-c', script, image.root],
    ...[
      'setpriv',
      '--no-new-privs',
      'env',
      '-i',
      ...image.config.Env,
      ...Object.entries(variables).map((pair) => pair.join('=')),
    ],
    ...['/usr/bin/unshare', `--root=${image.root}`, `--setuid=${runAsUser}`, `--setgid=${runAsGroup}`],
    ...[...image.config.Entrypoint, ...container.args],
  ];
  return { ip, child: spawn('env', command, { stdio: ['ignore', 'ignore', 'pipe'] }) };
}

/** Creates a network namespace that is connected to the bridge, and returns its address. */
async function addNetwork(name: string, number: number): Promise<string> {
  const ip = GATEWAY.replace(/\d+$/, String(number));
  const commands = [
    `ip netns add ${name}`,
    `ip link add pod${number} master pods up type veth peer name eth0 netns ${name}`,
    `ip -n ${name} address add ${ip}/24 dev eth0`,
    `ip -n ${name} link set lo up`,
    `ip -n ${name} link set eth0 up`,
    `ip -n ${name} route add default via ${GATEWAY}`,
  ];
  await promisify(execFile)('sh', ['-ec', commands.join('\n')]);
  return ip;
}

export async function removeNetwork(name: string, number: number): Promise<void> {
  await promisify(execFile)('sh', ['-ec', `ip link delete pod${number}; ip netns delete ${name}`]);
}

export function portOf({ spec }: Pod, name: string): number | undefined {
  return spec.containers[0].ports.find((port) => port.name === name)?.containerPort;
}
