import { mkdir, readdir, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Subchart } from '../../../ports/renderer.ts';

/** Builds changed copies of files and directories. It links to the originals, which are shared and must not change. */
export class Overlay {
  readonly #folder: string;
  #count = 0;

  /** @param folder an existing scratch directory */
  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Writes a new file and returns its path. */
  async file(text: string): Promise<string> {
    const path = this.#newPath();
    await writeFile(path, text, { mode: 0o600 });
    return path;
  }

  /** Returns a copy of a directory, which may be missing, with entries added or replaced. */
  async directory(original: string, replaced: ReadonlyMap<string, string>): Promise<string> {
    const path = this.#newPath();
    await mkdir(path);
    const names = new Set([...(await readdir(original).catch(() => [])), ...replaced.keys()]);
    for (const name of names) await symlink(replaced.get(name) ?? join(original, name), join(path, name));
    return path;
  }

  #newPath(): string {
    this.#count += 1;
    return join(this.#folder, `overlay-${this.#count}`);
  }
}

/** Returns a chart with the fetched dependencies in `charts`, or the chart itself if there are none. */
export async function withSubcharts({ path, subcharts }: Subchart, overlay: Overlay): Promise<string> {
  if (subcharts.length === 0) return path;
  const added = new Map<string, string>();
  // Helm reads a subchart's name from its Chart.yaml.
  for (const subchart of subcharts)
    added.set(`convoy-dependency-${added.size}`, await withSubcharts(subchart, overlay));
  return overlay.directory(path, new Map([['charts', await overlay.directory(join(path, 'charts'), added)]]));
}
