import type { Page } from './pages.ts';

export interface SidebarGroup {
  readonly text: string;
  readonly collapsed: boolean;
  readonly items: readonly { readonly text: string; readonly link: string }[];
}

const spec = (...names: string[]): string[] => names.map((name) => `docs/spec/${name}`);

/** A page belongs to the longest prefix of its source, so a new page appears without a change here. */
const GROUPS: readonly { text: string; prefixes: readonly string[]; collapsed?: boolean }[] = [
  { text: 'Get started', prefixes: ['README.md', 'docs/install', 'docs/spec/sandbox'] },
  { text: 'Health', prefixes: spec('health-rules', 'cel', 'cluster-access') },
  { text: 'Releases', prefixes: spec('release', 'attempts', 'observer', 'drift', 'preview', 'fleet', 'notifications') },
  { text: 'Migration', prefixes: spec('from-') },
  { text: 'k0rdent and recovery', prefixes: spec('services', 'recovery.md', 'recovery') },
  { text: 'Operations', prefixes: ['docs/spec/operator', 'docs/monitoring'] },
  { text: 'Runbooks', prefixes: ['docs/runbooks/'], collapsed: true },
  { text: 'Reference', prefixes: ['docs/', 'CHANGELOG.md'] },
  {
    text: 'Development',
    prefixes: ['ARCHITECTURE.md', 'CONTRIBUTING.md', 'docs/releasing', 'docs/spec/runtime', 'bench/'],
    collapsed: true,
  },
  { text: 'Decisions', prefixes: ['docs/adr/'], collapsed: true },
];

/** Returns the sidebar: the Markdown pages in the order of the prefixes, then by path. */
export function sidebar(pages: readonly Page[]): readonly SidebarGroup[] {
  const longestFirst = GROUPS.flatMap(({ prefixes }) => prefixes).sort((a, b) => b.length - a.length);
  const documents = pages.filter(({ source }) => source.endsWith('.md')).sort((a, b) => (a.source < b.source ? -1 : 1));
  const itemsOf = (prefix: string): SidebarGroup['items'] =>
    documents
      .filter(({ source }) => longestFirst.find((candidate) => source.startsWith(candidate)) === prefix)
      .map(({ source, title, path }) => ({ text: source === 'README.md' ? 'Overview' : title, link: `/${path}` }));
  return GROUPS.map(({ text, prefixes, collapsed = false }) => ({
    text,
    collapsed,
    items: prefixes.flatMap(itemsOf),
  })).filter(({ items }) => items.length > 0);
}
