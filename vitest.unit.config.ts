import { defineConfig, type ViteUserConfig } from "vitest/config";

/** `npm run check`: the tests that need no Redis. */
const config: ViteUserConfig = defineConfig({
  test: {
    include: ["test/**/*.unit.test.ts"],
    exclude: ["**/node_modules/**"],
    pool: "forks",
    isolate: false,
    testTimeout: 120_000,
  },
});

export default config;
