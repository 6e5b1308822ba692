/** scripts/build-site.ts writes the pages and the sidebar to ../content. */
import { defineConfig, type MarkdownRenderer } from 'vitepress';
import sidebar from '../content/sidebar.json' with { type: 'json' };

/** Returns GitHub's anchor for a heading, so that a link works in both places. */
function slugify(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
}

/** Escapes `{{`, which Vue would evaluate. Changing Vue's delimiters instead would affect the theme's templates too. */
function escapeInterpolations({ renderer }: MarkdownRenderer): void {
  for (const name of ['text', 'code_inline']) {
    const render = renderer.rules[name]!;
    renderer.rules[name] = (...args) => render(...args).replaceAll('{{', '&#123;&#123;');
  }
}

/** Allows the only HTML tag that the pages use: a line break in a table cell. */
function allowLineBreaks({ renderer }: MarkdownRenderer): void {
  const render = renderer.rules['text']!;
  renderer.rules['text'] = (...args) => render(...args).replaceAll('&lt;br&gt;', '<br>');
}

export default defineConfig({
  title: 'convoy',
  description: 'A Kubernetes CLI and operator that reports whether what you deployed is healthy',
  srcDir: 'content',
  ignoreDeadLinks: 'localhostLinks',
  markdown: {
    // The pages are written for GitHub, where <name> and {name} are text.
    html: false,
    attrs: { disable: true },
    anchor: { slugify },
    config: (markdown) => {
      escapeInterpolations(markdown);
      allowLineBreaks(markdown);
    },
  },
  themeConfig: { sidebar, outline: [2, 3], search: { provider: 'local' } },
});
