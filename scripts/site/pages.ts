/** Turns the repository's Markdown into the pages of the site. A linked file or folder becomes a page too. */
import { posix } from 'node:path';

export interface Repository {
  /** Paths of all files, relative to the root. */
  readonly paths: readonly string[];
  read(path: string): string;
}

export interface Page {
  /** Path in the repository. */
  readonly source: string;
  /** Path in the site's content folder. */
  readonly path: string;
  readonly title: string;
  readonly markdown: string;
}

/** A code block, a code span, a comment, or the target of a link. Code is matched only to skip it. */
const TOKEN = /^ *(`{3,})[^`\n]*\n[\s\S]*?^ *\1 *$|(`+)[^`][\s\S]*?\2|(<!--[\s\S]*?-->)|\]\(([^)\s]+)\)/gm;

function pagePath(source: string, { paths }: Repository): string {
  if (!paths.includes(source)) return posix.join(source, 'index.md');
  if (source.endsWith('.md')) return source.replace(/(?<=^|\/)README\.md$/, 'index.md');
  // VitePress serves addresses with a known extension as downloads, and skips hidden folders.
  return `${source.replaceAll('.', '-')}.md`;
}

function filePage(source: string, text: string): string {
  const fence = '`'.repeat(Math.max(2, ...(text.match(/`+/g) ?? []).map(({ length }) => length)) + 1);
  const language = source.match(/\.(yaml|json|sh|ts|go)$/)?.[1] ?? 'text';
  return `# \`${source}\`\n\n${fence}${language}\n${text.trimEnd()}\n${fence}\n`;
}

function folderPage(source: string, repository: Repository): string {
  const items = repository.paths
    .filter((path) => path.startsWith(`${source}/`))
    .map((path) => {
      const name = posix.relative(source, path);
      return `- [${path.endsWith('.md') ? titleOf(repository.read(path), name) : `\`${name}\``}](${name})\n`;
    });
  return `# \`${source}\`\n\n${items.join('')}`;
}

function titleOf(markdown: string, fallback: string): string {
  return markdown.match(/^# (.+)/m)?.[1]?.replaceAll('`', '') ?? fallback;
}

/**
 * Returns the pages for README.md, docs and everything that they link to, and a message for each dead link.
 * Links are rewritten to the pages' paths.
 */
export function collectPages(repository: Repository): { pages: readonly Page[]; problems: readonly string[] } {
  const { paths } = repository;
  const isFolder = (source: string): boolean => paths.some((path) => path.startsWith(`${source}/`));
  const sources = new Set(paths.filter((path) => /^(?:docs\/.*|[^/]*)\.md$/.test(path)));
  const pages: Page[] = [];
  const problems: string[] = [];

  const rewrite = (link: string, from: string): string => {
    if (/^(?:[a-z]+:|#)/.test(link)) return link;
    const [name = '', anchor] = link.split('#');
    const target = posix.join(isFolder(from) ? from : posix.dirname(from), name).replace(/\/$/, '');
    const source = [posix.join(target, 'README.md'), target].find((path) => paths.includes(path) || isFolder(path));
    if (source === undefined) {
      problems.push(`${from} links to ${link}, which doesn't exist`);
      return link;
    }
    sources.add(source);
    // Only Markdown has anchors on the site. Others name lines.
    return `/${pagePath(source, repository)}${anchor && source.endsWith('.md') ? `#${anchor}` : ''}`;
  };

  // The loop also visits the sources that it adds.
  for (const source of sources) {
    const content = isFolder(source) ? folderPage(source, repository) : repository.read(source);
    const text = isFolder(source) || source.endsWith('.md') ? content : filePage(source, content);
    const markdown = text.replace(TOKEN, (token, ...[, , comment, link]: readonly (string | undefined)[]) => {
      if (comment !== undefined) return '';
      return link === undefined ? token : `](${rewrite(link, source)})`;
    });
    pages.push({ source, path: pagePath(source, repository), title: titleOf(text, source), markdown });
  }
  return { pages, problems };
}
