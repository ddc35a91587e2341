import { defineConfig } from "vitest/config";

const conditions = ["sagong-source", "node", "import", "module", "default"];

/** Examples import the package as its users do. */
const alias = [
  { find: /^sagong\/operator$/, replacement: "@sagong/operator" },
  { find: /^sagong\/testing$/, replacement: "@sagong/orchestrator/testing" },
];

export default defineConfig({
  resolve: { conditions, alias },
  ssr: { resolve: { conditions, externalConditions: conditions } },
  test: {
    // One more than CI has processors, because many tests wait for processes.
    maxWorkers: 3,
    // Most of the time would go into loading the same modules for each file: a worker loads them once.
    isolate: false,
    // One slow moment among thousands refuses no change; the run names the tests that needed it.
    retry: process.env["CI"] === "true" ? 1 : 0,
    projects: [
      {
        extends: true,
        test: {
          name: "unit",
          include: [
            "packages/*/{src,test}/**/*.test.ts",
            "scripts/**/*.test.mjs",
            "examples/**/*.test.ts",
            "test/tidy.test.ts",
          ],
          exclude: ["examples/site/**"], // test/package/docs.test.ts runs it, as part of docs/develop/operators.md.
          // Generous: tests wait on conditions, and a busy machine is no failure.
          testTimeout: 30_000,
          hookTimeout: 30_000,
          expect: { poll: { timeout: 20_000 } },
          setupFiles: ["test/support/patient-waits.ts", "test/support/seeded-properties.ts"],
        },
      },
      {
        extends: true,
        test: {
          // Real processes, sockets and clients: one file at a time, or they starve each other.
          name: "system",
          include: ["test/**/*.test.ts"],
          exclude: ["test/tidy.test.ts", "test/package/package.test.ts"],
          fileParallelism: false,
          testTimeout: 120_000,
          hookTimeout: 120_000,
        },
      },
      {
        extends: true,
        test: {
          // Packs and installs, which takes longer than most changes are worth: `npm run all` does it.
          name: "package",
          include: ["test/package/package.test.ts"],
          testTimeout: 600_000,
          hookTimeout: 600_000,
        },
      },
    ],
  },
});
