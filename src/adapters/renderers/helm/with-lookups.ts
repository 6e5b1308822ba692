import { readdir, readFile, realpath, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { JsonMap } from '../../../core/object/fields.ts';
import { lookupTemplate, redirectLookups } from './lookup-template.ts';
import type { Overlay } from './overlay.ts';

/** What a path is: a chart, its `charts` directory, or anything in its `templates`. */
type Place = 'chart' | 'charts' | 'templates';

function placeOf(parent: Place, name: string): Place | undefined {
  if (parent === 'chart') return name === 'charts' || name === 'templates' ? name : undefined;
  return parent === 'charts' ? 'chart' : 'templates';
}

/** Redirects the `lookup` calls of a chart and its subcharts. */
class Redirector {
  readonly #overlay: Overlay;
  /** Results by place and real path, so that links can't multiply the work. */
  readonly #redirected = new Map<string, string | undefined>();

  constructor(overlay: Overlay) {
    this.#overlay = overlay;
  }

  /** Returns a copy whose `lookup` calls are redirected, or undefined if there are none. */
  async redirect(path: string, place: Place): Promise<string | undefined> {
    // Helm reports broken links.
    const real = await realpath(path).catch(() => undefined);
    if (real === undefined) return undefined;
    const key = `${place} ${real}`;
    if (this.#redirected.has(key)) return this.#redirected.get(key);
    this.#redirected.set(key, undefined);
    if ((await stat(real)).isDirectory()) this.#redirected.set(key, await this.#redirectDirectory(real, place));
    else if (place === 'templates') this.#redirected.set(key, await this.#redirectFile(real));
    return this.#redirected.get(key);
  }

  async #redirectFile(path: string): Promise<string | undefined> {
    const text = await readFile(path, 'utf8');
    const redirected = text.includes('lookup') ? redirectLookups(text) : text;
    return redirected === text ? undefined : this.#overlay.file(redirected);
  }

  async #redirectDirectory(path: string, place: Place): Promise<string | undefined> {
    const replaced = new Map<string, string>();
    for (const name of await readdir(path)) {
      const inner = placeOf(place, name);
      const copy = inner && (await this.redirect(join(path, name), inner));
      if (copy !== undefined) replaced.set(name, copy);
    }
    return replaced.size === 0 ? undefined : this.#overlay.directory(path, replaced);
  }
}

/**
 * Returns a chart whose `lookup` calls are answered from `secrets`, or the chart itself if it has no such calls.
 *
 * @param chart a directory without packaged subcharts
 */
export async function withLookups(chart: string, overlay: Overlay, secrets: JsonMap): Promise<string> {
  const redirected = await new Redirector(overlay).redirect(chart, 'chart');
  if (redirected === undefined) return chart;
  const helper = await overlay.file(lookupTemplate(secrets));
  const templates = await overlay.directory(join(redirected, 'templates'), new Map([['_convoy-lookup.tpl', helper]]));
  return overlay.directory(redirected, new Map([['templates', templates]]));
}
