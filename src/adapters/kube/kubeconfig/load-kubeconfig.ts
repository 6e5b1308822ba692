import type { BlockList } from 'node:net';
import { delimiter, dirname, join } from 'node:path';
import {
  type ClusterConfig,
  type ConfigOverrides,
  impersonation,
  readServer,
  resolveClusterConfig,
} from './cluster-config.ts';
import { cleanToken, fileSource, readNamedFile } from './credential-sources.ts';
import { credentialsError, type Kubeconfig, mergeKubeconfigs, parseKubeconfig } from './parse-kubeconfig.ts';
import { proxyFor } from './proxy.ts';
import type { System } from './system.ts';

export interface KubeconfigOptions extends ConfigOverrides {
  /** Value of `--kubeconfig`. The file must exist. */
  readonly kubeconfig?: string;
}

/** Mount path of a pod's ServiceAccount credentials. */
const SERVICE_ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';

async function readIfExists(path: string, system: System): Promise<string | undefined> {
  try {
    return await system.readFile(path);
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? String(error.code) : 'unknown error';
    if (code === 'ENOENT' || code === 'ENOTDIR') return undefined;
    const reason = code === 'EISDIR' ? 'is a folder' : `cannot be read (${code})`;
    throw credentialsError(`kubeconfig ${path}: ${reason}; specify a readable file`);
  }
}

async function readOne(path: string, system: System): Promise<Kubeconfig | undefined> {
  const text = await readIfExists(path, system);
  if (text === undefined) return undefined;
  return parseKubeconfig(text, { where: `kubeconfig ${path}`, folder: dirname(path), trusted: true });
}

/** Loads and merges the user's kubeconfig files as kubectl does. Returns undefined if there are none. */
async function readAll(overrides: KubeconfigOptions, system: System): Promise<Kubeconfig | undefined> {
  if (overrides.kubeconfig !== undefined) {
    const config = await readOne(overrides.kubeconfig, system);
    if (config) return config;
    throw credentialsError(`kubeconfig ${overrides.kubeconfig}: no such file; check the path of --kubeconfig`);
  }
  const listed = (system.environment['KUBECONFIG'] ?? '').split(delimiter).filter((path) => path !== '');
  if (listed.length > 0) {
    const configs: Kubeconfig[] = [];
    for (const path of listed) {
      // kubectl skips files of the list that do not exist.
      const config = await readOne(path, system);
      if (config) configs.push(config);
    }
    if (configs.length > 0) return mergeKubeconfigs(configs);
    throw credentialsError(`kubeconfig ${listed.join(delimiter)}: no such file; check the variable KUBECONFIG`);
  }
  return system.home === '' ? undefined : readOne(join(system.home, '.kube', 'config'), system);
}

/** Returns the names of all contexts, also if none is current. @throws TransportError (`credentials`) */
export async function loadContextNames(overrides: KubeconfigOptions, system: System): Promise<readonly string[]> {
  return [...((await readAll(overrides, system))?.contexts.keys() ?? [])];
}

async function inClusterConfig(overrides: ConfigOverrides, system: System): Promise<ClusterConfig | undefined> {
  const host = system.environment['KUBERNETES_SERVICE_HOST'] ?? '';
  const port = system.environment['KUBERNETES_SERVICE_PORT'] ?? '';
  if (host === '' || port === '') return undefined;
  const subject = 'the cluster this pod runs in';
  const server = readServer(`https://${host.includes(':') ? `[${host}]` : host}:${port}`, subject);
  const tokenPath = `${SERVICE_ACCOUNT}/token`;
  const authority = await readNamedFile(system, `${SERVICE_ACCOUNT}/ca.crt`, subject, 'the certificate authority');
  const namespace = await readIfExists(`${SERVICE_ACCOUNT}/namespace`, system);
  // Pod tokens are valid for an hour; the kubelet rotates the file.
  const credentials = fileSource(async () => {
    const text = await readNamedFile(system, tokenPath, subject, 'the token');
    return { token: cleanToken(text, subject, `the token in ${tokenPath}`), certificate: undefined };
  }, system);
  return {
    description: `${subject} (${server.origin})`,
    server,
    namespace: overrides.namespace ?? (namespace?.trim() || 'default'),
    authority,
    serverName: undefined,
    insecure: false,
    proxy: undefined,
    impersonation: impersonation({}, overrides, subject),
    credentials,
  };
}

/**
 * Loads the configuration from the first of `--kubeconfig`, KUBECONFIG, ~/.kube/config and the in-cluster config.
 *
 * @throws TransportError (`credentials`) with the location, problem and a hint
 */
export async function loadClusterConfig(overrides: KubeconfigOptions, system: System): Promise<ClusterConfig> {
  const config = await readAll(overrides, system);
  if (config) return resolveClusterConfig(config, overrides, system);
  if (overrides.context === undefined) {
    const inCluster = await inClusterConfig(overrides, system);
    if (inCluster) return inCluster;
  }
  const searched = system.home === '' ? '' : ` (looked for ${join(system.home, '.kube', 'config')})`;
  throw credentialsError(`no kubeconfig${searched}; set KUBECONFIG, pass --kubeconfig, or try \`convoy sandbox\``);
}

/**
 * Loads the configuration from a kubeconfig stored in a Secret.
 *
 * @param where description for messages, such as `Secret fleet/prod-kubeconfig`
 * @param overrides `insecureExec` allows exec plugins and local files; `blockList` has the forbidden addresses
 * @throws TransportError (`credentials`)
 */
export async function clusterConfigOfSecret(
  text: string,
  where: string,
  overrides: ConfigOverrides & { readonly insecureExec?: boolean; readonly blockList?: BlockList | undefined },
  system: System,
): Promise<ClusterConfig> {
  const trusted = overrides.insecureExec === true;
  const config = await resolveClusterConfig(parseKubeconfig(text, { where, folder: '/', trusted }), overrides, system);
  const { description, server, proxy, credentials } = config;
  if (server.protocol !== 'https:') {
    throw credentialsError(
      `${description}: a kubeconfig from a Secret must use an https:// server; change the server URL`,
    );
  }
  if (!trusted) {
    const { token, certificate } = await credentials.current();
    if (token === undefined && certificate === undefined) {
      throw credentialsError(`${description}: its user has neither token nor client certificate; add one`);
    }
  }
  // The operator's own proxy is exempt from the block list, and resolves the server's name itself.
  const isOwnProxy = proxy !== undefined && proxy.href === proxyFor(server, '', system.environment, where)?.href;
  return { ...config, untrusted: true, blockList: isOwnProxy ? undefined : overrides.blockList };
}
