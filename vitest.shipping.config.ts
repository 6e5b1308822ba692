import { defineConfig } from 'vitest/config';
import { CountReporter } from './test/count-reporter.ts';

/** Tests of the image and the release files. They are separate because they download Debian packages. */
export default defineConfig({
  test: {
    include: ['test/shipping/**/*.test.ts'],
    globalSetup: 'test/shipping/build-twice.ts',
    reporters: ['default', new CountReporter()],
    testTimeout: 180_000,
    hookTimeout: 180_000,
  },
});
