/** Builds the documentation site into dist/site. SITE_BASE is its path on the server, such as /convoy/. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { file, filesIn } from './release/archive.ts';
import { BuildError, ROOT, run, runScript } from './release/run.ts';
import { replaceFolder } from './release/write-folder.ts';
import { checkOutput } from './site/check-output.ts';
import { collectPages } from './site/pages.ts';
import { sidebar } from './site/sidebar.ts';

const SITE = join(ROOT, 'site');
const OUTPUT = join(ROOT, 'dist', 'site');

function failOn(problems: readonly string[]): void {
  if (problems.length > 0) throw new BuildError(`fix these links:\n${problems.join('\n')}`);
}

await runScript(async () => {
  const listed = String(run('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'])).split('\0');
  const paths = listed.filter((path) => path !== '' && existsSync(join(ROOT, path))).sort();
  const { pages, problems } = collectPages({ paths, read: (path) => readFileSync(join(ROOT, path), 'utf8') });
  failOn(problems);
  replaceFolder(join(SITE, 'content'), [
    ...pages.map(({ path, markdown }) => file(path, markdown)),
    file('sidebar.json', JSON.stringify(sidebar(pages))),
  ]);

  const base = `/${process.env['SITE_BASE'] ?? ''}/`.replace(/\/+/g, '/');
  const vitepress = join(SITE, 'node_modules', 'vitepress', 'bin', 'vitepress.js');
  run(process.execPath, [vitepress, 'build', '--base', base, '--outDir', OUTPUT], { cwd: SITE });

  const output = filesIn(OUTPUT).filter(({ path }) => /\.(?:html|css)$/.test(path));
  failOn(checkOutput(new Map(output.map(({ path, content }) => [`${base}${path}`, String(content)]))));
  console.log(`wrote ${pages.length} pages to dist/site`);
});
