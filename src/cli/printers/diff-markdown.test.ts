import { expect, test } from 'vitest';
import { diffMarkdown } from './diff-markdown.ts';
import { changeBlock } from './release-changes.ts';

test('content cannot close the code block', () => {
  expect(diffMarkdown('a`b', 'one', ['  ```\n'])).toBe("### Release `a'b`\n\none\n\n````diff\n  ```\n````\n");
});

test('a block that exceeds a comment keeps its title, and hides no later block', () => {
  const text = diffMarkdown('a', 'two', [`large\n${'+ x\n'.repeat(20_000)}`, 'small\n- y\n']);
  expect(text).toContain('```diff\nlarge\nsmall\n- y\n```\n\nShortened');
});

test('a changed text shows only the lines that differ', () => {
  const paths = [{ path: '.data.a', manager: '', live: '"a\\nb\\nc"', wanted: '"a\\nB\\nc"' }];
  const ref = { group: '', version: 'v1', kind: 'ConfigMap', namespace: 'a', name: 'b' };
  expect(changeBlock({ ...ref, action: 'update', paths })).toMatch(/\.data\.a\n- +b\n\+ +B\n$/);
});
