import { describe, expect, it } from 'vitest';
import { withImageValue } from './chart.ts';

describe('withImageValue', () => {
  it('changes only image.repository, and keeps the comments', () => {
    const values = (repository: string): string =>
      `other:\n  repository: a\nimage:\n  tag: ""\n\n  # The address.\n  repository: ${repository}\nlast:\n  repository: b\n`;
    expect(withImageValue(values('convoy'), 'repository', 'localhost:5000/convoy')).toBe(
      values('"localhost:5000/convoy"'),
    );
  });

  it('fails if the image has no repository', () => {
    expect(() => withImageValue('image:\n  tag: ""\nother:\n  repository: a\n', 'repository', 'b/c')).toThrow(
      /image\.repository/,
    );
  });
});
