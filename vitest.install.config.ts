import { defineConfig } from 'vitest/config';
import { CountReporter } from './test/count-reporter.ts';

/** Tests that run the chart's pods on a real control plane. scripts/test-install.sh creates their network. */
export default defineConfig({
  test: {
    include: ['test/install/**/*.test.ts'],
    reporters: ['default', new CountReporter()],
    // They use the same addresses.
    fileParallelism: false,
    testTimeout: 300_000,
    hookTimeout: 300_000,
    expect: { poll: { timeout: 120_000, interval: 250 } },
  },
});
