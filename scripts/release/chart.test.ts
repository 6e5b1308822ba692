import { describe, expect, it } from 'vitest';
import { withRepository } from './chart.ts';

describe('withRepository', () => {
  it('changes only image.repository, and keeps the comments', () => {
    const values = (repository: string): string =>
      `other:\n  repository: a\nimage:\n  tag: ""\n\n  # The address.\n  repository: ${repository}\nlast:\n  repository: b\n`;
    expect(withRepository(values('convoy'), 'localhost:5000/convoy')).toBe(values('"localhost:5000/convoy"'));
  });

  it('fails if the image has no repository', () => {
    expect(() => withRepository('image:\n  tag: ""\nother:\n  repository: a\n', 'b/c')).toThrow(/image\.repository/);
  });
});
