/** Test suites for interfaces with more than one implementation. They need vitest. */
export { backendSuite } from "./backend-suite.ts";
export { databasesSuite } from "./databases-suite.ts";
