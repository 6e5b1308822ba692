/**
 * Bundles the CLI into dist/convoy.cjs and dist/convoy/ for a fast start-up (bench/startup.ts). An argument names another
 * folder than dist. The variable IMAGE sets the image's address, without a tag.
 * - esbuild splits the program into parts at each `import()`, so a command loads only what it needs. Shared code is a
 *   part too, so nothing is duplicated and `instanceof` works across parts.
 * - Each part is a function that scripts/bundle-start.ts runs on demand. Large parts get a file each. Small ones share
 *   the file `program`, because reading a file takes time too.
 * - CommonJS starts faster than ES modules, and its compiled code can be cached between runs.
 */
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { type BuildOptions, build, type Plugin, transform } from 'esbuild';

const root = join(import.meta.dirname, '..');
const output = process.argv[2] ?? join(root, 'dist');

/** Length (characters) from which a part gets its own file. */
const MIN_OWN_FILE_LENGTH = 128 * 1024;

/** Replaces re2js's exports with proxies that load it on first use. Every command imports it, but few use it. */
const lazyRe2js: Plugin = {
  name: 'lazy re2js',
  setup(on) {
    on.onResolve({ filter: /^re2js$/ }, ({ kind }) =>
      kind === 'entry-point' ? undefined : { path: 're2js', namespace: 'late', sideEffects: false },
    );
    on.onLoad({ filter: /.*/, namespace: 'late' }, async () => {
      const names = Object.keys(await import('re2js')).filter((name) => name !== 'default');
      const contents = `
        const load = () => part('re2js');
        const lazily = (name) => new Proxy(function () {}, {
          get: (_, property) => load()[name][property],
          has: (_, property) => property in load()[name],
          apply: (_, self, args) => Reflect.apply(load()[name], self, args),
          construct: (_, args) => Reflect.construct(load()[name], args),
        });
        ${names.map((name) => `export const ${name} = /* @__PURE__ */ lazily(${JSON.stringify(name)});`).join('\n')}`;
      return { contents };
    });
  },
};

/** Stubs `node:child_process` for commander, which needs it only for executable subcommands. Saves 5 ms. */
const noChildProcesses: Plugin = {
  name: 'no child processes',
  setup(on) {
    on.onResolve({ filter: /^node:child_process$/ }, ({ importer }) =>
      importer.includes('commander') ? { path: 'child_process', namespace: 'none' } : undefined,
    );
    on.onLoad({ filter: /.*/, namespace: 'none' }, () => ({ contents: 'export default {};' }));
  },
};

const SETTINGS = {
  target: 'node24',
  minifySyntax: true,
  minifyWhitespace: true,
  legalComments: 'none',
  logLevel: 'warning',
} as const satisfies BuildOptions;

const BUNDLE = { ...SETTINGS, absWorkingDir: root, bundle: true, platform: 'node', write: false } as const;

/** Returns the program's parts as ES modules, by name. */
async function splitProgram(): Promise<ReadonlyMap<string, string>> {
  const manifest: { version: string } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const image = process.env['IMAGE'];
  const { outputFiles } = await build({
    ...BUNDLE,
    entryPoints: { cli: 'src/apps/cli.ts', re2js: 're2js' },
    outdir: 'dist',
    format: 'esm',
    splitting: true,
    define: {
      CONVOY_VERSION: JSON.stringify(manifest.version),
      ...(image && { CONVOY_IMAGE: JSON.stringify(image) }),
      'import.meta.dirname': '__dirname',
    },
    plugins: [lazyRe2js, noChildProcesses],
  });
  return new Map(outputFiles.map(({ path, text }) => [basename(path, '.js'), text]));
}

/**
 * Wraps a part in a function, as ASCII: one character outside Latin-1 makes V8 store and scan the whole source at two
 * bytes per character. esbuild escapes strings but not regular expressions; `\u` escapes work in both.
 */
async function partFunction(module: string): Promise<string> {
  const { code } = await transform(module, { ...SETTINGS, format: 'cjs', supported: { 'dynamic-import': false } });
  const text = code
    .replace(/\brequire\("\.\/([\w-]+)\.js"\)/g, 'part("$1")')
    .replace(/[^\x00-\x7f]/g, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
  return `function(exports,require,module,__filename,__dirname,part){"use strict";${text}}`;
}

/** Returns the source of each output file, by name. Each is an object that maps part names to functions. */
async function fileTexts(): Promise<ReadonlyMap<string, string>> {
  const texts = new Map<string, string>();
  const small: string[] = [];
  for (const [name, module] of await splitProgram()) {
    const entry = `${JSON.stringify(name)}:${await partFunction(module)}`;
    if (entry.length < MIN_OWN_FILE_LENGTH) small.push(entry);
    else texts.set(name, `({${entry}})`);
  }
  return texts.set('program', `({${small.join(',\n')}})`);
}

async function writeBundle(): Promise<void> {
  const texts = await fileTexts();
  const { outputFiles } = await build({
    ...BUNDLE,
    entryPoints: ['scripts/bundle-start.ts'],
    format: 'iife',
    globalName: 'start',
  });
  const folder = join(output, 'convoy');
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  const hashes: Record<string, string> = {};
  for (const [name, text] of texts) {
    const hash = createHash('sha256').update(text).digest('hex').slice(0, 16);
    hashes[name] = hash;
    writeFileSync(join(folder, `${name}-${hash}.js`), text);
  }
  const scope = '{ require, filename: __filename, dirname: __dirname }';
  writeFileSync(
    join(output, 'convoy.cjs'),
    `'use strict';\n// Generated by scripts/build.ts.\n${outputFiles[0]?.text}start.runProgram(${JSON.stringify(hashes)}, 'convoy', ${scope});\n`,
  );
}

try {
  await writeBundle();
} catch (error) {
  // esbuild has already printed its own errors.
  if (!(error instanceof Error && 'errors' in error)) throw error;
  process.exitCode = 1;
}
