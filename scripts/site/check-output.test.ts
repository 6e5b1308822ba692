import { describe, expect, it } from 'vitest';
import { checkOutput } from './check-output.ts';

function check(path: string, text: string): readonly string[] {
  return checkOutput(
    new Map([
      ['/docs/index.html', '<h2 id="größe">'],
      [path, text],
    ]),
  );
}

describe('checkOutput', () => {
  it('accepts existing anchors, links to other sites and local resources', () => {
    const page =
      '<a href="docs/#gr%C3%B6%C3%9Fe"><a href="https://cel.dev/#a"><script src="/app.js"><img src="data:,">';
    expect(check('/a.html', page)).toEqual([]);
  });

  it.each(['/docs/index.html#size', '/b.html', '/a.html#top'])('reports the link to %s', (address) => {
    expect(check('/a.html', `<a class="b" href="${address}">`)).toEqual([
      `/a.html links to ${address}, which doesn't exist`,
    ]);
  });

  it.each([
    ['/a.html', '<script async src="//example.com/a">'],
    ['/a.css', 'a{background:url("https://example.com/a")}'],
    ['/a.css', '@import"https://example.com/a";'],
  ])('reports a foreign resource in %s: %s', (path, text) => {
    expect(check(path, text)).toEqual([`${path} loads https://example.com/a from another host`]);
  });
});
