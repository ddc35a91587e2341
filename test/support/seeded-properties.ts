/** Gives all property tests one seed, so that a failure recurs in every run. */
import fc from "fast-check";
import { TEST_SEED } from "./test-seed.js";

fc.configureGlobal({ seed: TEST_SEED, includeErrorInReport: true });
