import { availableParallelism } from "node:os";
import { defineConfig } from "vitest/config";
import { JOURNEYS } from "./scripts/test/journeys.mjs";
import { canIsolateWorkers, ownNetworkPool } from "./scripts/test/own-network-pool.mjs";
import { SlowestFirst } from "./scripts/test/slowest-first.mjs";

/**
 * Node loads the product by itself, because vitest's transform and its access to imported names are
 * slow. Watch mode needs the transform, to learn which tests a change concerns.
 */
const LOADED_BY_NODE = process.argv.includes("run")
  ? [/\/packages\/\w+\/src\/.*(?<!\.test)\.ts$/]
  : [];
/** These tests mock a module, or load it twice. That works only if vitest loads the product. */
const MOCKING_TESTS = [
  "packages/base/src/real/platform/process-identity.test.ts",
  "packages/node/src/images/store/pid-namespaces.test.ts",
];

/** Examples import the package as its users do. */
const alias = [
  { find: /^sagong\/operator$/, replacement: "@sagong/operator" },
  { find: /^sagong\/testing$/, replacement: "@sagong/orchestrator/testing" },
];

const PACKAGE_TEST = "test/package/package.test.ts";
const PACKAGE_JOURNEY = "test/package/host-projects.test.ts";
const MIXED_PLANES_TEST = "test/machines/mixed-planes.test.ts";
const MAIN_JOB_TEST = "test/main-job.test.ts";
const KEEP_LOGS = "test/support/keep-logs.ts";

const besideSource = (suffix: string): string[] => [
  `packages/*/{src,test}/**/*${suffix}.ts`,
  `scripts/**/*${suffix}.mjs`,
  `examples/**/*${suffix}.ts`,
];

/** Variables that make the thousands of short processes of the tests cheaper. */
const cheapProcesses = {
  // Node parses this file at each start. Tests that stay on this machine bring their own authorities.
  NODE_EXTRA_CA_CERTS: "",
  // kubectl, etcdctl and helm end before their garbage matters, and their idle threads spin.
  GOGC: "400",
  GOMAXPROCS: "1",
};

/** The timeouts are generous: tests wait on conditions, and a busy machine is no failure. */
const unitSettings = {
  env: cheapProcesses,
  testTimeout: 30_000,
  hookTimeout: 30_000,
  expect: { poll: { timeout: 20_000 } },
  setupFiles: ["test/support/unit-setup.ts"],
};

/** Each worker loads and compiles most of the product, so more of them cost CPU time. */
const UNIT_WORKERS = availableParallelism() > 2 ? 3 : 2;
const hasOwnNetworks = canIsolateWorkers();
/** The long suites share their workers. In one network, system tests would take each other's ports. */
const longSettings = { sequence: { groupOrder: 1 }, maxWorkers: hasOwnNetworks ? 4 : 1 };

const systemSettings = {
  env: cheapProcesses,
  setupFiles: [KEEP_LOGS, "test/console/support/fail-on-logged-errors.ts"],
  // Many attempts start a program.
  expect: { poll: { interval: 400, timeout: 20_000 } },
  pool: hasOwnNetworks ? ownNetworkPool : "forks",
  testTimeout: 300_000,
  hookTimeout: 300_000,
};

/** The tests of the package pack it, and install from npm. Therefore they stay in the machine's network. */
const packageSettings = {
  setupFiles: [KEEP_LOGS],
  ...longSettings,
  testTimeout: 600_000,
  hookTimeout: 600_000,
};

export default defineConfig({
  resolve: { alias },
  test: {
    // Most of the time would go into loading the same modules for each file: a worker loads them once.
    isolate: false,
    server: { deps: { external: LOADED_BY_NODE } },
    sequence: { sequencer: SlowestFirst },
    setupFiles: ["test/support/cache-compiled-code.ts", "test/support/same-working-folder.ts"],
    projects: [
      {
        extends: true,
        test: {
          // `npm test`: needs neither root nor other programs.
          name: "unit",
          include: [...besideSource(".test"), "test/*.test.ts"],
          // test/package/docs.test.ts runs this example, as part of the page on operators.
          exclude: [
            ...besideSource(".long.test"),
            "examples/site/**",
            MAIN_JOB_TEST,
            ...MOCKING_TESTS,
          ],
          ...unitSettings,
          maxWorkers: UNIT_WORKERS,
        },
      },
      {
        extends: true,
        test: {
          name: "mocking",
          include: MOCKING_TESTS,
          server: { deps: { inline: [/\/packages\/\w+\/src\//] } },
          env: cheapProcesses,
          testTimeout: unitSettings.testTimeout,
          hookTimeout: unitSettings.hookTimeout,
          maxWorkers: UNIT_WORKERS,
        },
      },
      {
        extends: true,
        test: {
          // Also in `npm test`. The default cluster of root changes its network, so it gets one of its own.
          name: "main-job",
          include: [MAIN_JOB_TEST],
          ...unitSettings,
          pool: systemSettings.pool,
          maxWorkers: UNIT_WORKERS,
        },
      },
      {
        extends: true,
        test: {
          // Tests beside the source that need root or other programs, or are slow.
          name: "long",
          include: besideSource(".long.test"),
          exclude: JOURNEYS,
          ...unitSettings,
          ...longSettings,
          testTimeout: 60_000,
          hookTimeout: 60_000,
        },
      },
      {
        extends: true,
        test: {
          // Real processes, sockets and clients.
          name: "system",
          include: ["test/*/**/*.test.ts"],
          exclude: [PACKAGE_TEST, MIXED_PLANES_TEST, ...JOURNEYS],
          ...longSettings,
          ...systemSettings,
        },
      },
      {
        extends: true,
        test: {
          // Needs two processors: kubectl waits only 10 s for a server that all clients move to.
          name: "alone",
          include: [MIXED_PLANES_TEST],
          ...systemSettings,
          sequence: { groupOrder: 2 },
          maxWorkers: 1,
        },
      },
      {
        extends: true,
        test: {
          name: "journeys",
          include: JOURNEYS,
          exclude: [PACKAGE_JOURNEY],
          ...systemSettings,
          sequence: { groupOrder: 3 },
          // Each of these files needs about one processor.
          maxWorkers: hasOwnNetworks ? 2 : 1,
        },
      },
      {
        extends: true,
        test: {
          name: "package",
          include: [PACKAGE_TEST],
          ...packageSettings,
        },
      },
      {
        extends: true,
        test: {
          name: "package-journeys",
          include: [PACKAGE_JOURNEY],
          ...packageSettings,
          sequence: { groupOrder: 4 },
        },
      },
    ],
  },
});
