/** Test suites for interfaces with more than one implementation. They need vitest. */
export { type BackendFixture, backendSuite } from "./backend-suite.ts";
export { type DatabasesFixture, databasesSuite } from "./databases-suite.ts";
