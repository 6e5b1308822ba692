import { describe, expect, it } from 'vitest';
import { collectPages } from './pages.ts';
import { sidebar } from './sidebar.ts';

function collect(files: Readonly<Record<string, string>>): ReturnType<typeof collectPages> {
  return collectPages({ paths: Object.keys(files), read: (path) => files[path] ?? '' });
}

function site(files: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(collect(files).pages.map(({ path, markdown }) => [path, markdown]));
}

describe('the pages of the site', () => {
  it('start with the README, and keep the anchors of links', () => {
    expect(site({ 'README.md': '[a](docs/a.md#b)', 'docs/a.md': '[`home`](../README.md)', 'src/x.ts': '' })).toEqual({
      'index.md': '[a](/docs/a.md#b)',
      'docs/a.md': '[`home`](/index.md)',
    });
  });

  it('include a linked folder and its files', () => {
    expect(site({ 'README.md': '[a](examples/)', 'examples/a.yaml': '# [b](c) ```\n' })).toEqual({
      'index.md': '[a](/examples/index.md)',
      'examples/index.md': '# `examples`\n\n- [`a.yaml`](/examples/a-yaml.md)\n',
      'examples/a-yaml.md': '# `examples/a.yaml`\n\n````yaml\n# [b](c) ```\n````\n',
    });
  });

  it('keep code and other sites as they are, and drop comments', () => {
    const kept = '`[a-z]([0-9])` [cel](https://cel.dev)\n```\n<!-- a --> [b](c)\n```\n';
    expect(collect({ 'README.md': `<!-- generated -->${kept}` })).toMatchObject({
      pages: [{ markdown: kept }],
      problems: [],
    });
  });

  it('report a dead link', () => {
    expect(collect({ 'docs/a.md': '[b](../b.yaml)' }).problems).toEqual([
      "docs/a.md links to ../b.yaml, which doesn't exist",
    ]);
  });

  it('each appear once in the sidebar', () => {
    const { pages } = collect({
      'docs/new.md': '# New',
      'docs/runbooks/down.md': '# Down',
      'docs/install.md': '# Install',
    });
    expect(sidebar(pages).map(({ text, items }) => [text, items])).toEqual([
      ['Get started', [{ text: 'Install', link: '/docs/install.md' }]],
      ['Runbooks', [{ text: 'Down', link: '/docs/runbooks/down.md' }]],
      ['Reference', [{ text: 'New', link: '/docs/new.md' }]],
    ]);
  });
});
