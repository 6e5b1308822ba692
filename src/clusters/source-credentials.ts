import { field } from '../core/object/fields.ts';
import type { KubernetesObject } from '../core/object/kubernetes-object.ts';
import type { SourceCredentials } from '../ports/renderer.ts';

/**
 * Secret keys used by Flux and by the built-in Secret types (basic-auth, ssh-auth, dockerconfigjson, tls). The first
 * match wins.
 */
const KEYS = {
  username: ['username'],
  password: ['password'],
  bearerToken: ['bearerToken', 'token'],
  certificateAuthority: ['ca.crt', 'caFile'],
  identity: ['identity', 'ssh-privatekey'],
  knownHosts: ['known_hosts'],
  dockerConfig: ['.dockerconfigjson'],
} as const satisfies Readonly<Record<keyof SourceCredentials, readonly string[]>>;

/** Extracts source credentials from a Secret. */
export function credentialsOf(secret: KubernetesObject): SourceCredentials {
  const found = Object.entries(KEYS).flatMap(([name, keys]) => {
    const value = keys.map((key) => field(secret['data'], key)).find((text) => typeof text === 'string');
    return value === undefined ? [] : [[name, Buffer.from(value, 'base64').toString('utf8')]];
  });
  return Object.fromEntries(found);
}
