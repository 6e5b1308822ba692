/** Checks what VitePress doesn't: anchors, and resources that a browser would load from another host. */

const ORIGIN = 'https://site.invalid';
const LINK = /<a\b[^>]*\shref="([^"]*)"/g;
const RESOURCE = /<(?:link|script|img|iframe)\b[^>]*\s(?:href|src)="([^"]*)"/g;
const CSS_RESOURCE = /(?:url\(|@import\s*(?=['"]))['"]?([^'")]+)/g;

/**
 * Returns a message for each dead link, dead anchor and foreign resource.
 *
 * @param files the site's HTML and CSS, by the path of their address
 */
export function checkOutput(files: ReadonlyMap<string, string>): readonly string[] {
  const problems: string[] = [];
  for (const [path, text] of files) {
    const addresses = (pattern: RegExp): URL[] =>
      [...text.matchAll(pattern)].map(([, address = '']) => new URL(address, `${ORIGIN}${path}`));
    for (const { href, origin, protocol } of addresses(path.endsWith('.css') ? CSS_RESOURCE : RESOURCE)) {
      if (origin !== ORIGIN && protocol !== 'data:') problems.push(`${path} loads ${href} from another host`);
    }
    for (const { origin, pathname, hash } of addresses(LINK)) {
      if (origin !== ORIGIN) continue;
      const target = files.get(pathname.replace(/\/$/, '/index.html'));
      if (target === undefined || (hash && !target.includes(` id="${decodeURIComponent(hash.slice(1))}"`))) {
        problems.push(`${path} links to ${pathname}${hash}, which doesn't exist`);
      }
    }
  }
  return [...new Set(problems)];
}
