import { BlockList, isIP } from 'node:net';
import { credentialsError } from './parse-kubeconfig.ts';

type Environment = Readonly<Record<string, string | undefined>>;

function fromEnvironment(environment: Environment, name: string): string {
  return environment[name.toUpperCase()] || environment[name.toLowerCase()] || '';
}

/** Reports whether the host is an IP address in a range, given as a CIDR or as one address. Doesn't resolve names. */
function isInRange(host: string, range: string): boolean {
  const [, network = '', prefix] = /^([^/]+)(?:\/(\d+))?$/.exec(range) ?? [];
  const version = isIP(network);
  const bits = version === 6 ? 128 : 32;
  const length = Number(prefix ?? bits);
  if (version === 0 || isIP(host) !== version || length > bits) return false;
  const family = version === 6 ? 'ipv6' : 'ipv4';
  const list = new BlockList();
  list.addSubnet(network, length, family);
  return list.check(host, family);
}

/**
 * Reports whether NO_PROXY matches the server. An entry is `*`, a CIDR, or an address, host or parent domain with an
 * optional port.
 */
function isExempt(server: URL, list: string): boolean {
  const host = server.hostname.replace(/^\[|\]$/g, '');
  // Go, and therefore kubectl, never proxies loopback addresses.
  if (host === 'localhost' || host === '::1' || host.startsWith('127.')) return true;
  return list.split(',').some((item) => {
    const rule = item.trim().toLowerCase();
    if (rule === '') return false;
    if (rule === '*' || isInRange(host, rule)) return true;
    const [, name = '', port] = /^(.*?)(?::(\d+))?$/.exec(rule) ?? [];
    if (port !== undefined && port !== (server.port || '443')) return false;
    const domain = name.replace(/^\*?\./, '');
    return host === domain || host.endsWith(`.${domain}`) || isInRange(host, name.replace(/^\[|\]$/g, ''));
  });
}

/**
 * Returns the proxy for a server: `proxy-url` if set, otherwise from HTTPS_PROXY, HTTP_PROXY and NO_PROXY, as in
 * kubectl.
 *
 * @throws TransportError (`credentials`), which never contains the URL's password
 */
export function proxyFor(server: URL, proxyUrl: string, environment: Environment, subject: string): URL | undefined {
  const variable = server.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY';
  const text =
    proxyUrl ||
    (isExempt(server, fromEnvironment(environment, 'NO_PROXY')) ? '' : fromEnvironment(environment, variable));
  if (text === '') return undefined;
  const url = URL.parse(text.includes('://') ? text : `http://${text}`);
  if (url === null || !['http:', 'https:', 'socks5:', 'socks5h:'].includes(url.protocol) || url.hostname === '') {
    const name = proxyUrl === '' ? variable : 'proxy-url';
    throw credentialsError(`${subject}: ${name} is not a valid proxy URL; use http://, https:// or socks5://HOST:PORT`);
  }
  return url;
}
